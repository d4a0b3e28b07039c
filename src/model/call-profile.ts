/** Questions about the profile of a call, its queries and its trials. */

import type { FollowUp, Pair } from './app-request.ts';
import { interruptsCall } from './data.ts';
import type { CallProfile } from './stored/call-profile.ts';
import type { CallQuery } from './stored/call-query.ts';
import type { DataTrial } from './stored/data-trial.ts';
import { WORK_NODE } from './work-route.ts';

/** A client whose request was cut short, or may have been forgotten, sends it again. */
export const followUpOf = ({
  fault,
  followUp,
}: Pick<DataTrial, 'fault' | 'followUp'>): FollowUp | undefined =>
  followUp ?? (interruptsCall(fault) || fault === 'lost-write' ? 'retry' : undefined);

/** The servers from which the call gets a lock that its queries show. */
export const lockNodesOf = ({ locks, requests }: CallProfile): string[] =>
  requests.flatMap(({ role, node }) => (locks && role === 'lock' ? node : []));

/** The profile of each `--request`, in their order. */
export const profilesIn = (profile: CallProfile): CallProfile[] => {
  const { others = [], ...first } = profile;
  return [first, ...others];
};

/** Whether any request's usual call has an effect at the work address, such as a charge. */
export const hasWorkEffects = (profile: CallProfile): boolean =>
  profilesIn(profile).some(({ requests: queries }) =>
    queries.some(({ node, writes }) => node === WORK_NODE && writes),
  );

/** The profiles of the call that a trial holds back, and of its rival. */
export const profilesOfTrial = (
  profile: CallProfile,
  { pair = [0, 0], heldSide = 1 }: Pick<DataTrial, 'pair' | 'heldSide'>,
): { held: CallProfile; rival: CallProfile } => {
  const profiles = profilesIn(profile);
  const [held = profile, rival = profile] = (heldSide === 1 ? pair : pair.toReversed()).map(
    (index) => profiles[index],
  );
  return { held, rival };
};

/** Whether both requests of a pair must go to the instance that has served the recorded client. */
export const isStickyPair = (profile: CallProfile, pair: Pair = [0, 0]): boolean =>
  pair.some((index) => profilesIn(profile)[index]?.recorded?.isSticky);

export const sendsWait = ({ requests: places = [] }: Partial<CallProfile>): boolean =>
  places.some(({ shape }) => /^WAIT(?:AOF)?$/.test(shape));

/** A write to a cache does not count as an effect. */
export const effectsIn = (places: readonly CallQuery[]): CallQuery[] =>
  places.filter(({ role }) => role === 'commit' || role === 'statement' || role === 'command');

export const touchesAny = ({ touches = [] }: CallQuery, names: readonly string[] = []): boolean =>
  touches.some((name) => names.includes(name));

export const isSameTrap = (one: CallQuery, other: CallQuery): boolean =>
  (['node', 'shape', 'count', 'followedBy', 'worker'] as const).every(
    (field) => one[field] === other[field],
  );
