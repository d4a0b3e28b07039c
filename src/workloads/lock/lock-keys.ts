/**
 * Works out which keys on the servers belong to the lock under test. A run needs them to tell the
 * proxy (the relay that records the contenders' requests) what to watch, and to clean up the user's
 * own servers afterwards.
 *
 * A built-in lock names its keys itself. For a custom lock or an application they come from the
 * preflight, a first run that explores the lock, as exact keys or as patterns such as `order:*`. A
 * contender is a process that competes for the lock, and a story is the list of a run's steps.
 */

import type { CustomLock } from '../../model/custom-lock.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import { exactKeysOf } from '../../model/found-lock.ts';
import { patternOf } from '../../model/job-lock.ts';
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
    // Permanent keys are those that the lock never deletes, such as a counter of fencing tokens.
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

/** The entry of a dead waiter may block those behind it, so such a story needs to see the queue. */
const killsContender = ({ steps }: Story): boolean =>
  steps.some((step) => 'inject' in step && effectsOf(step.inject.kind).killsContender);

/** Tells the proxy which keys and patterns count as the lock. */
const proxiedKeysOf = (
  customLock: CustomLock | undefined,
  contended: readonly string[],
  lockName: string,
): LockKeySpec => {
  const { foundLock, jobLock, service, contract, otherKeys = [] } = customLock?.traits ?? {};
  // `foundLock` is the lock that the preflight has recognised in an application's requests. Runs
  // that older versions have stored describe it in `service.locks` or in `jobLock`.
  const description = foundLock ?? service?.locks;
  const pattern = description?.pattern ?? (jobLock ? patternOf(jobLock) : undefined);
  const patterns = pattern === undefined ? [] : [pattern];
  // The busiest key is the one that the service locks most often. Naming it lets the proxy treat it
  // as a lock even before its first acquire.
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
    patterns,
    // The Redis commands with which the lock was seen to acquire a key, such as `SET NX`.
    acquires: customLock && hasAbility(customLock.on, 'redis') ? description?.acquires : undefined,
  };
};
