/** Turns a recording into the profile from which the trials are planned, and later extends that. */

import { profilesIn } from '../../../../model/call-profile.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { RouteLeftOut } from '../../../../model/stored/recording.ts';
import { StoreError } from '../../../../testbed/stores.ts';
import type { Caller } from '../../service/calls/callers.ts';
import { Calls } from '../../service/calls/calls.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';
import { identityOfRecorded } from '../../service/clients/request-identity.ts';
import {
  checkData,
  endLearning,
  joinedProfiles,
  type Learned,
  withJobs,
} from '../requests/learn-calls.ts';
import { EMPTY_PROFILE } from '../requests/learning.ts';
import { checkDatabaseIsUsed } from '../requests/unused-database.ts';
import { candidatesAmong } from './candidate-pairs.ts';
import { ReplayCheck } from './check-replays.ts';
import { groupsOf } from './groups.ts';
import { PairFinder } from './pair-finder.ts';
import { RacePlan } from './race-plan.ts';
import type { Recording } from './recording.ts';
import * as words from './recording-words.ts';
import type { Recordings } from './recordings.ts';
import { tryOnEarlierData } from './refused-routes.ts';
import { Replayer, type Variant } from './replayer.ts';
import type { RecordingScope } from './scope.ts';
import { writtenIn } from './written-names.ts';

/** An invariant has failed, although the requests came one after the other. */
class BrokenInTurnError extends Error {}

/**
 * The profile if no request can be replayed. The test then still gives an answer, which lists the
 * requests whose replay is broken.
 */
const WITHOUT_REQUESTS: CallProfile = { ...EMPTY_PROFILE, restores: true };

const routesOf = (variants: readonly Variant[]): string[] => [
  ...new Set(variants.map(({ request }) => request.route)),
];

/** A refusal may change data too, such as a session, but it has not done the route's work. */
const countsOfWorking = (
  routes: readonly string[],
  { requests }: Recording,
  replayer: Replayer,
) => {
  const working = requests.filter(
    (request) => request.status < 400 && writtenIn(request, replayer.background).length > 0,
  );
  return Object.fromEntries(
    routes.map((name) => [name, working.filter(({ route }) => route === name).length]),
  );
};

/** @throws BrokenInTurnError, StoreError, UsageError */
const chooseRaces = async (replayer: Replayer, whole: Recording, scope: RecordingScope) => {
  const isWanted = ({ route }: { readonly route: string }) => scope.routes?.includes(route) ?? true;
  const recording = {
    ...whole,
    requests: whole.requests.filter(isWanted),
    leftOut: whole.leftOut.filter(isWanted),
  };
  const { groups, refused, overLimit } = groupsOf(recording.requests);
  const checked = await new ReplayCheck(replayer, recording).check(groups);
  const writingRoutes = [
    ...checked.replayed.map(({ variant }) => variant.request.route),
    ...checked.leftOut.flatMap(({ route, isBroken }) => (isBroken ? route : [])),
  ];
  const withoutWrites = recording.requests.filter(({ route }) => !writingRoutes.includes(route));
  const replayed = [
    ...checked.replayed,
    ...(await tryOnEarlierData(withoutWrites, checked.replayed, replayer)),
  ];
  const variants = replayed.map(({ variant }) => variant);
  const plan = new RacePlan(variants);
  const finder = new PairFinder(replayer, plan);
  for (const variant of [...plan.variants]) await finder.addRepeat(variant);
  for (const group of replayed) await finder.addLimit(group);
  const routes = routesOf(plan.variants);
  const pageViews = [...plan.standIns].map(
    ([{ request }, standIn]): RouteLeftOut => ({
      route: request.route,
      why: words.writesLike(standIn.request.route),
    }),
  );
  const leftOut = [
    ...[...checked.leftOut, ...refused, ...pageViews].filter(
      ({ route, isBroken }) => isBroken || !routes.includes(route),
    ),
    ...overLimit,
    ...recording.leftOut,
  ];
  // A recheck has its own answer for routes that no longer work.
  if (routes.length === 0 && !scope.routes && !leftOut.some(({ isBroken }) => isBroken)) {
    throw words.nothingToRaceError(replayer.bed.options, recording.counts.requests, leftOut);
  }
  const sticky = routesOf(variants.filter(({ profile }) => profile.recorded.isSticky));
  const facts = {
    ...recording.counts,
    routes,
    sticky,
    leftOut,
    working: countsOfWorking(routes, recording, replayer),
  };
  return { plan, facts, candidates: candidatesAmong(replayed, recording.requests) };
};

