/**
 * Implements `run --watch`: runs the command again whenever a file of the lock changes. Each round
 * is a child process. A change or a key interrupts the current round: Enter runs everything again,
 * and `q` quits.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { relative } from 'node:path';
import { isBreakdown } from '../../judge/verdict/exit-code.ts';
import { EXIT, InterruptedError, messageOf, UsageError } from '../../model/errors.ts';
import { programOf } from '../../servers/runtime/package-root.ts';
import { say } from '../output/output.ts';
import { openPage, WATCHED_ROUND, withPage } from '../output/page.ts';
import type { RunFlags } from '../run-flags.ts';
import { readLastCommand } from '../stored-runs/last-command.ts';
import { type NextRound, nextScope, type RerunScope } from './next-scope.ts';
import { filesToWatch, isConfiguration, watchFiles } from './watched-files.ts';

/** What should happen next: rerun because a file `changed`, rerun `all`, or `end` the watch. */
type Order = 'changed' | 'all' | 'end';
/** A later order in this list overrides an earlier one. */
const BY_PRIORITY: readonly Order[] = ['changed', 'all', 'end'];

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
type Signal = (typeof SIGNALS)[number];

interface WatchedCommand {
  /** The options, including those of the configuration file. */
  readonly flags: Partial<RunFlags>;
  /** The program of a custom lock. */
  readonly command: readonly string[];
  /** The arguments after `run` as they were typed, without `--watch`. */
  readonly typed: readonly string[];
  /**
   * The options that are not stored with a command, and so must be passed to `--last-failed` again.
   */
  readonly unstored: Pick<RunFlags, 'env' | 'ownRedis' | 'yes'>;
}

const CTRL_C = '\u0003';
const KEYS: Readonly<Record<string, Order>> = {
  q: 'end',
  [CTRL_C]: 'end',
  '\r': 'all',
  '\n': 'all',
};

/** A variable of our own environment is passed by its name alone. */
const unstoredWords = ({ env = {}, ownRedis, yes }: WatchedCommand['unstored']): string[] => [
  ...Object.entries(env).flatMap(([name, value]) => [
    '--env',
    process.env[name] === value ? name : `${name}=${value}`,
  ]),
  ...(ownRedis ? ['--own-redis', ownRedis.join(',')] : []),
  ...(yes ? ['--yes'] : []),
];

interface Round {
  readonly process: ChildProcess;
  readonly exitCode: Promise<number>;
}

/** The exit code for a round that a signal ended before it could set its own. */
const exitCodeOf = (signal: NodeJS.Signals | null): number => {
  const known = SIGNALS.find((candidate) => candidate === signal);
  return known ? new InterruptedError(known).exitCode : EXIT.infrastructure;
};

/** Each round is a process of its own, so that a module of the user is loaded anew. */
const startRound = (scope: RerunScope, { typed, unstored }: WatchedCommand): Round => {
  const file = programOf('bin/redlock-chaos');
  const words = scope === 'all' ? typed : ['--last-failed', ...unstoredWords(unstored)];
  const child = spawn(process.execPath, [file, 'run', ...words], {
    stdio: ['ignore', 'inherit', 'inherit'],
    // The variable tells the child not to open the HTML report, which is opened here, and only
    // once.
    env: { ...process.env, [WATCHED_ROUND]: '1' },
  });
  const exitCode = new Promise<number>((resolve, reject) => {
    child.once('error', reject);
    child.once('close', (code, signal) => resolve(code ?? exitCodeOf(signal)));
  });
  return { process: child, exitCode };
};

/**
 * Chooses the next round. After failures, only the failed runs are repeated, and once they pass,
 * everything is run without waiting. The child has stored its runs as the last command, so they are
 * read from there.
 */
const afterRound = (scope: RerunScope, exitCode: number): NextRound =>
  nextScope({ scope, exitCode, runs: isBreakdown(exitCode) ? [] : readLastCommand().runs });

/** Holds the pending order with the highest priority until it is taken. */
class Orders {
  #order: Order | undefined;
  #notify = (): void => {};
  /** The signal to send to the current round when it is interrupted. */
  signal: Signal = 'SIGINT';

