/**
 * Decides whether a server could really answer a query with a given error, such as READONLY. The
 * test injects errors only where that is so. For example, Redis never answers a read with OOM. This
 * only prunes the plan: the proxy checks each query again.
 */

import { hasAbility } from '../../../model/topology.ts';
import type { RedisError, ServerError } from '../../../model/trap.ts';
import type { HuntProfile } from '../hunt/profile.ts';
import type { LearnedQuery } from './learn.ts';

/**
 * READONLY and OOM stop a script only when it gets as far as a write. A waiter's script finds the
 * lock taken, and writes nothing.
 */
const reachesWrite = ({ shape, phase }: LearnedQuery): boolean =>
  phase !== 'waiting' || !/^(?:script|function) /.test(shape);

/**
 * The test cannot read what a script does, so it goes by a query's `effects`: the changes of the
 * lock's key that it was seen to make.
 */
const IS_POSSIBLE_ON_REDIS: Readonly<Record<RedisError, (query: LearnedQuery) => boolean>> = {
  NOSCRIPT: ({ shape }) => shape.startsWith('script'),
  READONLY: (query) => query.effects.size > 0 && reachesWrite(query),
  OOM: (query) => query.effects.has('created') && reachesWrite(query),
  LOADING: ({ isHeartbeat, shape }) => !isHeartbeat && shape !== 'WATCH',
};

/**
 * For other servers than Redis, the proxy has listed the possible errors when it recorded the
 * query.
 */
export const canFail = (
  query: LearnedQuery,
  error: ServerError,
  { topology }: HuntProfile,
): boolean =>
  error in IS_POSSIBLE_ON_REDIS
    ? hasAbility(topology, 'redis') && IS_POSSIBLE_ON_REDIS[error as RedisError](query)
    : query.errors?.includes(error) === true;
