/**
 * A command that is interrupted, or whose output is closed: the right exit code, a partial report,
 * nothing left.
 */
// @module-tag nightly
// @sample when several runs are under way
// @sample in a terminal > Ctrl-C
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { afterEach, describe, expect, it } from 'vitest';
import type { RunResult } from '../../model/verdict.ts';
import { MODES } from '../../servers/cluster.fixture.ts';
import { leftBehind, RunningCommand } from '../command.fixture.ts';
import { expectRuns } from '../expect-run.fixture.ts';

/**
 * A terminal of its own, as `script` makes it: what is written to its standard input is typed.
 * Progress goes to standard error, a pipe.
 */
const TERMINAL = [
  'sh',
  '-c',
  'exec script --quiet --return --flush --command "exec $* 2>&3" /dev/null 3>&2',
  'sh',
];
const CTRL_C = '\x03';

const RUN = ['run', '-s', 'failover', '-l', 'sentinel', '--infra', 'local'];

afterEach(async () => {
  expect(await leftBehind()).toEqual([]);
});

describe('in a terminal', () => {
  it.each(['once', 'twice'])('Ctrl-C %s', async (times) => {
    using command = new RunningCommand(RUN, {}, {}, TERMINAL);
    await command.says('(step kill)');
    command.child.stdin?.write(CTRL_C);
    await command.says('SIGINT: stopping');
    if (times === 'twice') {
      command.child.stdin?.write(CTRL_C);
      await command.says('Already stopping');
    }
    const { code, stdout } = await command.finished;
    expect(stdout).toContain('Verdict');
    expect(stdout).not.toMatch(/Verdict +SAFE/);
    expect(code).toBe(130);
  });

  it('that is closed', async () => {
    using command = new RunningCommand(RUN, {}, {}, TERMINAL);
    await command.says('(step kill)');
    command.child.kill('SIGKILL'); // the terminal, not the command in it
    await command.says('SIGHUP: stopping');
    await command.finished; // it holds standard error until it ends
    expect(command.results).toMatchObject([{ exitCode: 129, failure: 'interrupted by SIGHUP' }]);
  });
});

it('when one run is over and others are to come: the last is not made, and the exit code says why', async () => {
  using command = new RunningCommand([
    'run',
    'baseline',
    'latency',
    'partition',
    '-l',
    'redlock',
    '--infra',
    'local',
    '--jobs',
    '1',
    '--json',
  ]);
  await command.says('checking the history');
  command.child.kill('SIGINT');
  const { code, stdout } = await command.finished;
  const { runs } = JSON.parse(stdout) as { runs: RunResult[] };
  expectRuns(runs.slice(0, 1), [{ scenario: 'baseline', verdict: 'holds' }]);
  // The next may have begun just then.
  expect(runs.length).toBeLessThan(3);
  expect(code).toBe(130);
});

it('when several runs are under way: all of them end, and none begins', async () => {
  using command = new RunningCommand([
    'run',
    'failover',
    '--infra',
    'local',
    '--jobs',
    '2',
    '--json',
  ]);
  await command.says('failover × redlock: waiting');
  command.child.kill('SIGINT');
  const { code, stdout } = await command.finished;
  const { runs } = JSON.parse(stdout) as { runs: RunResult[] };
  expect(runs.map(({ lock, failure }) => [lock, failure])).toEqual([
    ['sentinel', 'interrupted by SIGINT'],
    ['redlock', 'interrupted by SIGINT'],
  ]);
  expect(code).toBe(130);
});

it.skipIf(!MODES.includes('docker'))(
  'while an image is pulled from a registry that says nothing',
  async () => {
    const registry = createServer((socket) => socket.on('error', () => {})).listen(0, '127.0.0.1');
    await once(registry, 'listening');
    const image = `127.0.0.1:${(registry.address() as AddressInfo).port}/redis:7`;
    using command = new RunningCommand(
      ['run', '-s', 'baseline', '-l', 'single', '--infra', 'docker'],
      { REDIS_IMAGE: image },
    );
    await command.says(`Pulling ${image}`);
    command.child.kill('SIGINT');
    expect((await command.finished).code).toBe(130);
    registry.close();
  },
);

describe('standard output', () => {
  const BASELINE = ['run', '-s', 'baseline', '-l', 'single,always-granted', '--infra', 'local'];

  it('whose reader has gone does not change the verdict', async () => {
    using command = new RunningCommand(BASELINE);
    command.child.stdout?.destroy();
    const { code, stderr } = await command.finished;
    expect(stderr).not.toContain('Error');
    expectRuns(command.results, [{ asExpected: true }, { asExpected: true }]);
    expect(code).toBe(0);
  });

  it('on a full disk: exit 4, and says so once', async () => {
    using command = new RunningCommand(BASELINE, {}, {}, [
      'sh',
      '-c',
      'exec "$@" >/dev/full',
      'sh',
    ]);
    const { code, stderr } = await command.finished;
    expect(
      stderr.match(/^redlock-chaos: standard output cannot be written to: ENOSPC$/gm),
    ).toHaveLength(1);
    expect(stderr).not.toContain('    at ');
    expect(code).toBe(4);
  });

  it('that is read slowly arrives whole', async () => {
    // A pipe that is nearly full already, and a reader who takes his time.
    using command = new RunningCommand(['list', '--markdown'], {}, {}, [
      'sh',
      '-c',
      '{ head -c 60000 /dev/zero; "$@"; } | { sleep 1; cat; }',
      'sh',
    ]);
    const { stdout } = await command.finished;
    expect(stdout.replaceAll('\0', '')).toBe(
      readFileSync(new URL('../../../docs/reference/scenarios.md', import.meta.url), 'utf8'),
    );
  });
});
