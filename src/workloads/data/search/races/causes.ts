/** Names the queries behind a window, by comparing the races on both sides of its opening. */

import {
  isNamedIn,
  mayWrite,
  targetOf,
  touches,
  transactionOf,
} from '../../../../history/call-effects.ts';
import { hasSucceeded, signatureOf, useOf } from '../../../../history/call-queries.ts';
import type { Exchange } from '../../../../history/traffic.ts';
import type { RaceCause } from '../../../../model/stored/data-trial.ts';
import { hasSameAnswer, type RaceTrace } from '../../play/rounds/trace.ts';
import { isPlainRead } from '../../service/rows/data-access.ts';
import { mayFixSnapshot, meets, visibleWritesIn } from './dependence.ts';
import type { Stop } from './walk.ts';

interface Evidence {
  /** The races just before the opening query, and just after it. */
  readonly harmless: RaceTrace;
  readonly harmful: RaceTrace;
  /** The columns and tables that end otherwise if the rival comes first. */
  readonly dependentData: readonly string[];
}

/** A query of the harmful race, with the position of its place. */
interface Placed {
  readonly position: number;
  readonly query: Exchange;
}

const placedAmong = (queries: readonly Exchange[], { harmful }: Evidence): Placed[] =>
  [...harmful.queries].flatMap(([position, query]) =>
    queries.includes(query) ? { position, query } : [],
  );

export const isStale = (
  position: number,
  { harmless, harmful }: Pick<Evidence, 'harmless' | 'harmful'>,
): boolean => {
  const query = harmful.queries.get(position);
  // An UPDATE that finds no row is a read too, as in "update, or else insert".
  if (!query || !(useOf(query) === 'read' || query.reply?.refused)) return false;
  return (
    !hasSameAnswer(position, harmless, harmful) && meets(query, visibleWritesIn(harmful), harmful)
  );
};

/** The later reads that miss the rival's writes, if this query has fixed their snapshot. */
const readsBehindSnapshot = (opening: Exchange, evidence: Evidence): Placed[] => {
  const { harmless, harmful } = evidence;
  if (!mayFixSnapshot(opening, harmful)) return [];
  return placedAmong(transactionOf(opening, harmful.own).filter(isPlainRead), evidence).filter(
    ({ position }) => harmless.queries.has(position) && isStale(position, evidence),
  );
};

/**
 * The position of the write that depends on `read`, within the transaction of `queryInTransaction`.
 *
 * A transaction's writes all take effect at its commit, so no race can come between them. If there
 * are several, it is chosen from the evidence, in this order:
 * - a write to the table that was read, whose result changes once the read is fresh;
 * - a write to that table which a fresh read prevents;
 * - any other write whose result changes. If a fresh read merely prevents it, as with an audit
 *   entry, the rival must use its table too.
 */
const writeWithin = (
  queryInTransaction: Exchange,
  read: Exchange,
  evidence: Evidence,
): number | undefined => {
  const { harmless, harmful, dependentData } = evidence;
  const later = transactionOf(queryInTransaction, harmful.own).filter(
    ({ line }) => line > read.line,
  );
  const writes = placedAmong(later.filter(mayWrite), evidence);
  const isSentAnyway = ({ position, query }: Placed): boolean => {
    const usual = harmless.queries.get(position);
    return usual !== undefined && signatureOf(usual) === signatureOf(query);
  };
  const writesWhatWasRead = ({ query }: Placed): boolean => targetOf(query) === targetOf(read);
  const changesDependentData = ({ query }: Placed): boolean =>
    hasSucceeded(query) && isNamedIn(dependentData, query);
  const concernsRival = ({ query }: Placed): boolean =>
    harmful.meanwhile.some(
      (other) => other.traits.verb !== 'INSERT' && touches(other, targetOf(query)),
    );
  const write =
    writes.find((candidate) => writesWhatWasRead(candidate) && changesDependentData(candidate)) ??
    writes.find((candidate) => writesWhatWasRead(candidate) && !isSentAnyway(candidate)) ??
    writes.find(
      (candidate) =>
        changesDependentData(candidate) && (isSentAnyway(candidate) || concernsRival(candidate)),
    );
  return (writes.length === 1 ? writes[0] : write)?.position;
};

/** If no single write of a transaction stands out, its commit stands for them all. */
const dependentWriteOf = (
  closing: Stop | undefined,
  read: Exchange,
  evidence: Evidence,
): number | undefined => {
  if (!closing?.place.writes) return undefined;
  const query = evidence.harmful.queries.get(closing.position);
  if (!query) return undefined;
  // The harm also ends at a write that merely locks the rival out, such as the update of a counter.
  // So an earlier write to the table that was read is preferred.
  if (closing.place.role === 'write' && targetOf(query) !== targetOf(read)) {
    const writePosition = writeWithin(query, read, evidence) ?? closing.position;
    const write = evidence.harmful.queries.get(writePosition) ?? query;
    return write.line < query.line && targetOf(write) === targetOf(read)
      ? writePosition
      : closing.position;
  }
  const hasCommitted = closing.place.role === 'commit' && hasSucceeded(query);
  return (hasCommitted ? writeWithin(query, read, evidence) : undefined) ?? closing.position;
};

/** Undefined if the two races leave more than one suspect. */
export const causeOf = (
  { position: opensWith }: Stop,
  closing: Stop | undefined,
  evidence: Evidence,
): RaceCause | undefined => {
  const { harmless, harmful } = evidence;
  const opening = harmful.queries.get(opensWith);
  // With parallel queries, a further read may come before the rival in one race, and after it in
  // the other.
  const hasOtherSuspect = harmful.overtaking.some(
    (position) => !harmless.overtaking.includes(position) && isStale(position, evidence),
  );
  if (!opening || (useOf(opening) === 'read' && hasOtherSuspect)) return undefined;
  const window = { opensWith, closesWith: closing?.position };
  if (isStale(opensWith, evidence)) {
    return { kind: 'stale-read', ...window, write: dependentWriteOf(closing, opening, evidence) };
  }
  const [read, ...moreReads] = readsBehindSnapshot(opening, evidence);
  if (!read) return { kind: 'exposure', ...window };
  const write = dependentWriteOf(closing, read.query, evidence);
  return {
    kind: 'old-snapshot',
    ...window,
    write,
    ...(moreReads.length === 0 && { read: read.position }),
  };
};
