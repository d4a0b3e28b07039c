/**
 * The table of all failovers in Markdown, and each problem with its details. The reader of a CI
 * job's summary cannot run `report 1`, so the summary has all that this would print.
 */

import type { TestFacts } from '../../model/test-facts.ts';
import { proofInWords } from '../outcome/proof-in-words.ts';
import {
  type Cell,
  type FailoverTable,
  failoverTableOf,
  TABLE_TITLE,
} from '../problems/failover-table.ts';
import type { Problem } from '../problems/problem.ts';
import { CHECK_IN_WORDS, checksOf, sightingsInWords } from '../problems/problem-in-words.ts';
import { problemsOf } from '../problems/problems.ts';
import type { Scorecard } from '../scorecard/scorecard.ts';
import {
  adviceBlocks,
  cellText,
  code,
  codeBlock,
  folded,
  MAX_DETAILED_RUNS,
  prose,
} from './markdown-text.ts';

const MARKS = { pass: '✅', failure: '❌', warning: '🟡', unsure: '⚠️', untested: '➖', note: 'ℹ️' };

/** GitHub would link `#1` to an issue. */
const cellOf = ({ mark, text, problems }: Cell): string =>
  `${MARKS[mark]} ${cellText(text)}${problems.length > 0 ? ` (see ${problems.join(', ')})` : ''}`.trim();

const tableOf = ({ servers, kinds, topics }: FailoverTable): string =>
  [
    [TABLE_TITLE, ...servers.map(cellText)],
    [TABLE_TITLE, ...servers].map(() => '---'),
    ...kinds.map(({ name, meaning, cells }) => [`${code(name)}: ${meaning}`, ...cells.map(cellOf)]),
    ...topics.map(({ name, cell }) => [name, cellOf(cell), ...servers.slice(1).map(() => '')]),
  ]
    .map((cells) => `| ${cells.join(' | ')} |`)
    .join('\n');

/** A finding and the mistake of a scenario have sections of their own further down. */
const detailBlocks = ({ details }: Problem): string[] => {
  if (details.kind !== 'explanation') return ['Its proof and its fix are below.'];
  const { proof, advice } = details;
  const commands = checksOf(details);
  const blocks = [
    ...sightingsInWords(details).map(prose),
    ...(proof?.proof.length ? [codeBlock(proofInWords(proof))] : []),
    ...adviceBlocks(advice),
    ...(commands.length > 0 ? [CHECK_IN_WORDS, codeBlock(commands, 'sh')] : []),
  ];
  return blocks.length > 0
    ? folded(advice.length > 0 ? 'The proof and the fix' : 'The details', blocks)
    : [];
};

/** Empty unless the command was a test with failovers. */
export const failoverBlocks = (card: Scorecard, facts: TestFacts | undefined): string[] => {
  const problems = facts ? problemsOf(card, facts) : [];
  const table = facts && failoverTableOf(card, facts, problems);
  if (!table) return [];
  return [
    tableOf(table),
    ...problems.flatMap((problem, index) => [
      `#### ${MARKS[problem.level]} ${problem.number}. ${cellText(problem.title)}`,
      ...problem.effects.map(cellText),
      ...(index < MAX_DETAILED_RUNS ? detailBlocks(problem) : []),
    ]),
  ];
};
