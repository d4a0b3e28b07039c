/**
 * Renders the result of `redlock-chaos test` on one screen: the findings with their proofs, a table
 * of what each fault does to the user's work, what was not tested, and the headline with what to do
 * next. `--verbose` prints the longer scorecard instead.
 */

import { processOf } from '../../model/incarnation.ts';
import type { TestFacts } from '../../model/test-facts.ts';
import type { Answer } from '../scorecard/answer.ts';
import { OTHER_SCENARIOS } from '../scorecard/answers.ts';
import { HOW_TRIALS_WORK } from '../scorecard/data-answers.ts';
import { isOpen } from '../scorecard/findings.ts';
import { headlineInWords } from '../scorecard/headline.ts';
import { type Group, type Scorecard, testedInWords } from '../scorecard/scorecard.ts';
import { replicaInWords } from '../scorecard/stored-work.ts';
import { isUsualGap } from '../scorecard/test-gaps.ts';
import { NOT_FINISHED, objectionInWords } from '../scorecard/test-objections.ts';
import type { TestVerdict } from '../scorecard/test-verdict.ts';
import type { Style } from '../text/style.ts';
import { wrap } from '../text/wrap.ts';
import { drawAnswers } from './answers.ts';
import { type BugNumbers, bugNumbersOf } from './bug-numbers.ts';
import { drawFindings } from './findings.ts';
import { drawGroup } from './group.ts';
import { offerLines } from './offer.ts';
import { recoverySections } from './recovery-sections.ts';

const DETAILS = 'Details: npx redlock-chaos report --open (a page), or report --verbose';

const USUAL_GAPS = 'what every such test leaves out (report --verbose lists it)';

/** Explains the last row of the table, whose name says little by itself. */
const noteOnOtherScenarios = ({ table }: Scorecard): string[] =>
  table.some(({ question }) => question === OTHER_SCENARIOS)
    ? [
        `The row "${OTHER_SCENARIOS}" has the runs that fit no single row above, such as a run with several different faults.`,
      ]
    : [];

/** If there are bugs, suggests how to check a fix, and how to let them pass until then. */
export const offersOnBugs = (
  { remainingGroups }: Scorecard,
  { replay, findings, toAccept, recheck }: TestVerdict,
  style: Style,
): string[] => {
  const bugs =
    remainingGroups.find(({ name, needsAction }) => name === 'bugs' && needsAction)?.runs ?? [];
  const open = findings.filter(isOpen);
  if (bugs.length + open.length === 0 || recheck) return [];
  const names = new Set(bugs.flatMap(({ mistakes }) => mistakes.map(({ name }) => name)));
  // Do not offer to ignore `data:race`, since that would let every new race pass too.
  names.delete('data:race');
  // This bug breaks the data even when calls are made one after another. Ignoring it would not
  // help, because nothing else can be tested then.
  names.delete('data:in-turn');
  return [
    ...(replay === undefined
      ? wrap('To check a fix, run the same test again.', style.width, ' ')
      : offerLines('To check a fix quickly:', replay, style)),
    ...(names.size > 0
      ? offerLines(
          bugs.some(({ isIgnored }) => isIgnored)
            ? 'To ignore this too until it is fixed, change that option to'
            : 'To ignore this until it is fixed, run the test with',
          `--ignore ${[...names].join(',')}`,
          style,
        )
      : []),
    ...(open.some(({ level }) => level !== 'seen-once')
      ? offerLines('To accept these findings, and fail only on new ones, add', toAccept, style)
      : []),
  ];
};

/** The title of a list, and its items with a dash before each. Empty without items. */
const listLines = (title: string, items: readonly string[], style: Style): string[] =>
  items.length === 0
    ? []
    : [
        ` ${style.bold(title)}`,
        ...items.flatMap((item) => {
          const [first = '', ...continuation] = wrap(style.text(item), style.width, '   ');
          return [` ${style.aside} ${first.trimStart()}`, ...continuation];
        }),
      ];

/** One group of failures, without the bugs that `--ignore` names. */
const failureLines = (
  group: Group,
  bugs: BugNumbers,
  hasRoles: boolean,
  style: Style,
): string[] => {
  const entries = bugs.numbered(group.entries);
  // Explain a name such as `c1/2`, if a proof has one.
  const taskName = entries
    .flatMap(({ mistake }) => mistake?.breach?.proof ?? [])
    .find(({ actor }) => actor !== processOf(actor))?.actor;
  const taskNote =
    taskName === undefined ? '' : `; ${taskName} is a task in ${processOf(taskName)}`;
  return drawGroup(
    {
      ...group,
      entries,
      title: hasRoles
        ? group.title
        : `${group.title} (c1, c2, ... are instances of your program${taskNote})`,
    },
    { namesScenarios: false },
    style,
  );
};

