/**
 * `redlock-chaos check`, which judges files instead of starting servers. It takes two kinds of
 * input, and tells them apart by content:
 * - A history is judged again as the run judged it.
 * - The logs of any other program are searched for two workers that held one lock at the same time
 *   (see `logs/check-logs.ts`).
 */

import { fstatSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Command } from 'commander';
import { checkHistory } from '../../judge/check-history.ts';
import { combineExitCodes } from '../../judge/verdict/exit-code.ts';
import { withArchivesOpened } from '../../logs/files/archives.ts';
import { type LogFile, logFiles, STANDARD_INPUT } from '../../logs/files/log-files.ts';
import type { AskedOptions } from '../../logs/reading/asked-options.ts';
import { timeZone } from '../../logs/time/time-zone.ts';
import { UsageError } from '../../model/errors.ts';
import { NOTHING_VIOLATED } from '../../model/expectation.ts';
import { HARMS } from '../../model/harm.ts';
import { parseTime } from '../../model/length-of-time.ts';
import { lengthOfTime, offering, RUN_FOLDERS, repeated } from '../../model/options/parsers.ts';
import { OPTIONS } from '../../model/options/table.ts';
import { orUndefined } from '../../model/or-undefined.ts';
import { parseExpect } from '../../model/parse-expect.ts';
import { parsePeriod } from '../../model/period.ts';
import { type Millis, millisToNanos, type Nanos } from '../../model/time.ts';
import { harmBesideVerdict } from '../../report/outcome/verdict-in-words.ts';
import { readLogSources } from '../configuration/read-configuration.ts';
import type { HelpPage } from '../help/help-page.ts';
import { optionsNamed } from '../help/options-of-table.ts';
import { withHelpPage } from '../help/with-help-page.ts';
import { logFlagOf } from '../logs/command-with.ts';
import {
  clearReportFiles,
  type RequestedReport,
  requestedReports,
  writeReports,
} from '../output/asked-reports.ts';
import { reportOf } from '../output/terminal.ts';
import { judgedRun } from '../stored-runs/judged-run.ts';
import { checkLastIsFinished, onlyLastRun } from '../stored-runs/last-command.ts';

interface LogFlags extends AskedOptions {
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

const historyFileOrPath = (path: string): string => {
  const history = join(path, 'history.jsonl');
  return path !== STANDARD_INPUT && orUndefined(() => statSync(history))?.isFile() ? history : path;
};

const TERMINAL = 'terminal';
const STDIN_DESCRIPTOR = 0;

/** As with `run`, the terminal report is added unless another one goes to standard output. */
const prepareReports = async ({
  json,
  report = [],
}: CheckFlags): Promise<readonly RequestedReport[]> => {
  const reportSpecs = [...(json ? ['json'] : []), ...report];
  // `name=file` goes to that file, and a bare name goes to standard output.
  const hasPrintedReport = reportSpecs.some((spec) => !spec.includes('='));
  const reports = await requestedReports(
    hasPrintedReport ? reportSpecs : [TERMINAL, ...reportSpecs],
  );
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
  const requested = await prepareReports(flags);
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
  // The usual terminal report is replaced by one that shows the history's path as the user typed
  // it.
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
  const harm = harmBesideVerdict(result) ?? 'none';
  return combineExitCodes([judged.exitCode, HARMS[harm].exitCode, ...writeFailureCodes]);
};

/** Judges the files and writes the reports. Resolves to the exit code. */
export const check = async (paths: readonly string[], flags: CheckFlags): Promise<number> => {
  const files = await withArchivesOpened(logFiles(paths.map(historyFileOrPath), process.stdin));
  const [first] = files;
  if (first && (await isHistory(first))) {
    if (files.length > 1) {
      throw new UsageError(`${first.name} is the history of a run`, { hint: 'Judge it alone.' });
    }
    return await judgeAgain(paths[0] ?? '', first, flags);
  }
  const { expect, report: _report, json: _json, ttl, ...options } = flags;
  // Every other command would otherwise load this code and its parsers.
  const { checkLogs } = await import('../logs/check-logs.ts');
  return await checkLogs(files, {
    ...options,
    ...(ttl !== undefined && { ttl: millisToNanos(ttl) }),
    expectation: expect === undefined ? NOTHING_VIOLATED : parseExpect(expect),
    // The lock messages of the user's own programs, from the configuration file.
    sources: readLogSources(),
    reports: await prepareReports(flags),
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
      hint: 'To judge it, run `npx redlock-chaos check -`. Otherwise name the folder of a run.',
    });
  }
  checkLastIsFinished();
  return onlyLastRun();
};

