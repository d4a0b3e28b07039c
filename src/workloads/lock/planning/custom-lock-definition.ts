/** Describes a custom lock in the same form as the built-in ones. */

import { relative } from 'node:path';
import {
  applicationOf,
  type CustomLock,
  hasLease,
  isOnRecord,
  type Source,
} from '../../../model/custom-lock.ts';
import { UsageError } from '../../../model/errors.ts';
import type { LockDefinition } from '../../../model/lock.ts';
import { steeringOf } from '../../../model/lock-profile.ts';
import { TOPOLOGY_KINDS } from '../../../model/topology.ts';
import { clientsOf } from '../../../servers/kinds.ts';

/** The command, or the path of the module relative to the working directory. */
export const sourceInWords = (source: Source): string =>
  source.kind === 'module' ? relative(process.cwd(), source.file) : source.command.join(' ');

/**
 * Some scenarios use several servers and others one of the same kind. A custom lock runs in both.
 */
export const customLockDefinition = (customLock: CustomLock): LockDefinition => {
  const { source, on, traits } = customLock;
  return {
    name: sourceInWords(source),
    sentence: 'A lock of your own.',
    topologies: [on, ...TOPOLOGY_KINDS.filter((kind) => kind === `${on}-single`)],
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
