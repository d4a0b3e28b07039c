/**
 * The built-in lock on ZooKeeper, and its broken variants. Each contender creates an ephemeral
 * sequential znode under the lock's path, and the lowest number has the lock. A waiter watches the
 * znode just before its own. The fencing token is the znode's czxid, the id of the transaction that
 * created it.
 *
 * https://zookeeper.apache.org/doc/current/recipes.html#sc_recipes_Locks
 */

import { randomUUID } from 'node:crypto';
import { pause } from '../../../model/deadline.ts';
import { messageOf } from '../../../model/errors.ts';
import type {
  Granted,
  HolderStatus,
  Lock,
  LockContext,
  LockDefinition,
  Refused,
  ReleaseOrExtension,
  Unanswered,
} from '../../../model/lock.ts';
import { type Millis, nanosToMillis } from '../../../model/time.ts';
import { byNumber, queuePathOf } from '../../../servers/kinds/zookeeper/queue-order.ts';
import {
  flag,
  int,
  NO_NODE,
  NODE_EXISTS,
  text,
  ZookeeperRefusal,
} from '../../../servers/kinds/zookeeper/wire-client.ts';
import { choiceOption, timeOption } from '../options.ts';
import { withMistake } from '../with-mistake.ts';
import { UnsentError, ZookeeperSession } from './zookeeper-session.ts';

export const ZOOKEEPER_OPTIONS = {
  timeout: timeOption('timeout', 1_000, 'milliseconds to wait for an answer'),
  wait: timeOption('wait', 500, 'milliseconds to stand in line, before an attempt is given up'),
  lost: choiceOption(
    'lost',
    ['leave', 'stay'],
    'what its holder does when its session may be over',
  ),
};

/** How a broken variant differs. The sound lock sets none of these. */
interface ZookeeperLockMistakes {
  /**
   * It sorts znodes by their whole names instead of their numbers. This variant also picks names
   * that decrease with time, so that the order is always wrong. Random names could be in the right
   * order by chance.
   */
  readonly byName?: true;
  /** It does not retry a deletion that was not confirmed. */
  readonly skipsCleanUp?: true;
  /** It does not tell the holder that the session may have expired. */
  readonly hidesLoss?: true;
}

/** The znode's name, and the id of the transaction that created it. */
interface SequentialNode {
  readonly ownName: string;
  readonly fencing: string;
}

/**
 * The permissions of a new znode: a list of one entry, which gives all five rights (31) to all
 * clients.
 */
export const EVERYBODY = [int(1), int(31), text('world'), text('anyone')];
/** The flags for the kind of a new znode. */
const PERSISTENT = 0;
const EPHEMERAL_SEQUENTIAL = 3;
const NO_DATA = int(0);
const NO_WATCH = flag(false);
export const ANY_VERSION = int(-1);
const RETRY_DELAY: Millis = 50;

export const isRefusedWith = (error: unknown, code: number): boolean =>
  error instanceof ZookeeperRefusal && error.code === code;

/** The outcome of a release or an extension whose query has failed. */
export const outcomeOfError = (error: unknown, session: ZookeeperSession): ReleaseOrExtension => {
  if (isRefusedWith(error, NO_NODE)) {
    return { outcome: 'refused', reason: 'no longer held', answers: [session.said('0')] };
  }
  const reason = messageOf(error);
  return { outcome: 'unknown', reason, answers: [session.said('error', reason)] };
};

/** The name of a contender's znode is also its token for the release. */
class WaitQueue {
  readonly #session: ZookeeperSession;
  readonly #context: LockContext;
  readonly #mistakes: ZookeeperLockMistakes;
  readonly #stop = new AbortController();
  /**
   * The `alive` signal of the session at the last grant. It is kept because the session's own
   * signal may be replaced by that of a new session, which does not hold the lock.
   */
  #aliveSinceGrant = AbortSignal.abort();

  constructor(session: ZookeeperSession, context: LockContext, mistakes: ZookeeperLockMistakes) {
    this.#session = session;
    this.#context = context;
    this.#mistakes = mistakes;
  }

