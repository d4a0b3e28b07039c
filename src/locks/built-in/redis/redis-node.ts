/**
 * The connection of a built-in lock to one Redis, with the commands that these locks need. It never
 * queues or resends a command, and each has a time limit.
 *
 * Most methods do not throw, but return a `NodeAnswer` for the history.
 */

import { Cluster, type Redis, type RedisOptions } from 'ioredis';
import { succeeds, within } from '../../../model/deadline.ts';
import { InfrastructureError, messageOf } from '../../../model/errors.ts';
import type { NodeAnswer } from '../../../model/stored/contender-lines.ts';
import type { Clock, Millis } from '../../../model/time.ts';
import { PLAIN_HANDSHAKE } from '../../../servers/kinds/redis/plain-handshake.ts';

const CONNECT_LIMIT: Millis = 10_000;
/**
 * Longer than a handshake on a busy machine, but short enough that the test does not report the
 * wait as a stalled lock.
 */
const HANDSHAKE_LIMIT: Millis = 2_000;

/**
 * Settings of ioredis for locks. By default it queues commands without a connection, and repeats
 * unanswered ones after reconnecting. A SET whose caller has given up would then take the lock
 * later, without an owner.
 */
export const LOCK_CONNECTION = {
  enableOfflineQueue: false,
  autoResendUnfulfilledCommands: false,
  maxRetriesPerRequest: 0,
  ...PLAIN_HANDSHAKE,
  connectTimeout: HANDSHAKE_LIMIT,
  retryStrategy: () => 50,
} as const satisfies RedisOptions;

/**
 * ioredis waits for the answer to its first INFO without a limit. So we close a connection that is
 * silent, and it tries another.
 */
const dropSilentConnections = (redis: Redis): void => {
  let timer: NodeJS.Timeout | undefined;
  redis.on('connect', () => {
    timer = setTimeout(() => redis.stream.destroy(), HANDSHAKE_LIMIT);
  });
  redis.on('ready', () => clearTimeout(timer));
  redis.on('close', () => clearTimeout(timer));
};

/** The script is from https://redis.io/docs/latest/develop/use/patterns/distributed-locks/ */
const COMPARE_AND_DELETE = `if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) else return 0 end`;

const COMPARE_AND_EXPIRE = `if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('pexpire', KEYS[1], ARGV[2]) else return 0 end`;

/** Extends the key if it belongs to the owner, and sets it again if it is missing. */
const EXTEND_OR_SET = `local owner = redis.call('get', KEYS[1])
if owner == ARGV[1] then return redis.call('pexpire', KEYS[1], ARGV[2]) end
if owner then return 0 end
redis.call('set', KEYS[1], ARGV[1], 'PX', ARGV[2])
return 1`;

/** SET NX PX, and a fencing token: the next number of a counter that is never deleted. */
const SET_AND_COUNT = `if redis.call('set', KEYS[1], ARGV[1], 'PX', ARGV[2], 'NX') then return redis.call('incr', KEYS[2]) end return 0`;

const SET_IF_FREE = `return redis.call('set', KEYS[1], ARGV[1], 'PX', ARGV[2], 'NX') and 1 or 0`;

export class RedisNode {
  readonly #redis: Redis | Cluster;
  readonly #clock: Clock;
  readonly #timeout: Millis;
  readonly #currentServerName: () => string;

  /** `currentServerName` is a function, because the server changes under Sentinel. */
  constructor(
    redis: Redis | Cluster,
    options: {
      readonly clock: Clock;
      readonly timeout: Millis;
      readonly currentServerName: () => string;
    },
  ) {
    this.#redis = redis;
    this.#clock = options.clock;
    this.#timeout = options.timeout;
    this.#currentServerName = options.currentServerName;
    redis.on('error', () => {}); // each query reports its own failure
    if (redis instanceof Cluster) redis.on('+node', dropSilentConnections);
    else dropSilentConnections(redis);
  }

