/**
 * The client for the ledger, which stands for the resource that a lock protects. It lives in a
 * Redis that no fault touches.
 *
 * A lock holder reads a value and later writes a new one. Each write returns the value that it
 * replaced. If a holder read A but its write replaces B, somebody else wrote in between, and that
 * update is lost. The ledger can also enforce fencing tokens.
 */
import { Redis } from 'ioredis';
import { within } from '../model/deadline.ts';
import type { Millis } from '../model/time.ts';
import type { Address } from '../model/topology.ts';
import { PLAIN_HANDSHAKE } from './kinds/redis/plain-handshake.ts';

const QUERY_LIMIT: Millis = 5_000;

/**
 * The start of the Lua scripts for reads and writes. It rejects a fencing token that is lower than
 * the highest seen so far. Tokens are decimal numbers of any length, so their lengths are compared
 * first.
 *
 * KEYS[1] holds the value, KEYS[2] the highest token, and ARGV[1] is the caller's token or empty.
 * The scripts return `{higher token, false}` or `{false, value}`.
 * https://martin.kleppmann.com/2016/02/08/how-to-do-distributed-locking.html#making-the-lock-safe-with-fencing
 */
const FENCE = `local seen, token = redis.call('get', KEYS[2]) or '', ARGV[1]
if token ~= '' then
  if #token < #seen or (#token == #seen and token < seen) then return {seen, false} end
  redis.call('set', KEYS[2], token)
end
`;

/** A read registers its token too, so that a holder with a lower token cannot write after it. */
const READ = `${FENCE}return {false, redis.call('get', KEYS[1]) or ''}`;

/** Atomic, so that the replaced values show the order of all writes. */
const WRITE = `${FENCE}local old = redis.call('get', KEYS[1]) redis.call('set', KEYS[1], ARGV[2]) return {false, old or ''}`;

const JOIN = `redis.call('sadd', KEYS[1], ARGV[1]) return table.concat(redis.call('smembers', KEYS[1]), ' ')`;

/** A value, or the higher fencing token because of which the query was rejected. */
export type LedgerAnswer = { readonly value: string } | { readonly fencedOffBy: string };

/**
 * Awaits a query with a deadline. If a fault has paused this process, the timer may have expired
 * although the answer has arrived. So one more turn of the event loop reads the answer before a
 * timeout is reported.
 * @throws InfrastructureError
 */
const withDeadline = <T>(what: string, work: Promise<T>): Promise<T> =>
  within(QUERY_LIMIT, what, work).catch((error: unknown) => {
    const timedOut = new Promise<never>((_, reject) => setImmediate(() => reject(error)));
    return Promise.race([work, timedOut]);
  });

export class Ledger implements AsyncDisposable {
  readonly #redis: Redis;

  constructor(address: Address) {
    this.#redis = new Redis({
      ...address,
      ...PLAIN_HANDSHAKE,
      maxRetriesPerRequest: 0,
      enableOfflineQueue: true,
      autoResendUnfulfilledCommands: false,
      retryStrategy: () => 50,
    });
    this.#redis.on('error', () => {}); // every call reports its own failure
  }

  async connected(): Promise<void> {
    await withDeadline('the ledger', this.#redis.ping());
  }

  /**
   * Reads the resource. `token` is the caller's fencing token, or empty if tokens are not checked.
   * @returns the current value, which is empty before the first write
   * @throws InfrastructureError
   */
  async read(resource: string, token = ''): Promise<LedgerAnswer> {
    return answerOf(
      await withDeadline(
        'reading the ledger',
        this.#redis.eval(READ, 2, ...keysOf(resource), token),
      ),
    );
  }

  /**
   * Stores `value`.
   * @returns the value that it replaced.
   * @throws InfrastructureError
   */
  async write(resource: string, value: string, token = ''): Promise<LedgerAnswer> {
    return answerOf(
      await withDeadline(
        'writing the ledger',
        this.#redis.eval(WRITE, 2, ...keysOf(resource), token, value),
      ),
    );
  }

  /**
   * Adds `who` to the users of a resource. This replaces reads and writes for a semaphore, which
   * several may hold at once.
   * @returns the names of all current users, separated by spaces
   * @throws InfrastructureError
   */
  async join(resource: string, who: string): Promise<LedgerAnswer> {
    return {
      value: String(
        await withDeadline(
          'joining the ledger',
          this.#redis.eval(JOIN, 1, usersKeyOf(resource), who),
        ),
      ),
    };
  }

  /**
   * Removes `who` from the users of a semaphore's resource.
   * @throws InfrastructureError
   */
  async leave(resource: string, who: string): Promise<void> {
    await withDeadline('leaving the ledger', this.#redis.srem(usersKeyOf(resource), who));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#redis.disconnect();
  }
}

const keysOf = (resource: string): [value: string, highest: string] => [
  `ledger:${resource}`,
  `ledger:${resource}:token`,
];

const usersKeyOf = (resource: string): string => `ledger:${resource}:users`;

const answerOf = (reply: unknown): LedgerAnswer => {
  const [fencedOffBy, value] = reply as [string | null, string | null];
  return fencedOffBy === null ? { value: value ?? '' } : { fencedOffBy };
};
