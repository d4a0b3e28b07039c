/**
 * A built-in lock brings its own servers, so `--on` is otherwise only for the user's code. But a
 * managed Redis looks like one Redis to its clients, and a lock for one Redis can move there.
 */

import { UsageError } from '../../model/errors.ts';
import type { LockDefinition } from '../../model/lock.ts';

/** @throws UsageError if the lock needs other servers */
export const onManaged = (lock: LockDefinition): LockDefinition => {
  const needsOneAddress = lock.topologies.some((kind) => kind === 'single' || kind === 'managed');
  // A leader's record reaches the replica before a story cuts replication, so the failover would
  // not lose it. The built-in elections do not run under Sentinel either.
  if (needsOneAddress && !lock.contract?.leader) {
    return { ...lock, topologies: ['managed'] };
  }
  throw new UsageError(`the lock ${lock.name} does not run on a managed Redis`, {
    hint: 'Leave out --on, or name another lock, such as --lock single.',
  });
};
