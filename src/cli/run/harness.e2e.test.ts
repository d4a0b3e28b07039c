/**
 * What the run itself stands on hangs, ends or is restarted in the middle of it: exit 4, named,
 * never held against the lock.
 */
// @module-tag nightly
// @sample a Toxiproxy that ends
import { execFileSync } from 'node:child_process';
import { afterAll, describe, expect, it } from 'vitest';
import { pause } from '../../model/deadline.ts';
import { MODES } from '../../servers/cluster.fixture.ts';
import { connectEngine } from '../../servers/runtime/docker/engine.ts';
import { leftBehind, RunningCommand } from '../command.fixture.ts';
import { expectRuns } from '../expect-run.fixture.ts';
import { runOfTurns, steadyRun } from './steady-run.fixture.ts';

afterAll(async () => {
  expect(await leftBehind()).toEqual([]);
});

/** A server of the command, in local mode. */
const serverOf = ({ child }: RunningCommand, words: string): number =>
  Number(execFileSync('pgrep', ['-P', String(child.pid), '-f', words], { encoding: 'utf8' }));

const REFUSED = `
name: refused
sentence: A node refuses connections for a while.
story: Its link is closed and opened again.
locks: [single]
stories:
  single:
    workload: { contenders: 2, ttl: 3000, hold: [10, 20], think: [5, 20], retry: [5, 20] }
    steps:
      - { name: closed, when: { on: event, type: enter }, inject: { kind: refuse, nodes: all } }
      - { name: open, when: { on: previous, plus: 5000 }, heal: [closed] }
    recovery: { grants: 2, within: 5000 }
    coverage: { faultsMeetLiveLock: true }
    expect: { kind: any }
`;

// They wait for most of their time.
describe.concurrent('in the middle of a run', () => {
  it.each([
    [
      'a Toxiproxy that hangs',
      'toxiproxy-server',
      'SIGSTOP',
      'toxiproxy, listing the links of nodes: no answer within 5000 ms',
    ],
    [
      'a Toxiproxy that ends',
      'toxiproxy-server',
      'SIGKILL',
      'toxiproxy, listing the links of nodes: it has ended, or cannot be reached',
    ],
    [
      'a ledger that hangs',
      'redis-server.*16400',
      'SIGSTOP',
      'ledger does not answer within 5000 ms',
    ],
  ])('%s', async (_, server, signal, failure) => {
    using command = await steadyRun('local');
    process.kill(serverOf(command, server), signal);
    const { code, stdout } = await command.finished;
    expectRuns(JSON.parse(stdout).runs, [{ failure, verdict: 'unknown', exitCode: 4 }]);
    expect(code).toBe(4);
  });

  it('a node that hangs, and no fault did it', async () => {
    using command = await runOfTurns('local', 5_000);
    process.kill(serverOf(command, 'redis-server.*16401'), 'SIGSTOP');
    const { code, stdout } = await command.finished;
    expectRuns(JSON.parse(stdout).runs, [
      { failure: 'redis-1 does not answer within 5000 ms', verdict: 'unknown', exitCode: 4 },
    ]);
    expect(code).toBe(4);
  });

  it('a Toxiproxy that hangs where a fault is to be healed: the link is named', async () => {
    using command = new RunningCommand(
      ['run', '-s', './refused.yaml', '-l', 'single', '--infra', 'local', '--json'],
      {},
      { 'refused.yaml': REFUSED },
    );
    await command.says('(step open)');
    process.kill(serverOf(command, 'toxiproxy-server'), 'SIGSTOP');
    const { code, stdout } = await command.finished;
    expect(JSON.parse(stdout).runs[0].failure).toBe(
      'toxiproxy, opening contenders>redis-1: no answer within 5000 ms',
    );
    expect(code).toBe(4);
  });

  it('a Toxiproxy that stands still for a moment is survived', async () => {
    using command = await runOfTurns('local');
    const toxiproxy = serverOf(command, 'toxiproxy-server');
    process.kill(toxiproxy, 'SIGSTOP');
    await pause(300);
    process.kill(toxiproxy, 'SIGCONT');
    const { code, stdout } = await command.finished;
    expectRuns(JSON.parse(stdout).runs, [{ verdict: 'holds' }]);
    expect(code).toBe(0);
  });

  it.skipIf(!MODES.includes('docker'))(
    'a Toxiproxy that is restarted has lost its links',
    async () => {
      using command = await steadyRun('docker');
      const docker = await connectEngine();
      const [toxiproxy] = await docker.listContainers({
        filters: { label: ['com.docker.compose.service=toxiproxy-nodes'] },
      });
      await docker.getContainer(toxiproxy?.Id ?? '').restart({ t: 0 });
      const { code, stdout } = await command.finished;
      // The second: it was just being restarted when it was looked at.
      expect(JSON.parse(stdout).runs[0].failure).toMatch(
        /^toxiproxy.* of nodes: it (was restarted, and has lost its links|has ended)/,
      );
      expect(code).toBe(4);
    },
  );
});