  readonly add = (order: Order): void => {
    if (
      this.#order === undefined ||
      BY_PRIORITY.indexOf(order) > BY_PRIORITY.indexOf(this.#order)
    ) {
      this.#order = order;
    }
    this.#notify();
  };

  get isEmpty(): boolean {
    return this.#order === undefined;
  }

  arrived(): Promise<void> {
    return new Promise((resolve) => {
      this.#notify = resolve;
      if (!this.isEmpty) resolve();
    });
  }

  take(): Order | undefined {
    const order = this.#order;
    this.#order = undefined;
    return order;
  }
}

/**
 * Resolves to the exit code of the last round.
 * @throws UsageError without a terminal, or if there is nothing to watch
 */
export const watchRuns = async (watched: WatchedCommand): Promise<number> => {
  const { stdin } = process;
  if ((watched.flags.keep ?? 'never') !== 'never') {
    throw new UsageError('--keep would leave the servers of every round of --watch running', {
      hint: 'Leave out one of them.',
    });
  }
  if (!stdin.isTTY) {
    throw new UsageError('--watch needs a terminal', {
      hint: 'Without --watch, the command runs once.',
    });
  }
  const files = filesToWatch(watched.flags, watched.command, process.cwd());
  if (files.named.length === 0 && files.folders.length === 0) {
    throw new UsageError('--watch: there is no file to watch', {
      hint: 'Name a program of your own, as in: --on single -- python worker.py.',
    });
  }
  const orders = new Orders();
  const onChange = (changed: readonly string[]): void => {
    say(`${relative('.', changed[0] ?? '')} has changed.`);
    // A changed configuration needs a full round, because `--last-failed` would reuse the old
    // options.
    orders.add(changed.some(isConfiguration) ? 'all' : 'changed');
  };
  const onKey = (key: Buffer): void => {
    const order = KEYS[String(key)];
    if (order) orders.add(order);
  };
  const onSignal = (signal: Signal): void => {
    orders.signal = signal;
    orders.add('end');
  };
  await using _ = watchFiles(files, onChange, (error) =>
    say(`Changes are not seen any more: ${messageOf(error)}. Enter runs again.`),
  );
  stdin.setRawMode(true);
  stdin.on('data', onKey);
  for (const signal of SIGNALS) process.on(signal, onSignal);
  try {
    return await runRounds(watched, orders);
  } finally {
    for (const signal of SIGNALS) process.off(signal, onSignal);
    stdin.setRawMode(false);
    stdin.pause();
  }
};

/** Runs one round until it ends, or until an order interrupts it. */
const runRound = async (
  scope: RerunScope,
  watched: WatchedCommand,
  orders: Orders,
): Promise<{ readonly exitCode: number; readonly isInterrupted: boolean }> => {
  const round = startRound(scope, watched);
  await Promise.race([orders.arrived(), round.exitCode]);
  const isInterrupted = !orders.isEmpty;
  // If the round went on, some of its processes would run the old lock, and others the new one.
  if (isInterrupted) round.process.kill(orders.signal);
  return { exitCode: await round.exitCode, isInterrupted };
};

const waitForNextRound = async ({ atOnce }: NextRound, orders: Orders): Promise<void> => {
  say(atOnce ? 'Now all of it:' : 'Waiting for a change. Enter runs all again, q ends.');
  if (!atOnce) await orders.arrived();
};

const runRounds = async (watched: WatchedCommand, orders: Orders): Promise<number> => {
  let scope: RerunScope = 'all';
  let mustOpenPage = watched.flags.open === true;
  for (;;) {
    const { exitCode, isInterrupted } = await runRound(scope, watched, orders);
    if (mustOpenPage && !isInterrupted && !isBreakdown(exitCode)) {
      // `--open` implies an HTML report, even if `--report` names none.
      const reportsWithHtml = withPage(watched.flags.report ?? [], mustOpenPage);
      await openPage(reportsWithHtml, say);
      mustOpenPage = false;
    }
    if (!isInterrupted) {
      const next = afterRound(scope, exitCode);
      scope = next.scope;
      await waitForNextRound(next, orders);
      if (next.atOnce) continue;
    }
    const order = orders.take();
    if (order === 'end') return exitCode;
    if (order === 'all') scope = 'all';
  }
};
