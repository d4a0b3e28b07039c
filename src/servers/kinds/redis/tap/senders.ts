/**
 * Finds the contender and the request behind a line of MONITOR. Redis sees only Toxiproxy's
 * address, so each connection first sends a marker with its number.
 */
import type { Request } from '../../../links/tap/protocol.ts';

const MARKER = 'redlock-chaos:connection:';
const MOST_UNSEEN_REQUESTS = 10_000;
/**
 * The requests of a closed connection may still be under way, for example in a link that is down.
 */
const MOST_CLOSED_CONNECTIONS = 1_000;

export interface SentCommand {
  readonly by: string;
  readonly request: Request;
  readonly words: readonly string[];
  /** It has a line in the history. */
  readonly isRecorded: boolean;
  isAnswered: boolean;
  /**
   * The first write of a script. Once it has written anything, Redis no longer refuses it for lack
   * of memory.
   */
  firstWrite?: 'needs memory' | 'needs none' | undefined;
}

/** One connection. */
export class Sender {
  readonly marker: string;
  /** As the server sees it. */
  address: string | undefined;
  /** The requests that MONITOR has not shown, oldest first. */
  #unseen: SentCommand[] = [];

  constructor(connection: number) {
    this.marker = `${MARKER}${connection}`;
  }

  add(sent: SentCommand): void {
    if (this.#unseen.push(sent) > MOST_UNSEEN_REQUESTS) this.#unseen.shift();
  }

  /**
   * Forgets requests that MONITOR will not show, so that a later repetition is not taken for them.
   */
  forget(isGone: (sent: SentCommand) => boolean): void {
    this.#unseen = this.#unseen.filter((sent) => !isGone(sent));
  }

  /** Redis runs a connection's commands in order, so MONITOR has skipped all before this one. */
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
   * Counts the attachments of the watch. A marker that was sent before the latest one may have been
   * missed.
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
      this.#closed.push(sender) > MOST_CLOSED_CONNECTIONS ? this.#closed.shift() : undefined;
    if (!oldest) return;
    this.#byMarker.delete(oldest.marker);
    if (oldest.address !== undefined && this.#byAddress.get(oldest.address) === oldest) {
      this.#byAddress.delete(oldest.address);
    }
  }

  /** Must be called just before the watch attaches. */
  forgetAnswered(): void {
    for (const sender of this.#byMarker.values()) sender.forget(({ isAnswered }) => isAnswered);
  }

  /**
   * Must see every line of MONITOR that is not a script's. Undefined if no contender is known to
   * have sent it.
   */
  identify(address: string, words: readonly string[]): SentCommand | undefined {
    const marked = words[0] === 'ECHO' ? this.#byMarker.get(words[1] ?? '') : undefined;
    if (!marked) return this.#byAddress.get(address)?.take(words);
    marked.address = address;
    this.#byAddress.set(address, marked);
    return undefined;
  }
}
