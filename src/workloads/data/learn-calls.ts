/**
 * The preflight of the data. Calls in turn show that the invariant holds without a rival, and which
 * requests a call sends.
 */

import { backgroundOf, withoutBackground } from '../../history/background.ts';
import { locksIn, missingFrom, signatureOf, useOf } from '../../history/call-requests.ts';
import type { Exchange } from '../../history/traffic.ts';
import type { CallProfile, CallRequest } from '../../model/data.ts';
import { pause } from '../../model/deadline.ts';
import { UsageError } from '../../model/errors.ts';
import { type Millis, millis, type Nanos } from '../../model/time.ts';
import { keyFamilyOf } from '../../model/trap.ts';
import { RIVAL, VICTIM } from '../../model/trial.ts';
import type { SavedData } from '../../testbed/stores.ts';
import type { Caller } from './callers.ts';
import { type AppCall, Calls } from './calls.ts';
import { COPIES, type DataBed } from './data-bed.ts';
import { failureAmong } from './invariants.ts';

/** A copy that listens may still be filling its pools and caches. */
const END_OF_START: Millis = 300;
/**
 * Copies that send anything after a reply are watched for this long at rest, which covers a poll
 * every five seconds.
 */
const IDLE_WATCH: Millis = 5_500;

/** Where a trap finds each request in the next call. */
const callRequestsOf = (
  requests: readonly Exchange[],
  idleKeys: readonly string[],
): CallRequest[] => {
  const ofLocks = locksIn(requests).flatMap(({ acquire, release }) => [acquire, release]);
  const placeOf = (request: Exchange): CallRequest => {
    const { by, node, shape, line, keys = [] } = request;
    const notOn =
      keys.length > 0 ? idleKeys.filter((family) => family !== keyFamilyOf(request)) : [];
    const alike = requests.filter(
      (one) =>
        one.by === by &&
        one.node === node &&
        one.shape === shape &&
        !notOn.includes(keyFamilyOf(one)),
    );
    return {
      node,
      shape,
      count: alike.filter((one) => one.line <= line).length,
      ...(notOn.length > 0 && { notOn }),
    };
  };
  return requests.flatMap((request, index) => {
    const writes = useOf(request) !== 'read' &&
      !ofLocks.includes(request) && { writes: true as const };
    if (useOf(request) !== 'commit') return { ...placeOf(request), ...writes };
    const statement = requests
      .slice(0, index)
      .findLast(({ connection }) => connection === request.connection);
    return statement ? { ...placeOf(statement), followedBy: request.shape, ...writes } : [];
  });
};

const longestGap = (from: Nanos, requests: readonly Exchange[]): Millis =>
  Math.ceil(
    millis(Math.max(0, ...requests.map(({ at }, index) => at - (requests[index - 1]?.at ?? from)))),
  );

/** A poll that blocks in the server is never asleep. */
const longestSleep = (polls: readonly Exchange[]): Millis =>
  Math.ceil(
    millis(Math.max(0, ...polls.map(({ at }, index) => at - (polls[index - 1]?.reply?.at ?? at)))),
  );

/** What one call on the data of `--setup` shows. */
export const profileOfCall = (
  requests: readonly Exchange[],
  idleKeys: readonly string[] = [],
): Pick<CallProfile, 'requests' | 'first' | 'locks' | 'lease'> => {
  const locks = locksIn(requests);
  const lease = Math.max(0, ...locks.map((lock) => lock.lease ?? 0));
  return {
    requests: callRequestsOf(requests, idleKeys),
    first: requests.map(signatureOf),
    ...(locks.length > 0 && { locks: true }),
    ...(lease > 0 && { lease }),
  };
};

/** @throws UsageError unless every invariant holds */
export const checkSetup = async ({ invariants }: DataBed, step: string): Promise<void> => {
  const failure = await invariants.verify(step, 'setup');
  if (!failure) return;
  const { invariant, result, output } = failure;
  throw new UsageError(
    `the invariant "${invariant.replaceAll(/\s+/g, ' ')}" ${result === 'broken' ? 'is false' : 'cannot run'} after --setup (${output})`,
    {
      hint: 'It must hold on the data that --setup leaves, before any call.',
    },
  );
};