/** The failovers answer a question of their own, so they get their own heading. */
const tableLines = (card: Scorecard, bugs: BugNumbers, style: Style): string[] => {
  const failovers = card.recovery?.rows ?? [];
  const situations = card.table.filter((row) => !failovers.includes(row));
  const draw = (rows: readonly Answer[], title: string): string[] =>
    drawAnswers(
      rows.map((row) => ({ ...row, parts: [row.effect, bugs.referenceIn(row)] })),
      style,
      { title },
    );
  if (situations.length === 0) {
    return draw(failovers, `${testedInWords(card)}: does each instance work again if`);
  }
  return [
    ...draw(situations, `${testedInWords(card)}: what if`),
    ...draw(failovers, 'Does each instance work again if'),
  ];
};

const joinedSections = (sections: readonly (readonly string[])[]): string =>
  `\n${sections.flatMap((section) => (section.length > 0 ? section.join('\n') : [])).join('\n\n')}\n`;

/** A recheck answers one question, so it has no table, and draws no finding that was known before. */
const renderRecheckAnswer = (test: TestVerdict, style: Style): string => {
  const { headline, objections } = test;
  const lines = (text: string): string[] => wrap(style.text(text), style.width, ' ');
  // The first paragraph counts the known findings too.
  const [, ...findings] = drawFindings(
    { ...test, findings: test.findings.filter(isOpen) },
    false,
    style,
  );
  return joinedSections([
    ...findings,
    test.method.flatMap(lines),
    listLines('Notes on what does not fail the test', test.remedies, style),
    listLines('Not tested', test.untested, style),
    [
      ...lines(`${headlineInWords(headline)}.`).map((line) =>
        style.bold(style[headline.colour](line)),
      ),
      ...objections.map(objectionInWords).flatMap(lines),
    ],
  ]);
};

/** The headline stands below the table, where the terminal still shows it. */
export const renderTestAnswer = (
  card: Scorecard,
  test: TestVerdict,
  facts: TestFacts,
  style: Style,
): string => {
  if (test.recheck) return renderRecheckAnswer(test, style);
  const { groups, headline } = card;
  const lines = (text: string): string[] => wrap(style.text(text), style.width, ' ');
  // Instances that are named after their role, such as `worker-1`, need no explanation.
  const hasRoles = card.answers.some(({ ofRoles }) => ofRoles);
  const bugs = bugNumbersOf(card, facts.ignored);
  const gaps = test.untested.filter((gap) => !isUsualGap(gap, facts, card.subject));
  const untested = gaps.length < test.untested.length ? [...gaps, USUAL_GAPS] : gaps;
  const table = tableLines(card, bugs, style);
  const unfinished = test.objections.flatMap((objection) => objection.unfinished ?? []);
  const sections = [
    ...drawFindings(test, false, style),
    ...card.remainingGroups
      // Only the reader can tell whether an unexplained overlap matters, even if it passes.
      .filter(({ needsAction, name }) => needsAction || name === 'cause-unknown')
      // The row of a late failover says all that its group would.
      .filter(({ name, runs }) => name !== 'slow' || runs.some(({ result }) => !result.recovery))
      .map((group) => failureLines(group, bugs, hasRoles, style)),
    table.length === 0
      ? lines(
          card.lock ? `${testedInWords(card)}: the test did not finish any situation.` : '',
        ).map(style.bold)
      : [
          ...table,
          ...[
            ...replicaInWords(card.recovery?.rows ?? []),
            ...noteOnOtherScenarios(card),
            ...bugs.note,
            // How trials work is the same in every test, so the short answer leaves it out.
            ...test.method.filter((text) => !text.startsWith(HOW_TRIALS_WORK)),
          ]
            .flatMap((text) => wrap(style.text(text), style.width, '   '))
            .map(style.dim),
        ],
    ...recoverySections(card, style),
    listLines('Notes on what does not fail the test', test.remedies, style),
    listLines(NOT_FINISHED, unfinished, style),
    listLines(unfinished.length > 0 ? 'Not part of this test' : 'Not tested', untested, style),
    [
      ...lines(`${headlineInWords(headline)}.`).map((line) =>
        style.bold(style[headline.colour](line)),
      ),
      ...offersOnBugs(card, test, style),
      ...test.objections.flatMap(({ text }) => lines(text)),
      ...(groups.length > 0 ? lines(DETAILS).map(style.dim) : []),
    ],
  ];
  return joinedSections(sections);
};
