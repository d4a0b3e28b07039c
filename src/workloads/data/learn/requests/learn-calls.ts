/** Learns the requests of a service one after the other, and joins the results into one profile. */

import { withoutBackground } from '../../../../history/background.ts';
import { missingFrom } from '../../../../history/call-queries.ts';
import { AS_IN_TURN, SERIAL_CHECK } from '../../../../model/data.ts';
import { pause } from '../../../../model/deadline.ts';
import { UsageError } from '../../../../model/errors.ts';
import { appRequestsOf } from '../../../../model/service.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { Nanos } from '../../../../model/time.ts';
import { VICTIM } from '../../../../model/trial.ts';
import { UnrestorableData } from '../../../../servers/store.ts';
import { asStoreError, type SavedData, StoreError } from '../../../../testbed/stores.ts';
import type { Caller } from '../../service/calls/callers.ts';
import { Calls } from '../../service/calls/calls.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';
import {
  commandsOf,
  type PreparedState,
  prepareAnew,
  restoreState,
} from '../../service/calls/prepared-state.ts';
import { accessOf } from '../../service/rows/data-access.ts';
import { checkEffects } from './check-effects.ts';
import { DataChanges } from './data-changes.ts';
import { learnFirstRequest, learnFurtherRequest } from './learn-request.ts';
import type { LearnedRequest, Learning } from './learning.ts';
import { withQueues } from './queues.ts';

/** What the trials of the same run can go on with. */
export interface Learned {
  readonly profile: CallProfile;
  /** The data of `--setup`. Undefined if it could not be saved. */
  readonly saved: SavedData | undefined;
  readonly states?: readonly PreparedState[];
}

/** @throws UsageError unless every invariant holds */
export const checkSetup = async ({ invariants }: DataBed, step: string): Promise<void> => {
  const failure = await invariants.verify(step, 'setup');
  if (!failure) return;
  const { invariant, result, output } = failure;
  throw new UsageError(
    `the invariant "${invariant.replaceAll(/\s+/g, ' ')}" ${result === 'broken' ? 'is false' : 'cannot run'} after --setup (${output})`,
    {
      hint: 'It must hold on the data that --setup leaves, before any request.',
    },
  );
};

/** @throws UsageError if the serial check cannot read the data, or an invariant fails */
export const checkData = async (bed: DataBed, step: string): Promise<void> => {
  await checkSetup(bed, step);
  const watch = bed.options.verifySerial && (await bed.comparedData.watch().catch(asStoreError));
  if (!(watch instanceof StoreError)) return;
  const remedy = watch.cause instanceof UnrestorableData ? 'let --setup leave less data, or ' : '';
  throw new UsageError(`the test cannot read the rows that it must compare: ${watch.message}`, {
    hint: `To test only whether each instance works again after a failover, which compares no rows, use --only recovery. For the rest, ${remedy}use --load with an invariant.`,
  });
};

/**
 * Joins the profiles of several requests. All requests meet the same background jobs and the same
 * restore, so each profile gets what any of them has shown about those.
 */
export const joinedProfiles = (profiles: readonly CallProfile[]): CallProfile => {
  const [first, ...others] = profiles as [CallProfile, ...CallProfile[]];
  if (others.length === 0) return first;
  const unionOf = (listOf: (profile: CallProfile) => readonly string[] | undefined): string[] => [
    ...new Set(profiles.flatMap((profile) => listOf(profile) ?? [])),
  ];
  const periods = profiles.flatMap(({ writesEvery }) => writesEvery ?? []);
  const shared = {
    background: unionOf(({ background }) => background),
    idleKeys: unionOf(({ idleKeys }) => idleKeys),
    remembered: unionOf(({ remembered }) => remembered),
    ...(periods.length > 0 && { writesEvery: Math.max(...periods) }),
  };
  return { ...first, ...shared, others: others.map((profile) => ({ ...profile, ...shared })) };
};

/** Whether the instances have sent any query since `from` while no client was waiting for them. */
const hasWorkBetweenCalls = ({ bed, calls }: Learning, from: Nanos): boolean =>
  withoutBackground(bed.queriesOf(bed.instances, from), calls.rhythms[0]).some(
    ({ at }) => !calls.wasBusyAt(at),
  );

/**
 * Sends each request but the first once more. Late work of one call may fall into the next call,
 * where it shows only as queries that the profile lacks.
 * @returns whether any call has sent a query that it usually does not
 */
const hasWorkWithinCalls = async (
  learning: Learning,
  saved: SavedData,
  learned: readonly LearnedRequest[],
): Promise<boolean> => {
  const { bed, calls, states, step } = learning;
  const remembered = learned.flatMap(({ profile }) => profile.remembered ?? []);
  const restoring = { bed, calls, saved, remembered };
  for (const { index, profile } of learned.slice(1).filter(({ profile }) => profile.restores)) {
    const pair = [index, index] as const;
    const state = !profile.needsPreparing && states.get(commandsOf(bed, pair));
    if (state) await restoreState(restoring, pair, state);
    else await prepareAnew(restoring, pair);
    const call = await calls.make(step, VICTIM);
    if (missingFrom(profile.first, call.signatures()).length > 0) return true;
  }
  return false;
};

