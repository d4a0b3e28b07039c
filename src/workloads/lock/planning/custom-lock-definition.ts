/**
 * Describes the user's own lock as a `LockDefinition`, the form that the built-in locks have, so
 * that planning and reports can treat both alike. The facts come from the traits that its preflight
 * has found.
 */

import {
  applicationOf,
  type CustomLock,
  hasLease,
  isOnRecord,
  sourceInWords,
} from '../../../model/custom-lock.ts';
import { UsageError } from '../../../model/errors.ts';
import type { LockDefinition } from '../../../model/lock.ts';
import { steeringOf } from '../../../model/lock-profile.ts';
import { topologiesLike } from '../../../model/topology.ts';
import { clientsOf } from '../../../servers/kinds.ts';

export const customLockDefinition = (customLock: CustomLock): LockDefinition => {
  const { source, on, traits } = customLock;
  return {
    name: sourceInWords(source),
    sentence: 'A lock of your own.',
    // Some scenarios use several servers, and others one of the same kind. A custom lock runs in
    // both.
    topologies: topologiesLike(on),
    lease: hasLease(traits) && !clientsOf(on)?.sessions,
    ...(traits.contract && { contract: traits.contract }),
    ...(traits.fenced && { fenced: true }),
    // Stories must ask such servers for whole seconds. That does not apply to an application, whose
    // lease is measured and never asked for.
    ...(clientsOf(on)?.leaseStep === 1_000 && !applicationOf(traits) && { wholeSeconds: true }),
    options: {},
    // The key is known in advance only if the lock takes orders and its servers show it. A confined
    // lock uses exactly the name that the test gives it.
    keys: (resource) =>
      steeringOf(traits) === 'orders' && isOnRecord(on, traits)
        ? [traits.confined ? resource : traits.key]
        : [],
    customLock,
    async connect() {
      throw new UsageError('a custom lock is connected by its contenders');
    },
  };
};
