/** Describes a custom lock in the same form as the built-in ones. */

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

/**
 * Some scenarios use several servers and others one of the same kind. A custom lock runs in both.
 */
export const customLockDefinition = (customLock: CustomLock): LockDefinition => {
  const { source, on, traits } = customLock;
  return {
    name: sourceInWords(source),
    sentence: 'A lock of your own.',
    topologies: topologiesLike(on),
    lease: hasLease(traits) && !clientsOf(on)?.sessions,
    ...(traits.contract && { contract: traits.contract }),
    ...(traits.fenced && { fenced: true }),
    // The lease of an application is measured, and no story asks for it.
    ...(clientsOf(on)?.leaseStep === 1_000 && !applicationOf(traits) && { wholeSeconds: true }),
    options: {},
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
