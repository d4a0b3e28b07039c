/**
 * A store's connection to its database, which stays open between trials. A new session is slow at
 * first, because the server must load the definition of every table again.
 */

import pLimit from 'p-limit';
import { within } from '../model/deadline.ts';
import type { Millis } from '../model/time.ts';

/** A connection that takes longer to answer its check is replaced. */
const CHECK_LIMIT: Millis = 2_000;

interface Connector<Connection, Status> {
  open(): Promise<Connection>;
  /** Throws if the connection is of no more use, as after a fault has restarted the server. */
  check(connection: Connection): Promise<Status>;
  /** Must not wait for the server, which may be frozen. */
  close(connection: Connection): void;
}

export class KeptConnection<Connection, Status = unknown> implements Disposable {
  readonly #connector: Connector<Connection, Status>;
  #connection: Connection | undefined;
  readonly #oneAtATime = pLimit(1);
  #isDisposed = false;

  constructor(connector: Connector<Connection, Status>) {
    this.#connector = connector;
  }

  /**
   * Runs `work` after all earlier work, so that their transactions do not mix. `status` is the
   * answer to the check, and is undefined on a new connection.
   */
  use<T>(work: (connection: Connection, status: Status | undefined) => Promise<T>): Promise<T> {
    return this.#oneAtATime(async () => {
      const status = await this.#check();
      return work(await this.#connected(), status);
    });
  }

  async #check(): Promise<Status | undefined> {
    if (!this.#connection) return undefined;
    const checked = this.#connector.check(this.#connection);
    return within(CHECK_LIMIT, 'the database', checked).catch(() => void this.#close());
  }

  async #connected(): Promise<Connection> {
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
