/**
 * Runs the user's `--setup` command, which prepares empty servers, for example by creating a
 * replica set or running migrations. The runtime starts it like a server, so that it has a log and
 * never outlives the run. This file also words its errors.
 */

import { abortedAfter, pause, until } from '../../../model/deadline.ts';
import { CrashError, ProgramError, TooLateError } from '../../../model/errors.ts';
import { lastLineInWords, lastLinesIn, showWait } from '../../../model/long-wait.ts';
import { duration } from '../../../model/phrases.ts';
import type { Millis } from '../../../model/time.ts';
import type { StartContext } from '../../kind.ts';
import type { NodePlan } from '../../runtime/plan.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import { READINESS_LIMIT } from './readiness.ts';

/** The name of the setup's process. No server can have it, because of the dot. */
export const SETUP_NAME = 'setup.command';
/** The file in the setup's working folder to which its script writes the exit code. */
export const SETUP_STATUS = 'status';

const RETRY_DELAY: Millis = 500;

/** The exit codes with which a shell says that it could not find or run the program. */
const NOT_RUNNABLE = ['126', '127'];

/**
 * Matches lines that an error message should skip: the frames at the end of a stack trace, and the
 * version of Node.js below them. They say less than the error above them.
 */
const TRACE_LINE = /^\s*$|^\s+\S|^[}\]]$|^Node\.js v/;

/** `exit` is the setup's exit code, or the signal that ended it. */
export const setupFailure = (
  exit: string | number | undefined,
  output: string,
  hint = 'It must end with code 0 once the servers are prepared.',
): ProgramError => {
  const lines = output.trimEnd().split('\n');
  const line = (lines.findLast((candidate) => !TRACE_LINE.test(candidate)) ?? lines.at(-1))
    ?.trim()
    .slice(0, 300);
  const exitInWords = exit ? ` with ${String(exit).startsWith('SIG') ? '' : 'code '}${exit}` : '';
  return new ProgramError(
    `--setup failed${exitInWords}; ${line ? `its last line: ${line}` : 'it printed nothing'}`,
    { hint },
  );
};

/** The error for a setup that still runs when its time is over. It carries the last lines. */
export const setupTimeout = (limit: Millis, output: string): ProgramError =>
  new CrashError(
    `--setup did not finish within ${duration(limit)}; ${lastLineInWords(output)}`,
    lastLinesIn(output),
    'It must prepare the servers and exit, without waiting for input. If it needs longer, raise --setup-timeout.',
  );

/**
 * Runs the setup until it succeeds. A failure is retried for a while, since the servers may not be
 * ready for it yet.
 * @throws ProgramError with the last line of its output
 */
export const runSetup = async (
  runtime: Runtime,
  setup: NodePlan,
  { setupLimit, doing, signal }: Pick<StartContext, 'setupLimit' | 'doing' | 'signal'>,
): Promise<void> => {
  const readOutput = async (): Promise<string> => (await runtime.logs()).get(setup.name) ?? '';
  using _ = showWait(doing, () => 'the setup of the servers to succeed', readOutput);
  const retryDeadline = abortedAfter(READINESS_LIMIT);
  const hasEnded = async (): Promise<true | undefined> =>
    (await runtime.state(setup.name)) === 'exited' || undefined;
  for (;;) {
    await runtime.startNodes([setup], signal);
    await until(setupLimit, 'the end of --setup', hasEnded, signal).catch(async (error) => {
      throw error instanceof TooLateError ? setupTimeout(setupLimit, await readOutput()) : error;
    });
    // A syntax error ends the shell before it writes the file.
    const code = (await runtime.readFile(setup.name, SETUP_STATUS))?.toString().trim();
    if (code === '0') return;
    const isBrokenCommand = code === undefined || NOT_RUNNABLE.includes(code);
    if (isBrokenCommand || retryDeadline.aborted) {
      throw setupFailure(code, await readOutput());
    }
    await pause(RETRY_DELAY, signal);
  }
};
