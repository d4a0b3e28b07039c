import { describe, expect, it } from 'vitest';
import { checkFault } from '../faults/catalogue.ts';
import { holds, violates } from '../model/expectation.ts';
import type { FaultSpec, Scenario, Step, Story } from '../model/scenario.ts';
import { customLockDefinition } from './lock/planning/custom-lock-definition.ts';
import { planRun } from './plan-run.fixture.ts';

const NOTHING = { lockOptions: {} };

const story: Story = {
  options: { nodeTimeout: '90', timeout: '7' },
  workload: { contenders: 3, ttl: 1_000, hold: [1, 2], think: [1, 2], retry: [1, 2] },
  steps: [],
  recovery: { grants: 1, within: 1_000 },
  coverage: { faultsMeetLiveLock: false },
  expect: holds('any'),
};
const scenarioOf = (more: Partial<Story>, whole: Partial<Scenario> = {}): Scenario => ({
  name: 'mine',
  sentence: '',
  story: '',
  sources: [],
  locks: ['redlock'],
  stories: { independent: { ...story, ...more } },
  ...whole,
});
const inject = (fault: FaultSpec): Step => ({
  name: fault.kind,
  when: { on: 'previous' },
  inject: fault,
});

describe('planRun', () => {
  it('takes the lease that was asked for, unless a custom lock has one of its own', () => {
    const leaseWith = (own: { ownTtl?: number }): number => {
      const traits = {
        word: 'enter',
        extends: false,
        key: 'orders',
        sameValue: false,
        fenced: false,
        ...own,
      };
      const lock = customLockDefinition({
        source: { kind: 'program', command: ['worker'] },
        on: 'independent',
        traits,
      });
      return planRun(scenarioOf({}), lock, { ...NOTHING, ttl: 5_000 }, 's').story.workload.ttl;
    };
    expect([leaseWith({}), leaseWith({ ownTtl: 10_000 })]).toEqual([5_000, 10_000]);
  });

  it('gives a lock the options that it knows, and the command line the last word', () => {
    expect(planRun(scenarioOf({}), 'redlock', NOTHING, 's').lockOptions).toEqual({
      nodeTimeout: '90',
    });
    expect(
      planRun(scenarioOf({}), 'redlock', { lockOptions: { nodeTimeout: '5' } }, 's').lockOptions,
    ).toEqual({ nodeTimeout: '5' });
  });

  it("takes the expectation of a broken lock first, then by name, by kind, and the story's own", () => {
    const expectOf = { lease: violates('ledger', 'lease') };
    const by = (whole: Partial<Scenario>, more: Partial<Story> = {}) =>
      planRun(scenarioOf(more, whole), 'redlock', NOTHING, 's').expectation;
    expect(by({})).toEqual(story.expect);
    expect(by({}, { expectOf })).toEqual(expectOf.lease);
    const named = { expect: { redlock: violates('grant', 'name') } };
    expect(by(named, { expectOf })).toEqual(named.expect.redlock);
    const broken = [{ lock: 'redlock', expect: violates('release', 'broken') }];
    expect(by({ ...named, broken }, { expectOf })).toEqual(broken[0]?.expect);
    expect(
      planRun(scenarioOf({}), 'redlock', { lockOptions: {}, expect: holds('given') }, 's')
        .expectation,
    ).toEqual(holds('given'));
  });

  it('gives separate links only to the targets of faults', () => {
    const needs = (...faults: Parameters<typeof inject>[0][]) =>
      planRun(scenarioOf({ steps: faults.map(inject) }), 'redlock', NOTHING, 's').needs;
    expect(needs({ kind: 'kill', nodes: 'redis-1' })).toEqual({
      nodesWithOwnLinks: [],
      contenders: [],
      outages: false,
      processControls: false,
      contenderClocks: false,
      throttleCounts: false,
    });
    expect(needs({ kind: 'cut', nodes: 'all', from: 'c2', direction: 'both' }).contenders).toEqual([
      'c2',
    ]);
    expect(
      needs({ kind: 'cut', nodes: 'all', from: 'the holder', direction: 'both' }).contenders,
    ).toEqual(['c1', 'c2', 'c3']);
    expect(
      checkFault({ kind: 'cut-replication', to: ['redis-7'] }).needs.nodesWithOwnLinks,
    ).toEqual(['redis-7']);
    expect(needs({ kind: 'step-clock', nodes: 'all', by: 500 }).processControls).toBe(true);
    expect(needs({ kind: 'step-contender-clock', contender: 'c1', by: 500 }).contenderClocks).toBe(
      true,
    );
  });

  it.each([
    [{ kind: 'cut', nodes: 'all', direction: 'both' }, true],
    [{ kind: 'isolate', nodes: 'redis-1' }, true],
    [{ kind: 'slow-close', nodes: 'all', delay: 100 }, true],
    [{ kind: 'kill-contender', contender: 'c1', unnoticed: true }, true],
    [{ kind: 'kill-contender', contender: 'c1' }, false],
    [{ kind: 'latency', nodes: 'all', latency: 50 }, false],
  ] as const)('for %j asks for links that can be taken down: %s', (fault, outages) => {
    expect(
      planRun(scenarioOf({ steps: [fault].map(inject) }), 'redlock', NOTHING, 's').needs.outages,
    ).toBe(outages);
  });

  it('makes steps of the faults that the seed draws: the same for the same seed, and each healed before the next', () => {
    const random = {
      faults: [
        { kind: 'kill', nodes: 'a node' },
        { kind: 'pause', nodes: 'a node' },
      ],
      times: 5,
      every: [100, 900],
      for: [200, 800],
    } as const;
    const steps = (seed: string): readonly Step[] =>
      planRun(scenarioOf({ random }), 'redlock', NOTHING, seed).story.steps;
    expect(steps('a')).toEqual(steps('a'));
    expect(steps('a')).not.toEqual(steps('b'));
    expect(steps('a')).toHaveLength(15);
    for (const [index, step] of steps('a').entries()) expect('heal' in step).toBe(index % 3 === 2);
  });

  it('refuses a fault on the holder of an optimistic lock', () => {
    const steps = [inject({ kind: 'kill', nodes: 'postgres-1' })];
    const scenarioWith = (more: Partial<Story>) =>
      scenarioOf({}, { stories: { 'postgresql-single': { ...story, ...more } } });
    expect(() => planRun(scenarioWith({ steps }), 'postgres-version', NOTHING, 's')).toThrow(
      /is an optimistic lock without holders/,
    );
    expect(planRun(scenarioWith({ steps }), 'postgres-row', NOTHING, 's').workload.name).toBe(
      'postgres-row',
    );
    expect(planRun(scenarioWith({}), 'postgres-version', NOTHING, 's').workload.name).toBe(
      'postgres-version',
    );
  });

  it('refuses fewer contenders than the story speaks of', () => {
    const scenario = scenarioOf({ workload: { ...story.workload, waiting: ['c3'] } });
    expect(() => planRun(scenario, 'redlock', { lockOptions: {}, contenders: 2 }, 's')).toThrow(
      /--contenders 2: there is no contender c3/,
    );
    expect(
      planRun(scenario, 'redlock', { lockOptions: {}, contenders: 20 }, 's').story.workload
        .contenders,
    ).toBe(20);
  });

  it.each([
    [{ thresholds: ['wait.p99 < soon'] }, /cannot be read/],
    // @ts-expect-error a file may name any kind
    [{ steps: [inject({ kind: 'kil', nodes: 'redis-1' })] }, /unknown fault: kil/],
    [
      { steps: [inject({ kind: 'isolate-primary' })] },
      /takes away the primary, and independent Redis has no replacement for it/,
    ],
    [
      { steps: [inject({ kind: 'latency', nodes: 'redis-1', latency: -1 })] },
      /fault latency: latency/,
    ],
    [{ steps: [inject({ kind: 'step-clock', nodes: 'all', by: 10 })] }, /at least 100 ms/],
  ])('refuses %# before anything starts', (more, message) => {
    expect(() => planRun(scenarioOf(more), 'redlock', NOTHING, 's')).toThrow(message);
  });

  it.each([
    ['zookeeper', 'planned-failover', /asks for another leader, which ZooKeeper does not support/],
    ['consul', 'planned-failover', /asks for another leader, which Consul does not support/],
    [
      'consul',
      'isolate-primary',
      /cuts a server off from the others, and on Consul the traffic between servers bypasses/,
    ],
    [
      'cluster',
      'isolate-primary',
      /cuts a server off from the others, and on Redis Cluster the traffic between servers bypasses/,
    ],
    [
      'cluster',
      'cut-sentinels',
      /a fault that needs Sentinel, and these steps run on Redis Cluster/,
    ],
  ] as const)('on %s, refuses %s before anything starts', (kind, fault, message) => {
    const stories = { [kind]: { ...story, steps: [inject({ kind: fault })] } };
    expect(() => planRun(scenarioOf({}, { stories }), kind, NOTHING, 's')).toThrow(message);
  });
});

describe('on a slow machine', () => {
  const SLOW = { ...NOTHING, chosen: 'by-name', stretch: 2 } as const;
  const worker = customLockDefinition({
    source: { kind: 'program', command: ['worker'] },
    on: 'independent',
    traits: { word: 'enter', extends: false, key: 'orders', sameValue: false, fenced: false },
  });

  it('stretches the lease that the test has chosen, and none that the user has', () => {
    const leaseWith = (overrides: Parameters<typeof planRun>[2]): number =>
      planRun(scenarioOf({}), worker, overrides, 's').story.workload.ttl;
    const { chosen: _, ...ofOwnScenario } = SLOW;
    expect([SLOW, { ...SLOW, ttl: 700 }, ofOwnScenario].map(leaseWith)).toEqual([
      2_000, 700, 1_000,
    ]);
  });

  it('stretches the default timeout of a built-in lock, and keeps its lease', () => {
    const { lockOptions, story } = planRun(scenarioOf({ options: {} }), 'redlock', SLOW, 's');
    expect([lockOptions, story.workload.ttl]).toEqual([{ nodeTimeout: '100' }, 1_000]);
  });
});
