/**
 * Holds back the implicit commit of one SQL statement. The statement is rewritten so that the
 * server runs it without committing. The server's bytes are kept until the commit has been sent and
 * answered. The connection's parser then gets them as the server would have sent them without the
 * proxy, so that neither the client nor the history sees anything that the proxy has added.
 */
import type { Chunk } from './lane.ts';
import type { Query, SplitStatement } from './protocol.ts';

export class HeldCommit {
  readonly #split: SplitStatement;
  /**
   * The chunks that may go to the server: the client's up to the statement, and later the commit.
   */
  readonly #passing: Set<Chunk<unknown>>;
  #state: 'held' | 'released' | 'sent' = 'held';

  constructor(split: SplitStatement, waiting: readonly Chunk<Query>[]) {
    this.#split = split;
    this.#passing = new Set(waiting);
  }

  get hasRun(): boolean {
    return this.#split.hasRun;
  }

  get isOver(): boolean {
    return this.#state === 'sent' && this.#split.hasEnded;
  }

  /** The client's later queries wait, because they would become part of the open transaction. */
  holds(chunk: Chunk<unknown>): boolean {
    return !this.#passing.has(chunk);
  }

  fromServer(chunk: Buffer): void {
    this.#split.fromServer(chunk);
  }

  release(): void {
    if (this.#state === 'held') this.#state = 'released';
  }

  /** Returns the commit once, when it has been released and the statement has run. */
  takeCommit(): Chunk<Query> | undefined {
    if (this.#state !== 'released' || !this.hasRun) return undefined;
    this.#state = 'sent';
    const chunk = { bytes: this.#split.commit, message: undefined };
    this.#passing.add(chunk);
    return chunk;
  }

  /**
   * The server's bytes for the client. If the connection has ended before the commit was answered,
   * the client must not see the statement succeed, and gets at most the server's last error.
   */
  takeReply(): Buffer {
    return this.isOver ? this.#split.takeReply() : this.#split.takeFatalError();
  }
}
