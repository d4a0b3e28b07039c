/**
 * Renders the answer of a test that asks only about failovers: the worst news, one table, the
 * numbered problems, and what to do next. Everything else is one command away.
 */

import { EXIT } from '../../model/errors.ts';
import type { TestFacts } from '../../model/test-facts.ts';
import { onlyMeasureOff } from '../../model/work-count.ts';
import { failoverTableOf } from '../problems/failover-table.ts';
import type { Problem } from '../problems/problem.ts';
import { problemsOf } from '../problems/problems.ts';
import { untestedByFailoverTest } from '../problems/untested.ts';
import { failoverRowOf, type Scorecard } from '../scorecard/scorecard.ts';
import { countedTablesOf } from '../scorecard/stored-work.ts';
import type { TestVerdict } from '../scorecard/test-verdict.ts';
import type { Style } from '../text/style.ts';
import { wrap } from '../text/wrap.ts';
import { drawFailoverTable } from './draw-failover-table.ts';
import { drawProblems, provedAmong, roomNeededBy } from './draw-problems.ts';
import { offerLines } from './offer.ts';
import { headlineLinesOf, joinedSections } from './sections.ts';

const MOST_LINES = 30;
const MOST_LINES_WITH_PROOF = 45;

export const detailsOffer = (problems: readonly Problem[], style: Style): string[] => {
  const [first] = problems;
  if (!first) return [];
  const text = first.level === 'note' ? 'The details:' : 'The proof and the fix:';
  return offerLines(text, `npx redlock-chaos report ${first.number}`, style);
};

const requireOffer = (card: Scorecard, { required }: TestFacts, style: Style): string[] => {
  const failover = failoverRowOf(card);
  const unmet = [
    failover?.colour === 'yellow' && !failover.hasOnlyCaveats && 'failover',
    card.recovery?.outcome === 'precaution' && 'recovery',
  ].filter((id) => id && !required.includes(id));
  if (unmet.length === 0) return [];
  const passes = card.test?.exitCode === EXIT.asExpected ? 'The test passes. ' : '';
  return offerLines(`${passes}To fail on these in CI, add`, `--require ${unmet.join()}`, style);
};

const countOffer = ({ recovery }: Scorecard, style: Style): string[] => {
  const tables = countedTablesOf(recovery?.runs ?? []);
  if (tables.length === 0) return [];
  const hasDoubt = recovery?.runs.some(({ result }) => onlyMeasureOff(result.recovery?.work));
  const text = `To fail on lost or repeated work, add to redlock-chaos.yaml${hasDoubt ? ', without tables that are only logs' : ''}:`;
  return offerLines(text, `count: ${tables.join(', ')}`, style);
};

/** Why there is no full answer, unless a problem says that already. */
const doubtsOf = ({ objections }: TestVerdict): string[] =>
  objections
    .filter(({ exitCode, isProblem }) => exitCode === EXIT.inconclusive && !isProblem)
    .map(({ text, inShort }) => inShort ?? text);

export const renderFailoverAnswer = (
  card: Scorecard,
  test: TestVerdict,
  facts: TestFacts,
  style: Style,
): string => {
  const lines = (text: string): string[] => wrap(style.text(text), style.width, ' ');
  const problems = problemsOf(card, facts);
  const table = failoverTableOf(card, facts, problems);
  const above = [headlineLinesOf(test, style), table ? drawFailoverTable(table, style) : []];
  const steps = [
    ...doubtsOf(test).flatMap(lines),
    ...detailsOffer(problems, style),
    ...requireOffer(card, facts, style),
  ];
  const untested = lines(`Not tested: ${untestedByFailoverTest(card, facts).join(', ')}.`);
  const most = provedAmong(problems) ? MOST_LINES_WITH_PROOF : MOST_LINES;
  const gapCount = above.length + 1;
  const room = most - gapCount - [...above.flat(), ...steps, ...untested].length;
  // With many problems, the reader has more urgent things to do than to make the test stricter.
  const offer = countOffer(card, style);
  const shownOffer = roomNeededBy(problems, style) + offer.length <= room ? offer : [];
  return joinedSections([
    ...above,
    drawProblems(problems, room - shownOffer.length, style),
    [...steps, ...shownOffer, ...untested],
  ]);
};

/** For `--verbose`, which has room for every problem. Empty for a test without failovers. */
export const renderTableWithProblems = (
  card: Scorecard,
  facts: TestFacts,
  style: Style,
): string => {
  const problems = problemsOf(card, facts);
  const table = failoverTableOf(card, facts, problems);
  if (!table) return '';
  const room = Number.POSITIVE_INFINITY;
  return joinedSections([drawFailoverTable(table, style), drawProblems(problems, room, style)]);
};
