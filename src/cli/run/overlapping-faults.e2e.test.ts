/**
 * Faults that overlap, healed in either order: each takes away what is its own, and none ends the
 * run.
 */
// @module-tag nightly
// @sample in local mode > two on one node
import { describe, expect, it } from 'vitest';
import { checkFault } from '../../faults/catalogue.ts';
import type { AimedFault } from '../../faults/fault.ts';
import { faultContextOn } from '../../faults/fault-context.fixture.ts';
import type { FaultSpec, Story } from '../../model/scenario.ts';
import type { RunResult } from '../../model/verdict.ts';
import { MODES, withCluster } from '../../servers/cluster.fixture.ts';
import type { Cluster } from '../../servers/cluster.ts';
import { RunningCommand } from '../command.fixture.ts';
import { expectRun } from '../expect-run.fixture.ts';

const on1 = (fault: FaultSpec): FaultSpec => ({ nodes: 'redis-1', ...fault });

/** Two at once that both can be seen. */
const PAIRS: readonly (readonly [FaultSpec, FaultSpec])[] = [
  [
    { kind: 'latency', latency: 200 },
    { kind: 'latency', latency: 300 },
  ],
  [
    { kind: 'latency', latency: 300 },
    { kind: 'cut', direction: 'both' },
  ],
  [{ kind: 'slow-close', delay: 100 }, { kind: 'refuse' }],
  [
    { kind: 'step-clock', by: 60_000 },
    { kind: 'step-clock', by: -5_000 },
  ],
  [{ kind: 'throttle', share: 0.1 }, { kind: 'pause' }],
  [
    { kind: 'step-clock', by: 3_000 },
    { kind: 'pause', how: 'stop' },
  ],
  [{ kind: 'reset' }, { kind: 'kill' }],
  [{ kind: 'refuse' }, { kind: 'kill' }],
  [{ kind: 'step-clock', by: 3_000 }, { kind: 'kill' }],
];

const inject = async (fault: AimedFault): Promise<void> => {
  await fault.inject();
  const { proved, detail } = await fault.prove();
  expect(proved, `${fault.words}: ${detail}`).toBe(true);
};
const heal = async (fault: AimedFault): Promise<void> => {
  await fault.heal();
  const { proved, detail } = await fault.proveHealed();
  expect(proved, `${fault.words}, healed: ${detail}`).toBe(true);
};

const untouched = async (cluster: Cluster): Promise<void> => {
  const links = cluster.links.filter(({ to }) => to === 'redis-1');
  expect(await Promise.all(links.map((link) => link.toxics()))).toEqual(links.map(() => []));
  expect(await Promise.all(links.map((link) => link.isClosed()))).toEqual(links.map(() => false));
  await cluster.node('redis-1').server.answered(5_000);
};

const injectAndHeal = async (
  cluster: Parameters<typeof untouched>[0],
  pair: readonly FaultSpec[],
  healsBackward: boolean,
): Promise<void> => {
  const field = faultContextOn(cluster);
  const faults: AimedFault[] = [];
  for (const spec of pair) {
    const fault = await checkFault(on1(spec)).aim(field);
    await inject(fault);
    faults.push(fault);
  }
  for (const fault of healsBackward ? faults.reverse() : faults) await heal(fault);
  await untouched(cluster);
};

describe.each(MODES)('in %s mode', (mode) => {
  it('two on one node are both proved, and healed in the order of their injection or the other way round', async () => {
    await withCluster(
      mode,
      { topologies: ['independent'], apart: [], processControls: true },
      async (cluster) => {
        for (const pair of PAIRS) {
          for (const backward of [false, true]) await injectAndHeal(cluster, pair, backward);
        }
      },
    );
  });
});

it('one that another is in the way of is refused with the reason, before anything is done', async () => {
  await withCluster('local', { topologies: ['independent'], apart: [] }, async (cluster) => {
    const field = faultContextOn(cluster);
    const aim = (spec: FaultSpec): Promise<AimedFault> => checkFault(on1(spec)).aim(field);
    const cut = await aim({ kind: 'cut', direction: 'downstream' });
    await inject(cut);
    await expect(aim({ kind: 'latency', latency: 50 })).rejects.toThrow(
      /^nothing comes through contenders>redis-1: other faults are on it \(cut-downstream\)/,
    );
    const killed = await aim({ kind: 'kill' });
    await inject(killed);
    for (const kind of ['pause', 'kill', 'refuse'] as const) {
      await expect(aim({ kind })).rejects.toThrow(/^redis-1 does not run$/);
    }
    await heal(cut);
    await heal(killed);
    await untouched(cluster);
  });
});

const run = async (story: Pick<Story, 'steps'> & Partial<Story>): Promise<RunResult> => {
  const whole: Story = {
    workload: { contenders: 2, ttl: 3_000, hold: [20, 40], think: [5, 20], retry: [10, 30] },
    recovery: { grants: 3, within: 10_000 },
    coverage: { faultsMeetLiveLock: false },
    expect: { kind: 'any' },
    ...story,
  };
  const scenario = {
    name: 'overlapping',
    sentence: 'One.',
    story: 'Two.',
    locks: ['redlock'],
    stories: { independent: whole },
  };
  using command = new RunningCommand(
    ['run', './it.yaml', '--infra', 'local', '--retries', '0', '--json'],
    {},
    { 'it.yaml': JSON.stringify(scenario) },
  );
  const { stdout } = await command.finished;
  return JSON.parse(stdout).runs[0];
};

describe('a run goes on', () => {
  it('where a contender starts again while the majority that its lock needs is away: it connects when that is back', async () => {
    const result = await run({
      steps: [
        {
          name: 'kill',
          when: { on: 'event', type: 'enter' },
          inject: { kind: 'kill-contender', contender: 'c1' },
        },
        { name: 'away', when: { on: 'previous' }, inject: { kind: 'pause', nodes: 'majority' } },
        { name: 'again', when: { on: 'previous' }, heal: ['kill'] },
        { name: 'back', when: { on: 'previous' }, heal: ['away'] },
        { name: 'connected', when: { on: 'event', type: 'exit', by: 'c1' }, let: [] },
      ],
    });
    expectRun(result, { verdict: 'holds', exitCode: 0, doubts: [] });
  });

  it('where a fault is aimed at a contender that is dead: named, and inconclusive', async () => {
    const result = await run({
      steps: [
        {
          name: 'kill',
          when: { on: 'event', type: 'enter' },
          inject: { kind: 'kill-contender', contender: 'c1' },
        },
        {
          name: 'stop',
          when: { on: 'previous' },
          inject: { kind: 'stop-contender', contender: 'c1' },
        },
      ],
    });
    expectRun(result, {
      verdict: 'inconclusive',
      exitCode: 3,
      doubts: [
        'Step "stop": its fault stop-contender could not be injected: a fault names the contender c1, which is not there now. In a scenario file, check the order of the steps.',
      ],
    });
  });
});
