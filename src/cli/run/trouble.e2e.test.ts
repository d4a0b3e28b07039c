/**
 * What goes wrong in the middle of a run: the right exit code, what happened in words, a partial
 * report, nothing left.
 */
// @module-tag nightly
// @sample a full disk, of 96 kB
// @sample an internal error
// @sample nothing of our environment
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { MODES } from '../../servers/cluster.fixture.ts';
import { connectEngine } from '../../servers/runtime/docker/engine.ts';
import {
  controlsEnvironment,
  createControls,
  ownPreload,
  setProcessControl,
} from '../../servers/runtime/preload.ts';
import { findProgram } from '../../servers/runtime/programs.ts';
import { type Finished, leftBehind, RunningCommand } from '../command.fixture.ts';
import { expectRun, expectRuns } from '../expect-run.fixture.ts';
import { runOfTurns, steadyRun } from './steady-run.fixture.ts';

afterEach(async () => {
  expect(await leftBehind()).toEqual([]);
});

/**
 * A little less than the whole history needs, and the history but not what is written behind it.
 */
it.each([40, 96])('a full disk, of %i kB: exit 4, and says so', async (size) => {
  const script = `mount -t tmpfs -o size=${size}k none "$PWD" && cd "$PWD" && exec "$@"`;
  const run = ['run', '-s', 'failover', '-l', 'redlock', '--infra', 'local'];
  // In a user namespace, root could not read a clone in another user's home.
  const unshare = ['unshare', process.getuid?.() === 0 ? '-m' : '-rm'];
  using command = new RunningCommand(run, {}, {}, [...unshare, 'sh', '-c', script, 'sh']);
  const { code, stdout, stderr } = await command.finished;
  expect(stdout + stderr).toMatch(/disk is full/i);
  expect(stdout).not.toMatch(/Verdict +SAFE/);
  expect(code).toBe(4);
});

it('a full temporary folder: exit 4, and names it in place of the setup', async () => {
  const script = `mkdir small && mount -t tmpfs -o size=64m none small && TMPDIR=$PWD/small exec "$@"`;
  const setup = 'cat /dev/zero >"$TMPDIR/filler"';
  const test = ['test', '--on', 'single', '--infra', 'local', '--setup', setup, '--', 'true'];
  const unshare = ['unshare', process.getuid?.() === 0 ? '-m' : '-rm'];
  using command = new RunningCommand(test, {}, {}, [...unshare, 'sh', '-c', script, 'sh']);
  const { code, stderr } = await command.finished;
  expect(stderr).toMatch(/^redlock-chaos: .*the temporary folder \S+\/small is full.* TMPDIR/m);
  expect(stderr).not.toMatch(/internal error| at writeLine/);
  expect(code).toBe(4);
});

/** On a machine that has what local mode needs, and nothing more. */
const onBareMachine = async (
  words: readonly string[],
  files: Readonly<Record<string, string>> = {},
): Promise<Finished> => {
  const bin = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  const programs = ['redis-server', 'toxiproxy-server', 'unshare', 'setpriv', 'true', 'mount'];
  for (const name of programs) symlinkSync(findProgram(name), join(bin, name));
  using command = new RunningCommand(
    ['run', ...words, '--infra', 'local'],
    { PATH: bin, XDG_CACHE_HOME: bin },
    files,
  );
  const finished = await command.finished;
  rmSync(bin, { recursive: true });
  return finished;
};

it('no Consul, where the lock is on it: one line before anything starts, and exit 4', async () => {
  const { code, stdout, stderr } = await onBareMachine(['baseline', '--lock', 'consul']);
  expect({ code, stdout }).toEqual({ code: 4, stdout: '' });
  expect(stderr).toMatch(
    /^redlock-chaos: consul is .* download it from .*, and put it on the PATH\..*\n$/,
  );
});

it('no Consul, where nobody asked for the broken lock on it: the others are run, and it is listed', async () => {
  const story = `
    workload: { contenders: 2, ttl: 3000 }
    steps: []
    recovery: { grants: 3, within: 30000 }
    coverage: { faultsMeetLiveLock: false }
    expect: { kind: any }`;
  const turns = `
name: turns
locks: [single]
stories:
  single:${story}
  consul-single:${story}
broken: [{ lock: consul-lock-index, expect: { kind: any } }]
`;
  const { code, stdout } = await onBareMachine(['./turns.yaml', '--json'], { 'turns.yaml': turns });
  expect({ code, ...JSON.parse(stdout) }).toMatchObject({
    code: 0,
    runs: [{ lock: 'single' }],
    skipped: [
      { lock: 'consul-lock-index', reason: 'consul is not on the PATH, and this run needs it' },
    ],
  });
});

it.skipIf(!MODES.includes('docker'))(
  'a container that somebody removes: exit 4, named, the rest removed',
  async () => {
    using command = await steadyRun('docker');
    const docker = await connectEngine();
    const containers = await docker.listContainers({
      filters: { label: ['com.docker.compose.service=ledger'] },
    });
    await Promise.all(containers.map(({ Id }) => docker.getContainer(Id).remove({ force: true })));
    const { code, stdout } = await command.finished;
    const { runs } = JSON.parse(stdout);
    expectRuns(runs, [{ verdict: 'unknown', failure: expect.stringMatching(/ledger/) }]);
    expect(code).toBe(4);
  },
);