/**
 * Work after a reply may begin until `--settle` is over, and waiting that long after each of many
 * requests would be slow. So if the first request has shown neither background nor late work, the
 * others are learned without that wait, and a single wait follows at the end. If any late work
 * shows after all, each request is learned again, with its own wait.
 */
const learnFurtherRequests = async (
  learning: Learning,
  saved: SavedData,
  first: LearnedRequest,
): Promise<LearnedRequest[] | undefined> => {
  const { bed } = learning;
  const learnAll = async (awaitsLateWork: boolean): Promise<LearnedRequest[] | undefined> => {
    const learned = [first];
    for (let index = 1; index < appRequestsOf(bed.options).length; index += 1) {
      const remembered = learned.flatMap(({ profile }) => profile.remembered ?? []);
      const request = await learnFurtherRequest(learning, {
        index,
        saved,
        remembered,
        awaitsLateWork,
      });
      if (!request) return undefined;
      learned.push(request);
    }
    return learned;
  };
  const { background, isAsync } = first.profile;
  if (background.length > 0 || isAsync) return learnAll(true);
  const from = bed.now;
  const learned = await learnAll(false);
  if (!learned) return undefined;
  if (await hasWorkWithinCalls(learning, saved, learned)) return learnAll(true);
  await pause(bed.invariants.settle, bed.signal);
  return hasWorkBetweenCalls(learning, from) ? learnAll(true) : learned;
};

/** Adds the queues of an application with workers, and warns of the roles that had no job. */
export const withJobs = (
  { bed, calls }: Pick<Learning, 'bed' | 'calls'>,
  profiles: readonly CallProfile[],
): CallProfile[] => {
  if (bed.workers.length === 0) return [...profiles];
  const places = profiles.flatMap(({ requests: places }) => places);
  const hasAllRequests = profiles.length >= appRequestsOf(bed.options).length;
  // A request that this run has not learned may still give a worker a job.
  const workersToCheck = hasAllRequests ? bed.roles.slice(1) : [];
  for (const role of workersToCheck) {
    if (places.some(({ worker }) => worker === role)) continue;
    const findsJobs = profiles.some(({ jobPolls }) =>
      jobPolls?.some(({ worker }) => worker === role),
    );
    bed.warn(
      findsJobs
        ? `${role} does each job in the query with which it finds that job, so the test cannot hold a job back for a race or a crash. The results of its jobs are still checked.`
        : `${role} sent no query for any request, so it was not tested. If it should, add a request that gives it a job, or raise --settle until that job has begun.`,
    );
  }
  const evidence = {
    sent: bed.instances.flatMap((instance) => bed.sentBy(instance, 0)),
    isByWorker: ({ by }: { readonly by: string }) => bed.workers.includes(by),
    busySince: calls.busySince,
  };
  return profiles.map((profile) => withQueues(profile, evidence));
};

/**
 * Records that the serial check holds so far, and warns about mistyped values of `--ignore`. Call
 * it when every request has been sent, since the requests may create tables.
 */
export const endLearning = async (bed: DataBed, step: string): Promise<void> => {
  if (!bed.options.verifySerial) return;
  for (const warning of await bed.comparedData.warningsOnIgnored()) bed.warn(warning);
  const answer = { invariant: SERIAL_CHECK, result: 'holds', output: AS_IN_TURN } as const;
  bed.invariants.record(step, 'turns', [answer]);
};

interface LearningOptions extends Pick<Learning, 'step' | 'onSlowLearning'> {
  readonly index?: number | undefined;
}

/**
 * Call this when all instances are ready. If the data cannot be restored, it learns only the
 * request at `index`, and each of the others needs a run of its own.
 * @returns undefined if an invariant fails although the calls were made one after the other
 * @throws UsageError if an invariant fails after `--setup`, or a request does nothing
 */
export const learnCalls = async (
  bed: DataBed,
  caller: Caller,
  { index = 0, ...options }: LearningOptions,
): Promise<Learned | undefined> => {
  using calls = new Calls(bed, caller, [{ background: [], gap: 0, isAsync: false }]);
  const { step } = options;
  const learning = { ...options, bed, calls, changes: new DataChanges(bed), states: new Map() };
  const { first, saved } = await learnFirstRequest(learning, index, () => checkData(bed, step));
  if (!first) return undefined;
  const hasSeveral = appRequestsOf(bed.options).length > 1;
  const restorable = saved instanceof StoreError ? undefined : saved;
  const learned =
    hasSeveral && restorable ? await learnFurtherRequests(learning, restorable, first) : [first];
  if (!learned) return undefined;
  const checked = await checkEffects(learning, learned, restorable);
  if (bed.options.state !== undefined && !bed.comparedData.hasStateChanged) {
    bed.warn(
      'The output of --state did not change with the requests, so it adds nothing to the check. Make sure that it prints the data which they write.',
    );
  }
  await endLearning(bed, step);
  const indirectNames = hasSeveral ? await bed.stores.indirectNames() : [];
  const profiles = checked.map(({ profile, sent, isIdle }) =>
    hasSeveral
      ? { ...profile, access: { ...accessOf(sent, indirectNames), ...(isIdle && { isIdle }) } }
      : profile,
  );
  return {
    profile: joinedProfiles(withJobs(learning, profiles)),
    saved: restorable,
    states: [...learning.states.values()],
  };
};
