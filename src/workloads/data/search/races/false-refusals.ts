/**
 * A rival that lacks one of the usual writes looks refused, and its place then gets the slow trials
 * of a lost lock. This finds the races in which nothing has kept it out.
 */

import { lastingWrites } from '../../../../history/call-effects.ts';
import { missingFrom, signatureOf } from '../../../../history/call-queries.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import type { TrialOutcome } from '../../judge/trials/trial-outcome.ts';
import { dataWritesIn } from '../../play/rounds/barrier.ts';
import type { RaceTrace } from '../../play/rounds/trace.ts';
import { isByWeb, usualWriteShapesOf } from '../../service/calls/job-progress.ts';
import type { Walk } from './walk.ts';

/**
 * The rival may be another user, who never makes that write. It has then made the same writes as when
 * it came before the first query.
 */
const writesAsIfUnhindered = (trace: RaceTrace, walk: Walk, rival: CallProfile): boolean => {
  const unhindered = walk.outcomeAt(0)?.trace;
  const writesIn = ({ meanwhile }: RaceTrace): string[] =>
    dataWritesIn(meanwhile, rival).map(signatureOf);
  const usual = unhindered ? writesIn(unhindered) : [];
  return usual.length > 0 && missingFrom(writesIn(trace), usual).length === 0;
};

/**
 * The rival's request may be complete, and only its job may be late, or keep other books in its queue
 * than usual. Without a lock, a call that is held in web has nothing with which to keep a job out.
 */
const lacksOnlyItsJob = (
  { meanwhile }: RaceTrace,
  place: CallQuery,
  rival: CallProfile,
): boolean => {
  const { requests: places, locks } = rival;
  if (place.worker || place.isLocked || locks || !places.some(({ worker }) => worker)) return false;
  const usual = usualWriteShapesOf(places, undefined);
  const made = lastingWrites(meanwhile.filter(isByWeb));
  const shapes = made.map(({ shape }) => shape);
  return usual.length > 0 && missingFrom(shapes, usual).length === 0;
};

export const withoutFalseRefusal = (
  { place, outcome }: Pick<Walk['covered'][number], 'place' | 'outcome'>,
  walk: Walk,
  rival: CallProfile,
): TrialOutcome => {
  const { race, trace } = outcome;
  if (race?.keptOut !== 'refused' || race.home || !trace) return outcome;
  if (!writesAsIfUnhindered(trace, walk, rival) && !lacksOnlyItsJob(trace, place, rival)) {
    return outcome;
  }
  const { keptOut: _keptOut, barrier: _barrier, foundDone: _foundDone, ...rest } = race;
  return { ...outcome, race: rest };
};
