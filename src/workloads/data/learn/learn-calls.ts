/**
 * Learns what a *call* does, which is one run of `--load`. Two instances, `VICTIM` and `RIVAL`,
 * make calls one after the other and without any fault.
 *
 * That shows whether the user's invariants hold without a race, which requests a call sends to the
 * servers, and whether the data can be restored under the running instances. The result is a
 * `CallProfile`, from which the experiments (trials) are planned.
 *
 * A request's *signature* is its server, its text without values, and its kind of reply.
 */

import { withoutBackground } from '../../../history/background.ts';
import { lastingWrites } from '../../../history/call-effects.ts';
import { signatureOf } from '../../../history/call-requests.ts';
import type { CallProfile, CallRequest } from '../../../model/data.ts';
import { UsageError } from '../../../model/errors.ts';
import { startLimitOf } from '../../../model/service.ts';
import { type Millis, nanosToMillis } from '../../../model/time.ts';
import { RIVAL, VICTIM } from '../../../model/trial.ts';
import { asStoreError, type SavedData, StoreError } from '../../../testbed/stores.ts';
import type { Caller } from '../calls/callers.ts';
import { Calls, type FinishedCall, type Rhythm } from '../calls/calls.ts';
import { COPIES, type DataBed } from '../calls/data-bed.ts';
import { failureAmong } from '../calls/invariants.ts';
import { endOfLoading } from '../calls/readiness.ts';
import { DataChanges } from './data-changes.ts';
import { learnRestore, NoRestoreError, type WarmCalls } from './learn-restore.ts';
import { learnRhythm, longestGap } from './learn-rhythm.ts';
import { beginOf, profileOfCall, requestsOfEveryCall } from './places.ts';

/** The instances that make the first calls on fresh data. The invariants are checked after each. */
export const FIRST_CALLERS = [VICTIM, RIVAL, VICTIM] as const;

/** An instance that computes for longer than this after it has begun to answer is just busy. */
const LONGEST_LOADING: Millis = 60_000;

/** What the trials of the same run can go on with. */
export interface Learned {
  readonly profile: CallProfile;
  /** The data of `--setup`. Undefined if it could not be saved. */
  readonly saved: SavedData | undefined;
}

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
const checkEffect = (
  { sent, outcome }: FinishedCall,
  hasChangedData: boolean | undefined,
): void => {
  if (sent.length > 0 && hasChangedData !== false) return;
  const what = sent.length === 0 ? "sent no request to the test's servers" : 'changed no data';
  throw new UsageError(`the first call ${what}, so no invariant could fail (--load: ${outcome})`, {
    hint: 'Check the route of --load, the rows that --setup leaves for it, and that the application uses the addresses of the test. If it answers with errors while it starts, let --load retry, as with curl -sf --retry 10.',
  });
};

/** How long a call takes, and the longest time in it without a request. */
const timesOf = ({ from, returnedAt, requests }: FinishedCall, rhythm: Rhythm) => {
  const moments = [from, returnedAt, ...requests.map(({ at }) => at)];
  return {
    gap: Math.max(rhythm.gap, longestGap(moments.toSorted((one, other) => one - other))),
    duration: Math.ceil(nanosToMillis(returnedAt - from)),
  };
};

/** The places in the very first call at which it makes writes that later calls leave out. */
const firstOnlyPlaces = (first: FinishedCall, warm: WarmCalls, rhythm: Rhythm): CallRequest[] =>
  profileOfCall(first.requests, rhythm)
    .requests.filter(
      ({ writes, shape }) => writes && warm.firstOnly.some((write) => write.shape === shape),
    )
    .map((place) => ({ ...place, isFirstOnly: true }));

const profileOfWarmCalls = (first: FinishedCall, warm: WarmCalls, rhythm: Rhythm) => {
  const [earlier, latest] = warm.first;
  const requests = requestsOfEveryCall(latest, earlier, rhythm);
  const usual = profileOfCall(requests, rhythm);
  // What followed the first reply may have been the end of an instance's start.
  const isAsync = withoutBackground(requests, rhythm).some(
    ({ at, by }) => at > latest.returnedAt || by !== VICTIM,
  );
  const warmRhythm = { ...rhythm, isAsync, gap: isAsync ? rhythm.gap : 0 };
  return {
    ...warmRhythm,
    ...usual,
    ...timesOf(latest, warmRhythm),
    ...(earlier.begin && beginOf(latest, rhythm)),
    requests: [...usual.requests, ...firstOnlyPlaces(first, warm, rhythm)],
    second: warm.second.requests.map(signatureOf),
    restores: true,
    ...(warm.remembered.length > 0 && { remembered: warm.remembered }),
  };
};

