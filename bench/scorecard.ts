/**
 * How long it takes from the command to the scorecard of one's own lock, with an earlier version and with this one, in turn. Both run the
 * scenarios that the earlier one chooses. `npx tsx bench/scorecard.ts FOLDER [rounds] [python|go] [servers...]`: the folder has the earlier version,
 * built. Run `./bin/check` first: it prepares the Python and Go workers.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { ownLocks } from '../src/cli/own-locks.fixture.ts';
import { clockFrom, type Millis, millis, newOrigin } from '../src/model/time.ts';
import type { RunResult } from '../src/model/verdict.ts';

const [earlier = '', rounds = '3', language = 'python', ...servers] = process.argv.slice(2);
const VERSIONS = { earlier: resolve(earlier), now: new URL('..', import.meta.url).pathname };
const SERVERS = ['single', 'sentinel', 'independent'];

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

/** The lock that `init` writes, or on independent servers the Redlock beside this file. */
const programFor = (on: string): readonly string[] => {
  const starter = join(ownLocks(), language);
  const redlock = new URL(`redlock-worker.${language === 'go' ? 'go' : 'py'}`, import.meta.url).pathname;
  if (language !== 'go') return ['python3', on === 'independent' ? redlock : join(starter, 'worker.py')];
  if (on !== 'independent') return [join(starter, 'worker')];
  execFileSync('go', ['build', '-o', join(folder, 'redlock'), redlock], { cwd: starter });
  return ['./redlock'];
};

/** The shell's `times` ends with the CPU time of its children: `0m1.23s 0m0.45s`. */
const cpuIn = (output: string): Millis =>
  [...(output.trimEnd().split('\n').at(-1) ?? '').matchAll(/(\d+)m([\d.]+)s/g)].reduce(
    (sum, [, minutes, seconds]) => sum + Number(minutes) * 60_000 + Number(seconds) * 1_000,
    0,
  );

const measure = (version: string, on: string, program: readonly string[], scenarios: readonly string[]): Measured => {
  const command = [process.execPath, join(version, 'dist/bin/redlock-chaos.js'), 'run'];
  const chosen = scenarios.length > 0 ? ['--scenario', scenarios.join()] : [];
  const words = [...command, ...chosen, '--on', on, '--infra', 'local', '--seed', 'bench', '--json', '--', ...program];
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

const median = (values: readonly number[]): number => values.toSorted((one, other) => one - other)[values.length >> 1] ?? 0;

try {
  for (const on of servers.length > 0 ? servers : SERVERS) {
    const program = programFor(on);
    const pairs = Array.from({ length: Number(rounds) }, () => {
      const before = measure(VERSIONS.earlier, on, program, []);
      const now = measure(VERSIONS.now, on, program, [...before.verdicts.keys()]);
      for (const [scenario, verdict] of before.verdicts)
        if (now.verdicts.get(scenario) !== verdict) console.log(`${on}, ${scenario}: ${verdict}, now ${now.verdicts.get(scenario)}`);
      return { before, now };
    });
    const [before, now] = [pairs.map((pair) => pair.before), pairs.map((pair) => pair.now)];
    const inWords = (all: readonly Measured[]): string =>
      `${median(all.map(({ wall }) => wall / 1_000)).toFixed(1)} s (${median(all.map(({ cpu }) => cpu / 1_000)).toFixed(0)} s of CPU time)`;
    // A shared machine changes its speed within minutes, so each pair has its own ratio.
    const ratios = pairs.map((pair) => pair.now.wall / pair.before.wall);
    const ratio = `${median(ratios).toFixed(2)} of the time (${ratios.map((one) => one.toFixed(2)).join(', ')})`;
    console.log(`${on}, ${before[0]?.verdicts.size} scenarios: earlier ${inWords(before)}, now ${inWords(now)}: ${ratio}`);
  }
} finally {
  rmSync(folder, { recursive: true, force: true });
}
