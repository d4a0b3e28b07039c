/**
 * Sums up what the calls of one round have done, from the queries that the proxy has recorded.
 * `unanswered` is a query whose reply the test has dropped after the server had carried it out.
 */

import {
  hasTakenEffect,
  lastingWrites,
  mayWrite,
  overwrittenKeysOf,
  targetOf,
  touches,
  transactionOf,
  writesCache,
} from '../../../../history/call-effects.ts';
import {
  deletesKeys,
  hasSucceeded,
  missingFrom,
  signatureOf,
  useOf,
  usesRows,
} from '../../../../history/call-queries.ts';
import { locksIn } from '../../../../history/lock-uses.ts';
import type { Exchange } from '../../../../history/traffic.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import { keyFamilyOf } from '../../../../model/trap.ts';
import { WORK_NODE } from '../../../../model/work-route.ts';
import { WEB_INSTANCES } from '../../../../model/workers.ts';
import type { AppCall } from '../../service/calls/calls.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';
import { noReply } from '../../service/clients/reply.ts';
import { namesIn } from '../../service/rows/data-access.ts';
import type { ObservedCall, ObservedWrite } from '../../service/rows/observation.ts';

const endOf = ({ returned }: AppCall): number => returned()?.at ?? Number.POSITIVE_INFINITY;

/**
 * The queries of a call, without those that its instance and the workers have sent for later calls.
 * A call that has written nothing has enqueued no job, so no worker's query is its own.
 */
const ownQueriesOf = (call: AppCall, made: readonly AppCall[]): Exchange[] => {
  const laterCalls = made.filter(({ from }) => from >= endOf(call));
  const queries = call.possibleQueries();
  const mayHaveJob = lastingWrites(queries.filter(({ by }) => by === call.instance)).length > 0;
  return queries.filter(({ by, at }) => {
    const begunByThen = laterCalls.filter(({ from }) => from <= at);
    return WEB_INSTANCES.includes(by)
      ? !begunByThen.some(({ instance }) => instance === by)
      : mayHaveJob && begunByThen.length === 0;
  });
};

const changesRows = (write: Exchange): boolean => usesRows(write) || write.node === WORK_NODE;

const observedWriteOf = (write: Exchange, call: AppCall): ObservedWrite => {
  const namesItsTable =
    changesRows(write) && useOf(write) === 'write' && !write.traits.hasUnknownEffects;
  const { shape, by, at } = write;
  const isOfJob = by !== call.instance || at > (call.returned()?.at ?? at);
  return { shape, table: namesItsTable ? targetOf(write) : undefined, by, isOfJob };
};

/**
 * Whether the write is the call's own, and has done its work. A script, a function or a statement
 * that begins with WITH may report a conflict in a value that the proxy cannot interpret. So an
 * accepted call must have got the same answer to it.
 */
const isCertain = (
  write: Exchange,
  call: AppCall,
  made: readonly AppCall[],
  bed: DataBed,
): boolean => {
  const { by, at, traits, reply, shape } = write;
  const others = made.filter((other) => other !== call);
  const mayBeOfOther = others.some(
    (other) => other.instance === by && other.from <= at && at <= endOf(other),
  );
  if (by !== call.instance || mayBeOfOther) return false;
  // A rollback to a savepoint can undo a write although its transaction commits.
  const mayBeUndone =
    reply?.deferred &&
    transactionOf(write, bed.sentBy(by, at)).some((query) => query.traits.verb === 'ROLLBACK');
  if (mayBeUndone) return false;
  const isPlain =
    useOf(write) === 'write' &&
    !traits.hasUnknownEffects &&
    traits.verb !== 'WITH' &&
    !reply?.mayBeNoOp;
  const hasSameAnswer = (query: Exchange): boolean =>
    query !== write &&
    query.shape === shape &&
    reply?.answer !== undefined &&
    query.reply?.answer === reply.answer;
  return (
    isPlain ||
    others.some(
      (other) =>
        other.returned()?.reply.outcome === 'accepted' && other.queries().some(hasSameAnswer),
    )
  );
};

/** The parts of a call that lie between the miss of a cache and its fill, as lines of the history. */
const cacheMissesIn = (queries: readonly Exchange[]): { from: number; to: number }[] =>
  queries
    .filter((query) => !deletesKeys(query) && writesCache(query, queries))
    .flatMap((fill) => {
      const miss = queries.find(
        (read) => useOf(read) === 'read' && !hasSucceeded(read) && touches(read, targetOf(fill)),
      );
      return miss ? { from: miss.line, to: fill.line } : [];
    });

/** Whether the write may change data that the serial check compares. */
const changesData = (write: Exchange, { options, comparedData }: DataBed): boolean =>
  changesRows(write) || options.state !== undefined || comparedData.dataKeys === 'all';

/** Only the lock's own key counts. The other keys of a script that takes it may be data. */
const lockKeysOf = (queries: readonly Exchange[]): string[] =>
  locksIn(queries).flatMap(({ key }) => (key === undefined ? [] : keyFamilyOf({ keys: [key] })));

