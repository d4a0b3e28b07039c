/**
 * The built-in lock on a Redis primary that Sentinel manages. It is taken with SET NX PX, and
 * released with a script that compares and deletes. The lock is lost if a replica without the key
 * is promoted. With the option `wait`, it uses WAIT to make sure that replicas have the key before
 * it reports a grant.
 */

import { Redis } from 'ioredis';
import { UsageError } from '../../../model/errors.ts';
import type { LockContext, LockDefinition } from '../../../model/lock.ts';
import type { Millis } from '../../../model/time.ts';
import { choiceOption, countOption, timeOption } from '../options.ts';
import { withMistake } from '../with-mistake.ts';
import { type GrantValidator, onePrimaryLock } from './one-primary.ts';
import { LOCK_CONNECTION, RedisNode } from './redis-node.ts';

const OPTIONS = {
  timeout: timeOption('timeout', 500, 'milliseconds to wait for an answer'),
  wait: countOption('wait', 0, 'how many replicas must have the key before it is granted'),
  waitTimeout: timeOption('waitTimeout', 500, 'milliseconds to wait for them'),
  failoverDetector: choiceOption(
    'failoverDetector',
    ['no', 'yes'],
    "ioredis' own, which listens to sentinels and reconnects",
  ),
  onReadonly: choiceOption(
    'onReadonly',
    ['reconnect', 'stay'],
    'when the primary has become a replica',
  ),
};

/** By default ioredis waits for one sentinel without a limit, and asks no other. */
const SENTINEL_LIMIT: Millis = 1_000;

/**
 * The check that enough replicas have the key; undefined if none has to. It resolves to the reason
 * for refusing the grant, if there is one. WAIT returns the number of replicas, and does not fail
 * if they are too few, so that number must be compared.
 */
const replicationCheck = (
  node: RedisNode,
  { options }: LockContext,
): GrantValidator | undefined => {
  const wanted = OPTIONS.wait.read(options);
  const limit = OPTIONS.waitTimeout.read(options);
  if (wanted === 0) return undefined;
  return async () => {
    const confirmed = await node.replicated(wanted, limit).catch(() => 0);
    return confirmed >= wanted ? undefined : `WAIT said ${confirmed} of ${wanted}`;
  };
};

export const connectSentinel = (context: LockContext): RedisNode => {
  const { nodes, sentinels, group, natMap } = context.servers;
  if (group === undefined || sentinels.length === 0) {
    throw new UsageError('the lock sentinel needs a primary under Sentinel');
  }
  const redis = new Redis({
    ...LOCK_CONNECTION,
    sentinels: [...sentinels],
    name: group,
    // Translates the addresses that the sentinels report to those of the proxy.
    natMap: { ...natMap },
    // Sentinels announce each other's direct addresses, which would bypass the links.
    updateSentinels: false,
    sentinelRetryStrategy: () => 50,
    sentinelCommandTimeout: SENTINEL_LIMIT,
    failoverDetector: OPTIONS.failoverDetector.read(context.options) === 'yes',
    // A demoted primary answers READONLY to clients that stay connected (redis/ioredis #305).
    reconnectOnError: (error) =>
      OPTIONS.onReadonly.read(context.options) === 'reconnect' &&
      error.message.startsWith('READONLY'),
  });
  const currentServerName = (): string =>
    nodes.find(({ address }) => address.port === redis.stream?.remotePort)?.name ?? 'primary';
  const timeout = OPTIONS.timeout.read(context.options);
  return new RedisNode(redis, { clock: context.clock, timeout, currentServerName });
};

export const sentinel: LockDefinition = {
  name: 'sentinel',
  sentence: 'SET NX PX on a primary that Sentinel watches over, released by compare-and-delete.',
  topologies: ['sentinel'],
  lease: true,
  options: OPTIONS,
  keys: (resource) => [`lock:${resource}`],
  async connect(context) {
    const node = connectSentinel(context);
    return onePrimaryLock(node, context, { checkGrant: replicationCheck(node, context) });
  },
};

export const sentinelAbandonedRenewal = withMistake(sentinel, 'A lock under Sentinel')(
  'sentinel-abandoned-renewal',
  'it sends no renewal after one has failed',
  async (context) => {
    const lock = await sentinel.connect(context);
    let abandonedToken: string | undefined;
    return {
      ...lock,
      [Symbol.asyncDispose]: lock[Symbol.asyncDispose],
      async extend(key, token) {
        const outcome = token === abandonedToken ? undefined : await lock.extend?.(key, token);
        if (outcome?.outcome !== 'done') abandonedToken = token;
        return outcome ?? { outcome: 'refused', reason: 'it has stopped renewing', answers: [] };
      },
    };
  },
);
