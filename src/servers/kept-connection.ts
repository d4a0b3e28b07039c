/**
 * A store's connection to its database, which stays open between trials. A new session is slow at
 * first, because the server must load the definition of every table again.
 */

import pLimit from 'p-limit';
import { within } from '../model/deadline.ts';
import type { Millis } from '../model/time.ts';

/** A connection that takes longer to answer its check is replaced. */
const CHECK_LIMIT: Millis = 2_000;

interface Connector<Connection> {
  open(): Promise<Connection>;
  /** Throws if the connection is of no more use, as after a fault has restarted the server. */
  check(connection: Connection): Promise<unknown>;
  /** Must not wait for the server, which may be frozen. */
  close(connection: Connection): void;
}

export class KeptConnection<Connection> implements Disposable {
  readonly #connector: Connector<Connection>;
  #connection: Connection | undefined;
  readonly #oneAtATime = pLimit(1);
  #isDisposed = false;

  constructor(connector: Connector<Connection>) {
    this.#connector = connector;
  }

  /** Runs `work` after all earlier work, so that their transactions do not mix. */
  use<T>(work: (connection: Connection) => Promise<T>): Promise<T> {
    return this.#oneAtATime(async () => work(await this.#connected()));
  }

  async #connected(): Promise<Connection> {
    if (this.#connection) {
      const checked = this.#connector.check(this.#connection);
      await within(CHECK_LIMIT, 'the database', checked).catch(() => this.#close());
    }
    if (!this.#isDisposed) this.#connection ??= await this.#connector.open();
    // The store may have been disposed of while the connection was opening.
    if (this.#connection && !this.#isDisposed) return this.#connection;
    this.#close();
    throw new Error('the store is closed');
  }

  #close(): void {
    if (this.#connection) this.#connector.close(this.#connection);
    this.#connection = undefined;
  }

  [Symbol.dispose](): void {
    this.#isDisposed = true;
    this.#close();
  }
}
