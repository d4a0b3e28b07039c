/**
 * Separates a PostgreSQL statement outside a transaction from its implicit commit, so that the
 * proxy can hold the commit back.
 *
 * In the extended protocol, the server commits at Sync. So it gets a Flush, and the Sync later. A
 * simple query has no such step, and is put between a BEGIN and a COMMIT whose replies are removed.
 * We cannot do the same in the extended protocol, because our BEGIN, as a simple query, would
 * destroy the client's unnamed prepared statement.
 *
 * The server's messages here are C CommandComplete, s PortalSuspended, E error and Z ReadyForQuery.
 */
import type { SplitStatement } from '../../../links/proxy/protocol.ts';
import { encode, MessageBuffer, typeOf } from './wire.ts';

const NO_BYTES = Buffer.alloc(0);
const FLUSH = encode('H', '');
const SYNC = encode('S', '');
const BEGIN = encode('Q', 'begin\0');
/** After a statement that has failed, the server takes this as a ROLLBACK. */
const COMMIT = encode('Q', 'commit\0');

const hasType = (types: string) => (message: Buffer) => types.includes(typeOf(message));

/** Collects the server's messages, in one round for each ReadyForQuery. */
class Rounds {
  readonly #input = new MessageBuffer();
  readonly complete: Buffer[][] = [];
  current: Buffer[] = [];
  #last: Buffer | undefined;

  add(chunk: Buffer): void {
    this.#input.add(chunk);
    for (let message = this.#input.peekMessage(); message; message = this.#input.peekMessage()) {
      this.#input.skip(message);
      this.#last = message;
      this.current.push(message);
      if (typeOf(message) === 'Z') this.complete.push(this.current.splice(0));
    }
  }

  /** All bytes after the first `count` rounds. */
  takeAfter(count: number): Buffer[] {
    return [...this.complete.slice(count).flat(), ...this.current, ...this.#input.takeAll()];
  }

  /** The error with which the server has ended the connection, if it has sent one. */
  get fatalError(): Buffer {
    return this.#last && typeOf(this.#last) === 'E' ? this.#last : NO_BYTES;
  }
}

/**
 * `bytes` are the messages up to an Execute. If they lack their Sync, we need no commit of our own:
 * the client will send the Sync, and the proxy holds it back like all later messages.
 */
export const splitExecute = (bytes: Buffer, endsWithSync: boolean): SplitStatement => {
  const rounds = new Rounds();
  return {
    statement: Buffer.concat([endsWithSync ? bytes.subarray(0, -SYNC.length) : bytes, FLUSH]),
    commit: endsWithSync ? SYNC : NO_BYTES,
    fromServer: (chunk) => rounds.add(chunk),
    get hasRun() {
      return rounds.complete.length > 0 || rounds.current.some(hasType('CsE'));
    },
    get hasEnded() {
      return !endsWithSync || rounds.complete.length > 0;
    },
    takeReply: () => Buffer.concat(rounds.takeAfter(0)),
    takeFatalError: () => rounds.fatalError,
  };
};

/**
 * `bytes` are one Query message. The server answers in three rounds: BEGIN, the query, and COMMIT.
 */
export const splitQuery = (bytes: Buffer): SplitStatement => {
  const rounds = new Rounds();
  return {
    statement: Buffer.concat([BEGIN, bytes]),
    commit: COMMIT,
    fromServer: (chunk) => rounds.add(chunk),
    get hasRun() {
      return rounds.complete.length >= 2;
    },
    get hasEnded() {
      return rounds.complete.length >= 3;
    },
    takeReply() {
      const [begin = [], query = [], commit = []] = rounds.complete;
      // If an implicit commit fails, the server sends its error in place of the query's last
      // CommandComplete. We imitate that.
      const withdrawn = commit.some(hasType('E')) ? query.findLast(hasType('C')) : undefined;
      return Buffer.concat([
        ...begin.filter((message) => !'CZ'.includes(typeOf(message))),
        ...query.filter((message) => typeOf(message) !== 'Z' && message !== withdrawn),
        ...commit.filter((message) => typeOf(message) !== 'C'),
        ...rounds.takeAfter(3),
      ]);
    },
    takeFatalError: () => rounds.fatalError,
  };
};
