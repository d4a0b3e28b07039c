/**
 * Keeps a persistent recursive watch on ZooKeeper's leader, so that the run's history gets every
 * change of the lock's znodes. This file finds the leader, pings it, and reconnects when it is
 * lost. `ZnodeChanges` interprets the notifications.
 *
 * A follower would not do, since it may fall behind without notice. If the leader fails, no znode
 * can change until another is elected. A missed ping reveals the failure before that election.
 */
import { abortedAfter, pause, within } from '../../../model/deadline.ts';
import type { Millis } from '../../../model/time.ts';
import type { Address } from '../../../model/topology.ts';
import { keepAttached } from '../../links/proxy/keep-attached.ts';
import type { KeyWatch, KindContext } from '../../links/proxy/protocol.ts';
import { ZookeeperServer } from './server.ts';
import { text, ZookeeperConnection } from './wire-client.ts';
import type { ZookeeperWrites } from './writes.ts';
import { ZnodeChanges } from './znode-changes.ts';

const PING_INTERVAL: Millis = 250;
/**
 * The deadline of a ping. It is below `syncLimit` in docker-compose.yml, after which the followers
 * elect another leader.
 */
const PING_LIMIT: Millis = 1_500;
const ATTACH_LIMIT: Millis = 4_000;
/**
 * The session's timeout, which outlasts any pause of a single server. The session owns no znode.
 */
const SESSION_TIMEOUT: Millis = 3_600_000;

export class ZookeeperWatch implements KeyWatch {
  readonly attached: Promise<void>;
  readonly #context: KindContext;
  readonly #writes: ZookeeperWrites;
  readonly #closed = new AbortController();
  #connection: ZookeeperConnection | undefined;

  constructor(context: KindContext, writes: ZookeeperWrites) {
    this.#context = context;
    this.#writes = writes;
    this.attached = keepAttached(this.#closed.signal, (onAttached) => this.#watch(onAttached));
  }

  /** The direct address of the leader, or of the only server. Rejects if there is none. */
  #leader(): Promise<Address> {
    const leading = this.#context.servers.map(async ({ name, admin }) => {
      // A server without a direct address (`admin`), or that serves no clients, is skipped.
      const { mode = 'follower' } =
        (admin && (await new ZookeeperServer(name, admin).mode())) ?? {};
      if (!admin || mode === 'follower') throw new Error(`${name} does not lead`);
      return admin;
    });
    return Promise.any(leading);
  }

  /** Watches over one connection. Rejects when the leader is lost, or the watch is closed. */
  async #watch(onAttached: () => void): Promise<void> {
    const { signal } = this.#closed;
    const leader = await this.#leader();
    signal.throwIfAborted();
    const connection = await ZookeeperConnection.open(
      leader,
      { timeout: SESSION_TIMEOUT, seen: 0n },
      abortedAfter(ATTACH_LIMIT, signal),
    );
    const changes = new ZnodeChanges(connection, this.#context, this.#writes);
    this.#connection = connection;
    try {
      await within(ATTACH_LIMIT, 'the watch', changes.begin(), signal);
      onAttached();
      for (;;) {
        await pause(PING_INTERVAL, connection.ended);
        const pong = connection.ask('ping');
        // A single server cannot be replaced by another, so we wait for it without a deadline.
        await (this.#context.servers.length > 1 ? within(PING_LIMIT, 'the leader', pong) : pong);
      }
    } finally {
      connection.end();
      changes.end();
    }
  }

  /** Writes all changes so far. Their notifications arrive before the reply to a `sync`. */
  async caughtUp(): Promise<void> {
    await this.#connection?.ask('sync', text('/')).catch(() => {});
    // A change may still be waiting for a reply that would show its author. Write it now.
    this.#writes.attribution.flush();
  }

  close(): void {
    this.#closed.abort();
    this.#connection?.end();
  }
}
