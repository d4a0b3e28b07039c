/** The first run of a test with a recorded client. It turns the recording into a profile. */

import type { CallProfile } from '../../../model/data.ts';
import { withRoutesLeftOut } from '../../../model/recording.ts';
import { StoreError } from '../../../testbed/stores.ts';
import type { Caller } from '../calls/callers.ts';
import { Calls } from '../calls/calls.ts';
import type { DataBed } from '../calls/data-bed.ts';
import { endOfLoadingAll } from '../calls/readiness.ts';
import {
  checkData,
  endLearning,
  joinedProfiles,
  type Learned,
  withJobs,
} from '../learn/learn-calls.ts';
import { checkDatabaseIsUsed } from '../learn/unused-database.ts';
import { ReplayCheck } from './check-replays.ts';
import { groupsOf } from './groups.ts';
import { PairFinder } from './pair-finder.ts';
import type { Recording } from './recording.ts';
import * as words from './recording-words.ts';
import type { Recordings } from './recordings.ts';
import { BrokenInTurnError, Replayer, type Variant } from './replayer.ts';

/** If no request can be replayed, the test still gives its answer, which names them all. */
const WITHOUT_REQUESTS: CallProfile = {
  requests: [],
  first: [],
  second: [],
  repeats: false,
  background: [],
  gap: 0,
  isAsync: false,
  restores: true,
};

const routesOf = (variants: readonly Variant[]): string[] => [
  ...new Set(variants.map(({ request }) => request.route)),
];

/** @throws BrokenInTurnError, StoreError, UsageError */
const chooseRaces = async (replayer: Replayer, recording: Recording) => {
  const { groups, leftOut: ungrouped } = groupsOf(recording.requests);
  const { replayed, leftOut: unreplayed } = await new ReplayCheck(replayer, recording).check(
    groups,
  );
  const { variants, pairs, ...counts } = await new PairFinder(replayer).find(
    replayed,
    recording.requests,
  );
  const routes = routesOf(variants);
  const leftOut = [
    ...unreplayed.filter(({ route, isBroken }) => isBroken || !routes.includes(route)),
    ...ungrouped,
    ...recording.leftOut,
  ];
  if (routes.length === 0 && !leftOut.some(({ isBroken }) => isBroken)) {
    throw words.nothingToRaceError(recording.counts.requests, leftOut);
  }
  const sticky = routesOf(variants.filter(({ profile }) => profile.recorded.isSticky));
  const facts = withRoutesLeftOut(
    { ...recording.counts, ...counts, routes, sticky, leftOut: [] },
    leftOut,
  );
  return { variants, pairs, facts };
};

/**
 * Call this when all instances are ready.
 * @returns undefined if an invariant fails although the requests came one after the other
 * @throws UsageError
 */
export const learnRecording = async (
  bed: DataBed,
  caller: Caller,
  step: string,
  recordings: Recordings,
): Promise<Learned | undefined> => {
  using calls = new Calls(bed, caller, [{ background: [], gap: 0, isAsync: false }]);
  await endOfLoadingAll(bed);
  await checkData(bed, step);
  const recording = await recordings.record(bed);
  calls.addBusyTime(recording.from);
  await checkDatabaseIsUsed(bed);
  if (await bed.invariants.verify(step, 'turns')) return undefined;

  bed.showStep('sending each recorded request again, one at a time');
  const replayer = new Replayer(bed, calls, step);
  const chosen = await chooseRaces(replayer, recording).catch((error: unknown) => {
    if (error instanceof StoreError) throw words.noRestoreError(error);
    if (!(error instanceof BrokenInTurnError)) throw error;
  });
  if (!chosen) return undefined;
  recordings.facts = chosen.facts;
  await endLearning(bed, step);
  const profiles = chosen.variants.map(({ profile }) => ({
    ...profile,
    remembered: replayer.remembered,
  }));
  const profile =
    profiles.length > 0 ? joinedProfiles(withJobs({ bed, calls }, profiles)) : WITHOUT_REQUESTS;
  return { profile: { ...profile, recordedPairs: chosen.pairs }, saved: recording.end, recording };
};
