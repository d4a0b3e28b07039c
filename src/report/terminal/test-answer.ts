/**
 * Renders the result of `redlock-chaos test` on about one screen: the findings with their proofs, a
 * table of what each fault does to the user's work, what was not tested, and what to do next. The
 * headline stands first for the reader of a log, and last for the reader of a terminal. `--verbose`
 * prints the longer scorecard instead.
 */

import { processOf } from '../../model/incarnation.ts';
import type { TestFacts } from '../../model/test-facts.ts';
import { failoverTableOf } from '../problems/failover-table.ts';
import { listedEntriesOf, problemsOf } from '../problems/problems.ts';
import { isFailoverTest } from '../scorecard/failovers-in-words.ts';
import { isOpen } from '../scorecard/findings.ts';
import type { Group, Scorecard } from '../scorecard/scorecard.ts';
import { isUsualGap } from '../scorecard/test-gaps.ts';
import { NOT_FINISHED, objectionInWords } from '../scorecard/test-objections.ts';
import type { TestVerdict } from '../scorecard/test-verdict.ts';
import type { Style } from '../text/style.ts';
import { wrap } from '../text/wrap.ts';
import { type BugNumbers, bugNumbersOf } from './bug-numbers.ts';
import { drawFailoverTable } from './draw-failover-table.ts';
import { drawProblems } from './draw-problems.ts';
import { detailsOffer, renderFailoverAnswer } from './failover-answer.ts';
import { drawShortFindings } from './findings.ts';
import { drawGroup } from './group.ts';
import { offerLines } from './offer.ts';
import { headlineLinesOf, joinedSections } from './sections.ts';
import { drawTestTable } from './test-table.ts';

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
      ? offerLines('To fail only on new findings, run once with', toAccept, style)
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

export const noteLines = ({ remedies }: TestVerdict, style: Style): string[] =>
  listLines('Notes on what does not fail the test', remedies, style);

/** A recheck answers one question, so it has no table, and draws no finding that was known before. */
const renderRecheckAnswer = (test: TestVerdict, style: Style): string => {
  const lines = (text: string): string[] => wrap(style.text(text), style.width, ' ');
  return joinedSections([
    [...headlineLinesOf(test, style), ...test.objections.map(objectionInWords).flatMap(lines)],
    ...drawShortFindings({ findings: test.findings.filter(isOpen) }, false, style),
    test.method.flatMap(lines),
    noteLines(test, style),
    listLines('Not tested', test.untested, style),
    headlineLinesOf(test, style),
  ]);
};

const gapLines = (
  card: Scorecard,
  test: TestVerdict,
  facts: TestFacts,
  style: Style,
): string[][] => {
  const unfinished = test.objections.flatMap((objection) => objection.unfinished ?? []);
  const gaps = test.untested.filter(
    (gap) => !isUsualGap(gap, facts, card.subject) && !card.recovery?.usualGaps.includes(gap),
  );
  const title = unfinished.length > 0 ? 'Not part of this test' : 'Not tested';
  const usualGaps = 'what every such test leaves out';
  const hasUsualGaps = gaps.length < test.untested.length;
  return [
    listLines(NOT_FINISHED, unfinished, style),
    gaps.length > 0 || !hasUsualGaps
      ? listLines(
          hasUsualGaps ? `${title} (report --verbose adds ${usualGaps})` : title,
          gaps,
          style,
        )
      : listLines(title, [`${usualGaps} (report --verbose lists it)`], style),
  ];
};

const detailsInWords = ({ findings }: TestVerdict): string => {
  const id = findings.find(isOpen)?.id;
  const commands = id ? `report ${id}, report --open` : 'report --open (a page),';
  return `Details: npx redlock-chaos ${commands} or report --verbose`;
};

/** The lines for the problems of the failovers, if the answer has no room to spare. */
const ROOM_IN_CROWDED_ANSWER = 24;

const renderSections = (
  card: Scorecard,
  test: TestVerdict,
  facts: TestFacts,
  isCrowded: boolean,
  style: Style,
): string => {
  const lines = (text: string): string[] => wrap(style.text(text), style.width, ' ');
  // Instances that are named after their role, such as `worker-1`, need no explanation.
  const hasRoles = card.answers.some(({ ofRoles }) => ofRoles);
  const problems = problemsOf(card, facts);
  const bugs = bugNumbersOf(card, problems);
  const table = failoverTableOf(card, facts, problems);
  const ofFailovers = problems.filter(({ details }) => details.kind === 'explanation');
  return joinedSections([
    headlineLinesOf(test, style),
    ...drawShortFindings(test, isCrowded, style),
    ...card.remainingGroups
      // Only the reader can tell whether an unexplained overlap matters, even if it passes.
      .filter(({ needsAction, name }) => needsAction || name === 'cause-unknown')
      .map((group) => ({ ...group, entries: listedEntriesOf(group, facts) }))
      .filter(({ entries }) => entries.length > 0)
      .map((group) => failureLines(group, bugs, hasRoles, style)),
    drawTestTable(card, bugs, style),
    table ? drawFailoverTable(table, style) : [],
    drawProblems(ofFailovers, isCrowded ? ROOM_IN_CROWDED_ANSWER : Number.POSITIVE_INFINITY, style),
    noteLines(test, style),
    ...gapLines(card, test, facts, style),
    [
      ...test.objections.flatMap(({ text }) => lines(text)),
      ...offersOnBugs(card, test, style),
      ...detailsOffer(ofFailovers, style),
      ...(card.groups.length > 0 ? lines(detailsInWords(test)).map(style.dim) : []),
      ...headlineLinesOf(test, style),
    ],
  ]);
};

/** A longer answer is *crowded*. It still keeps the proof of each bug, and each remedy. */
const LINES_ON_SCREEN = 40;

export const renderTestAnswer = (
  card: Scorecard,
  test: TestVerdict,
  facts: TestFacts,
  style: Style,
): string => {
  if (test.recheck) return renderRecheckAnswer(test, style);
  if (isFailoverTest(facts)) return renderFailoverAnswer(card, test, facts, style);
  const answer = renderSections(card, test, facts, false, style);
  const fits = answer.trim().split('\n').length <= LINES_ON_SCREEN;
  return fits ? answer : renderSections(card, test, facts, true, style);
};
