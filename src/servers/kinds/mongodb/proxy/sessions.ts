/**
 * Follows what spans the connections of a client. A driver takes a connection from its pool for each
 * command, so a transaction or a cursor may go on over another one.
 */

import type { Document } from 'bson';
import QuickLRU from 'quick-lru';
import type { Query } from '../../../links/proxy/protocol.ts';

const REMEMBERED = 5_000;

export class Sessions {
  /** The id of each transaction's first query, by its session and its number there. */
  readonly #transactions = new QuickLRU<string, number>({ maxSize: REMEMBERED });
  /** The cursors that wait for new data, such as those of change streams. */
  readonly #tailingCursors = new QuickLRU<string, true>({ maxSize: REMEMBERED });

  addTailingCursor(id: unknown): void {
    this.#tailingCursors.set(String(id), true);
  }

  /** @param id the id of the command's query in the history */
  factsOf(command: Document, id: number): Pick<Query, 'transactionId' | 'listens'> {
    const { getMore, autocommit, lsid, txnNumber } = command;
    if (getMore && this.#tailingCursors.get(String(getMore))) return { listens: true };
    // A write that may be retried has a number too, but only a transaction has `autocommit`.
    if (autocommit !== false) return {};
    const key = `${lsid?.id?.toString('hex')} ${txnNumber}`;
    const transactionId = this.#transactions.get(key) ?? id;
    this.#transactions.set(key, transactionId);
    return { transactionId };
  }
}
