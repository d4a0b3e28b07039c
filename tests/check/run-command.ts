/** Runs a command of the check, and collects its output, wall time and CPU time. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { stripVTControlCharacters } from 'node:util';
import type { Millis } from '../../src/model/time.ts';
import { kill } from '../../src/servers/runtime/process-table.ts';
import { elapsed } from './output.ts';

export interface CommandResult {
  readonly ok: boolean;
  readonly output: string;
  readonly wall: Millis;
  /** Of the command and of all processes that it waited for. */
  readonly cpu: Millis;
}

/** Ends a command that hangs. A busy machine stays far below it. */
const LIMIT: Millis = 25 * 60_000;

/** Runs its arguments, and writes their CPU time to descriptor 3. */
const TIMED = ['bash', '-c', '"$@" 3>&-; status=$?; LC_ALL=C; times >&3; exit $status', 'timed'];

/** `times` prints `1m2.345s 0m0.120s` for the shell, and again for its children. */
const sumOfTimes = (times: string): Millis =>
  [...times.matchAll(/(\d+)m([\d.]+)s/g)].reduce(
    (sum, [, minutes, seconds]) => sum + (Number(minutes) * 60 + Number(seconds)) * 1_000,
    0,
  );

const running = new Set<ChildProcess>();
const killGroup = ({ pid }: ChildProcess): void => void (pid !== undefined && kill(-pid));

let isStopped = false;
const never = new Promise<never>(() => {});

/** Kills all commands. From then on, `runCommand` starts nothing and never resolves. */
export const stopCommands = async (): Promise<void> => {
  isStopped = true;
  const closed = [...running].map((child) => once(child, 'close'));
  for (const child of running) killGroup(child);
  await Promise.all(closed);
};

/** `under`: a program that replaces itself with the command, such as `setpriv`. */
export const runCommand = async (
  words: readonly string[],
  env: Readonly<Record<string, string>> = {},
  under: readonly string[] = [],
): Promise<CommandResult> => {
  if (isStopped) return never;
  const [program = '', ...rest] = [...under, ...TIMED, ...words];
  const began = elapsed();
  const child = spawn(program, rest, {
    env: { ...process.env, ...env },
    stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
    detached: true,
  });
  running.add(child);
  let output = '';
  let times = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream?.on('data', (chunk) => {
      output += String(chunk);
    });
  }
  child.stdio[3]?.on('data', (chunk) => {
    times += String(chunk);
  });
  const limit = setTimeout(() => {
    output += `\nkilled after ${LIMIT / 60_000} minutes`;
    killGroup(child);
  }, LIMIT);
  const [code] = await once(child, 'close').catch((error: unknown) => {
    output += String(error);
    return [];
  });
  clearTimeout(limit);
  running.delete(child);
  if (isStopped) return never;
  return {
    ok: code === 0,
    output: stripVTControlCharacters(output),
    wall: elapsed() - began,
    cpu: sumOfTimes(times),
  };
};

export const lastLineOf = ({ output }: CommandResult): string =>
  output.trimEnd().split('\n').at(-1) ?? '';
