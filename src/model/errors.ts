/**
 * The errors that end a command, each with its exit code. They are written for users: one line that
 * says what happened, and a hint on what to try. A lock that fails its test is not an error. That
 * is a verdict, which is returned and never thrown.
 */

export const EXIT = {
  asExpected: 0,
  violated: 1,
  unavailable: 2,
  inconclusive: 3,
  infrastructure: 4,
  usage: 64,
  sighup: 129,
  sigint: 130,
  sigterm: 143,
} as const;

/** Longer messages are cut, since they may quote very long names from a damaged file. */
const LONGEST_MESSAGE = 600;

interface ErrorDetails {
  readonly hint?: string;
  readonly choices?: readonly string[];
  readonly suggests?: `--${string}` | undefined;
  readonly cause?: unknown;
}

export abstract class RedlockChaosError extends Error {
  abstract readonly exitCode: number;
  /** What to try, as a sentence. */
  readonly hint: string | undefined;
  /** Lines to list below the hint, such as valid values that are too many for one line. */
  readonly choices: readonly string[];
  #longestMessage = LONGEST_MESSAGE;
  /**
   * The option that the hint proposes. A command that does not take that option, such as `init`,
   * can then extend the hint.
   */
  readonly suggests: `--${string}` | undefined;

  constructor(message: string, options: ErrorDetails = {}) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause });
    this.name = new.target.name;
    this.hint = options.hint;
    this.choices = options.choices ?? [];
    this.suggests = options.suggests;
  }

  /** Replaces the hint, for a caller that knows more. */
  withHint(hint: string): this {
    return Object.assign(this, { hint });
  }

  /**
   * Lifts the limit on the message's length. Use it if the message quotes an earlier error's
   * `sentence`, whose hint would otherwise be cut off.
   */
  unshortened(): this {
    this.#longestMessage = Number.POSITIVE_INFINITY;
    return this;
  }

  /** What happened, and what to try, in one line. */
  get sentence(): string {
    const longest = this.#longestMessage;
    const line = this.message.replace(/\s+/g, ' ');
    const message = line.length > longest ? `${line.slice(0, longest)}…` : line;
    return this.hint === undefined
      ? message
      : `${message}${/[.?]$/.test(message) ? '' : '.'} ${this.hint}`;
  }
}

/**
 * The command can never do what was asked: unknown name, contradictory flags, a mode or topology
 * that does not fit. Exit 64.
 */
export class UsageError extends RedlockChaosError {
  readonly exitCode = EXIT.usage;
}

/**
 * A command of the user goes around the test: it reaches a server past the test's proxy, where no
 * network fault would hit it, or it tries to reach the user's own data. No run of the command may
 * go on then. Exit 64.
 */
export class BypassError extends UsageError {}

/** A server, container engine, port or disk failed. Exit 4. */
export class InfrastructureError extends RedlockChaosError {
  readonly exitCode: number = EXIT.infrastructure;
}

/**
 * The user's program or setup does not work. Exit 64, since trying again does not help. It is no
 * UsageError, because those let a scenario be skipped, while this one breaks its run as a failed
 * server does.
 */
export class ProgramError extends InfrastructureError {
  override readonly exitCode = EXIT.usage;
}

/**
 * The user's program has ended unexpectedly, or hangs. `choices` has its last lines of output,
 * unless the message has them all.
 */
export class CrashError extends ProgramError {
  constructor(message: string, lastLines: readonly string[], hint?: string) {
    super(message, {
      choices: lastLines.length > 1 ? lastLines : [],
      ...(hint !== undefined && { hint }),
    });
  }
}

/** A bug of redlock-chaos itself. Exit 4. */
export class InternalError extends InfrastructureError {
  constructor(cause: unknown) {
    super(`internal error (please report it): ${messageOf(cause)}`, { cause });
  }

  /** Where it was thrown, as the lines of a stack trace. */
  get frames(): readonly string[] {
    return (this.cause instanceof Error && this.cause.stack?.match(/^ +at .*/gm)) || [];
  }
}

/**
 * If `await using` meets further errors while it cleans up, it throws one SuppressedError that
 * wraps them all. This unwraps them, and the one that was thrown first comes first.
 */
export const errorsIn = (thrown: unknown): unknown[] =>
  thrown instanceof SuppressedError
    ? [thrown.suppressed, thrown.error].flatMap(errorsIn)
    : [thrown];

/** Gets an internal error that has spoiled one run. The command goes on with its other runs. */
export type OnInternalError = (error: InternalError) => void;

/**
 * Makes a handler for `catch` that lets the command go on after a bug of ours, which it passes to
 * `report`. An error of a class from outside this file counts as such a bug. All other errors are
 * rethrown.
 */
export const reportingTo =
  (report: OnInternalError) =>
  (thrown: unknown): undefined => {
    const [error] = errorsIn(thrown);
    if (error instanceof InternalError) report(error);
    else if (error instanceof RedlockChaosError) throw thrown;
    else report(new InternalError(error));
  };

/** Something did not happen in time. The caller may handle this; otherwise exit 4. */
export class TooLateError extends InfrastructureError {}

