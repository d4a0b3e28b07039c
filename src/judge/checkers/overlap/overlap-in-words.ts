/**
 * Words the findings of the mutual-exclusion check. For example: "c1 and c2 were both inside orders
 * for 2 s: the earlier lease had ended."
 */

import { hasExpiredKeys } from '../../../history/granted-entries.ts';
import type { Hold } from '../../../history/hold.ts';
import type { RunState } from '../../../history/run-state.ts';
import type { OverlapClass } from '../../../model/failures.ts';
import { keyInProse, list, plural, span } from '../../../model/phrases.ts';
import type { Nanos } from '../../../model/time.ts';
import type { Crowd, OverlapKind } from './overlapping-holds.ts';

/** The end of a killed holder's call may be recorded before its death is. */
export const hasDied = ({ end, abandoned }: Hold): boolean =>
  end === 'death' || abandoned === 'killed';

/** What each kind of overlap means. `unfinished`: a holder never reported the end of its work. */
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

/**
 * The explanation after the colon. Undefined if a `split-brain` has no recorded grants, so that
 * nothing is known about the leases.
 */
const meaningOf = (
  kind: OverlapKind | 'unfinished',
  earlier: Hold,
  later: Hold,
  run: RunState,
): string | undefined => {
  const holds = [earlier, later];
  if (kind === 'indeterminate' && !holds.some(hasDied)) {
    return 'one of them had left, or was about to';
  }
  if (kind === 'split-brain') {
    if (!earlier.grant && !later.grant) return undefined;
    const intruder = holds.find(({ keylessSince }) => keylessSince !== undefined);
    if (intruder) return `${intruder.contender} had no key of its own`;
    const late = holds.find((hold) => hasExpiredKeys(hold, run));
    if (late) return `${late.contender} had counted votes that had expired`;
  }
  const hasNoLease = earlier.grant?.firstLeaseEnd === Number.POSITIVE_INFINITY;
  return (hasNoLease ? WITHOUT_LEASE[kind] : undefined) ?? MEANING[kind];
};

export const pairInWords = (
  kind: OverlapKind | 'unfinished',
  earlier: Hold,
  later: Hold,
  from: Nanos,
  to: Nanos,
  run: RunState,
): string => {
  const holders = list(
    [earlier, later].map((hold) => nameOf(hold, earlier.shared || later.shared)),
  );
  const meaning = meaningOf(kind, earlier, later, run);
  const ending = meaning === undefined ? '' : `: ${meaning}`;
  return `${holders} were both inside ${keyInProse(earlier.key)}${forSpan(from, to)}${ending}.`;
};

/** The length of an overlap, as the end of a sentence. A history without times gives no length. */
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
