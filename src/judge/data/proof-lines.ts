/**
 * Chooses and words the lines of a proof. A call of a real application sends hundreds of queries,
 * and a proof must fit one screen. The queries that have a remark, such as "the conflicting write",
 * are always shown.
 */

import {
  doneAt,
  lastingWrites,
  mayWrite,
  targetOf,
  touches,
  writesCache,
} from '../../history/call-effects.ts';
import { hasSucceeded, signatureOf, useOf, usesRows } from '../../history/call-queries.ts';
import { locksIn } from '../../history/lock-uses.ts';
import type { RunState } from '../../history/run-state.ts';
import type { Exchange } from '../../history/traffic.ts';
import { grouped } from '../../model/grouped.ts';
import { plural } from '../../model/phrases.ts';
import { conditionOf, withoutQuotes } from '../../model/sql-condition.ts';
import type { ProofLine } from '../../model/stored/breach.ts';
import type { Nanos } from '../../model/time.ts';
import { replyInWords, scriptInWords } from '../evidence/exchange-in-words.ts';
import type { CallMistake, Remark } from './call-mistake.ts';

export const QUERIES_SHOWN = 16;
/**
 * Which queries a proof keeps first. `readAndWrite` is a write together with the last read of the
 * same table or key before it. An unrelated read is one of data that no query writes.
 */
const RANK = {
  withRemark: 0,
  lock: 1,
  readAndWrite: 2,
  write: 3,
  ordinary: 4,
  repeat: 5,
  unrelatedRead: 6,
} as const;

type Remarks = ReadonlyMap<Exchange, Remark>;

