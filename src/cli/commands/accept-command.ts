/** `redlock-chaos accept`: writes problems of the last answer to the baseline, without a new test. */

import type { Command } from 'commander';
import { worthAccepting } from '../../judge/decision/baseline-changes.ts';
import { UsageError } from '../../model/errors.ts';
import { list } from '../../model/phrases.ts';
import { type Baseline, DEFAULT_BASELINE } from '../../model/problem.ts';
import { clockFrom, newOrigin } from '../../model/time.ts';
import { checkRewritable } from '../../model/user-file.ts';
import { answerOf, needsAction } from '../../report/answer/answer.ts';
import type { DecidedProblem } from '../../report/answer/problem.ts';
import { isWorthAccepting } from '../../report/answer/problem-in-words.ts';
import { escapeText } from '../../report/text/escape.ts';
import { baselineIn, updateBaseline } from '../baseline/use-baseline.ts';
import type { HelpPage } from '../help/help-page.ts';
import { withHelpPage } from '../help/with-help-page.ts';
import { say } from '../output/output.ts';
import { answerToAccept, problemsNamed } from '../stored-runs/last-answer.ts';

interface AcceptFlags {
  readonly reason?: string;
  readonly baseline?: string;
  readonly answer?: string;
}

const HELP: HelpPage = {
  summary: 'Accept a problem of the last answer, so that it no longer fails the test.',
  description: [
    `Write problems of the last answer to the baseline, \`${DEFAULT_BASELINE}\`. Commit that file. Later tests read it, and still list what it accepts. An accepted problem fails again if it gets worse, as when a further failover shows it.`,
  ],
  examples: [
    {
      purpose: 'Accept the second problem:',
      lines: ["accept 2 --reason 'our jobs are idempotent'"],
    },
    {
      purpose: 'From now on, fail only on what is new:',
      lines: ["accept all --reason 'known before'"],
    },
  ],
  groups: [
    {
      title: 'Options',
      options: [
        { flags: '--reason <text>', description: 'Say why you can live with these problems.' },
        {
          flags: '--answer <id>',
          description:
            'Take the problems from the answer that has printed this id, and not from the last one.',
        },
        {
          flags: '--baseline <file>',
          description: 'Write to this file, and not to the baseline of the last command.',
        },
      ],
    },
  ],
};

/** @throws UsageError */
const checkAcceptable = ({ number, state, harm, sightings }: DecidedProblem): void => {
  if (worthAccepting(sightings).length > 0) return;
  const [why, hint] =
    state === 'note'
      ? ['it is a note, which fails nothing', 'Accept a problem that is marked as failing or open.']
      : [
          `${harm === 'error' ? 'an error' : 'a test that has ended early'} cannot be accepted`,
          `\`report ${number}\` says what to do.`,
        ];
  throw new UsageError(`accept ${number}: ${why}`, { hint });
};

const accept = async (words: readonly string[], flags: AcceptFlags): Promise<void> => {
  const reason = flags.reason?.trim() ?? '';
  if (reason === '') {
    throw new UsageError('accept needs a reason', {
      hint: `Such as: npx redlock-chaos accept ${words.join(' ')} --reason 'our jobs are idempotent'`,
    });
  }
  const { results, problems } = await answerToAccept(flags.answer, say);
  const named = problemsNamed(
    words.filter((word) => word !== 'all'),
    problems,
    'accept',
  );
  named.forEach(checkAcceptable);
  const file = flags.baseline ?? results.baseline?.file ?? DEFAULT_BASELINE;
  checkRewritable(file);
  // The file may have changed since the test, while the numbers are those of its answer.
  const problemsWith = (baseline: Baseline): readonly DecidedProblem[] =>
    answerOf({ ...results, baseline, numberedWith: results.baseline?.entries ?? [] }).problems;
  const isNamed = ({ number }: DecidedProblem): boolean => named.some((it) => it.number === number);
  const updateOf = (before: Baseline) => {
    const present = problemsWith(before);
    const accepted = present.filter(
      (problem) => isNamed(problem) || (words.includes('all') && isWorthAccepting(problem)),
    );
    return { accepted, explained: accepted.filter(isNamed), reason };
  };
  const present = baselineIn(file);
  const { accepted, after } =
    updateOf(present).accepted.length > 0
      ? updateBaseline(file, clockFrom(newOrigin()), updateOf)
      : { accepted: [], after: present };
  const numbers = problemsWith(after)
    .filter(needsAction)
    .map(({ number }) => String(number));
  const lines = [
    ...accepted
      .toSorted((one, other) => one.number - other.number)
      .map(({ number, title }) => `Accepted ${number}: ${title}.`),
    accepted.length > 0 ? `Commit ${file}.` : 'There is nothing to accept.',
    numbers.length > 0
      ? `The same results would still not pass, because of ${list(numbers)}.`
      : 'The same results now pass.',
  ];
  process.stdout.write(`${lines.map(escapeText).join('\n')}\n`);
};

export const addAcceptCommand = (program: Command): void => {
  withHelpPage(program.command('accept'), HELP)
    .argument('<problems...>', 'Name the number or the id of each problem, or `all`.')
    .action(accept);
};
