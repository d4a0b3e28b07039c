/**
 * Renders the scorecard of a custom lock in the terminal: the headline, the failures grouped by
 * cause with what to change, the "What if" table, and what to do next.
 */

import { basename } from 'node:path';
import { limitInWords } from '../outcome/limits.ts';
import type { SkippedRun } from '../report.ts';
import { headlineInWords } from '../scorecard/headline.ts';
import type { Group, Scorecard } from '../scorecard/scorecard.ts';
import { PIN_IN_WORDS, type TestVerdict } from '../scorecard/test-verdict.ts';
import { widthOf } from '../text/columns.ts';
import { type Style, styleOf, type TerminalOptions } from '../text/style.ts';
import { wrap } from '../text/wrap.ts';
import { drawAnswers } from './answers.ts';
import { drawWholeFindings } from './findings.ts';
import { drawGroup, isByChance } from './group.ts';
import { offerLines } from './offer.ts';
import { recoverySections } from './recovery-sections.ts';
import { noteLines, offersOnBugs } from './test-answer.ts';

export interface ScorecardOptions {
  /** Also explains the runs that need no action. */
  readonly verbose?: boolean | undefined;
  /** `--folders failed`: the folders of runs that passed are about to be removed. */
  readonly keepsOnlyFailed?: boolean;
  /** `--update-baseline`: this command has just accepted the failures. */
  readonly hasAccepted?: boolean | undefined;
  /** The command ran only some of the scenarios that fit the lock. */
  readonly isPartial?: boolean | undefined;
  /** The scenarios that a correct lock of this kind fails only in some runs. */
  readonly occasional?: ReadonlySet<string>;
}

export const renderScorecard = (
  card: Scorecard,
  {
    verbose = false,
    keepsOnlyFailed = false,
    hasAccepted = false,
    isPartial = false,
    occasional = new Set(),
  }: ScorecardOptions,
  options: TerminalOptions,
): string => {
  const { groups, skipped, test } = card;
  const style = styleOf(options);
  const isExplained = ({ needsAction }: Group): boolean => verbose || needsAction;
  // The hint at the end names this run's folder, so it must be a folder that is kept.
  const exampleRun = groups
    .flatMap(({ runs }) => runs)
    .find(({ status }) => !keepsOnlyFailed || status !== 'passed');
  const offersBaseline = !hasAccepted && !isPartial && !test;
  const sections = [
    card.lock ? subjectLines(card, style) : [],
    ...(test ? drawWholeFindings(test, style) : [headlineLines(card, style)]),
    ...card.remainingGroups
      .filter(isExplained)
      .map((group) => drawGroup(group, { occasional, verbose }, style)),
    [
      ...drawAnswers(card.table, style, {
        noteOn: (run) => (isByChance(run, occasional) ? ' (varies between runs)' : ''),
      }),
      ...(verbose
        ? []
        : footnotes(card).flatMap((text) => wrap(text, style.width, '   ').map(style.dim))),
    ],
    ...recoverySections(card, style),
    verbose ? skipped.flatMap((run) => skippedInWords(run, style).map(style.dim)) : [],
    hasAccepted || test ? [] : linesOnAcceptingLimits(groups, isPartial, style),
    [
      ...helpFor(card, offersBaseline, style).flatMap((text) => wrap(text, style.width, ' ')),
      ...(exampleRun
        ? [
            ` ${style.dim(style.text(`The full report of ${exampleRun.result.scenario}:`))}`,
            ` ${style.dim(style.text(`npx redlock-chaos check .redlock-chaos/${basename(exampleRun.result.folder)}`))}`,
            ` ${style.dim('All runs on one page: npx redlock-chaos report --open')}`,
          ]
        : []),
    ],
    ...(test ? answerOfTest(card, test, style) : [scopeLines(card, style)]),
  ];
  return `\n${sections.flatMap((lines) => (lines.length > 0 ? [lines.join('\n')] : [])).join('\n\n')}\n\n`;
};

const scopeLines = ({ scope }: Scorecard, style: Style): string[] =>
  scope.questions.flatMap((text) => wrap(style.text(text), style.width, ' '));

