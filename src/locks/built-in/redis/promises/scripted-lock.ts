/** Makes a lock on one Redis primary out of three Lua scripts: acquire, release and extend. */

import { randomBytes } from 'node:crypto';
import type {
  Granted,
  Lock,
  LockContext,
  LockDefinition,
  Refused,
  ReleaseOrExtension,
  Unanswered,
} from '../../../../model/lock.ts';
import { failedOutcome } from '../one-primary.ts';
import { connectSentinel } from '../sentinel.ts';
import { connectSingle, single } from '../single.ts';

/** Each script returns 1 for success or 0 for a refusal, and can use the variables of `PRELUDE`. */
export interface LockScripts {
  readonly acquire: string;
  readonly release: string;
  readonly extend: string;
}

/** Runs before each script. `now` is the server's time in milliseconds. */
const PRELUDE = `local key, token, ttl, setting = KEYS[1], ARGV[1], tonumber(ARGV[2]), tonumber(ARGV[3])
local time = redis.call('time')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
`;

/** The part of the definition that these locks have in common. */
export const ON_ONE_PRIMARY = {
  topologies: ['single', 'sentinel'],
  lease: true,
  options: single.options,
  keys: (resource) => [`lock:${resource}`],
} as const satisfies Partial<LockDefinition>;

export interface ScriptedLock extends Lock {
  /** Like `acquire`, but with this token instead of a new random one. */
  acquireAs(key: string, token: string): Promise<Granted | Refused | Unanswered>;
}

/** `setting` is a number that the scripts get, such as the number of permits. */
export const scriptedLock = async (
  context: LockContext,
  scripts: LockScripts,
  setting = 0,
): Promise<ScriptedLock> => {
  const { servers, ttl, clock, shared } = context;
  const node = servers.sentinels.length > 0 ? connectSentinel(context) : connectSingle(context);
  await node.connected().catch((error: unknown) => {
    node.close(); // or it would keep trying to connect
    throw error;
  });
  const run = (script: string, key: string, token: string) =>
    node.run(PRELUDE + script, key, [token, ttl, setting]);
  const releaseOrExtend = async (
    script: string,
    key: string,
    token: string,
  ): Promise<ReleaseOrExtension> => {
    const answer = await run(script, key, token);
    return answer.said === '1' ? { outcome: 'done', answers: [answer] } : failedOutcome(answer);
  };
  const acquireAs: ScriptedLock['acquireAs'] = async (key, token) => {
    const start = clock.now();
    const answer = await run(scripts.acquire, key, token);
    if (answer.said === '1') {
      return {
        outcome: 'granted',
        token,
        start,
        // Set for a reader of a read-write lock.
        ...(shared && { shared }),
        answers: [{ ...answer, said: 'granted' }],
      };
    }
    if (answer.said === '0') {
      return {
        outcome: 'refused',
        reason: 'held by others',
        answers: [{ ...answer, said: 'refused' }],
      };
    }
    const reason = answer.detail ?? answer.said;
    // Redis rejected the script with an error, or the query never left.
    if (answer.said === 'refused' || answer.said === 'unsent') {
      return { outcome: 'refused', reason, answers: [answer] };
    }
    // The script may have run. Without this release, the others would have to wait for the ttl.
    await run(scripts.release, key, token);
    return { outcome: 'unknown', reason, answers: [answer] };
  };
  return {
    acquireAs,
    acquire: (key) => acquireAs(key, randomBytes(16).toString('hex')),
    release: (key, token) => releaseOrExtend(scripts.release, key, token),
    extend: (key, token) => releaseOrExtend(scripts.extend, key, token),
    [Symbol.asyncDispose]: async () => node.close(),
  };
};
