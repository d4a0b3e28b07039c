/** Asks the judge about a failed round while its run goes on, since the search needs its answer. */

import type { RunState } from '../../../../history/run-state.ts';
import type { Exchange } from '../../../../history/traffic.ts';
import { diagnosisOf } from '../../../../judge/data/diagnosis.ts';
import { idsOfBug } from '../../../../judge/data/finding-id.ts';
import { interleavingOf } from '../../../../judge/data/interleaving.ts';
import { bugOfRepeat } from '../../../../judge/data/repeated-call.ts';
import { profilesIn } from '../../../../model/call-profile.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { Round } from '../../play/rounds/round.ts';
import { queryAt } from '../../play/rounds/trace.ts';
import type { AppCall } from '../../service/calls/calls.ts';
import type { QueryOfTrial } from '../code-lines/locate-code.ts';
import type { TrialOutcome } from './trial-outcome.ts';

interface FailureFacts {
  readonly run: RunState;
  readonly profile: CallProfile;
  readonly harm: readonly string[];
  /** The failure is a call to the work address that has taken effect again. */
  readonly isRepeatedCall: boolean;
}

type Judgement = Pick<
  Extract<TrialOutcome, { result: 'broken' }>,
  'bug' | 'id' | 'alias' | 'staleRead'
>;

const placeOf = (
  query: Exchange,
  calls: readonly AppCall[],
  profile: CallProfile,
): QueryOfTrial | undefined =>
  calls
    .map(({ side, requestIndex, possibleQueries }) => {
      const { requests: places } = profilesIn(profile)[requestIndex] ?? profile;
      const sent = possibleQueries().filter(({ by }) => by === query.by);
      return { side, position: places.findIndex((place) => queryAt(place, sent) === query) };
    })
    .find(({ position }) => position !== -1);

export const judgementOf = (
  { race, endedAt = 0, made }: Round,
  { run, profile, harm, isRepeatedCall }: FailureFacts,
): Judgement => {
  if (!race) return { bug: undefined };
  const ended = { ...race, at: endedAt };
  const {
    name: bug,
    staleRead,
    remarks,
  } = isRepeatedCall && !race.lostWrites
    ? { name: bugOfRepeat(race.fault), staleRead: undefined, remarks: [] }
    : diagnosisOf(ended, interleavingOf(ended, run, profile), run, [harm.join(' ')]);
  const [staleWrite] = remarks?.find(([, , mark]) => mark === 'write') ?? [];
  const [read, write] = [staleRead, staleWrite].map(
    (query) => query && placeOf(query, made, profile),
  );
  return {
    bug,
    ...idsOfBug(bug, race, run),
    staleRead: read && { ...read, write: write?.side === read.side ? write.position : undefined },
  };
};
