/**
 * Finds the contender and the query behind a line of Redis's MONITOR output.
 *
 * MONITOR names a client by its address, but Redis sees only addresses of Toxiproxy. So the proxy
 * first sends a marker on each connection: `ECHO redlock-chaos:connection:7`. When MONITOR shows
 * it, we know the address of connection 7, and can match later lines from there to the queries that
 * the proxy has forwarded.
 */
import type { Query } from '../../../links/proxy/protocol.ts';

const MARKER = 'redlock-chaos:connection:';
const MAX_UNSEEN_QUERIES = 10_000;
/**
 * How many closed connections are remembered. Their queries may still be under way, for example
 * when a network fault delays them.
 */
const MAX_CLOSED_CONNECTIONS = 1_000;

export interface SentCommand {
  /** The contender's name. */
  readonly by: string;
  readonly query: Query;
  readonly words: readonly string[];
  /** Whether the query has a line in the run's history. */
  readonly isRecorded: boolean;
  isAnswered: boolean;
  /**
   * Whether the first write of a script needs memory. Once a script has written anything, Redis no
   * longer refuses it for lack of memory.
   */
  firstWrite?: 'needs memory' | 'needs none' | undefined;
}

/** One client connection, with the queries that it has sent. */
export class Sender {
  readonly marker: string;
  /** The connection's address as the server sees it. Undefined until MONITOR shows the marker. */
  address: string | undefined;
  /** The queries that MONITOR has not shown, oldest first. */
  #unseen: SentCommand[] = [];

  constructor(connection: number) {
    this.marker = `${MARKER}${connection}`;
  }

  add(sent: SentCommand): void {
    if (this.#unseen.push(sent) > MAX_UNSEEN_QUERIES) this.#unseen.shift();
  }

  /**
   * Forgets queries that MONITOR will not show, so that a later repetition is not taken for them.
   */
  forget(isGone: (sent: SentCommand) => boolean): void {
    this.#unseen = this.#unseen.filter((sent) => !isGone(sent));
  }

  /**
   * Removes and returns the oldest query with these words, if any. Earlier queries are dropped:
   * Redis runs a connection's commands in order, so MONITOR has skipped them.
   */
  take(words: readonly string[]): SentCommand | undefined {
    const at = this.#unseen.findIndex(
      (sent) =>
        sent.words.length === words.length &&
        sent.words.every((word, index) => word === words[index]),
    );
    return this.#unseen.splice(0, at + 1).at(-1);
  }
}

/** The connections to one server. */
export class Senders {
  /**
   * How often the watch has attached. A marker that was sent before the latest attachment may have
   * been missed.
   */
  attachments = 0;
  readonly #byMarker = new Map<string, Sender>();
  readonly #byAddress = new Map<string, Sender>();
  readonly #closed: Sender[] = [];

  open(connection: number): Sender {
    const sender = new Sender(connection);
    this.#byMarker.set(sender.marker, sender);
    return sender;
  }

  close(sender: Sender): void {
    const oldest =
      this.#closed.push(sender) > MAX_CLOSED_CONNECTIONS ? this.#closed.shift() : undefined;
    if (!oldest) return;
    this.#byMarker.delete(oldest.marker);
    if (oldest.address !== undefined && this.#byAddress.get(oldest.address) === oldest) {
      this.#byAddress.delete(oldest.address);
    }
  }

  /** Forgets the queries that have run already. Must be called just before MONITOR starts. */
  forgetAnswered(): void {
    for (const sender of this.#byMarker.values()) sender.forget(({ isAnswered }) => isAnswered);
  }

  /**
   * Returns the query behind a line of MONITOR, or undefined if no known client sent it. It must be
   * called for every line that does not come from a script.
   */
  identify(address: string, words: readonly string[]): SentCommand | undefined {
    const marked = words[0] === 'ECHO' ? this.#byMarker.get(words[1] ?? '') : undefined;
    if (!marked) return this.#byAddress.get(address)?.take(words);
    marked.address = address;
    this.#byAddress.set(address, marked);
    return undefined;
  }
}
