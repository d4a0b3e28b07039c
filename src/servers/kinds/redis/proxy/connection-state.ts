/**
 * Tracks the state of one Redis connection for the proxy: the open transaction, and whether replies
 * are switched off (CLIENT REPLY).
 *
 * A command's meaning depends on that state. For example, MULTI, EXEC and WAIT name no key, but
 * they count as queries of the lock when the commands around them use the lock's key.
 */
import type { Command, Disclosure } from './describe-command.ts';

/** These commands have no key, and belong to the commands before them. */
const BELONG_TO_PREVIOUS = ['WAIT', 'WAITAOF', 'UNWATCH'];
const TRANSACTION_ENDS = ['EXEC', 'DISCARD', 'RESET'];
/**
 * These commands apply to the next command only, so the proxy must not insert one of its own after
 * them.
 */
const PREFIXES = ['ASKING', 'CLIENT CACHING'];

/** What a command means at its place in the connection. */
export interface PlacedCommand extends Command {
  readonly getsReply: boolean;
  readonly isInTransaction: boolean;
  /** Only for EXEC: for each queued command, how much of its result may be recorded. */
  readonly resultDisclosures: readonly Disclosure[] | undefined;
}

/** The reply mode that a command asks for. Undefined for commands that do not change it. */
const replyModeSetBy = (name: string, words: readonly string[]): string | undefined => {
  if (name === 'RESET') return 'ON';
  return name === 'CLIENT REPLY' ? words[2]?.toUpperCase() : undefined;
};

export class ConnectionState {
  /** The commands that are queued since MULTI. Undefined outside a transaction. */
  #transaction: Command[] | undefined;
  #replyMode: 'ON' | 'OFF' | 'SKIP' = 'ON';
  /** Whether the latest command with keys concerned the lock. */
  #wasAboutLock = false;
  #isAfterPrefix = false;

  /** Whether the proxy may insert a command of its own at this point, and would get its reply. */
  get allowsInsertion(): boolean {
    return !this.#transaction && this.#replyMode === 'ON' && !this.#isAfterPrefix;
  }

  /**
   * Advances the state by one command, and returns the command with what its context adds.
   * `following` returns the later commands of the same chunk, which show what a MULTI is about.
   */
  place(
    command: Command,
    words: readonly string[],
    following: () => readonly Command[],
  ): PlacedCommand {
    const { name } = command;
    const queued = this.#transaction;
    const isAboutLock = this.#concernsLock(command, following);
    if (command.hasKeys || name === 'EXEC') this.#wasAboutLock = isAboutLock;
    this.#isAfterPrefix = PREFIXES.includes(name);
    if (TRANSACTION_ENDS.includes(name)) this.#transaction = undefined;
    else if (name === 'MULTI') this.#transaction ??= [];
    else queued?.push(command);
    // True for a MULTI, EXEC or WAIT that concerns the lock only through the commands around it.
    const isLockByContext = isAboutLock && command.topic !== 'lock';
    // The fields are listed one by one, because this runs for every query and a spread is slow.
    return {
      name,
      shape: command.shape,
      hasKeys: command.hasKeys,
      keys: command.keys,
      listens: command.listens,
      topic: isLockByContext ? 'lock' : command.topic,
      disclosure: isLockByContext ? 'numbers' : command.disclosure,
      // The arguments of WAIT are only numbers, so they reveal no data of the user.
      text:
        isAboutLock && name.startsWith('WAIT')
          ? [name, ...words.slice(1).map(Number)].join(' ')
          : command.text,
      resultDisclosures: name === 'EXEC' ? queued?.map(({ disclosure }) => disclosure) : undefined,
      getsReply: this.#advanceReplyMode(name, words),
      isInTransaction: queued !== undefined || name === 'MULTI',
    };
  }

  #concernsLock({ name, topic }: Command, following: () => readonly Command[]): boolean {
    if (name === 'EXEC' || name === 'DISCARD')
      return this.#transactionConcernsLock(this.#transaction ?? []);
    if (name !== 'MULTI') {
      return topic === 'lock' || (BELONG_TO_PREVIOUS.includes(name) && this.#wasAboutLock);
    }
    // A MULTI concerns the lock if a command of its transaction does, so we look ahead.
    const laterCommands = following();
    const end = laterCommands.findIndex((command) => TRANSACTION_ENDS.includes(command.name));
    return this.#transactionConcernsLock(end < 0 ? laterCommands : laterCommands.slice(0, end));
  }

  /** An empty transaction concerns the lock if the latest command with keys did. */
  #transactionConcernsLock(commands: readonly Command[]): boolean {
    return commands.length === 0
      ? this.#wasAboutLock
      : commands.some((command) => command.topic === 'lock');
  }

  /** @returns whether the server will answer this command */
  #advanceReplyMode(name: string, words: readonly string[]): boolean {
    const mode = replyModeSetBy(name, words);
    if (mode === 'ON' || mode === 'OFF' || mode === 'SKIP') {
      // Redis ignores SKIP while replies are off.
      const isIgnored = mode === 'SKIP' && this.#replyMode === 'OFF';
      if (!isIgnored) this.#replyMode = mode;
      return mode === 'ON';
    }
    const getsReply = this.#replyMode === 'ON';
    if (this.#replyMode === 'SKIP') this.#replyMode = 'ON';
    return getsReply;
  }
}
