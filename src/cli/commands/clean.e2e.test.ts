/**
 * What is left of a command that was killed: its watchdog removes it, else `clean` or the next run;
 * nothing of anybody else is touched.
 */
// @module-tag long
// @module-tag nightly
// @sample in local mode > clean removes what is left
// @sample in local mode > nothing is left of a command killed while servers starting
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { MODES } from '../../servers/cluster.fixture.ts';
import { leftBehind, RunningCommand, redlockChaos } from '../command.fixture.ts';
import { expectRuns } from '../expect-run.fixture.ts';

const nothingLeft = (): Promise<void> =>
  vi.waitFor(async () => expect(await leftBehind()).toEqual([]), {
    timeout: 120_000,
    interval: 100,
  });

const childrenOf = ({ child }: RunningCommand, pattern: string): number[] =>
  execFileSync('pgrep', ['-P', String(child.pid), '-f', pattern], { encoding: 'utf8' })
    .trim()
    .split('\n')
    .map(Number);

/** As when both are out of memory, or the whole machine's processes are killed. */
const killWithWatchdog = async (command: RunningCommand): Promise<void> => {
  for (const pid of childrenOf(command, 'redlock-chaos-watchdog')) process.kill(pid, 'SIGKILL');
  command.child.kill('SIGKILL');
  await command.finished;
};

const projectIn = (lines: readonly string[]): string =>
  /redlock-chaos-[0-9a-f]{6}/.exec(lines.join('\n'))?.[0] ?? 'nothing';

/** As its contenders have it. */
const projectOf = (command: RunningCommand): string =>
  projectIn(
    childrenOf(command, 'contender/main').map((pid) =>
      readFileSync(`/proc/${pid}/cmdline`, 'utf8'),
    ),
  );

afterEach(async () => {
  expect(await leftBehind()).toEqual([]);
});

/** In Docker only where the engine itself is at work. */
const MOMENTS = {
  local: ['servers starting', 'contenders connecting', '(step go)', 'removing the servers'],
  docker: ['servers starting', 'removing the servers'],
};

describe.each(MODES)('in %s mode', (mode) => {
  const start = (scenario: string): RunningCommand =>
    new RunningCommand(['run', '-s', scenario, '-l', 'redlock', '--ttl', '10000', '--infra', mode]);

  for (const moment of MOMENTS[mode]) {
    it(`nothing is left of a command killed while ${moment}`, {
      tags: /step/.test(moment) ? ['quick'] : [],
    }, async () => {
      using command = start('pause-holder'); // the holder is stopped while it waits for "go"
      await command.says(moment);
      command.child.kill('SIGKILL');
      await command.finished;
      await nothingLeft();
    });
  }

  it('clean removes what is left of a killed run, down what was kept, and neither touches a live run', async () => {
    const up = await redlockChaos('up', '--infra', mode);
    const kept = projectIn([up.stdout]);
    using live = new RunningCommand([
      'run',
      '-s',
      'failover',
      '-l',
      'sentinel',
      '--infra',
      mode,
      '--keep',
    ]);
    // It removes what it finds, but not later than that.
    await live.says('(step ');
    using dead = start('pause-holder');
    await dead.says('(step go)');
    const killed = projectOf(dead);
    await killWithWatchdog(dead);
    const clean = await redlockChaos('clean');
    expect(clean).toMatchObject({
      code: 0,
      stdout: expect.stringContaining(`Removed ${killed}.\n`),
    });
    expect(clean.stdout).toContain(
      `${kept} was left running on purpose. To remove it: npx redlock-chaos down ${kept}\n`,
    );
    expect(await redlockChaos('down', kept)).toMatchObject({
      code: 0,
      stdout: `Removed ${kept}.\n`,
    });
    const { code, stderr } = await live.finished;
    expectRuns(live.results, [{ asExpected: true }]);
    expect(code).toBe(0);
    const left = /redlock-chaos down (\S+)/.exec(stderr)?.[1];
    expect(await redlockChaos('down')).toMatchObject({ code: 0, stdout: `Removed ${left}.\n` });
  });

  it('down removes what `up` had started before it was killed', async () => {
    using up = new RunningCommand(['up', '--infra', mode]);
    await up.says('servers starting');
    await vi.waitFor(async () => expect(await leftBehind()).not.toEqual([]), {
      timeout: 120_000,
      interval: 20,
    });
    up.child.kill('SIGKILL');
    await up.finished;
    // What the engine was still making appears late.
    const down = async (): Promise<void> => {
      await redlockChaos('down');
      expect(await leftBehind()).toEqual([]);
    };
    await vi.waitFor(down, { timeout: 120_000 });
  });

  it('the next run removes it too, and says so', async () => {
    using dead = start('pause-holder');
    await dead.says('(step go)');
    const killed = projectOf(dead);
    await killWithWatchdog(dead);
    using next = start('baseline');
    expect(await next.finished).toMatchObject({
      code: 0,
      stderr: expect.stringContaining(`Removed what killed runs had left: ${killed}.\n`),
    });
  });
});
