/**
 * The table of forgotten writes in `bench/lost-writes/README.md`. Each cell shows its newest result.
 */
import { join } from 'node:path';
import { grouped } from '../../src/model/grouped.ts';
import { code, methodOf, paragraphs, table } from '../harness/markdown.ts';
import { type Result, resultsAmong, storedIn } from '../harness/results.ts';
import { CELLS, type Cell, TOPOLOGIES } from './cells.ts';

export const DISTINCT_CELLS = [...grouped(CELLS, ({ subject }) => subject).values()].map(
  ([cell]) => cell,
);

export const outcomeOf = (result: Result | undefined): string =>
  result?.answers?.['failover'] ?? 'not measured';

const verdictOf = (result: Result | undefined, { use }: Cell): string =>
  outcomeOf(result) === use.outcome ? `**${use.harm}**` : outcomeOf(result);

export const storedResults = (): Result[] => storedIn(join(import.meta.dirname, 'results.jsonl'));

export const renderResults = (results: readonly Result[]): string => {
  const find = resultsAmong(results);
  const rows = grouped(CELLS, ({ use, remedy }) => `${use.title} ${remedy.titleFor(use)}`);
  const cells = table(
    ['Redis has', 'remedy', ...Object.values(TOPOLOGIES).map(({ title }) => title)],
    [...rows.values()].map((row) => [
      row[0].use.title,
      row[0].remedy.titleFor(row[0].use),
      ...row.map((cell) => verdictOf(find(cell.subject), cell)),
    ]),
  );
  const measured = DISTINCT_CELLS.flatMap(({ subject }) => find(subject) ?? []);
  if (measured.length === 0) return cells;
  const differing = DISTINCT_CELLS.filter(
    ({ subject, truth }) => find(subject) && outcomeOf(find(subject)) !== truth,
  ).map(({ subject }) => subject);
  const share = `${measured.length - differing.length} of ${measured.length}`;
  const exceptions = differing.length > 0 ? ` These differ: ${code(differing)}.` : '';
  return paragraphs(
    cells,
    `${methodOf(measured)} ${share} tests gave the expected answer.${exceptions}`,
  );
};
