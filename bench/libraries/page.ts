/**
 * Renders the results for `bench/libraries/README.md`. It names only those bugs that were
 * traced to the library's source.
 */
import { isDeepStrictEqual } from 'node:util';
import { PRECAUTIONS } from '../../src/model/failures.ts';
import { code, methodOf, paragraphs, table } from '../harness/markdown.ts';
import { type FindResult, newestWholeSeries, type Result } from '../harness/results.ts';
import { type Row, subjectOf } from './libraries.ts';

/** The rows of the page. They are chosen before a measurement, and a miss keeps its row. */
export const PAGE_ROWS = [
  'advisory-lock-postgresql-single',
  'etcd-concurrency-etcd-single',
  'go-zookeeper-zookeeper-single-listening',
  'goose-postgresql-single',
  'kazoo-zookeeper-single',
  'node-etcd3-etcd-single',
  'pals-postgresql-single',
  'pottery-independent',
  'python-redis-lock-single',
  'redis-py-asyncio-single',
  'redis-py-single',
  'redis-semaphore-single',
  'redislock-single',
  'redisson-single',
  'redlock-independent',
  'redlock-universal-independent',
  'redsync-independent',
  'rslock-independent',
  'rueidislock-single',
  'sesamecare-redlock-independent',
  'shedlock-postgresql-single',
  'sqlalchemy-dlock-postgresql-single',
];

const titleOf = ({ library }: Row): string => `${library.title} ${library.version}`;

/** The worker, the machine or redlock-chaos may have caused these. */
export const unexaminedIn = ({ examined }: Row, { finds }: Result): string[] =>
  finds.map(({ cause }) => cause).filter((cause) => !(cause in PRECAUTIONS || cause in examined));

const bugsCell = (row: Row, result: Result): string => {
  const examined = Object.entries(row.examined).flatMap(([cause, { is, section }]) => {
    const isFound = result.finds.some((find) => find.cause === cause);
    if (is === 'limit') return isFound ? `[a documented limit](#${section})` : [];
    return `[\`${cause}\`](#${section})${isFound ? '' : ' (missed)'}`;
  });
  const unexamined = unexaminedIn(row, result).length > 0 ? ['an unexamined finding'] : [];
  // Each row tests the newest release, so a bug has no fixed version that could be its control.
  const hasBug = Object.values(row.examined).some(({ is }) => is === 'bug');
  const findings = [...examined, ...unexamined].join(', ') || 'none found';
  return hasBug ? `${findings}; no fix exists` : findings;
};

const resultCells = (row: Row, result: Result): string[] => {
  const { error, finds, sweep, exitCode, isIncomplete, took } = result;
  if (error !== undefined || !sweep) return ['no answer', '', '', ''];
  const precautions = code(finds.map(({ cause }) => cause).filter((cause) => cause in PRECAUTIONS));
  const isOpen = exitCode >= 3 || isIncomplete;
  const tried = `${sweep.tried} of ${sweep.trials}${isOpen ? '; no full answer' : ''}`;
  return [
    bugsCell(row, result),
    precautions || 'none found',
    tried,
    String(Math.round(took / 1000)),
  ];
};

export const renderResults = (rows: readonly Row[], stored: FindResult): string => {
  const cells = rows.flatMap((row) => {
    const result = stored(subjectOf(row));
    const usage = `${row.library.usage}${row.setting ? `, with ${row.setting}` : ''}`;
    return result
      ? [[titleOf(row), row.library.language, `\`${row.on}\``, usage, ...resultCells(row, result)]]
      : [];
  });
  return paragraphs(
    table(
      [
        'library',
        'language',
        'servers',
        'usage',
        'bugs',
        'missing precautions',
        'faults tried',
        'seconds',
      ],
      cells,
    ),
    methodOf(rows.flatMap((row) => stored(subjectOf(row)) ?? [])),
  );
};

/** A row that was measured again with the same options shows its newest result. */
export const renderPage = (rows: readonly Row[], results: readonly Result[]): string => {
  const shown = rows.filter(({ name }) => PAGE_ROWS.includes(name));
  const ofSeries = newestWholeSeries(results, shown.map(subjectOf));
  const newest: FindResult = (subject) =>
    results.findLast(
      (result) =>
        result.subject === subject && isDeepStrictEqual(result.options, ofSeries(subject)?.options),
    );
  return renderResults(shown, newest);
};
