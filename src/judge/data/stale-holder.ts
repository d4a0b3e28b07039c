/** Explains a trial in which the first call went on after its lock had ended. */

import { grantOf, type LockUse, locksIn } from '../../history/lock-uses.ts';
import { type Change, type Exchange, serverOf } from '../../history/traffic.ts';
import { isServerFault } from '../../model/data.ts';
import { BREACHES } from '../../model/failures.ts';
import type { Diagnosis, Remark } from './call-mistake.ts';
import { preferring } from './conflict.ts';
import { CONDITION_IN_FILTER } from './document-remedies.ts';
import { haveSameRequest, type Interleaving, nameOf, type Race } from './interleaving.ts';
import { ignoredRefusal, isSurelyData } from './lock-mistakes.ts';
import { adviceOnSessionLock, lateTokenAdvice, tokenInWords, USE_TOKEN } from './lock-remedies.ts';
import { queryInWords } from './proof-lines.ts';
import { type StaleWrite, staleWriteIn } from './stale-write.ts';

const LOCK_IS_NOT_ENOUGH =
  'A lock can be lost at any moment, so the store itself must protect the data.';
const FENCE_THE_READ =
  'A fencing token that only the write checks does not help, since the old holder can write first. Store the token when you read, and write only if it is still yours.';
const REPEATED_TOKEN =
  "Both requests drew the same number from Redis, which this fault has set back. If that is a fencing token, count it in the data's own database instead.";
const HEED_REFUSAL =
  'The store refused a stale write. Check how many rows that write has changed, and roll the whole transaction back if it changed none.';
const OTHER_SERVICE =
  'The lock does not reach the server that gets the late request. Let that server refuse it, by an idempotency key, a condition or a fencing token.';

interface LostLock {
  readonly held: Exchange;
  /** The first write that took effect after the held query was let through. */
  readonly firstLateWrite: Exchange | undefined;
  readonly expiry: Change | undefined;
  /** The invariant that has failed, and the columns and tables that differ. */
  readonly harm: readonly string[];
  readonly topology: string;
}

/** Two increments of one key, one of each call, that have got the same answer. Empty without such. */
const repeatedDrawsIn = ({ first, rival }: Interleaving): Exchange[] => {
  const isDraw = ({ traits, reply }: Exchange): boolean =>
    /^H?INCR/.test(traits.verb) && reply?.answer !== undefined && !reply.error && !reply.deferred;
  const drawOf = ({ keys, reply }: Exchange): string => `${keys} ${reply?.answer}`;
  return first.filter(isDraw).flatMap((draw) => {
    const repeat = rival.find((other) => isDraw(other) && drawOf(other) === drawOf(draw));
    return repeat ? [draw, repeat] : [];
  });
};

const generalAdviceOn = ({ first }: Interleaving): string =>
  first.some(({ traits }) => traits.isOnDocuments)
    ? `${LOCK_IS_NOT_ENOUGH} ${CONDITION_IN_FILTER}`
    : BREACHES['data:stale-holder'].advice;

const mayReadToken = (held: Exchange, { profile }: Interleaving): boolean =>
  profile?.requests.some(
    (at) => at.mayReadToken && at.node === serverOf(held) && at.shape === held.shape,
  ) === true;

/** A read whose session has ended gets no reply, and the client sends another. */
const remarksOnLateRead = (held: Exchange, calls: Interleaving): Remark[] => {
  const read = calls.first.find(
    ({ line, shape, reply }) => line >= held.line && shape === held.shape && reply,
  );
  return read && mayReadToken(held, calls) ? [[read, 'read after its lock has ended']] : [];
};

const adviceOn = (
  race: Race,
  calls: Interleaving,
  { held, topology }: LostLock,
  stale: StaleWrite | undefined,
  hasRepeatedDraw: boolean,
): string => {
  const remedy = stale?.remedy ? `${LOCK_IS_NOT_ENOUGH} ${stale.remedy}` : generalAdviceOn(calls);
  if (mayReadToken(held, calls)) return `${lateTokenAdvice(topology)} ${remedy}`;
  const ofSessionLock = adviceOnSessionLock(calls.first);
  if (ofSessionLock) return `${ofSessionLock} ${remedy}`;
  const token = tokenInWords(topology);
  // The general advice explains fencing tokens itself.
  const fencing = race.rivalHeld ? !hasRepeatedDraw && FENCE_THE_READ : token && USE_TOKEN;
  return [hasRepeatedDraw && REPEATED_TOKEN, remedy, stale?.remedy && fencing, token]
    .filter(Boolean)
    .join(' ');
};

/** If the rival was held too, it is the rightful holder that overwrites the late write. */
const remarksOnWrites = (
  { first }: Interleaving,
  stale: StaleWrite | undefined,
  firstLateWrite: Exchange | undefined,
  guard: string,
): Remark[] => {
  const comment = `written after ${guard} has ended`;
  if (!stale) return firstLateWrite ? [[firstLateWrite, comment, 'write']] : [];
  const isLate = first.includes(stale.write) && stale.write.line >= (firstLateWrite?.line ?? 0);
  if (isLate) return [...stale.remarks, [stale.write, comment, 'write']];
  return [
    ...stale.remarks,
    ...(firstLateWrite ? [[firstLateWrite, comment] as const] : []),
    [stale.write, 'the conflicting write', 'write'],
  ];
};

