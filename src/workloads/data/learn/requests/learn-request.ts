/**
 * Learns the profile of one request, from calls that two instances make one after the other.
 *
 * Those calls show whether the user's invariants hold without a race, which queries a call sends,
 * and whether the data can be restored under the running instances.
 */

import { isPollWithWork, withoutBackground } from '../../../../history/background.ts';
import { lastingWrites } from '../../../../history/call-effects.ts';
import { signatureOf } from '../../../../history/call-queries.ts';
import { appRequestsOf, hasInvariant } from '../../../../model/service.ts';
import { type Millis, nanosToMillis } from '../../../../model/time.ts';
import { RIVAL, VICTIM } from '../../../../model/trial.ts';
import type { RoleNames } from '../../../../model/workers.ts';
import { workerOf } from '../../../../model/workers.ts';
import { asStoreError, type SavedData, StoreError } from '../../../../testbed/stores.ts';
import type { AppCall, FinishedCall, Rhythm } from '../../service/calls/calls.ts';
import { failureAmong } from '../../service/calls/invariants.ts';
import { isUnavailable, untilAvailable } from '../../service/calls/late-start.ts';
import { endOfLoadingAll } from '../../service/calls/readiness.ts';
import { restoreData } from '../../service/calls/restore-data.ts';
import { PreparationError } from '../../service/clients/preparation.ts';
import { refuseIfOnlyRequest } from './check-effects.ts';
import { DelayedWrites } from './delayed-writes.ts';
import { learnRestore, NoRestoreError, type WarmCalls } from './learn-restore.ts';
import { learnRhythm, longestGap } from './learn-rhythm.ts';
import type { LearnedRequest, Learning } from './learning.ts';
import { beginOf, firstOnlyPlaces, profileOfCall, queriesOfEveryCall } from './places.ts';
import { checkDatabaseIsUsed } from './unused-database.ts';

/** The instances that make the first calls on fresh data. The invariants are checked after each. */
export const FIRST_CALLERS = [VICTIM, RIVAL, VICTIM] as const;

/** A busy machine adds little to pauses of this length in the work of a call. */
const LONG_DELAY: Millis = 1_000;

/** The first call of a request, which has returned. */
interface FirstCall {
  readonly index: number;
  readonly call: AppCall;
  readonly hasChangedData: () => Promise<boolean | undefined>;
  readonly saved: SavedData | StoreError;
  readonly remembered: readonly string[];
  readonly awaitsLateWork: boolean;
}

/** How long a call takes, and the longest time in it without a query. */
const timesOf = ({ from, returnedAt, queries }: FinishedCall, rhythm: Rhythm) => {
  const moments = [from, returnedAt, ...queries.map(({ at }) => at)];
  return {
    gap: Math.max(rhythm.gap, longestGap(moments.toSorted((one, other) => one - other))),
    duration: Math.ceil(nanosToMillis(returnedAt - from)),
  };
};

export const profileOfWarmCalls = (
  first: FinishedCall,
  warmCalls: WarmCalls,
  rhythm: Rhythm,
  roles: RoleNames,
) => {
  const [earlier, latest] = warmCalls.first;
  const queries = queriesOfEveryCall(latest, earlier, rhythm, roles);
  const usual = profileOfCall(queries, rhythm, roles);
  // The work after the reply is determined again from the warm calls. What followed the very first
  // reply may have been only the end of an instance's start.
  const lateWork = withoutBackground(queries, rhythm).filter(
    (query) => query.at > latest.returnedAt || query.by !== VICTIM || isPollWithWork(query, rhythm),
  );
  const isAsync = lateWork.length > 0;
  const warmRhythm = { ...rhythm, isAsync, gap: isAsync ? rhythm.gap : 0 };
  return {
    ...warmRhythm,
    ...(isAsync &&
      lateWork.every(({ by }) => workerOf(roles, by)) && { isAsyncInWorkers: true as const }),
    ...usual,
    ...timesOf(latest, warmRhythm),
    ...(earlier.begin && beginOf(latest, rhythm)),
    requests: [
      ...usual.requests,
      ...firstOnlyPlaces(first.queries, warmCalls.firstOnly, rhythm, roles),
    ],
    second: warmCalls.second.queries.map(signatureOf),
    restores: true,
    ...(warmCalls.needsPreparing && { needsPreparing: warmCalls.needsPreparing }),
    ...(warmCalls.remembered.length > 0 && { remembered: warmCalls.remembered }),
  };
};

/**
 * For data that cannot be restored. Every trial is then the very first call on fresh servers, as
 * `first` was.
 */
const profileOfColdCalls = (
  first: FinishedCall,
  second: FinishedCall,
  rhythm: Rhythm,
  roles: RoleNames,
) => ({
  ...rhythm,
  ...profileOfCall(queriesOfEveryCall(first, first, rhythm, roles), rhythm, roles),
  ...timesOf(first, rhythm),
  ...beginOf(first, rhythm),
  second: second.queries.map(signatureOf),
  restores: false,
});

/** For `catch`: the reason why the data cannot be restored. */
const whyNoRestoreIn = (error: unknown): string => {
  if (error instanceof PreparationError) return `on restored data, ${error.message}`;
  if (error instanceof StoreError || error instanceof NoRestoreError) return error.message;
  throw error;
};

/** An invariant may still fail after a further call, and the test would end with that. */
const isOnlyWaitingLeft = (
  { bed: { options } }: Learning,
  index: number,
  { delay }: DelayedWrites,
): boolean =>
  index === appRequestsOf(options).length - 1 && !hasInvariant(options) && delay >= LONG_DELAY;