it('a contender that is killed from outside, as the kernel does when memory runs out: exit 4, named', async () => {
  using command = await steadyRun('local');
  const contenders = execFileSync(
    'pgrep',
    ['-P', String(command.child.pid), '-f', 'contender/main'],
    { encoding: 'utf8' },
  )
    .trim()
    .split('\n');
  process.kill(Number(contenders[0]), 'SIGKILL');
  const { code, stdout } = await command.finished;
  const [run] = JSON.parse(stdout).runs;
  expectRun(run, {
    verdict: 'inconclusive',
    failure: expect.stringMatching(/^instance c\d: it was ended by SIGKILL, and no fault did it/),
  });
  const history = execFileSync('grep', ['"type":"death"', join(run.folder, 'history.jsonl')], {
    encoding: 'utf8',
  });
  expect(history).toMatch(/"contender":"c\d","of":1,"code":null,"signal":"SIGKILL"/);
  expect(code).toBe(4);
});

it('too few files may be open: exit 4, and says so', async () => {
  using command = new RunningCommand(
    ['run', '-s', 'baseline', '-l', 'redlock', '--contenders', '16', '--infra', 'local'],
    {},
    {},
    ['sh', '-c', 'ulimit -n 100 && exec "$@"', 'sh'],
  );
  const { code, stdout, stderr } = await command.finished;
  expect((stdout + stderr).replace(/\s+/g, ' ')).toMatch(/too many open files/i);
  expect(stdout).not.toMatch(/Verdict +SAFE/);
  expect(code).toBe(4);
});

it("the machine's wall clock is set in the middle of a run: exit 3, and says so", async () => {
  const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  const processControls = join(folder, 'knobs');
  createControls(processControls);
  using command = await runOfTurns(
    'local',
    100_000,
    controlsEnvironment(ownPreload(), processControls),
  );
  setProcessControl(processControls, 'clock', -3_600_000);
  const { code, stdout } = await command.finished;
  rmSync(folder, { recursive: true });
  expectRuns(command.results, [{ verdict: 'inconclusive' }]);
  expect(stdout).toMatch(/wall clock moved by 3600 s: it was\s+suspended, or its clock was set/);
  expect(code).toBe(3);
});

/** Throws where nobody catches it, once a run has begun. */
const FAULTY = `
import { existsSync } from 'node:fs';
const timer = setInterval(() => {
  if (!existsSync('.redlock-chaos')) return;
  clearInterval(timer);
  throw new Error('nobody caught this');
}, 100);
`;

it('an internal error: exit 4, and everything is removed', async () => {
  const words = ['run', '-s', 'failover', '-l', 'sentinel', '--infra', 'local'];
  using command = new RunningCommand(
    words,
    { NODE_OPTIONS: '--import ./faulty.mjs' },
    { 'faulty.mjs': FAULTY },
  );
  const { code, stderr } = await command.finished;
  expect(stderr).toMatch(
    /internal error \(please report it\): nobody caught this.*\n +at .*faulty/,
  );
  expect(code).toBe(4);
});

it('nothing of our environment reaches a lock or a server', async () => {
  using command = new RunningCommand(
    ['run', '-s', 'failover', '-l', 'sentinel', '--infra', 'local'],
    { DEPLOY_TOKEN: 'secret' },
  );
  await command.says('waiting for promotion');
  const started = execFileSync(
    'pgrep',
    ['-P', String(command.child.pid), '-f', 'contender/main|redis-server|toxiproxy-server'],
    {
      encoding: 'utf8',
    },
  );
  const environments = started
    .trim()
    .split('\n')
    .map((pid) => readFileSync(`/proc/${pid}/environ`, 'utf8'));
  expect(environments.length).toBeGreaterThan(8);
  expect(environments.filter((environment) => environment.includes('DEPLOY_TOKEN'))).toEqual([]);
  await command.finished;
});

it('a contender that hangs is killed at the end, and that is recorded before it is done', async () => {
  using command = await runOfTurns('local');
  const [first] = execFileSync('pgrep', ['-P', String(command.child.pid), '-f', 'contender/main'], {
    encoding: 'utf8',
  })
    .trim()
    .split('\n');
  process.kill(Number(first), 'SIGSTOP');
  const { code, stdout } = await command.finished;
  const [run] = (JSON.parse(stdout) as { runs: { folder: string }[] }).runs;
  const lines = execFileSync(
    'grep',
    ['-E', '"type":"(kill|death)"', join(run?.folder ?? '', 'history.jsonl')],
    { encoding: 'utf8' },
  ).split('\n');
  expect(lines[0]).toMatch(/"type":"kill","contender":"(c\d)","of":1,"reason":"did not end within/);
  expect(lines[1]).toMatch(/"type":"death"/);
  // 3 where it was stopped inside: it then stayed past its lease, and nothing of ours had done that
  expect([0, 3]).toContain(code);
});
