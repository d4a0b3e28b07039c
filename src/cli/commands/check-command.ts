/**
 * `redlock-chaos check`, which judges files instead of starting servers. It takes two kinds of
 * input, and tells them apart by content:
 * - A history, the event file that one of our runs wrote. It is judged again as the run judged it.
 * - The logs of any other program. They are searched for two workers that held one lock at the same
 *   time (see `logs/check-logs.ts`).
 */
import { fstatSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Command } from 'commander';
import { checkHistory } from '../../judge/check-history.ts';
import { combineExitCodes } from '../../judge/verdict/exit-code.ts';
import { type LogFile, logFiles, STANDARD_INPUT } from '../../logs/files/log-files.ts';
import type { AskedRoles } from '../../logs/reading/asked-roles.ts';
import { timeZone } from '../../logs/time/time-zone.ts';
import { UsageError } from '../../model/errors.ts';
import { NOTHING_VIOLATED } from '../../model/expectation.ts';
import { parseExpect } from '../../model/parse-expect.ts';
import { parsePeriod } from '../../model/period.ts';
import { type Millis, millisToNanos, type Nanos } from '../../model/time.ts';
import { readLogSources } from '../configuration/read-configuration.ts';
import { checkLogs } from '../logs/check-logs.ts';
import { logFlagOf } from '../logs/command-with.ts';
import {
  anyText,
  clockError,
  EXPECTED,
  lengthOfTime,
  offering,
  RUN_FOLDERS,
  repeated,
  wholeNumber,
} from '../options.ts';
import {
  clearReportFiles,
  REPORT,
  REPORT_NAMES,
  type RequestedReport,
  requestedReports,
  writeReports,
} from '../output/asked-reports.ts';
import { reportOf, VERBOSE } from '../output/terminal.ts';
import { judgedRun } from '../stored-runs/judged-run.ts';
import { onlyLastRun } from '../stored-runs/last-command.ts';

interface LogFlags extends AskedRoles {
  readonly clockError?: Nanos;
  readonly source?: string;
  readonly zone?: string;
  readonly oncePer?: ReturnType<typeof parsePeriod>;
  readonly permits?: number;
  readonly ttl?: Millis;
}

interface CheckFlags extends LogFlags {
  readonly expect?: string;
  readonly report?: readonly string[];
  readonly json?: true;
  readonly verbose?: true;
}

/** Options that say how to read logs of other programs. */
const LOG_OPTIONS = [
  'who',
  'key',
  'enter',
  'exit',
  'holds',
  'source',
  'clockError',
  'zone',
  'oncePer',
  'permits',
  'ttl',
] as const satisfies readonly (keyof LogFlags)[];

/**
 * How many bytes are read to recognise a history. One line is not enough, because the first may be
 * broken.
 */
const HEAD_BYTES = 64 << 10;

/**
 * Each line of a history is a JSON event that begins with `writer` and has `incarnation` or `seq`.
 */
const isHistory = async (source: LogFile): Promise<boolean> => {
  let head = '';
  for await (const chunk of source.open()) {
    head += Buffer.from(chunk).toString('latin1', 0, HEAD_BYTES);
    if (head.length >= HEAD_BYTES) break;
  }
  return /^\s*\{\s*"writer":\s*"[^"\n]*",.*"(?:incarnation|seq)":/m.test(head);
};

/**
 * If the path is a run's folder, returns the history file in it. Any other path is returned
 * unchanged.
 */
const historyIn = (path: string): string => {
  try {
    return path !== STANDARD_INPUT && statSync(join(path, 'history.jsonl')).isFile()
      ? join(path, 'history.jsonl')
      : path;
  } catch {
    return path;
  }
};

const TERMINAL = 'terminal';
const STDIN_DESCRIPTOR = 0;

/**
 * The reports to write. As with `run`, the terminal report is added unless another one goes to
 * standard output.
 */
const reportsFor = async ({
  json,
  report = [],
}: CheckFlags): Promise<readonly RequestedReport[]> => {
  const requests = [...(json ? ['json'] : []), ...report];
  // `name=file` goes to that file, and a bare name goes to standard output.
  const hasPrintedReport = requests.some((request) => !request.includes('='));
  const reports = await requestedReports(hasPrintedReport ? requests : [TERMINAL, ...requests]);
  clearReportFiles(reports);
  return reports;
};

