/**
 * Checks the user's invariants (`--verify-sql` and `--verify`), and writes their answers into the
 * history. Both kinds reach the servers directly, so no fault affects them.
 */

import { DEFAULT_SETTLE } from '../../../../model/data.ts';
import { abortedAfter, pause } from '../../../../model/deadline.ts';
import { firstLineOf, UsageError } from '../../../../model/errors.ts';
import type { ServiceOptions } from '../../../../model/service.ts';
import type { InvariantReading, VerifyLine } from '../../../../model/stored/data-lines.ts';
import type { Millis } from '../../../../model/time.ts';
import type { SqlStore } from '../../../../servers/store.ts';
import type { Shell, ShellResult } from '../../../../testbed/shell.ts';

const VERIFIER_LIMIT: Millis = 60_000;
const RETRY_INTERVAL: Millis = 200;
const LONGEST_NAME = 80;
const LINES_KEPT = 3;
const LONGEST_OUTPUT = 400;
/**
 * With exit codes from this one upwards, the shell reports that it could not start the program, or
 * that a signal ended it.
 */
const FIRST_CODE_OF_SHELL = 126;

/**
 * No state of the data causes these errors: the verifier has a typo, lacks a package, or cannot
 * reach its server.
 */
const VERIFIER_ERROR =
  /\b(?:(?:Name|Reference|ModuleNotFound|Import|Load)Error|ERR_MODULE_NOT_FOUND|ECONNREFUSED|[Cc]onnection refused|too many clients)\b/;

type Rows = Awaited<ReturnType<SqlStore['read']>>;

export type InvariantAnswer = Omit<VerifyLine, 'type' | 'step' | 'after'>;

/**
 * Judges the result of `--verify-sql`: one row whose first column is true. Further columns are only
 * shown.
 */
export const readRows = (rows: Rows): InvariantReading => {
  const [row, ...furtherRows] = rows;
  if (!row) return { result: 'broken', output: 'no row' };
  if (furtherRows.length > 0) {
    return { result: 'error', output: `it returns ${rows.length} rows, and must return one` };
  }
  // A row is a list of `[column name, value]` pairs. NULL counts as false.
  const value = row[0]?.[1];
  if (value !== null && typeof value !== 'boolean') {
    return { result: 'error', output: 'its first value is neither true nor false' };
  }
  const output = [
    String(value),
    ...row.slice(1).map(([name, columnValue]) => `${name} = ${columnValue}`),
  ].join(', ');
  return { result: value ? 'holds' : 'broken', output };
};

/** A user may have meant a further column as a second condition, which would silently pass. */
export const warningOn = ([row = []]: Rows): string | undefined => {
  const [name] = row.slice(1).find(([, value]) => value === false) ?? [];
  if (name === undefined || row[0]?.[1] !== true) return undefined;
  return `The column "${name}" of --verify-sql was false, but only the first column decides. If it is a condition too, join it to the first with AND, or give it its own --verify-sql.`;
};

/** The result `error` means that the command has checked nothing. */
const resultOfExit = ({ end, output }: ShellResult): InvariantReading['result'] => {
  if (end === 0) return 'holds';
  const hasRun = typeof end === 'number' && end < FIRST_CODE_OF_SHELL;
  return hasRun && !VERIFIER_ERROR.test(output) ? 'broken' : 'error';
};

/** Judges the end of a command, and describes it with its last lines of output. */
export const readExit = ({ end, output }: ShellResult): InvariantReading => {
  const lastLines = output
    .trim()
    .split(/\s*\n\s*/)
    .slice(-LINES_KEPT)
    .join(' | ');
  return {
    result: resultOfExit({ end, output }),
    output: `${typeof end === 'number' ? 'exit code ' : ''}${end}${lastLines && `: ${lastLines}`}`,
  };
};

interface InvariantsOptions {
  readonly options: ServiceOptions;
  readonly shell: Shell;
  readonly database: SqlStore | undefined;
  readonly write: (line: VerifyLine) => void;
  readonly onWarning?: ((warning: string) => void) | undefined;
  readonly signal: AbortSignal;
}

export class Invariants {
  /** How long a false invariant may take to come true: the value of `--settle`. */
  readonly settle: Millis;
  readonly #options: InvariantsOptions;

  /** @throws UsageError if `--verify-sql` is given, but the test has no SQL database */
  constructor(options: InvariantsOptions) {
    this.#options = options;
    this.settle = options.options.settle ?? DEFAULT_SETTLE;
    if (options.options.verifySql && !options.database) {
      throw new UsageError('--verify-sql: no variable has the URL of a database of this test', {
        hint: "Add --data postgresql, or name your server, as in --env 'DATABASE_URL=postgresql://user@{db}/shop'. For other stores, use --verify.",
      });
    }
  }

  /** What the invariant printed. If there are several, it also says which one that was. */
  inWords({ invariant, output }: InvariantAnswer): string {
    const { verify = [], verifySql = [] } = this.#options.options;
    const shortName = invariant.replaceAll(/\s+/g, ' ').slice(0, LONGEST_NAME);
    return verify.length + verifySql.length > 1 ? `${shortName}: ${output}` : output;
  }

  /** Checks each invariant once, and records nothing. */
  async ask(): Promise<InvariantAnswer[]> {
    const { options, shell, database, onWarning, signal } = this.#options;
    const readAndWarn = (rows: Rows): InvariantReading => {
      const warning = warningOn(rows);
      if (warning) onWarning?.(warning);
      return readRows(rows);
    };
    const answerOf = async (
      invariant: string,
      reading: Promise<InvariantReading>,
    ): Promise<InvariantAnswer> => {
      const { result, output } = await reading.catch(
        (error: unknown): InvariantReading => ({ result: 'error', output: firstLineOf(error) }),
      );
      signal.throwIfAborted();
      return { invariant, result, output: output.slice(-LONGEST_OUTPUT) };
    };
    return Promise.all([
      ...(options.verifySql ?? []).flatMap((sql) =>
        database ? answerOf(sql, database.read(sql).then(readAndWarn)) : [],
      ),
      ...(options.verify ?? []).map((script) =>
        answerOf(script, shell.run(script, abortedAfter(VERIFIER_LIMIT, signal)).then(readExit)),
      ),
    ]);
  }

  /**
   * Repeats the check until all invariants hold, or until a check that began after `patience` has
   * failed. With a `patience` of 0, it checks once.
   */
  async settled(patience = this.settle): Promise<InvariantAnswer[]> {
    const deadline = abortedAfter(patience);
    for (let isLast = patience === 0; ; isLast = deadline.aborted) {
      const answers = await this.ask();
      if (isLast || !failureAmong(answers)) return answers;
      await pause(RETRY_INTERVAL, this.#options.signal);
    }
  }

  record(step: string, after: VerifyLine['after'], answers: readonly InvariantAnswer[]): void {
    for (const answer of answers) this.#options.write({ type: 'verify', step, after, ...answer });
  }

  /**
   * Checks as `settled` does, and records the answers.
   * @returns an invariant that does not hold, or undefined if all do
   */
  async verify(step: string, after: VerifyLine['after']): Promise<InvariantAnswer | undefined> {
    const answers = await this.settled();
    this.record(step, after, answers);
    return failureAmong(answers);
  }
}

export const failureAmong = (answers: readonly InvariantAnswer[]): InvariantAnswer | undefined =>
  answers.find(({ result }) => result === 'broken') ??
  answers.find(({ result }) => result === 'error');