const checkEffect = (call: AppCall, isUnchanged: boolean): void => {
  if (call.requests().length > 0 && !isUnchanged) return;
  const what =
    call.requests().length === 0 ? "sent no request to the test's servers" : 'changed no data';
  throw new UsageError(
    `the first call ${what}, so no invariant could fail (--load: ${call.returned()?.outcome})`,
    {
      hint: 'Check the route of --load, the rows that --setup leaves for it, and that the application uses the addresses of the test.',
    },
  );
};

/**
 * Undefined unless both copies do their work again on restored data. An application that caches its
 * data does not.
 */
const callAfterRestore = async (
  bed: DataBed,
  calls: Calls,
  step: string,
  saved: SavedData,
  writes: readonly string[],
) => {
  let made: { from: Nanos; requests: Exchange[] } | undefined;
  for (const copy of [RIVAL, VICTIM]) {
    if (
      !(await saved.restore().then(
        () => true,
        () => false,
      ))
    ) {
      return undefined;
    }
    const before = await bed.stores.fingerprint();
    const call = await calls.make(step, copy);
    if (
      failureAmong(await bed.invariants.settled()) ||
      before === (await bed.stores.fingerprint())
    ) {
      return undefined;
    }
    if (missingFrom(call.signatures(), writes).length > 0) return undefined;
    await bed.testbed.tap.catchUp();
    // A request that comes only now and then, such as a renewal, cannot be awaited in a trial.
    const earlier = made?.requests.map(signatureOf);
    made = {
      from: call.from,
      requests: call
        .requests()
        .filter((request) => earlier?.includes(signatureOf(request)) ?? true),
    };
  }
  return made;
};

/**
 * Watches the copies after the first reply, and sets the rhythm of all calls. The work of a queue
 * or an outbox may begin until `--settle` is over.
 */
const learnRhythm = async (bed: DataBed, calls: Calls, first: AppCall): Promise<void> => {
  const returnedAt = first.returned()?.at ?? 0;
  await pause(bed.invariants.settle, bed.signal);
  const settledAt = bed.now;
  if (bed.requestsOf(COPIES, returnedAt).length > 0) await pause(IDLE_WATCH, bed.signal);
  const background = backgroundOf(bed.requestsOf(COPIES, 0), {
    from: first.from,
    returnedAt,
    settledAt,
  });
  const later = withoutBackground(bed.requestsOf(COPIES, first.from), background).filter(
    ({ at, by }) => at > returnedAt || by !== VICTIM,
  );
  // A poll may find the work at any point of its period.
  const polls = bed
    .requestsOf([later[0]?.by ?? VICTIM], returnedAt)
    .filter(({ shape }) => shape === later[0]?.shape);
  const gap = Math.max(longestGap(returnedAt, later), longestSleep(polls));
  calls.rhythm = { ...background, isAsync: later.length > 0, gap };
};

/**
 * Undefined if the invariant fails for calls in turn.
 * @throws UsageError
 */
export const learnCalls = async (
  bed: DataBed,
  caller: Caller,
  step: string,
): Promise<CallProfile | undefined> => {
  const { stores, invariants, signal } = bed;
  await Promise.all(COPIES.map((copy) => caller.ready(copy)));
  await checkSetup(bed, step);
  const [saved] = await Promise.all([stores.save(), pause(END_OF_START, signal)]);
  using calls = new Calls(bed, caller, { background: [], gap: 0, isAsync: false });

  const initial = await stores.fingerprint();
  const first = await calls.make(step, VICTIM);
  await learnRhythm(bed, calls, first);
  checkEffect(first, initial !== undefined && initial === (await stores.fingerprint()));
  const cold = { from: first.from, requests: first.requests() };
  if (await invariants.verify(step, 'turns')) return undefined;

  const afterFirst = await stores.fingerprint();
  const second = (await calls.make(step, RIVAL)).signatures();
  const repeats = afterFirst !== (await stores.fingerprint());
  await calls.make(step, VICTIM);
  const lags = failureAmong(await invariants.ask()) && { lags: true as const };
  if (await invariants.verify(step, 'turns')) return undefined;

  const writes = cold.requests.filter((request) => useOf(request) === 'write').map(signatureOf);
  const warm = saved && (await callAfterRestore(bed, calls, step, saved, writes));
  const { from, requests } = warm ?? cold;
  const gap = Math.max(calls.rhythm.gap, longestGap(from, requests));
  return {
    ...calls.rhythm,
    ...profileOfCall(requests, calls.rhythm.idleKeys),
    ...lags,
    gap,
    second,
    repeats,
    restores: warm !== undefined,
  };
};
