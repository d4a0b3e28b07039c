/**
 * The first run of a test of the data, for an application that has `--load`. One run of that
 * command is a *call*. Two instances, `VICTIM` and `RIVAL`, make calls one after the other and
 * without any fault.
 *
 * That shows whether the user's invariants hold without a race, which requests a call sends to the
 * servers, and whether the data can be restored under the running instances. The result is a
 * `CallProfile`, from which the later fault injections (trials) are planned.
 *
 * A request's *shape* is its text without values, such as `SET NX`. Its *signature* adds its server
 * (`node`) and its kind of reply.
 */

import { backgroundOf, withoutBackground } from '../../history/background.ts';
import { locksIn, missingFrom, signatureOf, useOf } from '../../history/call-requests.ts';
import type { Exchange } from '../../history/traffic.ts';
import type { CallProfile, CallRequest } from '../../model/data.ts';
import { pause } from '../../model/deadline.ts';
import { UsageError } from '../../model/errors.ts';
import { type Millis, type Nanos, nanosToMillis } from '../../model/time.ts';
import { keyFamilyOf } from '../../model/trap.ts';
import { RIVAL, VICTIM } from '../../model/trial.ts';
import { asStoreError, type SavedData, StoreError } from '../../testbed/stores.ts';
import type { Caller } from './callers.ts';
import { type AppCall, Calls } from './calls.ts';
import { COPIES, type DataBed } from './data-bed.ts';
import { DataChanges } from './data-changes.ts';
import { failureAmong } from './invariants.ts';

/**
 * The wait before the first call. An instance that listens may still be filling its pools and
 * caches.
 */
const END_OF_START: Millis = 300;
/**
 * Instances that send anything after a reply are watched for this long while they are idle. That is
 * enough to see a poll that comes every five seconds.
 */
const IDLE_WATCH: Millis = 5_500;

/**
 * Describes each request of a call, so that the test's proxy can find it in the next call and hold
 * it back. A request is described by its place, such as "the second `SET NX` to redis-1".
 * @param idleKeys the families of keys that idle instances use, such as `worker:*:alive`
 */
const callRequestsOf = (
  requests: readonly Exchange[],
  idleKeys: readonly string[],
): CallRequest[] => {
  const lockRequests = locksIn(requests).flatMap(({ acquire, release }) => [acquire, release]);
  const placeOf = (request: Exchange): CallRequest => {
    const { by, node, shape, line, keys = [] } = request;
    // The proxy must not count what idle instances send on their own keys, such as heartbeats.
    const notOn =
      keys.length > 0 ? idleKeys.filter((family) => family !== keyFamilyOf(request)) : [];
    const alike = requests.filter(
      (candidate) =>
        candidate.by === by &&
        candidate.node === node &&
        candidate.shape === shape &&
        !notOn.includes(keyFamilyOf(candidate)),
    );
    return {
      node,
      shape,
      // `line` is the position in the history, so this is the request's number among those alike.
      count: alike.filter((candidate) => candidate.line <= line).length,
      ...(notOn.length > 0 && { notOn }),
    };
  };
  return requests.flatMap((request, index) => {
    const mayChangeData = useOf(request) !== 'read' && !lockRequests.includes(request);
    const writes = mayChangeData && { writes: true as const };
    if (useOf(request) !== 'commit') return { ...placeOf(request), ...writes };
    // Background work commits too. So a commit is described by the statement before it on its
    // connection.
    const statement = requests
      .slice(0, index)
      .findLast(({ connection }) => connection === request.connection);
    return statement ? { ...placeOf(statement), followedBy: request.shape, ...writes } : [];
  });
};

/** The longest time without a request, from `from` until the last of `requests`. */
const longestGap = (from: Nanos, requests: readonly Exchange[]): Millis =>
  Math.ceil(
    nanosToMillis(
      Math.max(0, ...requests.map(({ at }, index) => at - (requests[index - 1]?.at ?? from))),
    ),
  );

/**
 * The longest time from the reply to one poll until the next poll. Time in which a poll blocks in
 * the server does not count.
 */
const longestSleep = (polls: readonly Exchange[]): Millis =>
  Math.ceil(
    nanosToMillis(
      Math.max(0, ...polls.map(({ at }, index) => at - (polls[index - 1]?.reply?.at ?? at))),
    ),
  );

