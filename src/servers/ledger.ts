/**
 * The protected resource: a Redis that no fault touches. Each write returns the value that it
 * replaced, which reveals lost updates.
 */
import { Redis } from 'ioredis';
import { within } from '../model/deadline.ts';
import type { Millis } from '../model/time.ts';
import type { Address } from '../model/topology.ts';

const LIMIT: Millis = 5_000;

/**
 * Rejects a fencing token that is lower than the highest seen so far. Tokens are decimal numbers of
 * any length, so their lengths are compared first.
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

/** A value, or the higher fencing token because of which the request was rejected. */
export type LedgerAnswer = { readonly value: string } | { readonly fencedOffBy: string };

/**
 * If this process was stopped, its timer may have expired although the answer has arrived. So the
 * answer is read before a timeout is reported.
 * @throws InfrastructureError
 */
const answered = <T>(what: string, work: Promise<T>): Promise<T> =>
  within(LIMIT, what, work).catch((late: unknown) => {
    const timedOut = new Promise<never>((_, reject) => setImmediate(() => reject(late)));
    return Promise.race([work, timedOut]);
  });

export class Ledger implements AsyncDisposable {
  readonly #redis: Redis;

  constructor(address: Address) {
    this.#redis = new Redis({
      ...address,
      maxRetriesPerRequest: 0,
      enableOfflineQueue: true,
      autoResendUnfulfilledCommands: false,
      retryStrategy: () => 50,
    });
    this.#redis.on('error', () => {}); // every call reports its own failure
  }

  async connected(): Promise<void> {
    await answered('the ledger', this.#redis.ping());
  }

  /**
   * @returns the current value, at first `''`. `token`: the fencing token, if the resource checks
   *   it.
   * @throws InfrastructureError
   */
  async read(resource: string, token = ''): Promise<LedgerAnswer> {
    return answerOf(
      await answered('reading the ledger', this.#redis.eval(READ, 2, ...keysOf(resource), token)),
    );
  }

  /**
   * Stores `value`.
   * @returns the value that it replaced.
   * @throws InfrastructureError
   */
  async write(resource: string, value: string, token = ''): Promise<LedgerAnswer> {
    return answerOf(
      await answered(
        'writing the ledger',
        this.#redis.eval(WRITE, 2, ...keysOf(resource), token, value),
      ),
    );
  }

  /**
   * The resource of a semaphore is the set of its users.
   * @returns their names, with spaces between.
   * @throws InfrastructureError
   */
  async join(resource: string, who: string): Promise<LedgerAnswer> {
    return {
      value: String(
        await answered('joining the ledger', this.#redis.eval(JOIN, 1, usersOf(resource), who)),
      ),
    };
  }

  /** @throws InfrastructureError */
  async leave(resource: string, who: string): Promise<void> {
    await answered('leaving the ledger', this.#redis.srem(usersOf(resource), who));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#redis.disconnect();
  }
}

const keysOf = (resource: string): [value: string, highest: string] => [
  `ledger:${resource}`,
  `ledger:${resource}:token`,
];

const usersOf = (resource: string): string => `ledger:${resource}:users`;

const answerOf = (reply: unknown): LedgerAnswer => {
  const [fencedOffBy, value] = reply as [string | null, string | null];
  return fencedOffBy === null ? { value: value ?? '' } : { fencedOffBy };
};