/** Prints the verdict on one history. Resolves to the exit code. */
const judgeAgain = async (path: string, source: LogFile, flags: CheckFlags): Promise<number> => {
  const option = LOG_OPTIONS.find((name) => flags[name] !== undefined);
  if (option !== undefined) {
    throw new UsageError(
      `${logFlagOf(option)} is for logs of other programs, and ${path} is the history of a run`,
    );
  }
  const requested = await reportsFor(flags);
  const judged = await checkHistory(
    source.open(),
    flags.expect === undefined ? undefined : parseExpect(flags.expect),
  );
  const isStandardInput = path === STANDARD_INPUT;
  const result = judgedRun(judged, isStandardInput ? undefined : path);
  const renderForTerminal = async (): Promise<string> => {
    const history = isStandardInput ? 'standard input' : path;
    return `${await reportOf(result, source.open(), { history, verbose: flags.verbose })}\n`;
  };
  // The usual terminal report is replaced by one that names the history as the user gave it.
  const reports = requested.map((report) =>
    report.name === TERMINAL && report.file === undefined
      ? { ...report, render: renderForTerminal }
      : report,
  );
  const writeFailureCodes = await writeReports(
    reports,
    { runs: [result], skipped: [] },
    { ...flags, historyOf: source.open },
  );
  return combineExitCodes([judged.exitCode, ...writeFailureCodes]);
};

/** Judges the files and writes the reports. Resolves to the exit code. */
export const check = async (paths: readonly string[], flags: CheckFlags): Promise<number> => {
  const files = logFiles(paths.map(historyIn), process.stdin);
  const [first] = files;
  if (first && (await isHistory(first))) {
    if (files.length > 1) {
      throw new UsageError(`${first.name} is the history of a run`, { hint: 'Judge it alone.' });
    }
    return await judgeAgain(paths[0] ?? '', first, flags);
  }
  // `--report` and `--json` are passed on as `reports`.
  const { expect, report: _report, json: _json, ttl, ...options } = flags;
  return await checkLogs(files, {
    ...options,
    ...(ttl !== undefined && { ttl: millisToNanos(ttl) }),
    expectation: expect === undefined ? NOTHING_VIOLATED : parseExpect(expect),
    // The lock messages of the user's own programs, from the configuration file.
    sources: readLogSources(),
    reports: await reportsFor(flags),
    words: process.argv.slice(2),
  });
};

/**
 * The folder of the last run, which is the default input.
 * @throws UsageError if standard input is piped: a user who forgot the `-` would get the verdict on
 *   another history
 */
const lastHistory = (): string => {
  if (isPiped(STDIN_DESCRIPTOR)) {
    throw new UsageError('check: standard input is piped', {
      hint: 'To judge it: `redlock-chaos check -`. Else name the folder of a run.',
    });
  }
  return onlyLastRun();
};

/**
 * Whether the descriptor is a pipe, socket or file, as opposed to a terminal, /dev/null or a closed
 * one.
 */
const isPiped = (descriptor: number): boolean => {
  try {
    const input = fstatSync(descriptor);
    return input.isFIFO() || input.isSocket() || input.isFile();
  } catch {
    return false;
  }
};

export const addCheckCommand = (program: Command): void => {
  program
    .command('check')
    .description('Judge logs: was somebody else inside? Or judge a run again, from its history')
    .argument(
      '[logs...]',
      'logs of any program, a folder of them, a run folder, or - for standard input; default: the run of the last command',
      offering([RUN_FOLDERS], repeated),
    )
    .option('--who <field>', 'the field that names the worker, or a pattern for it')
    .option('--key <field>', 'the field that names the lock, or a pattern for it')
    .option(
      '--enter <what>',
      "the message that a worker got the lock: 'BEGIN job {key}', or event=acquired; may be repeated",
      repeated,
    )
    .option('--exit <what>', 'the message that it gave it back; may be repeated', repeated)
    .option(
      '--holds <what>',
      'the message that it still has it, such as a heartbeat; may be repeated',
      repeated,
    )
    .option('--source <name>', 'judge only the lines of this program, such as Patroni or Sidekiq')
    .option(
      '--clock-error <time>',
      'by how much the clocks behind the logs may differ; 0ms: one machine (50ms)',
      clockError,
    )
    .option(
      '--zone <name>',
      'the time zone of times that name none, such as Europe/Berlin',
      timeZone,
    )
    .option(
      '--once-per <period>',
      'also find work that was done twice in one 1m, 1h or 1d',
      parsePeriod,
    )
    .option('--permits <count>', 'how many may be inside at once (1)', wholeNumber('--permits'))
    .option('--ttl <time>', 'how long a lease lasts, such as 30s', lengthOfTime('--ttl'))
    .option(
      '--expect <what>',
      'holds, violated[:check[:class]], unavailable or any',
      offering(EXPECTED, anyText),
    )
    .option('--report <name[=file]>', REPORT, offering(REPORT_NAMES, repeated))
    .option('--verbose', VERBOSE)
    .option('--json', 'print one JSON document in place of the report, as `run --json` does')
    .action(async (paths: readonly string[], flags: CheckFlags) => {
      process.exitCode = await check(paths.length > 0 ? paths : [lastHistory()], flags);
    });
};