/** For `catch`: the reason why the data cannot be restored. */
const whyNoRestoreIn = (error: unknown): string => {
  if (error instanceof StoreError || error instanceof NoRestoreError) return error.message;
  throw error;
};

/** @returns whether any instance was still loading */
const endOfLoadingAll = async (bed: DataBed): Promise<boolean> => {
  const limit = Math.min(startLimitOf(bed.options), LONGEST_LOADING);
  return (await Promise.all(COPIES.map((copy) => endOfLoading(bed, copy, limit)))).includes(true);
};

/**
 * Saves the data, and makes the first call. If that writes nothing while the instances are still
 * loading, both are done again.
 * @throws UsageError if an invariant fails after `--setup`
 */
const makeFirstCall = async (bed: DataBed, calls: Calls, changes: DataChanges, step: string) => {
  // An application may make its tables when it starts.
  if (failureAmong(await bed.invariants.ask())) await endOfLoadingAll(bed);
  await checkSetup(bed, step);
  const attempt = async () => ({
    saved: await bed.stores.save().catch(asStoreError),
    // `watch` remembers the data, and returns a function that tells whether it has changed since.
    hasChangedData: await changes.watch(),
    call: await calls.make(step, VICTIM),
  });
  const first = await attempt();
  const hasWritten = lastingWrites(first.call.sent()).length > 0;
  return !hasWritten && (await endOfLoadingAll(bed)) ? attempt() : first;
};

/**
 * Call this when both instances are ready.
 * @returns undefined if an invariant fails although the calls were made one after the other
 * @throws UsageError if an invariant fails after `--setup`, or the first call does nothing
 */
export const learnCalls = async (
  bed: DataBed,
  caller: Caller,
  step: string,
): Promise<Learned | undefined> => {
  const { stores, invariants } = bed;
  using calls = new Calls(bed, caller, { background: [], gap: 0, isAsync: false });
  const changes = new DataChanges(stores);

  const { saved, hasChangedData, call } = await makeFirstCall(bed, calls, changes, step);
  calls.rhythm = await learnRhythm(bed, call);
  const first = await calls.summaryOf(call);
  checkEffect(first, await hasChangedData());
  // `turns` labels a check that follows calls made one after the other.
  if (await invariants.verify(step, 'turns')) return undefined;

  const hasSecondCallChangedData = await changes.watch();
  const second = await calls.observe(step, RIVAL);
  // Some work can be done only once, such as redeeming a voucher.
  const repeats = (await hasSecondCallChangedData()) === true;
  if (await invariants.verify(step, 'turns')) return undefined;
  const third = await calls.observe(step, VICTIM);
  if (await invariants.verify(step, 'turns')) return undefined;

  const { rhythm } = calls;
  const { whyNoComparison } = changes;
  const facts = { repeats, ...(whyNoComparison && { whyNoComparison }) };
  const withoutRestore = (whyNoRestore: string): Learned => ({
    // Every trial will be the very first call on fresh servers, as this one was.
    profile: {
      ...rhythm,
      ...profileOfCall(requestsOfEveryCall(first, first, rhythm), rhythm),
      ...timesOf(first, rhythm),
      ...beginOf(first, rhythm),
      ...facts,
      second: second.requests.map(signatureOf),
      restores: false,
      whyNoRestore,
    },
    saved: undefined,
  });
  if (saved instanceof StoreError) return withoutRestore(saved.message);
  const fresh = [first, second, third] as const;
  const warm = await learnRestore({ bed, calls, step, saved, fresh }).catch(whyNoRestoreIn);
  if (typeof warm === 'string') return withoutRestore(warm);
  return { profile: { ...profileOfWarmCalls(first, warm, rhythm), ...facts }, saved };
};
