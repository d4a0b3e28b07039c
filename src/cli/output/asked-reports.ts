/**
 * Handles `--report name[=file]` for all commands. It resolves the names of built-in formats and of
 * users' modules, checks the target files before the runs start, and writes the reports afterwards.
 */
import {
  appendFileSync,
  createReadStream,
  existsSync,
  lstatSync,
  rmSync,
  statSync,
  truncateSync,
} from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { EXIT, messageOf, UsageError, unwritable } from '../../model/errors.ts';
import { isModule } from '../../model/options/parsers.ts';
import { makeOutputFolder } from '../../model/runs-folder.ts';
import { checkReadable } from '../../model/user-file.ts';
import type { RunResult } from '../../model/verdict.ts';
import { REPORTS } from '../../report/catalogue.ts';
import type { Report, Reported, Runs } from '../../report/report.ts';
import { escapeText } from '../../report/text/escape.ts';
import { packageVersion } from '../../servers/runtime/package-root.ts';
import { importFile } from '../../testbed/drivers/module-driver.ts';
import { commandMask } from '../../testbed/privacy/command-mask.ts';
import { terminalOptions } from './terminal.ts';

const NAMES = Object.keys(REPORTS).join(', ');

export interface RequestedReport {
  readonly name: string;
  /** The file to write. If absent, the report goes to standard output. */
  readonly file?: string;
  readonly render: Report;
}

const EXAMPLE = 'Such as --report json=runs.json.';

export const reportNamed = async (name: string): Promise<Report> => {
  const builtIn = Object.hasOwn(REPORTS, name) ? REPORTS[name] : undefined;
  if (builtIn) return builtIn();
  if (!isModule(name)) {
    throw new UsageError(`--report ${name}: there is no such report`, {
      hint: `One of: ${NAMES}; or a module of your own: ./report.mjs.`,
    });
  }
  const file = resolve(name);
  if (!existsSync(file)) throw new UsageError(`--report ${name}: there is no such file`);
  checkReadable(name);
  const { default: render } = await importFile(file);
  if (typeof render !== 'function') {
    throw new UsageError(`${file}: its default export is not a function`, {
      hint: 'export default ({ runs }) => `${runs.length} runs`;',
    });
  }
  return render as Report;
};

/**
 * Parses the values of `--report`. `junit=out/junit.xml` goes to that file, and `junit` alone is
 * printed.
 */
export const requestedReports = async (specs: readonly string[]): Promise<RequestedReport[]> => {
  const reports: RequestedReport[] = [];
  for (const spec of specs) {
    const equalsIndex = spec.indexOf('=');
    const name = equalsIndex === -1 ? spec : spec.slice(0, equalsIndex);
    const file = equalsIndex === -1 ? undefined : spec.slice(equalsIndex + 1);
    if (name === '' || file === '') {
      throw new UsageError(`--report ${spec}: not name=file`, { hint: EXAMPLE });
    }
    if (
      file !== undefined &&
      reports.some((other) => other.file !== undefined && resolve(other.file) === resolve(file))
    ) {
      throw new UsageError(`--report ${spec}: another report goes to that file`, {
        hint: 'Give each a file of its own.',
      });
    }
    reports.push({ name, render: await reportNamed(name), ...(file !== undefined && { file }) });
  }
  const printed = reports.filter(({ file }) => file === undefined);
  if (printed.length > 1 && printed.some(({ name }) => name === 'json')) {
    throw new UsageError('a JSON document is printed alone', {
      hint: `Give the other reports files. ${EXAMPLE}`,
    });
  }
  return reports;
};

/**
 * Checks that every file can be written, because a run may take hours. Removes old reports, so that
 * nobody mistakes them for new ones. Links such as /dev/stderr stay.
 */
export const clearReportFiles = (reports: readonly RequestedReport[]): void => {
  for (const { name, file } of reports) {
    if (file === undefined) continue;
    try {
      makeOutputFolder(dirname(file));
      appendFileSync(file, '');
      if (lstatSync(file).isFile()) rmSync(file);
    } catch (cause) {
      throw unwritable(`--report ${name}=${file}`, cause);
    }
  }
};

/** The stream is empty if the history is gone, or could not be stored. */
export async function* historyIn({ folder }: RunResult): AsyncGenerator<Uint8Array> {
  const file = join(folder, 'history.jsonl');
  if (existsSync(file)) yield* createReadStream(file);
}

/** How to render a report that goes to a file. */
const FILE_DISPLAY = { width: 100, color: false, unicode: true, verbose: true };

const print = (text: string): Promise<void> =>
  new Promise((done) => {
    process.stdout.write(text, () => done());
  });

/**
 * Turns a report's result into chunks of text. It is checked, because a user's module may return
 * anything.
 */
const chunksOf = (
  text: string | AsyncIterable<string>,
): Iterable<string> | AsyncIterable<string> => {
  if (typeof text === 'string') return [text];
  if (typeof text?.[Symbol.asyncIterator] === 'function') return text;
  throw new Error('it returned no text');
};

/** Leaves the file as it was if the text cannot be written to its end, as on a full disk. */
const appendWhole = async (file: string, chunks: ReturnType<typeof chunksOf>): Promise<void> => {
  const before = statSync(file, { throwIfNoEntry: false });
  try {
    await writeFile(file, chunks, { flag: 'a' });
  } catch (error) {
    if (!before) rmSync(file, { force: true });
    else if (before.isFile()) truncateSync(file, before.size);
    throw error;
  }
};

/**
 * Prints each report, or appends it to its file. To replace the files, call `clearReportFiles`
 * first. If one fails, the others are still written. Resolves to the exit codes of the failures,
 * which are already reported.
 */
export const writeReports = async (
  reports: readonly RequestedReport[],
  runs: Omit<Runs, 'version'>,
  {
    verbose = false,
    historyOf = historyIn,
  }: { readonly verbose?: boolean; readonly historyOf?: Reported['historyOf'] } = {},
): Promise<number[]> => {
  const codes: number[] = [];
  for (const { name, file, render } of reports) {
    const display = {
      repository: process.env['GITHUB_WORKSPACE'],
      ...(file === undefined ? { ...terminalOptions(), verbose } : FILE_DISPLAY),
      cwd: process.cwd(),
    };
    const reported: Reported = {
      ...commandMask.data(runs),
      version: packageVersion(),
      historyOf: (run) => commandMask.history(historyOf(run)),
      display,
    };
    try {
      const chunks = chunksOf(await render(reported));
      if (file !== undefined) {
        await appendWhole(file, chunks);
      } else {
        for await (const chunk of chunks) await print(chunk);
      }
    } catch (error) {
      const where = file === undefined ? name : `${name}=${file}`;
      process.stderr.write(
        `redlock-chaos: --report ${escapeText(`${where}: ${messageOf(error)}`)}\n`,
      );
      codes.push(EXIT.infrastructure);
    }
  }
  return codes;
};

/**
 * Writes the summary that GitHub shows for a job. A failure is reported, but does not change the
 * exit code. With `--shard`, only `merge` writes it.
 */
export const writeJobSummary = async (commandRuns: Omit<Runs, 'version'>): Promise<void> => {
  const file = process.env['GITHUB_STEP_SUMMARY'];
  if (file && !commandRuns.shard) {
    await writeReports(
      [{ name: 'markdown', file, render: await reportNamed('markdown') }],
      commandRuns,
    );
  }
};
