/**
 * A broken lock on ZooKeeper. The lock is one ephemeral znode with a fixed name. A release without
 * an answer is repeated over a new connection, and by then the znode may be another holder's. The
 * sound lock in zookeeper.ts avoids this, because each holder's znode has a unique name.
 */

import { pause } from '../../../model/deadline.ts';
import { messageOf } from '../../../model/errors.ts';
import type {
  Granted,
  Lock,
  LockContext,
  LockDefinition,
  Refused,
  ReleaseOrExtension,
  Unanswered,
} from '../../../model/lock.ts';
import type { Millis } from '../../../model/time.ts';
import { queuePathOf } from '../../../servers/kinds/zookeeper/queue-order.ts';
import { int, NODE_EXISTS, text } from '../../../servers/kinds/zookeeper/wire-client.ts';
import { withMistake } from '../with-mistake.ts';
import {
  ANY_VERSION,
  EVERYBODY,
  isRefusedWith,
  outcomeOfError,
  ZOOKEEPER_OPTIONS,
  zookeeper,
} from './zookeeper.ts';
import { UnsentError, ZookeeperSession } from './zookeeper-session.ts';

/** ZooKeeper's flag for a znode that ends with its session. */
const EPHEMERAL = 1;
const RETRY_DELAY: Millis = 50;

class NodeLock implements Lock {
  readonly #session: ZookeeperSession;
  readonly #stop = new AbortController();

  constructor(session: ZookeeperSession) {
    this.#session = session;
  }

  async acquire(key: string): Promise<Granted | Refused | Unanswered> {
    const session = this.#session;
    try {
      // The fields of the query are the path, empty data, the permissions and the flags.
      await session.ask('create', text(queuePathOf(key)), int(0), ...EVERYBODY, int(EPHEMERAL));
    } catch (error) {
      const reason = messageOf(error);
      if (isRefusedWith(error, NODE_EXISTS)) {
        return {
          outcome: 'refused',
          reason: 'held by another',
          answers: [session.said('refused')],
        };
      }
      if (error instanceof UnsentError) {
        return { outcome: 'refused', reason, answers: [session.said('unsent', reason)] };
      }
      return { outcome: 'unknown', reason, answers: [session.said('error', reason)] };
    }
    const { confirmedAt, until, alive, id } = session;
    // `alive` aborts when the session may have expired, which tells the holder to stop its work.
    // The holder is this process and no separate program, so it never leaves unnoticed.
    const holder = { program: false, leaveSignal: alive, hasLeft: async () => false };
    return {
      outcome: 'granted',
      token: id,
      start: confirmedAt,
      until,
      holder,
      answers: [session.said('granted')],
    };
  }

  /** Tries until the result is known. */
  async release(key: string): Promise<ReleaseOrExtension> {
    for (;;) {
      try {
        await this.#session.ask('delete', text(queuePathOf(key)), ANY_VERSION);
        return { outcome: 'done', answers: [this.#session.said('1')] };
      } catch (error) {
        const result = outcomeOfError(error, this.#session);
        if (result.outcome === 'refused' || this.#stop.signal.aborted) return result;
        await pause(RETRY_DELAY, this.#stop.signal).catch(() => {});
      }
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort();
    await this.#session[Symbol.asyncDispose]();
  }
}

const connect = async (context: LockContext): Promise<Lock> =>
  new NodeLock(
    await ZookeeperSession.begin(context, ZOOKEEPER_OPTIONS.timeout.read(context.options)),
  );

export const zookeeperPlainDelete: LockDefinition = withMistake(zookeeper, 'The lock on ZooKeeper')(
  'zookeeper-plain-delete',
  "it has one node with a fixed name, and a release deletes that, even if it is another contender's",
  connect,
);
