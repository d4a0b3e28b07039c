/**
 * Works out which keys on the servers belong to the lock under test. A run needs them to tell the
 * proxy what to watch, and to clean up the user's own servers afterwards.
 *
 * A built-in lock names its keys itself. For a custom lock or an application they come from the
 * preflight, as exact keys or as patterns such as `order:*`.
 */

import type { CustomLock } from '../../model/custom-lock.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import { exactKeysOf } from '../../model/found-lock.ts';
import type { LockDefinition } from '../../model/lock.ts';
import type { Story } from '../../model/scenario.ts';
import { hasAbility } from '../../model/topology.ts';
import type { KeyNames, ScenarioPlan, WorkloadKeys } from '../../run/workload.ts';
import type { LockKeySpec } from '../../servers/links/proxy/lock-keys.ts';
import { lockOn } from './planning/plan-lock-run.ts';

export const keysOfLock = (
  lock: LockDefinition,
  { topology, story }: ScenarioPlan,
  { resource, keyPrefix, lockName }: KeyNames,
): WorkloadKeys => {
  const contended = lock.keys(resource).map((key) => `${keyPrefix}${key}`);
  return {
    contended,
    toRemove: contended.flatMap((key) => [key, ...(lock.permanentKeys?.(key) ?? [])]),
    proxied: proxiedKeysOf(lockOn(topology, lock).customLock, contended, lockName),
    watchesQueue: hasQueue(lock, story) && killsContender(story),
  };
};

/**
 * Whether waiters stand in a queue on the servers: the preflight saw one, or the story is only for
 * such locks.
 */
const hasQueue = ({ customLock }: LockDefinition, story: Story): boolean =>
  customLock?.traits.queues === true || story.needs?.includes('queue') === true;

/**
 * The entry of a dead waiter may block those behind it, so a story that kills a contender needs to
 * see the queue.
 */
const killsContender = ({ steps }: Story): boolean =>
  steps.some((step) => 'inject' in step && effectsOf(step.inject.kind).killsContender);

const proxiedKeysOf = (
  customLock: CustomLock | undefined,
  contended: readonly string[],
  lockName: string,
): LockKeySpec => {
  const { foundLock, service, contract, otherKeys = [] } = customLock?.traits ?? {};
  const description = foundLock ?? service?.locks;
  const pattern = description?.pattern;
  const patterns = pattern === undefined ? [] : [pattern];
  // The busiest key is one that the service takes again and again. Naming it lets the
  // proxy treat it as a lock even before its first acquire.
  if (pattern !== undefined && service?.busiestKey !== undefined) patterns.push(service.busiestKey);
  // A lock for periodic work may have the number or the time of the period in its key.
  if (contract?.oncePer) {
    const numbered = contended.filter((key) => /\d/.test(key));
    patterns.push(...numbered.map((key) => key.replaceAll(/\d+/g, '*')));
  }
  return {
    exact: [...contended, ...otherKeys, ...(foundLock ? exactKeysOf(foundLock) : [])],
    name: lockName,
    // A lock that is one field of a hash shares its key with the user's data, which must not be
    // recorded.
    hidesValues: foundLock?.isField,
    ...(service && !description && { isLockUnknown: true }),
    patterns,
    acquires: customLock && hasAbility(customLock.on, 'redis') ? description?.acquires : undefined,
  };
};
