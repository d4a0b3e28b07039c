/**
 * Finds where the rival should be held back too. In a usual trial the rival runs to its end, and
 * so always writes first. The opposite order needs a trial only where no other can stand for it:
 *
 * - The rival has entered a lost lock. A fence on the write then refuses the first call only
 *   because that came last.
 * - The rival has made a write that it does not make alone, as when the second approval of an
 *   expense pays it. No profile has that write, so no race holds it back.
 */

import { usesRows } from '../../../../history/call-queries.ts';
import type { Exchange } from '../../../../history/traffic.ts';
import { isSameTrap, touchesAny } from '../../../../model/call-profile.ts';
import { interruptsCall } from '../../../../model/data.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import type { RaceLine } from '../../../../model/stored/data-lines.ts';
import type { DataTrial } from '../../../../model/stored/data-trial.ts';
import type { RoleNames } from '../../../../model/workers.ts';
import { profileOfCall } from '../../learn/requests/places.ts';
import { namesIn } from '../../service/rows/data-access.ts';
import { dataWritesIn } from './barrier.ts';
import { compareWithUsual } from './call-progress.ts';
import { queryAt } from './trace.ts';

export interface PlayedOverlap {
  readonly race: Pick<RaceLine, 'fault' | 'enteredAfter'> & Pick<DataTrial, 'patience'>;
  /** Where the first call was held. */
  readonly at: CallQuery;
  readonly profile: CallProfile;
  readonly rivalProfile: CallProfile;
  /** What the rival's last try had sent by the end of the hold. */
  readonly ofRival: readonly Exchange[];
  readonly roles: RoleNames;
}

/** The rival's counterpart of the held write, if the first call has read data that both write. */
const placesInLostLock = (overlap: PlayedOverlap): CallQuery[] => {
  const { at, profile, rivalProfile, ofRival } = overlap;
  const written = dataWritesIn(ofRival, rivalProfile).flatMap(namesIn);
  const position = profile.requests.findIndex((place) => isSameTrap(place, at));
  const hasRead = profile.requests
    .slice(0, position)
    .some(
      (place) => place.role === 'read' || (place.node === at.node && touchesAny(place, written)),
    );
  if (!hasRead || !touchesAny(at, written)) return [];
  const writes = rivalProfile.requests.filter(
    (place) => place.writes && touchesAny(place, at.touches),
  );
  const counterpart = writes.find((place) => isSameTrap(place, at)) ?? writes.at(-1);
  return counterpart ? [counterpart] : [];
};

const placesOfUnusualWrites = (overlap: PlayedOverlap): CallQuery[] => {
  const { at, ofRival, rivalProfile, roles } = overlap;
  const made = dataWritesIn(ofRival, rivalProfile).filter(
    ({ shape }) => !rivalProfile.recorded?.agedWrites?.includes(shape),
  );
  const { unusual } = compareWithUsual(made, rivalProfile);
  if (unusual.length === 0) return [];
  // A queue in Redis sends other commands whenever it has two jobs.
  const writes = unusual.filter((write) => !at.worker || usesRows(write));
  const { requests: places } = profileOfCall(ofRival, rivalProfile, roles);
  const isUnusual = (place: CallQuery | undefined): boolean =>
    writes.some((write) => place && write === queryAt(place, ofRival));
  // Nothing is read between two writes in a row, so the first stands for both.
  return places.filter(
    (place, index) =>
      place.worker === at.worker &&
      place.role !== 'cache' &&
      isUnusual(place) &&
      !(isUnusual(places[index - 1]) && places[index - 1]?.role !== 'cache'),
  );
};

/** The places at which holding the rival too may make this trial end differently. */
export const rivalPlacesIn = (overlap: PlayedOverlap): CallQuery[] => {
  const { fault, enteredAfter, patience } = overlap.race;
  if (fault === 'race') return placesOfUnusualWrites(overlap);
  // On a busy machine, a short lease may end before the rival is ever seen to be kept out.
  const mayHaveEntered =
    enteredAfter !== undefined || (overlap.at.isLocked && patience !== undefined);
  if (!mayHaveEntered || interruptsCall(fault)) return [];
  // A fault takes seconds, so it gets only one further trial.
  return overlap.at.writes ? placesInLostLock(overlap) : placesOfUnusualWrites(overlap).slice(0, 1);
};