  async #create(queuePath: string, prefix: string): Promise<SequentialNode> {
    const answer = await this.#session.ask(
      'create',
      text(`${queuePath}/${prefix}`),
      NO_DATA,
      ...EVERYBODY,
      int(EPHEMERAL_SEQUENTIAL),
    );
    // Each call reads the next field of the answer: the znode's full path, and then its czxid.
    return { ownName: answer.text().slice(queuePath.length + 1), fencing: String(answer.long()) };
  }

  /** Joins the queue. The first contender must create the lock's parent znode first. */
  async #joinQueue(queuePath: string, prefix: string): Promise<SequentialNode> {
    try {
      return await this.#create(queuePath, prefix);
    } catch (error) {
      if (!isRefusedWith(error, NO_NODE)) throw error;
    }
    await this.#session
      .ask('create', text(queuePath), NO_DATA, ...EVERYBODY, int(PERSISTENT))
      .catch((error: unknown) => {
        if (!isRefusedWith(error, NODE_EXISTS)) throw error;
      });
    return this.#create(queuePath, prefix);
  }

  async #namesInQueueOrder(queuePath: string): Promise<string[]> {
    const answer = await this.#session.ask('children', text(queuePath), NO_WATCH);
    // The answer is a count, followed by that many names.
    return Array.from({ length: answer.int() }, answer.text).sort(
      this.#mistakes.byName ? undefined : byNumber,
    );
  }

  async #delete(path: string): Promise<void> {
    await this.#session.ask('delete', text(path), ANY_VERSION);
  }

  /**
   * A prefix by which the contender can find its znode again, if the reply to its creation is lost.
   */
  #uniquePrefix(): string {
    return this.#mistakes.byName
      ? String(Number.MAX_SAFE_INTEGER - this.#context.clock.now())
      : randomUUID();
  }

  async acquire(key: string, signal: AbortSignal): Promise<Granted | Refused | Unanswered> {
    const queuePath = queuePathOf(key);
    const prefix = `${this.#uniquePrefix()}-`;
    let isQueued = false;
    try {
      const { ownName, fencing } = await this.#joinQueue(queuePath, prefix);
      isQueued = true;
      const reason = await this.#waitUntilFirst(queuePath, ownName, signal);
      if (reason === undefined) return this.#granted(ownName, fencing);
      await this.#delete(`${queuePath}/${ownName}`).catch((error: unknown) => {
        if (!isRefusedWith(error, NO_NODE)) void this.#removeEntry(queuePath, prefix);
      });
      return { outcome: 'refused', reason, answers: [this.#session.said('refused')] };
    } catch (error) {
      const reason = messageOf(error);
      if (error instanceof UnsentError && !isQueued) {
        return { outcome: 'refused', reason, answers: [this.#session.said('unsent', reason)] };
      }
      void this.#removeEntry(queuePath, prefix); // the znode may exist all the same
      return { outcome: 'unknown', reason, answers: [this.#session.said('error', reason)] };
    }
  }

  /**
   * Waits until the contender's znode is the first in the queue.
   * @returns undefined if it has the lock, and otherwise why it gave up
   */
  async #waitUntilFirst(
    queuePath: string,
    ownName: string,
    signal: AbortSignal,
  ): Promise<string | undefined> {
    const { clock, options } = this.#context;
    const began = clock.now();
    const maxWait = ZOOKEEPER_OPTIONS.wait.read(options);
    for (;;) {
      const names = await this.#namesInQueueOrder(queuePath);
      const place = names.indexOf(ownName);
      if (place === 0) return undefined;
      if (place < 0) return 'its session has ended meanwhile';
      const timeLeft = maxWait - nanosToMillis(clock.now() - began);
      if (timeLeft <= 0 || signal.aborted) return 'others are before it';
      await this.#session.waitUntilGone(`${queuePath}/${names[place - 1]}`, timeLeft);
    }
  }

  #granted(ownName: string, fencing: string): Granted {
    const { confirmedAt, until, alive } = this.#session;
    this.#aliveSinceGrant = alive;
    const reportsLoss =
      !this.#mistakes.hidesLoss && ZOOKEEPER_OPTIONS.lost.read(this.#context.options) === 'leave';
    // Through `leaveSignal`, the holder is told to stop its work when the session may have expired.
    // The holder runs in this process, and not in a separate program, so it never leaves unnoticed.
    const holder: HolderStatus = { program: false, leaveSignal: alive, hasLeft: async () => false };
    return {
      outcome: 'granted',
      token: ownName,
      fencing,
      // The lease counts from the last confirmed query, not from the start of the acquire.
      start: confirmedAt,
      until,
      latestEnd: until,
      answers: [this.#session.said('granted')],
      ...(reportsLoss && { holder }),
    };
  }

  /**
   * Removes a znode that may exist, since it would block the queue as long as the session lives. It
   * tries until the result is known. The `sync` comes first, so that the list includes a znode that
   * was still being created over an earlier connection.
   */
  async #removeEntry(queuePath: string, prefix: string): Promise<void> {
    while (!this.#mistakes.skipsCleanUp && !this.#stop.signal.aborted) {
      try {
        await this.#session.ask('sync', text(queuePath));
        const leftovers = (await this.#namesInQueueOrder(queuePath)).filter((name) =>
          name.startsWith(prefix),
        );
        for (const name of leftovers) await this.#delete(`${queuePath}/${name}`);
        return;
      } catch (error) {
        if (isRefusedWith(error, NO_NODE)) return;
        await pause(RETRY_DELAY, this.#stop.signal).catch(() => {});
      }
    }
  }

  async release(key: string, token: string): Promise<ReleaseOrExtension> {
    const queuePath = queuePathOf(key);
    try {
      await this.#delete(`${queuePath}/${token}`);
      return { outcome: 'done', answers: [this.#session.said('1')] };
    } catch (error) {
      if (!isRefusedWith(error, NO_NODE)) void this.#removeEntry(queuePath, token);
      return outcomeOfError(error, this.#session);
    }
  }

  /**
   * The lock lasts as long as the session. `sync` proves to the leader that the session is active.
   */
  async extend(key: string, token: string): Promise<ReleaseOrExtension> {
    try {
      await this.#session.ask('sync', text('/'));
      await this.#session.ask('exists', text(`${queuePathOf(key)}/${token}`), NO_WATCH);
      return { outcome: 'done', until: this.#session.until, answers: [this.#session.said('1')] };
    } catch (error) {
      return outcomeOfError(error, this.#session);
    }
  }

  /** Until when the lock is certainly held. Undefined if its session may have expired. */
  currentLease(): ReturnType<NonNullable<Lock['currentLease']>> {
    const { until } = this.#session;
    return Promise.resolve(this.#aliveSinceGrant.aborted ? undefined : { until, latestEnd: until });
  }

  end(): void {
    this.#stop.abort();
  }
}

const connect =
  (mistakes: ZookeeperLockMistakes) =>
  async (context: LockContext): Promise<Lock> => {
    const session = await ZookeeperSession.begin(
      context,
      ZOOKEEPER_OPTIONS.timeout.read(context.options),
    );
    const queue = new WaitQueue(session, context, mistakes);
    return {
      acquire: (key, signal) => queue.acquire(key, signal),
      release: (key, token) => queue.release(key, token),
      extend: (key, token) => queue.extend(key, token),
      currentLease: () => queue.currentLease(),
      async [Symbol.asyncDispose]() {
        queue.end();
        await session[Symbol.asyncDispose]();
      },
    };
  };

export const zookeeper: LockDefinition = {
  name: 'zookeeper',
  sentence:
    'A line of nodes on ZooKeeper, each of which ends with its session; the czxid is a fencing token.',
  topologies: ['zookeeper-single', 'zookeeper'],
  lease: true,
  fenced: true,
  options: ZOOKEEPER_OPTIONS,
  keys: (resource) => [`lock:${resource}`],
  connect: connect({}),
};

const broken = withMistake(zookeeper, 'The lock on ZooKeeper');

export const BROKEN_ZOOKEEPER: readonly LockDefinition[] = [
  broken(
    'zookeeper-by-name',
    'nodes are sorted by name, and not by the number at its end',
    connect({ byName: true }),
  ),
  // This mistake is from python-zk/kazoo #732.
  broken(
    'zookeeper-stays-in-line',
    'who gives up while its connection is lost stays in line',
    connect({ skipsCleanUp: true }),
  ),
  // This mistake is from apache/curator #727.
  broken(
    'zookeeper-untold',
    'its holder is not told that the session is over',
    connect({ hidesLoss: true }),
  ),
];
