/** Orders the writes that a lock guards, for the faults that can be tried at only a few of them. */

import { touchesAny } from '../../../../model/call-profile.ts';
import { type DataFault, interruptsCall } from '../../../../model/data.ts';
import { LOST_WRITE } from '../../../../model/lost-writes.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';

/** The place itself, and in a transaction also the writes just after it, for which it stands. */
const writesFrom = (at: CallQuery, places: readonly CallQuery[]): CallQuery[] => {
  const later = places.slice(places.indexOf(at));
  const end = later.findIndex(({ role }) => role !== 'write');
  return later.slice(0, Math.max(1, end));
};

const isReadUnderLock = (write: CallQuery, { requests: places }: CallProfile): boolean =>
  places
    .slice(0, places.indexOf(write))
    .some((at) => at.role === 'read' && at.isLocked && touchesAny(at, write.touches));

/** Whether it writes a table or key that the call has used before, and so may have read. */
const writesBack = (at: CallQuery, { requests: places }: CallProfile): boolean => {
  const used = places.slice(0, places.indexOf(at)).flatMap(({ touches = [] }) => touches);
  return writesFrom(at, places).some((write) => touchesAny(write, used));
};

/** Whether it writes a key of Redis that the call has read before, and that may be no cache. */
export const updatesKey = (write: CallQuery, { requests: places }: CallProfile): boolean =>
  write.role === 'command' &&
  !write.isQueue &&
  places
    .slice(0, places.indexOf(write))
    .some((at) => at.role === 'read' && touchesAny(at, write.touches));

/**
 * The keys of Redis that a call reads under its lock and stores again, as with a balance. Only a
 * fault that takes the lock away can lose such an update, so the list is empty for any other.
 */
export const keysAtStakeIn = (profile: CallProfile, fault: DataFault): string[] => {
  if (fault === 'race' || fault === LOST_WRITE || interruptsCall(fault)) return [];
  return profile.requests
    .filter((at) => at.role === 'command' && at.isLocked && !at.isQueue)
    .filter((write) => isReadUnderLock(write, profile))
    .flatMap(({ touches = [] }) => touches);
};

/**
 * The last write comes first, since all reads lie before it. But a call may end with writes that
 * depend on no read, such as a line in an audit log. So the writes to a table or key that the call
 * has used before go to the front. The call's last write is next, and then its first write, which
 * follows its checks.
 *
 * @param guarded in the order of the call
 */
export const likeliestFirst = (
  guarded: readonly CallQuery[],
  profile: CallProfile,
): CallQuery[] => {
  const lastFirst = guarded.toReversed();
  return [
    ...new Set([
      ...lastFirst.filter((at) => writesBack(at, profile)),
      ...lastFirst.slice(0, 1),
      ...guarded.slice(0, 1),
      ...lastFirst,
    ]),
  ];
};

/**
 * The first read under the lock that follows all guarded writes, as a list of one. It may lead to a
 * write that no usual call makes, as when a request counts the approvals, and the second one pays.
 */
export const checkAfter = (
  guarded: readonly CallQuery[],
  { requests: places }: CallProfile,
): CallQuery[] => {
  const last = guarded.at(-1);
  const later = last ? places.slice(places.indexOf(last) + 1) : [];
  return later.filter(({ role, isLocked }) => role === 'read' && isLocked).slice(0, 1);
};