/** The user's program is not ready within `--start-timeout`. Exit 64, unless the caller handles it. */
export class NotReadyError extends TooLateError {
  override readonly exitCode = EXIT.usage;
}

export const blamesProgram = (error: unknown): error is ProgramError | NotReadyError =>
  error instanceof ProgramError || error instanceof NotReadyError;

/** The same error as a failure of the test, for a caller that knows of another possible cause. */
export const withoutBlame = (error: unknown, otherCause?: string): unknown => {
  if (!blamesProgram(error)) return error;
  const { message, hint, choices } = error;
  const explained = otherCause ? `${otherCause}. The result was: ${message}` : message;
  return new InfrastructureError(explained, {
    choices,
    cause: error,
    ...(hint !== undefined && !otherCause && { hint }),
  });
};

/**
 * The proxy has stopped recording queries, so the run cannot prove anything. Those queries show
 * when a service holds its lock, or what a trial of the data does. Exit 3.
 */
export class BlindProxyError extends RedlockChaosError {
  readonly exitCode = EXIT.inconclusive;
}

/** As in a shell: 128 plus the signal's number. */
const EXIT_OF_SIGNAL = { SIGHUP: EXIT.sighup, SIGINT: EXIT.sigint, SIGTERM: EXIT.sigterm } as const;

export const isSignalCode = (exitCode: number | undefined): boolean =>
  Object.values(EXIT_OF_SIGNAL).some((code) => code === exitCode);

/** The run was asked to stop. Exit 129, 130 or 143. */
export class InterruptedError extends RedlockChaosError {
  readonly exitCode: number;

  constructor(signal: keyof typeof EXIT_OF_SIGNAL) {
    super(`interrupted by ${signal}`);
    this.exitCode = EXIT_OF_SIGNAL[signal];
  }
}

export const exitCodeOf = (thrown: unknown): number =>
  thrown instanceof RedlockChaosError ? thrown.exitCode : EXIT.infrastructure;

/** What happened, with the hint if it has one. */
export const sentenceOf = (thrown: unknown): string =>
  thrown instanceof RedlockChaosError ? thrown.sentence : messageOf(thrown);

/** The fields of a report that say why its command has ended early. */
export const failureOf = (thrown: unknown): { failure: string; failureCode: number } => ({
  failure: messageOf(thrown),
  failureCode: exitCodeOf(thrown),
});

export const messageOf = (thrown: unknown): string =>
  thrown instanceof Error ? thrown.message : String(thrown);

/** Only the first line: parsers add lines that show the position. */
export const firstLineOf = (thrown: unknown): string =>
  (messageOf(thrown).split('\n')[0] ?? '').replace(/:$/, '');

const FORBIDDEN = {
  problem: 'you have no permission for it',
  hint: 'Check its owner and its mode.',
};
const THROUGH_FILE = { problem: 'a part of its path is a file', hint: 'Check the path.' };

/** The system's errors that come from a wrong path, unlike a full or broken disk. */
const PATH_PROBLEMS: Readonly<
  Record<string, { readonly problem: string; readonly hint?: string }>
> = {
  ENOENT: { problem: 'there is no such file' },
  EISDIR: { problem: 'it is a folder', hint: 'Use a file in its place.' },
  EACCES: FORBIDDEN,
  EPERM: FORBIDDEN,
  ENOTDIR: THROUGH_FILE,
  EEXIST: THROUGH_FILE,
  ELOOP: { problem: 'its symbolic links form a loop', hint: 'Check the path.' },
  EROFS: { problem: 'its file system is read-only', hint: 'Use another folder.' },
};

const pathError = (subject: string, cause: unknown): UsageError | undefined => {
  const known = PATH_PROBLEMS[(cause as NodeJS.ErrnoException | undefined)?.code ?? ''];
  return known && new UsageError(`${subject}: ${known.problem}`, { ...known, cause });
};

/** The error for a stored file whose format is newer than this program. */
export const newerFormat = (file: string, version: number, known: number): UsageError =>
  new UsageError(
    `${file} has version ${version} of its format, and this release reads up to ${known}; update redlock-chaos`,
  );

/** The error for a file that cannot be parsed or loaded. */
export const unreadable = (file: string, cause: unknown): UsageError =>
  new UsageError(`${file}: ${firstLineOf(cause)}`, { cause });

/** The error for a file that the system does not let us read. */
export const unopenable = (file: string, cause: unknown): UsageError =>
  pathError(file, cause) ?? unreadable(file, cause);

/** The error for a file of the user's that cannot be written. Only a wrong path is their mistake. */
export const unwritable = (file: string, cause: unknown): RedlockChaosError => {
  const subject = `${file}: cannot be written`;
  const isFull = ['ENOSPC', 'EDQUOT'].includes((cause as NodeJS.ErrnoException)?.code ?? '');
  if (!isFull) return unopenable(subject, cause);
  return new InfrastructureError(`${subject}: the disk is full`, {
    hint: 'Make room, and run the command again.',
    cause,
  });
};