/**
 * Whether the descriptor is a pipe, socket or file, as opposed to a terminal, /dev/null or a closed
 * one.
 */
const isPiped = (descriptor: number): boolean => {
  const input = orUndefined(() => fstatSync(descriptor));
  return input !== undefined && (input.isFIFO() || input.isSocket() || input.isFile());
};

const HELP: HelpPage = {
  summary: 'Search logs for two workers that held a lock or ran a job at once.',
  description: [
    'Search the logs of any program for two workers that held the same lock, or ran the same job, at the same time. This starts no servers, so you can use it on the logs of an incident. Plain messages such as `acquired lock orders` need no options, and neither do the logs of known programs such as Sidekiq and Patroni.',
    "If you name the folder of a run instead, that run's history is judged again.",
  ],
  examples: [
    {
      purpose: 'Name the messages with which a job begins and ends:',
      lines: ['check billing.log shipping.log', "--enter 'BEGIN job {key}' --exit 'END job {key}'"],
    },
  ],
  groups: [
    {
      title: 'How to read the logs',
      introduction:
        "A message is a template such as `'BEGIN job {key}'`, a field such as `event=acquired`, or a regular expression.",
      options: [
        ...optionsNamed('enter', 'exit'),
        {
          flags: '--holds <message>',
          description:
            'Take this message, such as a heartbeat, to mean that a worker still has the lock.',
          parse: repeated,
          repeats: true,
        },
        {
          flags: '--who <field>',
          description: 'Read the name of the worker from this field, or with this pattern.',
        },
        {
          flags: '--key <field>',
          description:
            'Read the name of the lock or the job from this field, or with this pattern.',
        },
        {
          flags: '--source <name>',
          description: 'Judge only the lines of this program, such as `Patroni` or `Sidekiq`.',
        },
        {
          flags: '--clock-error <time>',
          description:
            'Allow for clocks that differ by this much. Give `0` for the logs of one machine.',
          byDefault: '`50ms`',
          parse: (text) => millisToNanos(parseTime('--clock-error', text, { least: 0 })),
        },
        {
          flags: '--zone <name>',
          description: 'Use this time zone for times that have none, such as `Europe/Berlin`.',
          parse: timeZone,
        },
      ],
    },
    {
      title: 'What to look for',
      options: [
        {
          flags: '--once-per <period>',
          description: 'Also report a job that ran twice in one period of this length.',
          parse: parsePeriod,
        },
        {
          ...OPTIONS.permits,
          description: 'Allow this many holders at once, as a semaphore does.',
        },
        {
          flags: '--ttl <time>',
          description:
            'State how long a lease lasts, so that the report can recognise an expired one.',
          parse: lengthOfTime('--ttl', { bareUnit: 'ms' }),
        },
        OPTIONS.expect,
      ],
    },
    { title: 'Output', options: optionsNamed('report', 'verbose', 'json') },
  ],
};

export const addCheckCommand = (program: Command): void => {
  withHelpPage(program.command('check'), HELP)
    .argument(
      '[logs...]',
      'Name log files, a folder of them, the folder of a run, or `-` for standard input. Without an argument, the last run is judged again.',
      offering([RUN_FOLDERS], repeated),
    )
    .action(async (paths: readonly string[], flags: CheckFlags) => {
      process.exitCode = await check(paths.length > 0 ? paths : [lastHistory()], flags);
    });
};
