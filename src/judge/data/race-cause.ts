/**
 * Describes the mistake behind a race, from the `cause` in its history. The workload has found that
 * cause by letting the rival run just before a query, and just after it. A proof marks only the
 * queries that those experiments have singled out.
 */

import {
  doneAt,
  effectOf,
  isNamedIn,
  lastingWrites,
  targetOf,
  touches,
  transactionOf,
} from '../../history/call-effects.ts';
import { locksRows, useOf } from '../../history/call-queries.ts';
import { locksIn } from '../../history/lock-uses.ts';
import type { RunState } from '../../history/run-state.ts';
import type { Exchange } from '../../history/traffic.ts';
import { firstOfEach } from '../../model/grouped.ts';
import type { RaceCause } from '../../model/stored/data-trial.ts';
import { workerOf } from '../../model/workers.ts';
import type { CallMistake, Remark } from './call-mistake.ts';
import { remedyOf, remedyOnWatch, remedyOnWriteBack, type StaleRead } from './choose-remedy.ts';
import { dataOf } from './finding-id.ts';
import { bothCalls, type Interleaving, nameOf, type Race } from './interleaving.ts';
import { differentKeys, READ_BEFORE_LOCK, releaseBeforeCommit } from './lock-mistakes.ts';
import { needsFreshSnapshot, remedyFor, remedyInWords } from './remedies.ts';
import {
  announcedBeforeCommit,
  checkInOneStatement,
  sharedConnection,
} from './transaction-mistakes.ts';

/** A proof must fit one screen. */
const MOST_WRITES_SHOWN = 2;
const MOST_READS_SHOWN = 3;

/** A race whose cause is unknown gets no remedy. */
const NO_REMEDY = '';

const THE_RIVAL = 'the other request';

const adviceOnSnapshot = (read: Exchange): string =>
  remedyInWords(remedyFor(read, { name: 'oldSnapshot' }));

export const shownWithoutComment = (queries: readonly (Exchange | undefined)[]): Remark[] =>
  queries.flatMap((query) => (query ? [[query, ''] as const] : []));

/** The first write of each call to each table that has gone wrong. */
export const writesOfHarm = ({ first, rival }: Interleaving, harm: readonly string[]): Exchange[] =>
  [first, rival].flatMap((call) => {
    const writes = lastingWrites(call).filter((write) => isNamedIn(harm, write));
    const firstWrites = firstOfEach(writes, targetOf);
    return firstWrites.slice(0, MOST_WRITES_SHOWN);
  });

/**
 * The writes of the rival, or of a job, that took effect while the first call was held back, and
 * concern the data of these reads.
 */
const writesMissedBy = (
  reads: readonly Exchange[],
  race: Race,
  calls: Interleaving,
): Exchange[] => {
  const { held } = calls;
  const meanwhile = bothCalls(calls).filter(
    (query) => query.line > (held?.line ?? 0) && doneAt(query) < race.releasedAt,
  );
  return lastingWrites(meanwhile).filter((write) =>
    reads.some((read) => touches(read, targetOf(write))),
  );
};

/**
 * The query between the read and the write that takes a lock which the rival takes too. Undefined
 * if the call had already taken a common lock when it read.
 */
const lateLockOf = ({ read, write }: StaleRead, { first, rival }: Interleaving) => {
  const acquiresIn = (call: readonly Exchange[]): Exchange[] => [
    ...locksIn(call).map(({ acquire }) => acquire),
    ...call.filter(locksRows),
  ];
  const taken = acquiresIn(rival).map(targetOf);
  const shared = acquiresIn(first).filter((acquire) => taken.includes(targetOf(acquire)));
  if (shared.some(({ line }) => line <= read.line)) return undefined;
  return shared.find(({ line }) => line < write.line);
};

