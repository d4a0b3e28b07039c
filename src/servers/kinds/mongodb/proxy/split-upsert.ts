/**
 * Separates an upsert from its commit. The server first looks for the document and then inserts it,
 * and a second upsert that comes in between inserts another one, unless a unique index prevents that.
 * To keep this moment open, the proxy runs the upsert in a transaction of its own.
 */

import { type Document, Long, UUID } from 'bson';
import type { SplitStatement } from '../../../links/proxy/protocol.ts';
import { MessageBuffer } from '../../postgresql/proxy/wire.ts';
import { errorIn } from './describe-reply.ts';
import { bodyOf, EXACTLY, inPlaceOf, messagesIn } from './wire.ts';

/** A transaction is refused unless all its commands ask for the same version of the API. */
const apiVersionOf = (command: Document): Document =>
  Object.fromEntries(Object.entries(command).filter(([name]) => name.startsWith('api')));

export class SplitUpsert implements SplitStatement {
  readonly statement: Buffer;
  readonly #original: Buffer;
  readonly #commit: Buffer;
  readonly #input = new MessageBuffer();
  /** The replies to the statement and to the commit, as far as they have come. */
  readonly #replies: { readonly bytes: Buffer; readonly hasFailed: boolean }[] = [];

  constructor(original: Buffer) {
    const { writeConcern: _write, readConcern: _read, ...command } = bodyOf(original, EXACTLY);
    const transaction = { lsid: { id: new UUID() }, txnNumber: Long.ONE, autocommit: false };
    this.#original = original;
    this.statement = inPlaceOf(original, { ...command, ...transaction, startTransaction: true });
    this.#commit = inPlaceOf(original, {
      commitTransaction: 1,
      ...transaction,
      ...apiVersionOf(command),
      $db: 'admin',
    });
  }

  /**
   * If the statement has failed, it has changed nothing, and its error may be one that only a
   * transaction can get. So the server then gets the client's own command.
   */
  get commit(): Buffer {
    return this.#replies[0]?.hasFailed ? this.#original : this.#commit;
  }

  fromServer(chunk: Buffer): void {
    this.#input.add(chunk);
    for (const bytes of messagesIn(this.#input)) {
      this.#replies.push({ bytes, hasFailed: errorIn(bodyOf(bytes)) !== undefined });
    }
  }

  get hasRun(): boolean {
    return this.#replies.length > 0;
  }

  get hasEnded(): boolean {
    return this.#replies.length > 1;
  }

  takeReply(): Buffer {
    const [ofStatement, last] = this.#replies;
    const hasCommitted = this.#replies.every(({ hasFailed }) => !hasFailed);
    return (hasCommitted ? ofStatement : last)?.bytes ?? Buffer.alloc(0);
  }

  takeFatalError(): Buffer {
    return Buffer.alloc(0);
  }
}
