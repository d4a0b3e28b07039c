/** Follows the commands of one Redis connection: its transaction, and whether it gets replies. */
import type { Command, Disclosure } from './describe-command.ts';

/** They have no key, and belong to the commands before them. */
const FOLLOWERS = ['WAIT', 'WAITAOF', 'UNWATCH'];
const TRANSACTION_ENDS = ['EXEC', 'DISCARD', 'RESET'];
/** They apply to the next command only. */
const PREFIXES = ['ASKING', 'CLIENT CACHING'];

/** What a command means at its place in the connection. */
export interface PlacedCommand extends Command {
  readonly getsReply: boolean;
  readonly isInTransaction: boolean;
  /** Only for EXEC: the disclosures of its commands. */
  readonly results: readonly Disclosure[] | undefined;
}

export class ConnectionState {
  #transaction: Command[] | undefined;
  #replies: 'ON' | 'OFF' | 'SKIP' = 'ON';
  /** The latest command with keys concerned the lock. */
  #isAboutLock = false;
  #isAfterPrefix = false;

  /** Whether a command of the tap may come next, and would get its reply. */
  get allowsInsertion(): boolean {
    return !this.#transaction && this.#replies === 'ON' && !this.#isAfterPrefix;
  }

  /** `following`: the commands that have come with it, which show what a MULTI is about. */
  place(
    command: Command,
    words: readonly string[],
    following: () => readonly Command[],
  ): PlacedCommand {
    const { name } = command;
    const queued = this.#transaction;
    const isAboutLock = this.#concernsLock(command, following);
    if (command.hasKeys || name === 'EXEC') this.#isAboutLock = isAboutLock;
    this.#isAfterPrefix = PREFIXES.includes(name);
    if (TRANSACTION_ENDS.includes(name)) this.#transaction = undefined;
    else if (name === 'MULTI') this.#transaction ??= [];
    else queued?.push(command);
    const joinsLock = isAboutLock && command.topic !== 'lock';
    // Every request comes here, and spreading `command` is slow.
    return {
      name,
      shape: command.shape,
      hasKeys: command.hasKeys,
      keys: command.keys,
      listens: command.listens,
      topic: joinsLock ? 'lock' : command.topic,
      disclosure: joinsLock ? 'numbers' : command.disclosure,
      text:
        isAboutLock && name.startsWith('WAIT')
          ? [name, ...words.slice(1).map(Number)].join(' ')
          : command.text,
      results: name === 'EXEC' ? queued?.map(({ disclosure }) => disclosure) : undefined,
      getsReply: this.#getsReply(name, words),
      isInTransaction: queued !== undefined || name === 'MULTI',
    };
  }

  #concernsLock({ name, topic }: Command, following: () => readonly Command[]): boolean {
    if (name === 'EXEC' || name === 'DISCARD') return this.#anyLock(this.#transaction ?? []);
    if (name !== 'MULTI') {
      return topic === 'lock' || (FOLLOWERS.includes(name) && this.#isAboutLock);
    }
    const next = following();
    const end = next.findIndex((command) => TRANSACTION_ENDS.includes(command.name));
    return this.#anyLock(end < 0 ? next : next.slice(0, end));
  }

  #anyLock(commands: readonly Command[]): boolean {
    return commands.length === 0
      ? this.#isAboutLock
      : commands.some((command) => command.topic === 'lock');
  }

  #getsReply(name: string, words: readonly string[]): boolean {
    const mode =
      name === 'RESET' ? 'ON' : name === 'CLIENT REPLY' ? words[2]?.toUpperCase() : undefined;
    if (mode === 'ON' || mode === 'OFF' || mode === 'SKIP') {
      if (mode !== 'SKIP' || this.#replies !== 'OFF') this.#replies = mode;
      return mode === 'ON';
    }
    const getsReply = this.#replies === 'ON';
    if (this.#replies === 'SKIP') this.#replies = 'ON';
    return getsReply;
  }
}