const wordingOf = (staleRead: StaleRead, { cause }: Race, calls: Interleaving): CallMistake => {
  const hasOldSnapshot = typeof cause === 'object' && cause.kind === 'old-snapshot';
  const withFreshSnapshot = (mistake: CallMistake): CallMistake =>
    hasOldSnapshot
      ? { ...mistake, advice: `${mistake.advice} ${adviceOnSnapshot(staleRead.read)}` }
      : mistake;
  const lateLock = lateLockOf(staleRead, calls);
  if (lateLock) {
    return withFreshSnapshot({ ...READ_BEFORE_LOCK, remarks: [[lateLock, 'locks only now']] });
  }
  const isUnderLock = locksIn(calls.first).some(
    ({ acquire, release }) =>
      acquire.line < staleRead.read.line && staleRead.write.line < (release?.line ?? 0),
  );
  const [keyMistake] = isUnderLock ? differentKeys(calls.first, calls.rival) : [];
  if (keyMistake) return withFreshSnapshot(keyMistake);
  // No query on documents takes a lock, so this one is outside the transaction, and came too late.
  if (hasOldSnapshot && isUnderLock && staleRead.read.traits.isOnDocuments) {
    return { advice: adviceOnSnapshot(staleRead.read), remarks: [] };
  }
  const remedy = remedyOf(staleRead, calls);
  if (!remedy) return { advice: NO_REMEDY, remarks: [] };
  const mistake = { advice: remedyInWords(remedy), remarks: [] };
  return needsFreshSnapshot(remedy) ? withFreshSnapshot(mistake) : mistake;
};

interface CauseQueries {
  readonly opening: Exchange;
  readonly closing: Exchange | undefined;
  readonly read: Exchange | undefined;
  readonly write: Exchange | undefined;
}

const remarksOnEnd = ({ closing, write }: CauseQueries, culprit = THE_RIVAL): Remark[] => {
  if (write) return [...shownWithoutComment([closing]), [write, 'the conflicting write', 'write']];
  return closing ? [[closing, `${culprit} does harm until here`]] : [];
};

const remarksOnMissed = (missed: readonly Exchange[], calls: Interleaving): Remark[] => {
  const shown = missed.slice(-MOST_WRITES_SHOWN);
  return shownWithoutComment([
    ...shown,
    ...shown.map((write) => effectOf(write, bothCalls(calls))),
  ]);
};

const ofStaleRead = (queries: CauseQueries, race: Race, calls: Interleaving): CallMistake => {
  const { opening: read, write } = queries;
  const missed = writesMissedBy([read], race, calls);
  const writer = missed[0]?.by ?? read.by;
  const whose = writer === read.by ? "the other request's" : `${nameOf(writer, calls)}'s`;
  const alike = missed.filter(({ shape }) => shape === write?.shape);
  const wording = write && wordingOf({ read, write, missed }, race, calls);
  // An ORM may load the row again to see what it must save. The harm then ends at that second
  // read, so no write is marked.
  const remedy = !write && remedyOnWriteBack(read, lastingWrites(calls.first), calls);
  return {
    advice: remedy ? remedyInWords(remedy) : NO_REMEDY,
    ...wording,
    remarks: [
      ...(wording?.remarks ?? []),
      ...remarksOnMissed(alike.length > 0 ? alike : missed, calls),
      [read, `too early to see ${whose} write`, 'read'],
      ...remarksOnEnd(queries),
    ],
  };
};

const ofOldSnapshot = (queries: CauseQueries, race: Race, calls: Interleaving): CallMistake => {
  const { opening, read: staleRead } = queries;
  const laterReads = transactionOf(opening, calls.first).filter(
    (read) => useOf(read) === 'read' && read.line > opening.line,
  );
  const lock = laterReads.find((read) => locksRows(read) || read.traits.takesLock);
  const snapshotComment = 'fixes the snapshot of its transaction';
  // Unless a lock comes before it, the read would be stale under any isolation level, so it is
  // reported as an ordinary stale read.
  if (staleRead && !(lock && lock.line < staleRead.line)) {
    const mistake = ofStaleRead({ ...queries, opening: staleRead }, race, calls);
    return { ...mistake, remarks: [[opening, snapshotComment], ...mistake.remarks] };
  }
  const outdated = laterReads.filter(
    (read) => !locksRows(read) && writesMissedBy([read], race, calls).length > 0,
  );
  const shown = staleRead ? [staleRead] : outdated.slice(0, MOST_READS_SHOWN);
  return {
    title: 'It reads from an old snapshot',
    advice: adviceOnSnapshot(opening),
    remarks: [
      ...shownWithoutComment([lock]),
      ...shown.map((read): Remark => [read, 'sees that snapshot']),
      ...remarksOnMissed(writesMissedBy(shown, race, calls), calls),
      [opening, snapshotComment, 'read'],
      ...remarksOnEnd(queries),
    ],
  };
};

