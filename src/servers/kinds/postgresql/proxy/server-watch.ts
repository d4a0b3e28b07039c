/**
 * The watch on one PostgreSQL. It waits until the server is a primary and has the locks' tables,
 * and then polls one follower for each lock. If the connection is lost, the watch records that it
 * is off, and attaches again.
 */
import { hash } from 'node:crypto';
import type { Client } from 'pg';
import { pause } from '../../../../model/deadline.ts';
import { belongsToSession, keyOf, type LockName } from '../../../../model/postgres-lock.ts';
import type { Millis } from '../../../../model/time.ts';
import type { Endpoint } from '../../../../model/topology.ts';
import { keepAttached } from '../../../links/proxy/keep-attached.ts';
import type { KeyWatch, KindContext } from '../../../links/proxy/protocol.ts';
import { newClient } from '../client.ts';
import { LOCK_TIMEOUT } from '../foreign-locks.ts';
import { quoted } from '../schema.ts';
import { readTables } from '../tables.ts';
import type { FollowerContext, Look } from './follower.ts';
import { followRow } from './row-lock.ts';
import { followSessionLock } from './session-lock.ts';
import type { Sessions } from './sessions.ts';

/** The longest time between looks. A lease or a session can end without any statement. */
const LOOK_INTERVAL: Millis = 40;

export interface WatchOptions extends Pick<KindContext, 'clock' | 'write'> {
  readonly node: string;
  readonly admin: Endpoint;
  readonly locks: readonly LockName[];
  readonly sessions: Sessions;
}

export class ServerWatch implements KeyWatch {
  readonly attached: Promise<void>;
  readonly #options: WatchOptions;
  readonly #closed = new AbortController();
  #client: Client | undefined;
  #watching: Promise<void> | undefined;
  /** The callbacks to call after the next look. Undefined while the watch is off. */
  #onLooked: (() => void)[] | undefined;

  constructor(options: WatchOptions) {
    this.#options = options;
    this.attached = keepAttached(this.#closed.signal, (onAttached) => {
      this.#watching = this.#watch(onAttached);
      return this.#watching;
    });
  }

  async #watch(onAttached: () => void): Promise<void> {
    const { admin, locks } = this.#options;
    const client = await newClient(admin, 'redlock-chaos watch');
    this.#client = client;
    // Each watched row adds a listener to the client. Node.js would warn of a leak at eleven.
    client.setMaxListeners(0);
    try {
      await client.connect();
      await client.query(`set ${LOCK_TIMEOUT}; set synchronous_commit = local`);
      const tableConditions = locks.flatMap((lock) =>
        'table' in lock ? ` and to_regclass(${quoted(lock.table)}) is not null` : [],
      );
      const readyQuery = {
        name: 'ready',
        text: `select where not pg_is_in_recovery()${tableConditions.join('')}`,
      };
      while ((await client.query(readyQuery)).rowCount === 0) {
        // Let the run begin, since the clients under test may be the ones that create the table.
        onAttached();
        await pause(LOOK_INTERVAL, this.#closed.signal);
      }
      const looks: Look[] = [];
      for (const lock of locks) looks.push(await this.#follow(lock, client));
      await this.#keepLooking(looks, onAttached);
    } finally {
      client.connection.stream.destroy();
    }
  }

  async #follow(lock: LockName, client: Client): Promise<Look> {
    const { node, sessions, clock, write } = this.#options;
    const key = keyOf(lock);
    const name = `redlock_chaos_${hash('sha256', key).slice(0, 8)}`;
    const context: FollowerContext = {
      client,
      name,
      sessions,
      clock,
      write: (change) => write({ type: 'change', node, key, ...change }),
    };
    if (lock.form === 'advisory') return followSessionLock(lock.id, undefined, context);
    const table = (await readTables(async (text) => (await client.query(text)).rows)).find(
      (candidate) => candidate.name === lock.table,
    );
    if (!table) throw new Error(`${lock.table} cannot be read now`);
    if (lock.form === 'locked-row') return followSessionLock(lock.id, table, context);
    // The row's content is the lock. Only a `lease-row` has a column with the end of a lease.
    return followRow(
      { table, id: lock.id, column: lock.form === 'lease-row' ? lock.column : undefined },
      context,
    );
  }

  async #keepLooking(looks: readonly Look[], onAttached: () => void): Promise<void> {
    const { node, locks, sessions, write } = this.#options;
    // `sessions.onNews` wakes the loop below. It is also called when a client's statement is
    // answered.
    using _timer = setInterval(() => sessions.onNews(), LOOK_INTERVAL);
    this.#onLooked = [onAttached];
    // Advisory locks and locked rows are found only by polling. So that no short hold is missed,
    // each client's next statement then waits for a look.
    sessions.awaitLooks(locks.some(belongsToSession));
    write({ type: 'watch', node, state: 'on' });
    try {
      while (!this.#closed.signal.aborted) {
        const news = Promise.withResolvers<void>();
        sessions.onNews = news.resolve;
        // This look sees the effects of the statements that are answered by now. Afterwards they
        // are settled: they can explain no later change, and their clients may go on.
        const answered = sessions.answered();
        const waiting = this.#onLooked.splice(0);
        for (const look of looks) await look();
        sessions.settle(answered);
        for (const resolve of waiting) resolve();
        await news.promise;
      }
    } finally {
      this.#onLooked = undefined;
      write({ type: 'watch', node, state: 'off' });
      sessions.awaitLooks(false);
    }
  }

  /** Resolves after the next look, when all changes so far are recorded, or at once while off. */
  caughtUp(): Promise<void> {
    return new Promise((resolve) => {
      if (this.#onLooked) this.#onLooked.push(resolve);
      else resolve();
      this.#options.sessions.onNews();
    });
  }

  /** Stops the watch, and resolves when its last line is written. */
  async close(): Promise<void> {
    this.#closed.abort();
    this.#client?.connection.stream.destroy();
    await this.#watching?.catch(() => {});
  }
}
