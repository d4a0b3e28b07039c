/** Finds the line of code that sends the query which the proof of a race marks. */

import type { Side } from '../../../model/app-request.ts';
import { type CallProfile, type CallQuery, profilesOfTrial } from '../../../model/data.ts';
import type { CodeLocation } from '../../../model/duty.ts';
import type { DataCase } from '../plan/plan-data.ts';
import { chooseFrames, needsControl } from './choose-frames.ts';
import { NOT_TRIED } from './hints.ts';
import type { FailedQuery, QueryToFail } from './query-failer.ts';

export interface QueryOfTrial {
  readonly side: Side;
  /** Its position in the profile of that side's request. */
  readonly position: number;
}

interface Run {
  failQuery(query: QueryToFail): Promise<FailedQuery | undefined>;
}

/**
 * Prefers a query on other data, which is least likely to come from the same line. Among those, it
 * prefers a read for a read and a write for a write, which go through the same wrappers.
 */
const controlFor = (
  marked: CallQuery,
  { requests: places }: CallProfile,
): CallQuery | undefined => {
  const touchesOtherData = ({ touches = [] }: CallQuery): boolean =>
    touches.length > 0 && !touches.some((name) => marked.touches?.includes(name));
  // The control must be a query that every call sends from its own code. That rules out commits,
  // and the queries of background work, of a queue and of a cold instance.
  const candidates = places
    .filter(({ node, worker }) => node === marked.node && worker === marked.worker)
    .filter(
      ({ role, isShared, isQueue, isFirstOnly }) =>
        role !== 'commit' && !isShared && !isQueue && !isFirstOnly,
    )
    .filter((other) => other.shape !== marked.shape || touchesOtherData(other));
  const onOtherData = candidates.filter(touchesOtherData);
  return (
    onOtherData.find(({ writes }) => writes === marked.writes) ?? onOtherData[0] ?? candidates[0]
  );
};

/**
 * @param runFor gives a run that could play this race. Each experiment may end its run.
 */
export const locateCode = async (
  { trial: { data } }: DataCase,
  { side, position }: QueryOfTrial,
  { profile, signal }: { readonly profile: CallProfile; readonly signal: AbortSignal },
  runFor: () => Promise<Run>,
): Promise<CodeLocation | undefined> => {
  const { pair } = data;
  const heldProfile = profilesOfTrial(profile, { ...data, heldSide: side }).held;
  const marked = heldProfile.requests[position];
  if (!marked) return undefined;
  const locate = async (at: CallQuery | undefined): Promise<CodeLocation> => {
    // Errors are ignored, since a proved race must be reported even if no further run can start.
    const failed =
      at && !signal.aborted
        ? await runFor()
            .then((run) => run.failQuery({ at, profile: heldProfile, pair, side }))
            .catch(() => undefined)
        : undefined;
    return failed?.location ?? { frames: [], hint: NOT_TRIED };
  };
  const location = await locate(marked);
  const control = needsControl(location.frames)
    ? await locate(controlFor(marked, heldProfile))
    : undefined;
  return { ...location, frames: chooseFrames(location.frames, control?.frames ?? []) };
};
