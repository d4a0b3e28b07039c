/** Describes an overlap in one sentence, for its finding. */

import type { Hold } from '../../../history/holds.ts';
import type { OverlapClass } from '../../../model/failures.ts';
import { keyInProse, list, plural, span } from '../../../model/phrases.ts';
import type { Nanos } from '../../../model/time.ts';
import type { Crowd, OverlapKind } from './overlapping-holds.ts';

export const hasDied = ({ end }: Hold): boolean => end === 'death';

const MEANING: Readonly<Record<OverlapKind | 'unfinished', string>> = {
  undetermined: 'whether a lease had ended is not known',
  'expired-grant': 'a lease had ended when it was granted',
  overrun: 'the earlier lease had ended',
  chained: "someone else had removed a holder's key",
  'split-brain': 'both leases were running',
  indeterminate: 'one of them was dying, or had left',
  unfinished: 'one of them may have finished by then',
};

/** For locks without a ttl, which last until a release or the end of the owner's session. */
const WITHOUT_LEASE: Readonly<Partial<Record<OverlapKind | 'unfinished', string>>> = {
  overrun: 'the earlier one had lost the lock',
  'split-brain': 'both had been given the lock',
};

/** A history may lack times and grants. */
export const pairInWords = (
  kind: OverlapKind | 'unfinished',
  earlier: Hold,
  later: Hold,
  from: Nanos,
  to: Nanos,
): string => {
  const isLeaving = kind === 'indeterminate' && ![earlier, later].some(hasDied);
  const intruder =
    kind === 'split-brain'
      ? [earlier, later].find(({ keylessSince }) => keylessSince !== undefined)
      : undefined;
  const endless =
    earlier.grant?.firstLeaseEnd === Number.POSITIVE_INFINITY ? WITHOUT_LEASE[kind] : undefined;
  const meaning =
    kind === 'split-brain' && !earlier.grant && !later.grant
      ? ''
      : `: ${isLeaving ? 'one of them had left, or was about to' : intruder ? `${intruder.contender} had no key of its own` : (endless ?? MEANING[kind])}`;
  return `${list([earlier, later].map((hold) => nameOf(hold, earlier.shared || later.shared)))} were both inside ${keyInProse(earlier.key)}${forSpan(from, to)}${meaning}.`;
};

export const forSpan = (from: Nanos, to: Nanos): string =>
  to > from ? ` for ${span(from, to)}` : ' at once';

const nameOf = ({ contender, shared }: Hold, hasReader = false): string =>
  hasReader ? `${contender} (${shared ? 'reading' : 'writing'})` : contender;

export const crowdInWords = ({ permits, pairs }: Crowd, { key, contender }: Hold): string =>
  `${contender} entered ${keyInProse(key)} while ${list(pairs.map(({ inside }) => inside.contender))} were inside, and it has ${permits} permits.`;

const CIRCUMSTANCES: Readonly<Record<OverlapClass, string>> = {
  undetermined: 'of an unknown kind',
  'expired-grant': 'after a late grant',
  overrun: 'after a lock had ended',
  chained: 'after a stolen key',
  'split-brain': 'despite a valid lock',
};

export const countInWords = (kind: OverlapClass, count: number): string =>
  `${plural(count, 'overlap')} ${CIRCUMSTANCES[kind]}`;