/** The part of a profile that the requests of one call on the data of `--setup` show. */
export const profileOfCall = (
  requests: readonly Exchange[],
  idleKeys: readonly string[] = [],
): Pick<CallProfile, 'requests' | 'first' | 'locks' | 'lease'> => {
  const locks = locksIn(requests);
  // It is 0 if no lock has a time to live.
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

/**
 * @param hasChangedData undefined if the data could not be compared
 * @throws UsageError if the first call has certainly done nothing
 */
const checkEffect = (call: AppCall, hasChangedData: boolean | undefined): void => {
  if (call.requests().length > 0 && hasChangedData !== false) return;
  const what =
    call.requests().length === 0 ? "sent no request to the test's servers" : 'changed no data';
  throw new UsageError(
    `the first call ${what}, so no invariant could fail (--load: ${call.returned()?.outcome})`,
    {
      hint: 'Check the route of --load, the rows that --setup leaves for it, and that the application uses the addresses of the test.',
    },
  );
};

interface ObservedCall {
  readonly from: Nanos;
  readonly requests: readonly Exchange[];
}

/** A call on restored data, or the reason why trials cannot rely on a restore. */
type RestoreOutcome =
  | { readonly call: ObservedCall; readonly whyNoRestore?: undefined }
  | { readonly call?: undefined; readonly whyNoRestore: string };

/**
 * Checks that both instances do their work again on restored data. An application that caches its
 * data does not.
 * @param writes the signatures of the first call's writes
 * @throws StoreError
 */
const callAfterRestore = async (
  bed: DataBed,
  calls: Calls,
  step: string,
  saved: SavedData,
  writes: readonly string[],
): Promise<RestoreOutcome> => {
  const made: ObservedCall[] = [];
  for (const instance of [RIVAL, VICTIM]) {
    await saved.restore();
    const before = await bed.stores.fingerprint();
    const call = await calls.make(step, instance);
    const failure = failureAmong(await bed.invariants.settled());
    if (failure) {
      return {
        whyNoRestore: `an invariant failed after a call on restored data (${failure.output})`,
      };
    }
    const hasChangedData = before !== (await bed.stores.fingerprint());
    if (!hasChangedData || missingFrom(call.signatures(), writes).length > 0) {
      return {
        whyNoRestore: `${instance} did not repeat its writes on restored data, perhaps because it has a cache`,
      };
    }
    // Waits until the proxy has recorded all requests so far.
    await bed.testbed.tap.catchUp();
    made.push({ from: call.from, requests: call.requests() });
  }
  const [earlier, last] = made as [ObservedCall, ObservedCall];
  // A request that comes only now and then, such as a renewal, cannot be awaited in a trial.
  const usual = earlier.requests.map(signatureOf);
  const requests = last.requests.filter((request) => usual.includes(signatureOf(request)));
  return { call: { from: last.from, requests } };
};

/**
 * Watches the instances after the first reply, and sets the *rhythm* of all calls: which requests
 * are background, whether work goes on after the reply, and how long its pauses are. The work of a
 * queue or an outbox may begin until `--settle` is over.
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
  // Work that the call has left behind: requests after its reply, or by the other instance.
  const later = withoutBackground(bed.requestsOf(COPIES, first.from), background).filter(
    ({ at, by }) => at > returnedAt || by !== VICTIM,
  );
  // The first of those requests may be a poll that found the work. This time it may have come soon,
  // but next time it may take a whole period of polling, so the gap must cover that period.
  const polls = bed
    .requestsOf([later[0]?.by ?? VICTIM], returnedAt)
    .filter(({ shape }) => shape === later[0]?.shape);
  const gap = Math.max(longestGap(returnedAt, later), longestSleep(polls));
  calls.rhythm = { ...background, isAsync: later.length > 0, gap };
};

/**
 * @returns undefined if an invariant fails although the calls were made one after the other
 * @throws UsageError if an invariant fails after `--setup`, or the first call does nothing
 */
export const learnCalls = async (
  bed: DataBed,
  caller: Caller,
  step: string,
): Promise<CallProfile | undefined> => {
  const { stores, invariants, signal } = bed;
  await Promise.all(COPIES.map((instance) => caller.ready(instance)));
  await checkSetup(bed, step);
  const [saved] = await Promise.all([
    stores.save().catch(asStoreError),
    pause(END_OF_START, signal),
  ]);
  using calls = new Calls(bed, caller, { background: [], gap: 0, isAsync: false });
  const changes = new DataChanges(stores);

  // `watch` remembers the data, and returns a function that tells whether it has changed since.
  const hasFirstCallChangedData = await changes.watch();
  const first = await calls.make(step, VICTIM);
  await learnRhythm(bed, calls, first);
  checkEffect(first, await hasFirstCallChangedData());
  const firstCall = { from: first.from, requests: first.requests() };
  // `turns` labels a check that follows calls made one after the other.
  const failureAfterFirstCall = await invariants.verify(step, 'turns');
  if (failureAfterFirstCall) return undefined;

  const hasSecondCallChangedData = await changes.watch();
  const second = (await calls.make(step, RIVAL)).signatures();
  // Some work can be done only once, such as redeeming a voucher.
  const repeats = (await hasSecondCallChangedData()) === true;
  await calls.make(step, VICTIM);
  // `ask` checks at once, while `verify` waits for up to `--settle`. The data lags if only the
  // first fails.
  const lags = failureAmong(await invariants.ask()) !== undefined;
  const failureAfterThirdCall = await invariants.verify(step, 'turns');
  if (failureAfterThirdCall) return undefined;

  const writes = firstCall.requests
    .filter((request) => useOf(request) === 'write')
    .map(signatureOf);
  const outcome =
    saved instanceof StoreError
      ? saved
      : await callAfterRestore(bed, calls, step, saved, writes).catch(asStoreError);
  const { call, whyNoRestore }: RestoreOutcome =
    outcome instanceof StoreError ? { whyNoRestore: outcome.message } : outcome;
  // The very first call also has the requests that open connections, so a later one is better.
  const { from, requests } = call ?? firstCall;
  const { whyNoComparison } = changes;
  return {
    ...calls.rhythm,
    ...profileOfCall(requests, calls.rhythm.idleKeys),
    ...(lags && { lags }),
    gap: Math.max(calls.rhythm.gap, longestGap(from, requests)),
    second,
    repeats,
    restores: call !== undefined,
    ...(whyNoRestore && { whyNoRestore }),
    ...(whyNoComparison && { whyNoComparison }),
  };
};
