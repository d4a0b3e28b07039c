/**
 * Which errors a server can give to a request that the sweep has learned. The tap has the last
 * word.
 */
import { can } from '../../../model/topology.ts';
import type { RedisError, ServerError } from '../../../model/trap.ts';
import type { HuntProfile } from '../hunt/profile.ts';
import type { LearnedRequest } from './learn.ts';

/** Redis refuses a script only when it writes, and the script of a waiter finds the lock taken. */
const reachesWrite = ({ shape, phase }: LearnedRequest): boolean =>
  phase !== 'waiting' || !/^(?:script|function) /.test(shape);

/** A script shows only by its effects what it does. */
const ON_REDIS: Readonly<Record<RedisError, (request: LearnedRequest) => boolean>> = {
  NOSCRIPT: ({ shape }) => shape.startsWith('script'),
  READONLY: (request) => request.effects.size > 0 && reachesWrite(request),
  OOM: (request) => request.effects.has('created') && reachesWrite(request),
  LOADING: ({ isHeartbeat, shape }) => !isHeartbeat && shape !== 'WATCH',
};

export const canFail = (
  request: LearnedRequest,
  error: ServerError,
  { topology }: HuntProfile,
): boolean =>
  error in ON_REDIS
    ? can(topology, 'redis') && ON_REDIS[error as RedisError](request)
    : request.errors?.includes(error) === true;
