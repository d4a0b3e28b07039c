/**
 * A built-in lock brings its own servers, so `--on` is otherwise only for the user's code. But a
 * managed Redis looks like one Redis to its clients, and every lock for one Redis can move there.
 */

import { UsageError } from '../../model/errors.ts';
import type { LockDefinition } from '../../model/lock.ts';

/** @throws UsageError if the lock needs other servers */
export const onManaged = (lock: LockDefinition): LockDefinition => {
  if (lock.topologies.some((kind) => kind === 'single' || kind === 'managed')) {
    return { ...lock, topologies: ['managed'] };
  }
  throw new UsageError(`the lock ${lock.name} does not run on a managed Redis`, {
    hint: 'Leave out --on, or name a lock for one Redis, such as --lock single.',
  });
};