/** The rival's reads of what the held call writes, which may show what it has seen too early. */
const readsOfRival = ({ first, rival }: Interleaving): Exchange[] => {
  const written = lastingWrites(first).map(targetOf);
  const reads = rival.filter(
    (read) => useOf(read) === 'read' && written.some((name) => touches(read, name)),
  );
  return firstOfEach(reads, ({ shape }) => shape).slice(0, MOST_READS_SHOWN);
};

/**
 * In an exposure, the harm begins with a query that is no stale read, such as the release of a
 * lock. A known pattern is named only if it blames that same query.
 */
const ofExposure = (queries: CauseQueries, _: Race, calls: Interleaving): CallMistake => {
  const { opening, closing } = queries;
  const pattern =
    releaseBeforeCommit(calls.first, calls.rival).find(
      ({ remarks }) => remarks[0]?.[0] === opening,
    ) ??
    announcedBeforeCommit(calls, opening) ??
    // In a transaction, an upsert hides its new document from the rival's until the commit.
    (opening.traits.isOnDocuments ? checkInOneStatement(calls, opening) : undefined);
  if (!pattern) {
    // A job of the held call also runs during the delay, and no experiment tells it from the rival.
    const hasJobs = bothCalls(calls).some(({ by }) => workerOf(calls.roles ?? [], by));
    const culprit = hasJobs ? 'a job or the other request' : THE_RIVAL;
    const start: Remark = [opening, `${culprit} does harm from here on`];
    return {
      advice: NO_REMEDY,
      remarks: [
        ...shownWithoutComment(readsOfRival(calls)),
        start,
        ...remarksOnEnd(queries, culprit),
      ],
    };
  }
  const isSingledOut = (query: Exchange): boolean =>
    query === closing || effectOf(query, calls.first) === opening;
  // The other queries keep their comments, but lose their marks.
  const remarks = pattern.remarks.map(
    (remark): Remark => (isSingledOut(remark[0]) ? remark : [remark[0], remark[1]]),
  );
  return { ...pattern, remarks };
};

const DESCRIBERS = {
  'stale-read': ofStaleRead,
  'old-snapshot': ofOldSnapshot,
  exposure: ofExposure,
} satisfies Record<RaceCause['kind'], unknown>;

/** @param harm the invariant that has failed, and the columns and tables that differ */
export const mistakeShownBy = (
  race: Race,
  calls: Interleaving,
  run: RunState,
  harm: readonly string[],
): CallMistake => {
  const { cause } = race;
  const { traffic } = run;
  const opening = typeof cause === 'object' && traffic.exchange(cause.opensWith);
  if (!opening) {
    // No query was singled out. But the test holds a statement's commit back only if the rival did
    // no harm just before or just after that statement. So the race must lie within the statement.
    const inStatement = race.beforeCommit && checkInOneStatement(calls, calls.held);
    return sharedConnection(race, run) ?? inStatement ?? { advice: NO_REMEDY, remarks: [] };
  }
  const closing = traffic.exchange(cause.closesWith);
  const write = traffic.exchange(cause.write);
  const mistake = DESCRIBERS[cause.kind](
    { opening, closing, read: traffic.exchange(cause.read), write },
    race,
    calls,
  );
  const watchRemedy = remedyOnWatch(opening, closing, calls);
  // A second bug of one request needs its own title, because a report groups bugs by their titles.
  const title = `It also writes ${dataOf(write) ?? 'data'} after a stale read of ${dataOf(opening) ?? 'data'}`;
  return {
    ...mistake,
    ...(watchRemedy && { advice: remedyInWords(watchRemedy) }),
    ...(cause.isFurther && { title }),
    remarks: [...shownWithoutComment(writesOfHarm(calls, harm)), ...mistake.remarks],
    isWholeProof: true,
  };
};
