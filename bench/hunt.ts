/**
 * Measures the drawn schedules of `hunt` with the built command, on local processes.
 * `node bench/hunt.ts PART [LOCK...]`, where PART is
 * - `speed`: schedules a minute, with four at once;
 * - `finds`: runs until a broken lock is found, with three seeds, and the story that the first is
 *   shrunk to;
 * - `sound`: 20 minutes on each correct lock.
 */
import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { json } from 'node:stream/consumers';
import { BIN } from '../src/cli/command.fixture.ts';
import { BROKEN_REDLOCKS } from '../src/locks/built-in/redis/broken-redlocks.ts';
import { isModule } from '../src/model/options/parsers.ts';
import { clockFrom, nanosToMillis, newOrigin } from '../src/model/time.ts';

interface Hunted {
  readonly runs: number;
  readonly judged: number;
  readonly unconfirmed: number;
  readonly finds: readonly {
    readonly cause: string;
    readonly steps: number;
    readonly count: number;
    readonly runs: number;
  }[];
  readonly seconds: number;
}

/** `until`: a line of progress at which the hunt is interrupted. */
const hunt = async (lock: string, options: readonly string[], until?: RegExp): Promise<Hunted> => {
  const cwd = mkdtempSync(join(tmpdir(), 'redlock-chaos-bench-'));
  const clock = clockFrom(newOrigin());
  try {
    // Libraries also stand still without timeouts. Here they are hunted for violations.
    const chosen = isModule(lock)
      ? ['--lock', resolve(lock), '--ignore', 'standstill,leftover-key']
      : ['--lock', lock];
    const env = { ...process.env, REDLOCK_CHAOS_PROGRESS: 'steps' };
    const child = spawn(
      process.execPath,
      [BIN, 'hunt', ...chosen, '--only', 'drawn', '--infra', 'local', '--json', ...options],
      {
        cwd,
        env,
      },
    );
    createInterface(child.stderr).on(
      'line',
      (line) => until?.test(line) && !child.killed && child.kill('SIGINT'),
    );
    return {
      ...((await json(child.stdout)) as Hunted),
      seconds: Math.round(nanosToMillis(clock.now()) / 1_000),
    };
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
};

const speed = async (
  locks: readonly string[] = ['single', 'redlock', 'sentinel'],
): Promise<void> => {
  for (const lock of locks) {
    const { runs, judged } = await hunt(lock, ['--seed', 'speed', '--for', '1m', '--jobs', '4']);
    console.log(`${lock}: ${runs} schedules a minute, ${judged} judged`);
  }
};

const finds = async (
  locks: readonly string[] = BROKEN_REDLOCKS.map(({ name }) => name),
): Promise<void> => {
  for (const lock of locks) {
    for (const seed of ['1', '2', '3']) {
      const isShrunk = seed === '1';
      const {
        runs,
        seconds,
        finds: all,
      } = await hunt(lock, ['--seed', seed], isShrunk ? /wrote / : /shrinking/);
      const found = all.map((find) =>
        isShrunk ? `${find.cause}, ${find.steps} steps, ${find.count} of ${find.runs}` : find.cause,
      );
      console.log(
        `${lock}, seed ${seed}: ${runs} runs, ${seconds} s: ${found.join('; ') || 'not found'}`,
      );
    }
  }
};

const sound = async (
  locks: readonly string[] = ['redlock', 'etcd', 'zookeeper'],
): Promise<void> => {
  for (const lock of locks) {
    console.log(lock, JSON.stringify(await hunt(lock, ['--for', '20m', '--jobs', '2'])));
  }
};

const [name = '', ...locks] = process.argv.slice(2);
const part = new Map(Object.entries({ speed, finds, sound })).get(name);
if (!part) throw new Error('which part? speed, finds or sound');
await part(locks.length > 0 ? locks : undefined);
