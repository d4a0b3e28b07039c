/**
 * How long it takes from the command to the scorecard of one's own lock, with an earlier version and with this one, in turn. Both run the
 * scenarios that the earlier one chooses. `npx tsx bench/scorecard.ts FOLDER [rounds] [servers...]`: the folder has the earlier version, built.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { ownLocks } from '../src/cli/own-locks.fixture.ts';
import { clockFrom, type Millis, millis, newOrigin } from '../src/model/time.ts';
import type { RunResult } from '../src/model/verdict.ts';

const [earlier = '', rounds = '3', ...servers] = process.argv.slice(2);
const VERSIONS = { earlier: resolve(earlier), now: new URL('..', import.meta.url).pathname };
const PROGRAMS: Readonly<Record<string, string>> = {
  single: 'worker.py',
  sentinel: 'worker.py',
  independent: new URL('redlock-worker.py', import.meta.url).pathname,
};

interface Measured {
  readonly wall: Millis;
  /** CPU time of all processes that were waited for. */
  readonly cpu: Millis;
  /** By scenario. */
  readonly verdicts: ReadonlyMap<string, string>;
}

const folder = mkdtempSync(join(tmpdir(), 'redlock-chaos-bench-'));
const env = { ...process.env, PYTHONPATH: join(ownLocks(), 'python', 'lib') };
const clock = clockFrom(newOrigin());

/** The shell's `times` ends with the CPU time of its children: `0m1.23s 0m0.45s`. */
const cpuIn = (output: string): Millis =>
  [...(output.trimEnd().split('\n').at(-1) ?? '').matchAll(/(\d+)m([\d.]+)s/g)].reduce(
    (sum, [, minutes, seconds]) => sum + Number(minutes) * 60_000 + Number(seconds) * 1_000,
    0,
  );

const measure = (version: string, on: string, scenarios: readonly string[]): Measured => {
  const command = [process.execPath, join(version, 'dist/bin/redlock-chaos.js'), 'run'];
  const chosen = scenarios.length > 0 ? ['--scenario', scenarios.join()] : [];
  const words = [...command, ...chosen, '--on', on, '--infra', 'local', '--seed', 'bench', '--json', '--', 'python3', PROGRAMS[on] ?? ''];
  const began = clock.now();
  const { stdout } = spawnSync('sh', ['-c', '"$@" 2>/dev/null; times', 'sh', ...words], {
    cwd: folder,
    env,
    encoding: 'utf8',
    maxBuffer: 1 << 28,
  });
  const wall = millis(clock.now() - began);
  const { runs } = JSON.parse(stdout.slice(0, stdout.lastIndexOf('}') + 1)) as { readonly runs: readonly RunResult[] };
  return { wall, cpu: cpuIn(stdout), verdicts: new Map(runs.map(({ scenario, verdict }) => [scenario, verdict])) };
};

const median = (times: readonly Millis[]): number => (times.toSorted((one, other) => one - other)[times.length >> 1] ?? 0) / 1_000;

try {
  spawnSync(process.execPath, [join(VERSIONS.now, 'dist/bin/redlock-chaos.js'), 'init', 'python'], { cwd: folder });
  for (const on of servers.length > 0 ? servers : Object.keys(PROGRAMS)) {
    const pairs = Array.from({ length: Number(rounds) }, () => {
      const before = measure(VERSIONS.earlier, on, []);
      const now = measure(VERSIONS.now, on, [...before.verdicts.keys()]);
      for (const [scenario, verdict] of before.verdicts)
        if (now.verdicts.get(scenario) !== verdict) console.log(`${on}, ${scenario}: ${verdict}, now ${now.verdicts.get(scenario)}`);
      return { before, now };
    });
    const [before, now] = [pairs.map((pair) => pair.before), pairs.map((pair) => pair.now)];
    const inWords = (all: readonly Measured[]): string =>
      `${median(all.map(({ wall }) => wall)).toFixed(1)} s (${median(all.map(({ cpu }) => cpu)).toFixed(0)} s of CPU time)`;
    const ratio = median(now.map(({ wall }) => wall)) / median(before.map(({ wall }) => wall));
    console.log(
      `${on}, ${before[0]?.verdicts.size} scenarios: earlier ${inWords(before)}, now ${inWords(now)}: ${ratio.toFixed(2)} of the time`,
    );
  }
} finally {
  rmSync(folder, { recursive: true, force: true });
}