/** The verdict of `test`. It is printed last, so that it is still on the screen. */
const answerOfTest = (card: Scorecard, test: TestVerdict, style: Style): string[][] => [
  noteLines(test, style),
  scopeLines(card, style),
  [
    ...(test.pin === undefined ? [] : offerLines(PIN_IN_WORDS, test.pin, style)),
    ...offersOnBugs(card, test, style),
  ],
  headlineLines(card, style),
];

const subjectLines = ({ lock, servers, subject }: Scorecard, style: Style): string[] => {
  const name = `Your ${subject.noun}: ${style.text(lock?.shortName ?? '')}`;
  const where = `on ${servers}, with instances c1, c2, ...`;
  const fits = widthOf(` ${name}   ${where}`) <= style.width;
  return fits
    ? [` ${style.bold(name)}   ${style.dim(where)}`]
    : [` ${style.bold(name)}`, ` ${style.dim(where)}`];
};

/** The headline, and any warnings on what the test could not observe of an application. */
export const headlineLines = ({ headline, scope }: Scorecard, style: Style): string[] => [
  ...wrap(style.text(headlineInWords(headline)), style.width - 1, '').map(
    (line) => ` ${style.bold(style[headline.colour](line))}`,
  ),
  ...scope.witness.flatMap((text) => wrap(text, style.width, ' ')),
];

const footnotes = ({ groups, skipped, subject }: Scorecard): string[] => [
  ...(groups.some(({ runs }) => runs.some(({ failureClass }) => failureClass === 'limit'))
    ? [limitInWords(subject)]
    : []),
  ...(skipped.length > 0 || groups.some(({ needsAction }) => !needsAction)
    ? ['--verbose explains each run and each skip.']
    : []),
];

/**
 * Whether limits are the only failures. Only then do we suggest a baseline, because it would accept
 * the lock's own mistakes too.
 */
const hasOnlyLimits = (groups: readonly Group[]): boolean =>
  groups.some(({ name }) => name === 'limits') &&
  !groups.some(({ name }) => ['bugs', 'cause-unknown', 'precautions', 'slow'].includes(name));

const RUN_ALL_FIRST =
  'Next, run all scenarios: only some were run here, and others may fail too. Accept the limits after that full run.';

/**
 * After a partial run this asks for a full run first, because a baseline from a partial run would
 * fail the next full one. The options are never wrapped, so that they can be copied.
 */
const linesOnAcceptingLimits = (
  groups: readonly Group[],
  isPartial: boolean,
  style: Style,
): string[] => {
  if (!hasOnlyLimits(groups)) return [];
  if (isPartial) return wrap(RUN_ALL_FIRST, style.width, ' ');
  return [
    ...wrap(
      '`test` passes these limits. `run` fails until you accept them. Add this once, right after `run`:',
      style.width,
      ' ',
    ),
    `   ${style.bold("--baseline accepted.yaml --update-baseline --reason 'YOUR REASON'")}`,
    ...wrap('From then on, pass only --baseline accepted.yaml.', style.width, ' '),
  ];
};

/** Advice on the groups, and pointers for failures that the user cannot fix in the lock. */
const helpFor = (
  { groups, subject }: Scorecard,
  offersBaseline: boolean,
  style: Style,
): string[] => {
  const has = (name: Group['name']): boolean => groups.some((group) => group.name === name);
  const hasUnexplainedBug = groups.some(
    ({ name, entries }) =>
      name === 'bugs' && entries.some(({ mistake }) => !mistake?.advice.length),
  );
  const hasNoRemedy = has('limits') || hasUnexplainedBug;
  const hasAcceptableFailure = hasNoRemedy || has('precautions') || has('cause-unknown');
  const suggestsAccept = offersBaseline && hasAcceptableFailure && !hasOnlyLimits(groups);
  return [
    ...groups.flatMap(({ advice }) => advice ?? []),
    ...(hasNoRemedy && subject.hasLock
      ? [`Which lock to use: ${style.page('concepts/which-lock.md')}`]
      : []),
    ...(suggestsAccept
      ? ["To accept a failure that a fault causes, add --accept 'SCENARIO: YOUR REASON'."]
      : []),
  ];
};

/** Names the scenario only if the reason does not already begin with it, as most do. */
const skippedInWords = ({ scenario, reason }: SkippedRun, style: Style): string[] =>
  wrap(
    style.text(`Skipped: ${reason.startsWith(scenario) ? '' : `${scenario}, `}${reason}.`),
    style.width,
    '   ',
  );
