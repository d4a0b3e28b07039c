/**
 * Notices when the process that waits for this command is ended, as the shell of a cancelled CI job
 * is. The runner signals only that shell, which passes nothing on.
 *
 * A shell that has started the command with `&` also ends before it, and then the command must go
 * on. The two cases differ in what the shell leaves behind: one that ends by itself has seen its
 * last foreground command end, whereas one that is killed leaves every child running.
 */

import { readFileSync } from 'node:fs';
import { isatty } from 'node:tty';
import type { Millis } from '../../model/time.ts';
import { procStat } from '../../servers/runtime/proc-stat.ts';
import { processTable } from '../../servers/runtime/process-table.ts';

const INTERVAL: Millis = 250;

interface Process {
  readonly pid: number;
  readonly start: string;
}

const running = (pid: number): Process[] => {
  const start = processTable.startOf(pid);
  return start === undefined ? [] : [{ pid, start }];
};

const isRunning = ({ pid, start }: Process): boolean => processTable.startOf(pid) === start;

/**
 * The processes above this one, such as `npx` and a shell, with the nearest first. The list ends
 * where the user has detached the command: at another session, as after `setsid`, or at a shell in
 * a terminal that has made it a job of its own. Empty without /proc.
 */
const callers = (): Process[] => {
  const own = procStat(process.pid);
  const above = (pid: number): Process[] => {
    const stat = procStat(pid);
    if (!own || stat?.session !== own.session) return [];
    if (own.hasTerminal && stat.group !== own.group) return [];
    return [...running(pid), ...above(stat.parent)];
  };
  return above(process.ppid);
};

/** Empty unless the process sleeps, since a shell that runs is between two commands. */
const awaitedBy = ({ pid }: Process): Process[] => {
  const isAsleep = (): boolean => procStat(pid)?.state === 'S';
  try {
    if (!isAsleep()) return [];
    const pids = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').match(/\d+/g) ?? [];
    const children = pids.map(Number).flatMap(running);
    return isAsleep() ? children : [];
  } catch {
    return []; // it has just ended
  }
};

/**
 * Whether the command was started in a terminal, and has none of its streams there, as under
 * `nohup`. That program also ignores SIGHUP, but Node.js undoes that before our code runs.
 */
export const OUTLIVES_TERMINAL =
  procStat(process.pid)?.hasTerminal === true && ![0, 1, 2].some((stream) => isatty(stream));

/** Calls `onLost` at most once. It does not keep this process alive. */
export const followCaller = (onLost: () => void): Disposable => {
  const followed = callers().map((caller) => ({ caller, awaited: awaitedBy(caller) }));
  // The end of the terminal also ends `npx`, which is then no reason to stop.
  let hasHungUp = false;
  if (OUTLIVES_TERMINAL) {
    process.on('SIGHUP', () => {
      hasHungUp = true;
    });
  }
  const timer = setInterval(() => {
    for (const [index, entry] of followed.entries()) {
      const awaited = awaitedBy(entry.caller);
      if (isRunning(entry.caller)) {
        if (awaited.length > 0) entry.awaited = awaited;
        continue;
      }
      // The processes further up are no longer above this one.
      followed.length = index;
      if (entry.awaited.length > 0 && entry.awaited.every(isRunning)) {
        clearInterval(timer);
        // A signal that has already arrived is handled first.
        setImmediate(() => hasHungUp || onLost());
      }
      return;
    }
  }, INTERVAL).unref();
  return { [Symbol.dispose]: () => clearInterval(timer) };
};
