/** Renders the results for `docs/results/performance.md`. */
import { join } from 'node:path';
import { plural } from '../../src/model/phrases.ts';
import { methodOf, paragraphs, table } from '../harness/markdown.ts';
import type { Find } from '../harness/observation.ts';
import { type Method, newestWholeSeries, type Result } from '../harness/results.ts';
import type { CurlResult } from './parallel-curl.ts';
import type { Subject } from './subjects.ts';

export const RESULTS = join(import.meta.dirname, 'results.jsonl');

export interface Timing extends Method, Pick<Result, 'subject' | 'took' | 'exitCode'> {
  /** The bugs that the test has announced, with the milliseconds until then. */
  readonly bugs: readonly Omit<Find, 'scenario'>[];
  readonly hasWarning?: true;
  readonly curl?: CurlResult;
}

const seconds = (millis: number): string => `${Math.round(millis / 1_000)} s`;

const foundByTest = ({ bugs, hasWarning, exitCode }: Timing): string => {
  const [first] = bugs;
  if (!first && exitCode >= 3) return `no full answer (exit code ${exitCode})`;
  if (!first && exitCode !== 0) return `no bug, but another problem (exit code ${exitCode})`;
  if (!first) return hasWarning ? 'no bug, but a warning' : 'no bug';
  const which = bugs.length === 1 ? '' : 'the first ';
  return `${plural(bugs.length, 'bug')}, ${which}after ${seconds(first.after ?? 0)}`;
};

const cellsOfCurl = (curl: CurlResult | undefined): string[] => {
  if (!curl) return ['', ''];
  const { rounds, wrongRounds, firstAfter, took } = curl;
  const found =
    firstAfter === undefined
      ? `nothing in ${rounds} rounds`
      : `wrong data in ${wrongRounds} of ${rounds} rounds, the first after ${seconds(firstAfter)}`;
  return [found, seconds(took)];
};

export const renderResults = (subjects: readonly Subject[], results: readonly Timing[]): string => {
  const stored = newestWholeSeries(
    results,
    subjects.map(({ name }) => name),
  );
  const rows = subjects.flatMap(({ name, title, bug = 'None is known' }) => {
    const timing = stored(name);
    if (!timing) return [];
    const cells = [title, bug, foundByTest(timing), seconds(timing.took)];
    return { cells: [...cells, ...cellsOfCurl(timing.curl)], timing };
  });
  return paragraphs(
    table(
      ['what is tested', 'its bug', '`test` finds', 'whole test', '`curl` finds', 'all rounds'],
      rows.map(({ cells }) => cells),
    ),
    methodOf(rows.map(({ timing }) => timing)),
  );
};