  async connected(): Promise<void> {
    if (this.#redis.status === 'ready') return;
    const ready = new Promise<void>((resolve) => this.#redis.once('ready', () => resolve()));
    await within(CONNECT_LIMIT, `connecting to ${this.#currentServerName()}`, ready);
  }

  async reachable(limit: Millis): Promise<boolean> {
    const answered = async (): Promise<unknown> => {
      if (this.#redis.status !== 'ready') {
        await new Promise<void>((resolve) => this.#redis.once('ready', () => resolve()));
      }
      return this.#redis.ping();
    };
    return succeeds(within(limit, this.#currentServerName(), answered()));
  }

  async set(key: string, token: string, ttl: Millis): Promise<NodeAnswer> {
    return this.#ask(async () =>
      (await this.#redis.set(key, token, 'PX', ttl, 'NX')) === 'OK' ? 'granted' : 'refused',
    );
  }

  /** Sets the key as `set` does, and returns a fencing token if the lock was granted. */
  async setAndCount(
    key: string,
    token: string,
    ttl: Millis,
    counter: string,
  ): Promise<{ answer: NodeAnswer; fencing: string }> {
    let fencing = '';
    const answer = await this.#ask(async () => {
      fencing = String(await this.#redis.eval(SET_AND_COUNT, 2, key, counter, token, ttl));
      return fencing === '0' ? 'refused' : 'granted';
    });
    return { answer, fencing };
  }

  /** Reads a counter. It is 0 if it does not exist, or if the server does not answer. */
  async count(counter: string): Promise<number> {
    let value = 0;
    await this.#ask(async () => {
      value = Number(await this.#redis.get(counter));
      return '1';
    });
    return value;
  }

  /**
   * Loads the script for `setByScript`. The server forgets it when it restarts.
   * @returns its SHA
   */
  async loadSet(): Promise<string> {
    return String(await this.#redis.script('LOAD', SET_IF_FREE));
  }

  async setByScript(script: string, key: string, token: string, ttl: Millis): Promise<NodeAnswer> {
    return this.#ask(async () =>
      (await this.#redis.evalsha(script, 1, key, token, ttl)) === 1 ? 'granted' : 'refused',
    );
  }

  /** Runs a script that returns 1 or 0. */
  async run(
    script: string,
    key: string,
    values: readonly (string | number)[],
  ): Promise<NodeAnswer> {
    return this.#ask(async () => booleanAnswer(await this.#redis.eval(script, 1, key, ...values)));
  }

  async compareAndDelete(key: string, token: string): Promise<NodeAnswer> {
    return this.#ask(async () =>
      booleanAnswer(await this.#redis.eval(COMPARE_AND_DELETE, 1, key, token)),
    );
  }

  async setForever(key: string, token: string): Promise<NodeAnswer> {
    return this.#ask(async () =>
      (await this.#redis.setnx(key, token)) === 1 ? 'granted' : 'refused',
    );
  }

  async delete(key: string): Promise<NodeAnswer> {
    return this.#ask(async () => booleanAnswer(await this.#redis.del(key)));
  }

  async expire(key: string, ttl: Millis): Promise<NodeAnswer> {
    return this.#ask(async () => booleanAnswer(await this.#redis.pexpire(key, ttl)));
  }

  async compareAndExpire(key: string, token: string, ttl: Millis): Promise<NodeAnswer> {
    return this.#ask(async () =>
      booleanAnswer(await this.#redis.eval(COMPARE_AND_EXPIRE, 1, key, token, ttl)),
    );
  }

  async extendOrSet(key: string, token: string, ttl: Millis): Promise<NodeAnswer> {
    return this.#ask(async () =>
      booleanAnswer(await this.#redis.eval(EXTEND_OR_SET, 1, key, token, ttl)),
    );
  }

  /**
   * WAIT: the number of replicas that have all writes of this connection.
   * @throws if there is no answer in time
   */
  async replicated(replicas: number, limit: Millis): Promise<number> {
    // WAIT with a limit of 0 waits for ever, and blocks all later commands of this connection.
    const wholeLimit = Math.max(1, Math.ceil(limit));
    return within(
      wholeLimit + this.#timeout,
      `WAIT on ${this.#currentServerName()}`,
      this.#redis.wait(replicas, wholeLimit),
    );
  }

  async #ask(query: () => Promise<NodeAnswer['said']>): Promise<NodeAnswer> {
    const node = this.#currentServerName();
    if (this.#redis.status !== 'ready') {
      return { node, said: 'unsent', at: this.#clock.now(), detail: 'no connection' };
    }
    try {
      const said = await within(this.#timeout, node, query());
      // A cluster may have redirected the command to another server.
      return { node: this.#currentServerName(), said, at: this.#clock.now() };
    } catch (error) {
      const detail = messageOf(error);
      // The message with which ioredis rejects a command while it has no connection.
      if (detail.startsWith("Stream isn't writeable")) {
        return { node, said: 'unsent', at: this.#clock.now(), detail: 'no connection' };
      }
      const said = failureOf(error, detail);
      return { node, said, at: this.#clock.now(), detail };
    }
  }

  close(): void {
    this.#redis.disconnect();
  }
}

const booleanAnswer = (answer: unknown): '1' | '0' => (answer === 1 ? '1' : '0');

const failureOf = (error: unknown, message: string): 'timeout' | 'refused' | 'error' => {
  // `within` rejects with an InfrastructureError when the time is up.
  if (error instanceof InfrastructureError) return 'timeout';
  // An error reply means that the command was not applied (READONLY, MISCONF, NOREPLICAS, …).
  return /^[A-Z]+ /.test(message) ? 'refused' : 'error';
};
