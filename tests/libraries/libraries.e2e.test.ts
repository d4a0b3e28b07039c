/**
 * Popular lock libraries, in situations from their bug reports. `bench/libraries/README.md`
 * describes the results.
 */
// @module-tag nightly
// @module-tag long
// @module-tag prepared
import { existsSync } from 'node:fs';
import { afterAll, expect, it } from 'vitest';
import { leftBehind, RunningCommand } from '../../src/cli/command.fixture.ts';
import { expectRuns } from '../../src/cli/expect-run.fixture.ts';
import type { CheckResult, RunResult } from '../../src/model/verdict.ts';

const placeOf = (name: string): string => new URL(`./${name}`, import.meta.url).pathname;

const HOLDS = { verdict: 'holds', asExpected: true } as const;
const NOT_SAFE = { verdict: 'violated', asExpected: false } as const;
const STANDS_STILL = { verdict: 'unavailable', asExpected: false } as const;
/** Without it ioredis waits for as long as a server is silent. */
const LIMITED = 'COMMAND_TIMEOUT=300';

afterAll(async () => {
  expect(await leftBehind()).toEqual([]);
});

const conduct = async (
  lock: string,
  scenarios: readonly string[],
  environment: readonly string[],
  options: readonly string[] = [],
): Promise<readonly RunResult[]> => {
  const names = scenarios.map((name) => (name.endsWith('.yaml') ? placeOf(name) : name));
  const environmentOptions = environment.flatMap((variable) => ['--env', variable]);
  using command = new RunningCommand([
    'run',
    names.join(),
    '--lock',
    placeOf(lock),
    '--infra',
    'local',
    '--jobs',
    '1',
    '--json',
    ...environmentOptions,
    ...options,
  ]);
  const { stdout, stderr } = await command.finished;
  if (stdout === '') throw new Error(stderr);
  return (JSON.parse(stdout) as { runs: RunResult[] }).runs;
};

const checkOf = ({ checks }: RunResult, name: string): CheckResult | undefined =>
  checks.find((check) => check.name === name);

const test = it.runIf(existsSync(placeOf('node_modules'))).concurrent;

test('redlock grants an expired lock to a contender that waited for longer than a lease', async () => {
  const runs = await conduct('redlock.mjs', ['long-wait.yaml'], []);
  expectRuns(runs, [NOT_SAFE]);
  expect(runs.map((run) => checkOf(run, 'grant'))).toMatchObject([{ verdict: 'fail' }]);
});

test('@sesamecare-oss/redlock does not, but two waiters can block each other for a whole lease', async () => {
  expectRuns(await conduct('sesamecare.mjs', ['long-wait.yaml', 'split-vote.yaml'], [LIMITED]), [
    HOLDS,
    STANDS_STILL,
  ]);
});

test('@sesamecare-oss/redlock cannot help a holder whose event loop is blocked, and the report names the block', async () => {
  const runs = await conduct('sesamecare.mjs', ['event-loop-block'], [LIMITED]);
  expectRuns(runs, [NOT_SAFE]);
  expect(runs[0]?.outcome.join(' ')).toMatch(/c1 was paused from .* and its lease ended meanwhile/);
});

test('redis-semaphore grants an expired lock, and waits for a silent server', async () => {
  const runs = await conduct('redlock-mutex.mjs', ['slow-quorum', 'silent-node.yaml'], []);
  expectRuns(runs.slice(0, 1), [NOT_SAFE]);
  // Once the server answers again, two contenders may get an expired lock at once. That is also its
  // bug, and hides the stall.
  expect(runs.slice(1).map((run) => checkOf(run, 'liveness')?.verdict)).toEqual(['fail']);
});

test('redis-semaphore skips a silent server if commands have a timeout, and releases its votes between attempts', async () => {
  expectRuns(
    await conduct('redlock-mutex.mjs', ['silent-node.yaml', 'split-vote.yaml'], [LIMITED]),
    [HOLDS, HOLDS],
  );
});

test('redlock-universal leaves keys on servers that did not answer', async () => {
  // The keys expire with the lease of 10 s, and a lock that recovers late passes without a limit.
  const limit = ['--threshold', 'recovery.max < 5 s'];
  const runs = await conduct('redlock-universal.mjs', ['ghost-acquire'], [LIMITED], limit);
  expectRuns(runs, [STANDS_STILL]);
});

test('a Mutex of redis-semaphore 5.3.0 takes a lost lock again, and a later version notifies its holder', async () => {
  for (const [version, takesBack, lost] of [
    ['redis-semaphore-5.3.0', true, { never: 1, told: 0 }],
    ['redis-semaphore', false, { never: 0, told: 1 }],
  ] as const) {
    const [run] = await conduct('mutex.mjs', ['late-refresh.yaml'], [`PACKAGE=${version}`]);
    if (!run) throw new Error('there was no run');
    expect(checkOf(run, 'continuity')?.verdict === 'fail').toBe(takesBack);
    expect(checkOf(run, 'lost-signal')).toMatchObject({ values: lost });
  }
});
