/** Asks the user's invariants, past all faults, and writes their answers into the history. */

import { DEFAULT_SETTLE, type VerifyLine } from '../../model/data.ts';
import { abortedAfter, pause } from '../../model/deadline.ts';
import { firstLineOf, UsageError } from '../../model/errors.ts';
import type { ServiceOptions } from '../../model/service.ts';
import type { Millis } from '../../model/time.ts';
import type { SqlStore } from '../../servers/store.ts';
import type { Shell, ShellResult } from '../../testbed/shell.ts';

const VERIFIER_LIMIT: Millis = 60_000;
const ASK_AGAIN: Millis = 200;
const LINES_KEPT = 3;
const LONGEST_OUTPUT = 400;
/**
 * From here on, the shell reports that it could not start the program, or that a signal ended it.
 */
const FIRST_CODE_OF_SHELL = 126;

/**
 * No state of the data causes these errors: the verifier has a typo, lacks a package, or cannot
 * reach its server.
 */
const OWN_ERROR =
  /\b(?:(?:Name|Reference|ModuleNotFound|Import|Load)Error|ERR_MODULE_NOT_FOUND|ECONNREFUSED|[Cc]onnection refused|too many clients)\b/;

type Reading = Pick<VerifyLine, 'result' | 'output'>;
export type InvariantAnswer = Pick<VerifyLine, 'invariant'> & Reading;

/**
 * Further columns are shown with a false answer. Those that are true or false must be true as well.
 */
export const readRows = (rows: Awaited<ReturnType<SqlStore['read']>>): Reading => {
  const [row, ...more] = rows;
  if (!row) return { result: 'broken', output: 'no row' };
  if (more.length > 0) {
    return { result: 'error', output: `it returns ${rows.length} rows, and must return one` };
  }
  const value = row[0]?.[1];
  if (value !== null && typeof value !== 'boolean') {
    return { result: 'error', output: 'its first value is neither true nor false' };
  }
  const output = [String(value), ...row.slice(1).map(([name, other]) => `${name} = ${other}`)].join(
    ', ',
  );
  return {
    result: value && row.every(([, other]) => other !== false) ? 'holds' : 'broken',
    output,
  };
};

export const readExit = ({ end, output }: ShellResult): Reading => {
  const lastLines = output
    .trim()
    .split(/\s*\n\s*/)
    .slice(-LINES_KEPT)
    .join(' | ');
  const result =
    end === 0
      ? 'holds'
      : typeof end === 'number' && end < FIRST_CODE_OF_SHELL && !OWN_ERROR.test(output)
        ? 'broken'
        : 'error';
  return {
    result,
    output: `${typeof end === 'number' ? 'exit code ' : ''}${end}${lastLines && `: ${lastLines}`}`,
  };
};

interface InvariantsOptions {
  readonly options: ServiceOptions;
  readonly shell: Shell;
  readonly database: SqlStore | undefined;
  readonly write: (line: VerifyLine) => void;
  readonly signal: AbortSignal;
}

export class Invariants {
  readonly settle: Millis;
  readonly #options: InvariantsOptions;

  /** @throws UsageError if a query has no database */
  constructor(options: InvariantsOptions) {
    this.#options = options;
    this.settle = options.options.settle ?? DEFAULT_SETTLE;
    if (options.options.verifySql && !options.database) {
      throw new UsageError('--verify-sql: no variable has the URL of a database of this test', {
        hint: "Add --data postgresql, or name your server, as in --env 'DATABASE_URL=postgresql://user@{db}/shop'. For other stores, use --verify.",
      });
    }
  }

  /** Asks each once, and writes nothing. */
  async ask(): Promise<InvariantAnswer[]> {
    const { options, shell, database, signal } = this.#options;
    const answerOf = async (
      invariant: string,
      reading: Promise<Reading>,
    ): Promise<InvariantAnswer> => {
      const { result, output } = await reading.catch(
        (error: unknown): Reading => ({ result: 'error', output: firstLineOf(error) }),
      );
      signal.throwIfAborted();
      return { invariant, result, output: output.slice(-LONGEST_OUTPUT) };
    };
    return Promise.all([
      ...(options.verifySql ?? []).flatMap((sql) =>
        database ? answerOf(sql, database.read(sql).then(readRows)) : [],
      ),
      ...(options.verify ?? []).map((script) =>
        answerOf(script, shell.run(script, abortedAfter(VERIFIER_LIMIT, signal)).then(readExit)),
      ),
    ]);
  }

  /** Asks until all hold. The last question begins after `patience`. */
  async settled(patience = this.settle): Promise<InvariantAnswer[]> {
    const late = abortedAfter(patience);
    for (let isLast = patience === 0; ; isLast = late.aborted) {
      const answers = await this.ask();
      if (isLast || !failureAmong(answers)) return answers;
      await pause(ASK_AGAIN, this.#options.signal);
    }
  }

  record(step: string, after: VerifyLine['after'], answers: readonly InvariantAnswer[]): void {
    for (const answer of answers) this.#options.write({ type: 'verify', step, after, ...answer });
  }

  /** @returns an invariant that does not hold */
  async verify(
    step: string,
    after: VerifyLine['after'],
    patience?: Millis,
  ): Promise<InvariantAnswer | undefined> {
    const answers = await this.settled(patience);
    this.record(step, after, answers);
    return failureAmong(answers);
  }
}

export const failureAmong = (answers: readonly InvariantAnswer[]): InvariantAnswer | undefined =>
  answers.find(({ result }) => result === 'broken') ??
  answers.find(({ result }) => result === 'error');