const SELECT_LIST = /^SELECT (?:DISTINCT )?(?!.{0,12}\b(?:count|sum|max|exists) ?\().{40,}? FROM /i;

/** Removes quotes, table prefixes such as `"stock".`, and long lists of columns. */
const withoutOrmNoise = (sql: string): string =>
  withoutQuotes(sql).replace(SELECT_LIST, 'SELECT … FROM ');

/**
 * Values are not recorded, so the text of a Redis command lacks its options. Its shape, such as
 * `SET NX`, has them. A long query is recorded without its middle, which may have had its table.
 */
export const queryInWords = (query: Exchange): string => {
  const { text, shape, traits, keys = [] } = query;
  if (keys.length > 0 && /^[A-Z]+ [A-Z]+$/.test(shape)) return `${shape} ${keys.join(' ')}`;
  const sql = withoutQuotes(scriptInWords(text));
  const tail = / … (.*)/.exec(sql)?.[1];
  if (traits.verb !== 'SELECT' || tail === undefined) return withoutOrmNoise(sql);
  const aggregate = /^SELECT (count|sum|max) ?\(/i.exec(sql)?.[1];
  const start = `SELECT ${aggregate ? `${aggregate}(…)` : '…'}`;
  const whereAt = conditionOf(tail)?.at;
  const fromAt = tail.slice(0, whereAt).search(/\bFROM\b/i);
  return fromAt < 0
    ? `${start} FROM ${targetOf(query)} … ${tail.slice(whereAt)}`
    : `${start} ${tail.slice(fromAt)}`;
};

/** A query that takes, tries or releases a lock, or a script, which may do so. */
const concernsLock = ({ traits }: Exchange): boolean =>
  traits.takesLock !== undefined || traits.releasesLock === true || traits.verb === 'script';

/** Leaves out the reads and writes of keys that only cache what the database has. */
const withoutCacheTraffic = (queries: readonly Exchange[], remarks: Remarks): Exchange[] => {
  const writesData = (query: Exchange): boolean =>
    mayWrite(query) &&
    !writesCache(query, queries) &&
    !/^(?:DEL|UNLINK|P?EXPIRE)/.test(query.traits.verb);
  const keysThatMatter = queries
    .filter((query) => remarks.has(query) || concernsLock(query) || writesData(query))
    .flatMap(({ keys = [] }) => keys);
  const isCacheTraffic = ({ keys = [] }: Exchange): boolean =>
    keys.length > 0 && !keys.some((key) => keysThatMatter.includes(key));
  return queries.some(usesRows) ? queries.filter((query) => !isCacheTraffic(query)) : [...queries];
};

/** The last read of the same table or key that the instance made before this write. */
const readBefore = (write: Exchange, queries: readonly Exchange[]): Exchange | undefined =>
  queries.findLast(
    (read) =>
      read.by === write.by &&
      read.line < write.line &&
      useOf(read) === 'read' &&
      touches(read, targetOf(write)),
  );

/**
 * Adds the read behind the deciding write, unless the diagnosis has named one, so that no proof
 * leaves it out. That read is marked as deciding if another instance wrote the same data in
 * between.
 */
const withReadOfDecidingWrite = (
  remarks: readonly Remark[],
  queries: readonly Exchange[],
): readonly Remark[] => {
  const [write] = remarks.find(([, , decides]) => decides === 'write') ?? [];
  const read = write && readBefore(write, queries);
  if (!read || remarks.some(([query, , decides]) => query === read || decides === 'read')) {
    return remarks;
  }
  const overtaking = lastingWrites(queries).find(
    (other) =>
      other.by !== write.by &&
      targetOf(other) === targetOf(write) &&
      doneAt(read) < doneAt(other) &&
      doneAt(other) < doneAt(write),
  );
  return overtaking
    ? [[read, 'outdated by the time of its write', 'read'], [overtaking, ''], ...remarks]
    : [[read, ''], ...remarks];
};

const rankerOf = (queries: readonly Exchange[], remarks: Remarks) => {
  const readsAndWrites = queries.filter(mayWrite).flatMap((write) => {
    const read = readBefore(write, queries);
    return read ? [read, write] : [];
  });
  const written = [...new Set(queries.filter(mayWrite).map(targetOf))];
  return (query: Exchange): number => {
    if (remarks.has(query)) return RANK.withRemark;
    if (concernsLock(query)) return RANK.lock;
    if (useOf(query) === 'read' && !written.some((target) => touches(query, target))) {
      return RANK.unrelatedRead;
    }
    const isRepeat = queries.some(
      (other) =>
        other.line < query.line &&
        other.by === query.by &&
        signatureOf(other) === signatureOf(query),
    );
    if (isRepeat) return RANK.repeat;
    if (readsAndWrites.includes(query)) return RANK.readAndWrite;
    return useOf(query) === 'read' ? RANK.ordinary : RANK.write;
  };
};

/**
 * The lines for these queries. Repeated failed attempts are shown once, with their number. If the
 * remarks explain the failure, unrelated reads are left out. If the queries are also too many, only
 * the locks and the queries with a remark are shown. With `isWholeProof`, the remarks alone choose
 * the queries.
 */
export const queryLines = (
  allQueries: readonly Exchange[],
  diagnosisRemarks: readonly Remark[] = [],
  { isWholeProof }: Pick<CallMistake, 'isWholeProof'> = {},
): ProofLine[] => {
  const remarks: Remarks = new Map(
    (isWholeProof ? diagnosisRemarks : withReadOfDecidingWrite(diagnosisRemarks, allQueries)).map(
      (remark) => [remark[0], remark],
    ),
  );
  const queries = isWholeProof ? [...remarks.keys()] : withoutCacheTraffic(allQueries, remarks);
  // A release is usually a script, whose hash says nothing, so the proof adds a comment to it.
  const releases = [...grouped(allQueries, ({ by }) => by).values()]
    .flatMap((own) => locksIn(own))
    .flatMap(({ key, release }) => (key === undefined ? [] : (release ?? [])));
  const rankOf = rankerOf(queries, remarks);
  const groups = [
    ...grouped(queries, (item) =>
      hasSucceeded(item) || remarks.has(item) ? `${item.id}` : `${item.by} ${signatureOf(item)}`,
    ).values(),
  ].map((group) => ({ group, rank: rankOf(group[0]) }));
  // The held query always has a remark, which only says what the test did. So an explanation needs
  // a second one.
  const isExplained = remarks.size > 1;
  const lastRankShown = groups.length > QUERIES_SHOWN ? RANK.lock : RANK.repeat;
  const shown = groups
    .filter(({ rank }) => !isExplained || rank <= lastRankShown)
    .toSorted((item, other) => item.rank - other.rank || item.group[0].line - other.group[0].line)
    .slice(0, QUERIES_SHOWN);
  const lines = shown.map(({ group: [query, ...repeats] }) => {
    const { line, by, node, reply } = query;
    const [, comment, decides] = remarks.get(query) ?? [];
    const outcome = [
      replyInWords(reply),
      repeats.length > 0 && `${repeats.length + 1} times`,
      comment || (releases.includes(query) && 'meant to release the key'),
    ];
    return {
      at: doneAt(query),
      line,
      actor: by,
      node,
      text: queryInWords(query),
      outcome: outcome.filter(Boolean).join(', '),
      ...(decides && { decides }),
    };
  });
  const last = lines.toSorted((item, other) => item.at - other.at).at(-1);
  const omitted = allQueries.length - shown.flatMap(({ group }) => group).length;
  if (!last || omitted === 0) return lines;
  const text = `(${plural(omitted, 'other query', 'other queries')} not shown)`;
  return [...lines, { at: last.at, line: last.line, actor: 'test', text }];
};

export const faultLines = ({ faults }: RunState, from: Nanos, to: Nanos): ProofLine[] =>
  faults.all
    .filter(({ injectAt }) => injectAt >= from && injectAt <= to)
    .map(({ injectAt, injectLine, words }) => ({
      at: injectAt,
      line: injectLine,
      actor: 'test',
      text: withoutOrmNoise(words),
    }));