/** Empty if the call has only waited in the lock's queue. */
const remarksOnGrant = (
  acquire: Exchange,
  grant: Exchange | undefined,
  comment: string,
): Remark[] => {
  if (!grant) return [];
  if (grant === acquire) return [[grant, comment]];
  return [
    [acquire, 'joins the queue'],
    [grant, `is first in the queue, and ${comment}`],
  ];
};

/** The queries with which the two calls got the same lock. Empty unless both can be found. */
const remarksOnGrants = (
  { fault }: Race,
  { first, rival, held }: Interleaving,
  expiry: Change | undefined,
): Remark[] => {
  // The first call may never get to release its lock, so its grant is found by that of the rival.
  const grants = locksIn(rival).flatMap((second) => {
    const { key, acquire } = second;
    const createsKey = ({ changes }: Exchange): boolean =>
      changes.some((change) => change.key === key && change.what === 'created');
    const isSameLock = (lock: LockUse): boolean =>
      lock.key === key && lock.acquire.shape === acquire.shape;
    const earlier = first.find(createsKey) ?? locksIn(first).find(isSameLock)?.acquire;
    return earlier && grantOf(second, rival) ? { earlier, second, key } : [];
  });
  const { earlier, second } = preferring(grants, ({ key }) => key === expiry?.key).at(-1) ?? {};
  if (!earlier || !second) return [];
  const where =
    fault === 'failover' && serverOf(second.acquire) !== serverOf(earlier)
      ? `, from the new primary ${second.acquire.node}`
      : '';
  const firstLock = { ...second, acquire: earlier, release: undefined };
  return [
    ...remarksOnGrant(earlier, grantOf(firstLock, first, held), 'gets the lock'),
    ...remarksOnGrant(second.acquire, grantOf(second, rival), `gets the lock too${where}`),
  ];
};

const momentInWords = (held: Exchange): string =>
  `${held.traits.takesLock ? 'just after' : 'at'} ${queryInWords(held)}`;

const sequelInWords = (race: Race, calls: Interleaving, holder: string): string => {
  const request = haveSameRequest(race) ? 'the same request' : `"${race.names?.[1]}"`;
  return calls.isOneInstance
    ? `got ${request} meanwhile, and went on with the first one`
    : `${nameOf(race.rival, calls)} got ${request}, and ${holder} went on`;
};

export const staleHolder = (race: Race, calls: Interleaving, lostLock: LostLock): Diagnosis => {
  const { held, firstLateWrite, expiry, harm } = lostLock;
  // A key that no query releases may be a rate limit, or a marker, and is not called a lock.
  const isOnlyKey =
    expiry !== undefined &&
    !calls.profile?.locks &&
    [calls.first, calls.rival].flatMap(locksIn).length === 0;
  const guard = isOnlyKey ? `the key ${expiry.key}` : 'its lock';
  const ending = isOnlyKey
    ? 'a key that kept other requests out has expired'
    : 'its lock has ended';
  // The late write may be only the release of a lock that is stored in a table.
  const writesData = firstLateWrite !== undefined && isSurelyData(firstLateWrite, calls);
  // A `burst` is traffic in a protocol that the proxy cannot read.
  const writesToOtherService =
    firstLateWrite?.topic === 'burst' && firstLateWrite.node !== race.barrier;
  const refusedWrite = writesData ? ignoredRefusal(calls, held, firstLateWrite) : undefined;
  const stale = refusedWrite ? undefined : staleWriteIn(calls, harm);
  const draws = isServerFault(race.fault) ? repeatedDrawsIn(calls) : [];
  const grants = remarksOnGrants(race, calls, expiry);
  const holder = nameOf(held.by, calls);
  return {
    name: 'data:stale-holder',
    happened: `${holder} lost ${guard} ${momentInWords(held)}, ${sequelInWords(race, calls, holder)}.`,
    ...(stale && grants.length > 0 && { isWholeProof: true }),
    remarks: [
      ...grants,
      ...remarksOnLateRead(held, calls),
      ...draws.map((draw): Remark => [draw, 'both get the same number']),
      ...remarksOnWrites(calls, stale, firstLateWrite, guard),
      ...(refusedWrite ? [[refusedWrite, 'refused, but the request goes on'] as const] : []),
    ],
    ...((writesData || isOnlyKey) && { title: `It writes after ${ending}` }),
    advice: adviceOn(race, calls, lostLock, stale, draws.length > 0),
    ...(writesToOtherService && { advice: OTHER_SERVICE }),
    ...(refusedWrite && { advice: HEED_REFUSAL }),
    staleRead: stale?.read,
    expiry,
  };
};