/**
 * Makes the calls that follow the first, and derives the profile.
 * @returns undefined if an invariant fails although the calls were made one after the other
 */
const learnFromFirstCall = async (
  learning: Learning,
  { index, call, saved, remembered, awaitsLateWork, ...firstCall }: FirstCall,
): Promise<LearnedRequest | undefined> => {
  const { bed, calls, changes, step } = learning;
  const { invariants } = bed;
  const firstRhythm = awaitsLateWork
    ? await learnRhythm(bed, calls, call)
    : (calls.rhythms[0] as Rhythm);
  calls.rhythms[index] = firstRhythm;
  const first = await calls.summaryOf(call);
  if (!firstRhythm.isAsync) {
    // The next calls must know its last command, since their replies may overtake that.
    const { requests } = profileOfCall(first.queries, firstRhythm, bed.roles);
    calls.rhythms[index] = { ...firstRhythm, requests };
  }
  const hasChangedData = await firstCall.hasChangedData();
  refuseIfOnlyRequest(bed, { index, first, hasChangedData });
  await checkDatabaseIsUsed(bed);
  if (await invariants.verify(step, 'turns')) return undefined;
  const delayedWrites = new DelayedWrites(learning, index, first);
  if (isOnlyWaitingLeft(learning, index, delayedWrites)) learning.onSlowLearning?.();

  const hasSecondCallChangedData = await changes.watch();
  const second = await delayedWrites.observeSecondCall(RIVAL);
  // Some work can be done only once, such as redeeming a voucher.
  const repeats = (await hasSecondCallChangedData()) === true;
  if (await invariants.verify(step, 'turns')) return undefined;
  const third = await delayedWrites.observeThirdCall(VICTIM);
  const rhythm = calls.rhythms[index] as Rhythm;
  if (await invariants.verify(step, 'turns')) return undefined;

  const fresh = [first, second, third] as const;
  const writes = hasChangedData !== false;
  const warmCalls =
    saved instanceof StoreError
      ? saved.message
      : await learnRestore({ ...learning, index, saved, remembered, fresh, writes }).catch(
          whyNoRestoreIn,
        );
  const { whyNoComparison } = changes;
  const steps = first.reply.steps.length;
  const usual =
    typeof warmCalls === 'string'
      ? { ...profileOfColdCalls(first, second, rhythm, bed.roles), whyNoRestore: warmCalls }
      : profileOfWarmCalls(first, warmCalls, rhythm, bed.roles);
  // If only the first call seemed to leave work behind, that work was its preparation's. The later
  // calls have waited for it before they began.
  const isPreparationAsync = rhythm.isAsync && !usual.isAsync && calls.hasPreparation;
  const identity = calls.caller.identityOf(index);
  const profile = {
    ...usual,
    ...(identity && { identity }),
    ...(isPreparationAsync && { preparationGap: rhythm.gap }),
    repeats,
    ...(whyNoComparison && { whyNoComparison }),
    ...(steps > 1 && { steps }),
  };
  const sent = fresh.flatMap((made) => queriesOfEveryCall(made, made, rhythm, bed.roles));
  return { index, profile, first, hasChangedData, sent };
};

const makeFirstCall = async ({ calls, changes, step }: Learning, index: number) => {
  await calls.prepare([index, index]);
  return { index, hasChangedData: await changes.watch(), call: await calls.make(step, VICTIM) };
};

/**
 * Saves the data, and learns the request that a run begins with. If its preparation fails or its
 * first call writes nothing, and an instance turns out to be still loading, this waits and starts
 * again.
 * @throws UsageError
 */
export const learnFirstRequest = async (
  learning: Learning,
  index: number,
  checkSetup: () => Promise<void>,
): Promise<{ first: LearnedRequest | undefined; saved: SavedData | StoreError }> => {
  const { bed } = learning;
  // An invariant may fail only because the application is still starting, and has yet to make its
  // tables.
  if (failureAmong(await bed.invariants.ask())) await endOfLoadingAll(bed);
  await checkSetup();
  const attemptOnce = async () => ({
    saved: await bed.stores.save().catch(asStoreError),
    ...(await makeFirstCall(learning, index)),
  });
  const attempt = () =>
    untilAvailable(bed, attemptOnce, ({ call }) => isUnavailable(call.returned()?.reply));
  const firstAttempt = await attempt().catch(async (error: unknown) => {
    if (!(error instanceof PreparationError && (await endOfLoadingAll(bed)))) throw error;
    return attempt();
  });
  const hasWritten = lastingWrites(firstAttempt.call.sent()).length > 0;
  const finalAttempt = !hasWritten && (await endOfLoadingAll(bed)) ? await attempt() : firstAttempt;
  const first = await learnFromFirstCall(learning, {
    ...finalAttempt,
    remembered: [],
    awaitsLateWork: true,
  });
  return { first, saved: finalAttempt.saved };
};

/** @throws UsageError, StoreError */
export const learnFurtherRequest = async (
  learning: Learning,
  known: Pick<FirstCall, 'index' | 'remembered' | 'awaitsLateWork'> & { readonly saved: SavedData },
): Promise<LearnedRequest | undefined> => {
  await restoreData(learning.bed, known.saved, known.remembered);
  return learnFromFirstCall(learning, {
    ...known,
    ...(await makeFirstCall(learning, known.index)),
  });
};
