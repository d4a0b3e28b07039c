/**
 * Describes the user's own lock as a `LockDefinition`, the form that the built-in locks have, so
 * that planning and reports can treat both alike.
 */

import {
  applicationOf,
  type CustomLock,
  isLockVisibleOnServers,
  sourceInWords,
} from '../../../model/custom-lock.ts';
import { UsageError } from '../../../model/errors.ts';
import { hasLease } from '../../../model/lease.ts';
import type { LockDefinition } from '../../../model/lock.ts';
import { steeringOf } from '../../../model/lock-profile.ts';
import { topologiesLike } from '../../../model/topology.ts';
import { clientsOf } from '../../../servers/kinds.ts';

export const customLockDefinition = (customLock: CustomLock): LockDefinition => {
  const { source, on, traits } = customLock;
  const countsInSeconds = clientsOf(on)?.leaseStep === 1_000;
  return {
    name: sourceInWords(source),
    sentence: 'A lock of your own.',
    // Some scenarios use several servers, and others one of the same kind. A custom lock runs in
    // both.
    topologies: topologiesLike(on),
    // On servers such as ZooKeeper, a lock ends with its session instead.
    lease: hasLease(traits) && !clientsOf(on)?.sessions,
    ...(traits.contract && { contract: traits.contract }),
    ...(traits.fenced && { fenced: true }),
    // A scenario must then ask for a lease of whole seconds. That does not apply to an unmodified
    // application, whose lease is measured and never asked for.
    ...(countsInSeconds && !applicationOf(traits) && { wholeSeconds: true }),
    options: {},
    // The key is known in advance only if the lock takes orders, and its servers show it.
    keys: (resource) =>
      steeringOf(traits) === 'orders' && isLockVisibleOnServers(on, traits)
        ? [traits.confined ? resource : traits.key]
        : [],
    customLock,
    async connect() {
      throw new UsageError(
        'a lock of your own connects only inside the instances that the test starts',
      );
    },
  };
};