const profilesOf = (
  variants: readonly Variant[],
  replayer: Replayer,
  calls: Calls,
): CallProfile[] =>
  withJobs(
    { bed: replayer.bed, calls },
    variants.map(({ profile, request }) => {
      const identity = identityOfRecorded(request.message);
      return { ...profile, ...(identity && { identity }), remembered: replayer.remembered };
    }),
  );

interface LearningOptions {
  readonly recordings: Recordings;
  /** Gets the number of recorded routes, as soon as the client has ended. */
  readonly onLearning: ((requestCount: number) => void) | undefined;
}

/**
 * Call this when all instances are ready.
 * @returns undefined if an invariant fails although the requests came one after the other
 * @throws UsageError
 */
export const learnRecording = async (
  bed: DataBed,
  caller: Caller,
  step: string,
  { recordings, onLearning }: LearningOptions,
): Promise<Learned | undefined> => {
  using calls = new Calls(bed, caller, [{ background: [], gap: 0, isAsync: false }]);
  await recordings.awaitLoading(bed);
  await checkData(bed, step);
  const { recording, busySince } = await recordings.forRun(bed, true, onLearning);
  calls.addBusyTime(busySince);
  await checkDatabaseIsUsed(bed);
  if (await bed.invariants.verify(step, 'turns')) return undefined;

  bed.showStep('sending each recorded request again, one at a time');
  const afterEach = async (): Promise<void> => {
    if (await bed.invariants.verify(step, 'turns')) throw new BrokenInTurnError();
  };
  const replayer = new Replayer({ bed, calls, step, recording, afterEach });
  const chosen = await chooseRaces(replayer, recording, recordings.scope).catch(
    (error: unknown) => {
      if (error instanceof StoreError) throw words.noRestoreError(error);
      if (!(error instanceof BrokenInTurnError)) throw error;
    },
  );
  if (!chosen) return undefined;
  recordings.begin(chosen);
  await endLearning(bed, step);
  const { variants, pairs } = chosen.plan;
  const profile =
    variants.length > 0 ? joinedProfiles(profilesOf(variants, replayer, calls)) : WITHOUT_REQUESTS;
  // `others` is set even for a single profile, because more profiles may follow.
  return { profile: { others: [], ...profile, recordedPairs: pairs }, saved: recording.end };
};

/** What the history calls the search for further pairs. */
export const PAIR_SEARCH_STEP = 'search-for-pairs';

export interface Extension {
  readonly profile: CallProfile;
  /** The run's recording no longer replays. */
  readonly spoilsRun: boolean;
}

const withAgedWrites = (profile: CallProfile, agedWrites: readonly string[]): CallProfile =>
  profile.recorded && agedWrites.length > 0
    ? { ...profile, recorded: { ...profile.recorded, agedWrites } }
    : profile;

/** Adds the next portion of pairs. Every profile keeps its position. */
export const withMorePairs = async (
  bed: DataBed,
  caller: Caller,
  profile: CallProfile,
  { recordings, isAwaited }: { readonly recordings: Recordings; readonly isAwaited: () => boolean },
): Promise<Extension> => {
  const known = profilesIn(profile);
  const { background, idleKeys = [], remembered = [] } = profile;
  using calls = new Calls(bed, caller, [{ background, idleKeys, gap: 0, isAsync: false }]);
  const { recording, busySince } = await recordings.forRun(
    bed,
    known.some(({ recorded }) => recorded?.isSticky),
  );
  calls.addBusyTime(busySince);
  const replayer = new Replayer({ bed, calls, step: PAIR_SEARCH_STEP, recording });
  replayer.remembered = remembered;
  const { search } = recordings;
  const stillReplays = await search.advance(replayer, {
    isAwaited,
    onBreak: (route, why) => recordings.noteBreak(bed, route, why),
  });
  const { variants, pairs } = search.plan;
  const added = profilesOf(variants.slice(known.length), replayer, calls);
  const [first = profile, ...others] = [...known, ...added].map((one, index) =>
    withAgedWrites(one, search.plan.agedWritesOf(variants[index] as Variant)),
  );
  return {
    profile: { ...first, others, recordedPairs: pairs },
    spoilsRun: !stillReplays,
  };
};