export const observedCallsOf = (
  made: readonly AppCall[],
  unanswered: Exchange | undefined,
  bed: DataBed,
): ObservedCall[] => {
  // A script that renews a lock, or tries it in vain, looks like a write.
  const lockKeys = made.flatMap((call) => locksIn(call.queries()).map(({ key }) => key));
  const isOfLock = ({ keys = [] }: Exchange): boolean =>
    keys.length > 0 && keys.every((key) => lockKeys.includes(key));
  return made.map((call) => {
    const { inFull: _, ...reply } = call.returned()?.reply ?? noReply('');
    const queries = ownQueriesOf(call, made);
    // Every table or key that a query names counts as read. The exception is the first name of a
    // successful INSERT, which does not depend on the rows of its target.
    const reads = queries.flatMap((query) =>
      namesIn(query).slice(query.traits.verb === 'INSERT' && hasSucceeded(query) ? 1 : 0),
    );
    const releases = locksIn(queries.filter(({ by }) => by === call.instance)).flatMap(
      ({ release }) => release ?? [],
    );
    const misses = cacheMissesIn(queries);
    const writes = lastingWrites(queries, unanswered).filter((write) => !isOfLock(write));
    const observed = (write: Exchange): ObservedWrite => ({
      ...observedWriteOf(write, call),
      isAfterLock: releases.length > 0 && releases.every(({ line }) => line < write.line),
      isOnCacheMiss: misses.some(({ from, to }) => from < write.line && write.line < to),
      isCertain: isCertain(write, call, made, bed),
    });
    return {
      side: call.side,
      instance: call.instance,
      ...reply,
      writes: writes.filter((write) => changesData(write, bed)).map(observed),
      writesBesideData: writes
        .filter((write) => !changesData(write, bed))
        .map((write) => ({ ...observed(write), keys: write.keys ?? [] })),
      overwrittenKeys: overwrittenKeysOf(queries),
      vainWrites: queries.flatMap((query) =>
        mayWrite(query) && !hasTakenEffect(query) ? query.shape : [],
      ),
      reads,
      lockKeys: lockKeysOf(queries),
      skipped: queries.filter(({ traits }) => traits.skipsLocked).flatMap(namesIn),
      increments: queries.flatMap(({ keys: [key] = [], traits: { verb } }) =>
        key !== undefined && /INCR|DECR/.test(verb) ? { key, verb } : [],
      ),
    };
  });
};

/** Whether the instances have written no more than these calls do by themselves. */
export const hasOnlyUsualWrites = (
  bed: DataBed,
  made: readonly AppCall[],
  { held, rival }: Readonly<Record<'held' | 'rival', CallProfile>>,
): boolean => {
  const aged = [held, rival].flatMap(({ recorded }) => recorded?.agedWrites ?? []);
  const writes = lastingWrites(bed.queriesOf(bed.instances, made[0]?.from ?? 0)).filter(
    (write) => changesData(write, bed) && !aged.includes(write.shape),
  );
  const usual = made.flatMap((_, index) => (index === 0 ? held : rival).first);
  return missingFrom(usual, writes.map(signatureOf)).length === 0;
};

/**
 * Whether the first call has sent the statement `at` only in another form. Some drivers write a
 * random flag into its text, as `true` or `false`, so another try may meet the usual form.
 */
export const hasSentVariant = ([call]: readonly AppCall[], at: CallQuery | undefined): boolean => {
  const withoutDigest = (shape = ''): string => shape.replace(/ [\da-f]{6}$/, '');
  const shapes =
    call
      ?.queries()
      .filter(mayWrite)
      .map(({ shape }) => shape) ?? [];
  return (
    !shapes.includes(at?.shape ?? '') &&
    shapes.map(withoutDigest).includes(withoutDigest(at?.shape))
  );
};

/**
 * Whether one script has created a key, and then run again without an effect. Two calls in one
 * instance do that if the second is refused, which only looks like a lock and its release.
 */
const hasClaimedKey = (queries: readonly Exchange[]): boolean =>
  locksIn(queries).some(
    ({ acquire, release }) => release?.shape === acquire.shape && release.changes.length === 0,
  );

export const hasWritten = (made: readonly AppCall[], unanswered: Exchange | undefined): boolean =>
  made
    .map((call) => call.possibleQueries())
    .some((queries) => lastingWrites(queries, unanswered).length > 0 || hasClaimedKey(queries));

/**
 * Why correct data would prove nothing after these calls. Undefined if a call has written, and the
 * second one has reached the application.
 * @param needsRival the second call is a rival, which usually sends queries
 */
export const whyVacuous = (
  made: readonly AppCall[],
  unanswered: Exchange | undefined,
  needsRival: boolean,
): string | undefined => {
  const [first, second] = made;
  if (!hasWritten(made, unanswered)) return 'no request has written any data';
  // One instance may refuse a second call by itself, without asking any server.
  const hasRivalSentNothing =
    needsRival &&
    second &&
    second.instance !== first?.instance &&
    second.possibleQueries().length === 0;
  return hasRivalSentNothing
    ? `the request to ${second.instance} sent no query (${second.returned()?.reply.inShort})`
    : undefined;
};
