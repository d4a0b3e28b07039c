/**
 * A scenario can check that locks with different names are independent, by giving one contender the
 * behaviour `otherName`. This file changes that contender's assignment, so that it locks `order`
 * while the others lock `orders`, and works on data of its own.
 */

import type { Assignment } from './protocol.ts';

/**
 * The result is a prefix of the usual name, so a lock that matches names loosely takes one for the
 * other.
 */
const otherNameOf = (name: string): string => (name.length > 1 ? name.slice(0, -1) : `${name}2`);

export const withOwnName = (assignment: Assignment): Assignment => {
  const { name, workload, resource, key, customLock } = assignment;
  if (!workload.roles?.[name]?.otherName) return assignment;
  const lockName = otherNameOf(customLock?.lockName ?? key);
  return {
    ...assignment,
    resource: otherNameOf(resource),
    key: lockName,
    ...(customLock && { customLock: { ...customLock, lockName } }),
  };
};
