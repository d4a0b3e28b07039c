import { writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { SCENARIOS } from '../../../chaos/catalogue.ts';
import type { LockTraits } from '../../model/custom-lock.ts';
import { InfrastructureError, type RedlockChaosError, UsageError } from '../../model/errors.ts';
import type { TopologyKind } from '../../model/topology.ts';
import { customLockDefinition } from '../../workloads/lock/planning/custom-lock-definition.ts';
import { DEFAULTS, type RunFlags } from '../run-flags.ts';
import { useWorkingFolder } from '../working-folder.fixture.ts';
import { cellsOf } from './cells.ts';
import { fatalError, type Pair, pairOf } from './unfit-pairs.ts';

useWorkingFolder();

const select = async (scenario: string, lock: string, more: Partial<RunFlags> = {}) => {
  const flags = { ...DEFAULTS, scenario: scenario.split(','), lock: lock.split(','), ...more };
  const { cells, skipped } = await cellsOf(flags, SCENARIOS);
  return {
    cells: cells.map(({ plan }) => `${plan.scenario.name} on ${plan.workload.name}`),
    skipped: skipped.map((run) => `${run.scenario.name} on ${run.lock}`),
  };
};

it('runs what fits of several scenarios and locks, and lists the rest', async () => {
  expect(await select('failover,latency', 'single,redlock')).toEqual({
    cells: ['failover on redlock', 'latency on single', 'latency on redlock'],
    skipped: ['failover on single'],
  });
});

it.each([
  [
    'failover',
    'single',
    {},
    /^scenario "failover" does not support lock "single": it needs Sentinel or .*Locks that fit failover: sentinel/,
  ],
  [
    'failover,split-brain',
    'single',
    {},
    /^scenario "failover" does not support lock "single": it needs Sentinel or .*Locks that fit failover: sentinel/,
  ],
  ['failover,latency', 'redlock,singel', {}, /^no lock is called "singel"\. Did you mean single\?/],
  ['baseline,latency', 'single,redlock', { contenders: 0 }, /^--contenders 0: too few instances/],
])(
  'refuses %s on %s %j: a name is wrong, or has no run',
  async (scenario, lock, more, sentence) => {
    await expect(select(scenario, lock, more)).rejects.toMatchObject({
      exitCode: 64,
      sentence: expect.stringMatching(sentence),
    });
  },
);

it('runs the pairs of a list that fit, and skips the others', async () => {
  expect(await select('failover', 'single,redlock')).toEqual({
    cells: ['failover on redlock'],
    skipped: ['failover on single'],
  });
  expect(await select('baseline,failover', 'single')).toEqual({
    cells: ['baseline on single'],
    skipped: ['failover on single'],
  });
});

describe('with a custom lock', () => {
  const traits = { word: 'lock', extends: false, key: 'lock', sameValue: false, fenced: false };
  const lock = customLockDefinition({
    source: { kind: 'program', command: ['worker'] },
    on: 'single',
    traits,
  });
  const selectFor = (scenarios: string) =>
    cellsOf({ ...DEFAULTS, scenario: scenarios.split(',') }, SCENARIOS, [async () => lock]);

  it('gives each of several locks the scenarios of its own servers', async () => {
    const other = customLockDefinition({
      source: { kind: 'module', file: 'other.mjs' },
      on: 'sentinel',
      traits,
    });
    const { cells, skipped } = await cellsOf(DEFAULTS, SCENARIOS, [
      async () => lock,
      async () => other,
    ]);
    const locksIn = (name: string) =>
      cells.filter(({ plan }) => plan.scenario.name === name).map(({ plan }) => plan.workload.name);
    expect(locksIn('baseline')).toEqual(['worker', 'other.mjs']);
    expect(locksIn('failover')).toEqual(['other.mjs']);
    expect(skipped.map(({ scenario }) => scenario.name)).not.toContain('failover');
  });

  it('`all` skips unfit scenarios, and does not list the ones for other servers', async () => {
    const skipped = (await selectFor('all')).skipped.map(({ scenario }) => scenario.name);
    expect(skipped).toContain('fenced-holder');
    expect(skipped).not.toContain('failover');
  });

  it.each([
    ['baseline,./no-replicas.yaml', /no-replicas\.yaml/],
    ['all,./other-servers.yaml', /Sentinel/],
    ['failover,fenced-holder', /Sentinel/],
  ])('refuses %s, of which a file cannot run, or nothing', async (scenarios, text) => {
    writeFileSync(
      'no-replicas.yaml',
      'name: one\nstories: { single: { steps: [{ inject: { kind: cut-replication } }], expect: holds } }\n',
    );
    writeFileSync('other-servers.yaml', 'name: other\nstories: { sentinel: { expect: holds } }\n');
    const error = await selectFor(scenarios).catch((thrown) => thrown);
    expect(error).toMatchObject({ exitCode: 64 });
    expect([error.sentence, ...error.choices].join('\n')).toMatch(text);
  });
});

describe('a pair that turns out unfit after planning', () => {
  const isFatal = async (
    flags: Partial<RunFlags>,
    isUnfit: (pair: Pair) => boolean,
    error: RedlockChaosError = new InfrastructureError('missing'),
  ): Promise<boolean> => {
    const { cells, maySkip } = await cellsOf({ ...DEFAULTS, ...flags }, SCENARIOS);
    const pairs = cells.map(pairOf);
    const unfit = pairs.filter(isUnfit).map((pair) => ({ ...pair, error }));
    expect(unfit).not.toEqual([]);
    return fatalError(maySkip, pairs, unfit) !== undefined;
  };

  it.each([
    [{ scenario: ['all'] }, 'redlock', false],
    [{ scenario: ['all'], lock: ['single', 'etcd'] }, 'etcd', false],
    [{ scenario: ['all'], lock: ['etcd'] }, 'etcd', true],
    [{ scenario: ['baseline'] }, 'redlock', true],
    [{ scenario: ['all'] }, 'always-granted', false],
  ])('%j without the lock %s: fatal is %s', async (flags, missing, fatal) => {
    expect(await isFatal(flags, ({ lock }) => lock === missing)).toBe(fatal);
  });

  it('is skipped in a list of built-in scenarios, unless the machine lacks its program', async () => {
    const isLatency = ({ scenario }: Pair): boolean => scenario.name === 'latency';
    expect(await isFatal({ scenario: ['all'], lock: ['single'] }, isLatency)).toBe(false);
    expect(await isFatal({ scenario: ['all', 'latency'], lock: ['single'] }, isLatency)).toBe(true);
    expect(
      await isFatal(
        { scenario: ['baseline', 'latency'], lock: ['single'] },
        isLatency,
        new UsageError('unfit'),
      ),
    ).toBe(false);
  });
});

it('checks the names of locks in a file only if the command names none', async () => {
  const of = (locks: string, expected: string): void =>
    writeFileSync(
      'mine.yaml',
      `name: mine\nlocks: [${locks}]\nexpect: { ${expected}: holds }\nstories: { single: { expect: holds } }\n`,
    );
  const run = () => cellsOf({ ...DEFAULTS, scenario: ['./mine.yaml'] }, SCENARIOS);
  of('singel, redlock', 'single');
  expect(await select('./mine.yaml', 'single')).toEqual({ cells: ['mine on single'], skipped: [] });
  await expect(run()).rejects.toMatchObject({
    sentence: expect.stringMatching(/"singel"\. Did you mean single\?/),
  });
  of('single', 'singl');
  await expect(run()).rejects.toMatchObject({
    sentence: expect.stringMatching(/"singl"\. Did you mean single\?/),
  });
});

it('refuses wrong names in a file only if the command uses one, and then lists them all', async () => {
  const unused = 'sentinel: { steps: [{ inject: { kind: kill, nodes: db } }], expect: holds }';
  writeFileSync(
    'mine.yaml',
    `name: mine\nlocks: [singel]\nstories:\n  single: { expect: holds }\n  ${unused}\n`,
  );
  expect(await select('./mine.yaml', 'single')).toEqual({ cells: ['mine on single'], skipped: [] });
  await expect(
    cellsOf({ ...DEFAULTS, scenario: ['./mine.yaml'] }, SCENARIOS),
  ).rejects.toMatchObject({
    choices: [
      expect.stringMatching(/^\.\/mine\.yaml:2:9: locks: /),
      expect.stringMatching(/^\.\/mine\.yaml:5:47: nodes: /),
    ],
  });
});

it('runs the locks that are broken on purpose only with `all`', async () => {
  const locksOfFailover = async (scenario: string): Promise<string[]> =>
    (await cellsOf({ ...DEFAULTS, scenario: [scenario] }, SCENARIOS)).cells
      .filter(({ plan }) => plan.scenario.name === 'failover')
      .map(({ plan }) => plan.workload.name);
  expect(await locksOfFailover('failover')).toEqual(['sentinel', 'redlock']);
  expect(await locksOfFailover('all')).toContain('always-granted');
});

describe('a lock of the user', () => {
  const scenariosFor = async (
    traits: Partial<LockTraits>,
    flags: Partial<RunFlags>,
    on: TopologyKind = 'sentinel',
  ) => {
    const lock = customLockDefinition({
      source: { kind: 'program', command: ['worker'] },
      on,
      traits: {
        word: 'lock',
        extends: false,
        key: 'lock',
        sameValue: false,
        fenced: false,
        ...traits,
      },
    });
    const { cells } = await cellsOf({ ...DEFAULTS, ...flags }, SCENARIOS, [async () => lock]);
    return cells.map(({ plan }) => plan.scenario.name);
  };

  it.each([
    [{ renews: true }, {}, ['failover', 'failover-renewing']],
    [{}, {}, ['failover']],
    [{ renews: true }, { skip: ['failover-renewing'] }, ['failover']],
    [{ renews: true }, { threshold: ['wait.p99 < 500 ms'] }, ['failover']],
  ] as const)('with %j and %j gets %j for `failover`', async (traits, flags, expected) => {
    expect(await scenariosFor(traits, { ...flags, scenario: ['failover'] })).toEqual(expected);
  });

  it('must work while a minority is down, if that is the failover of its servers', async () => {
    const flags = { scenario: ['failover'] };
    expect(await scenariosFor({}, flags, 'independent')).toEqual([
      'failover',
      'node-crash-minority',
      'split-vote-crash',
      'split-vote-return',
    ]);
    expect(await scenariosFor({}, flags, 'etcd')).toEqual(['failover']);
  });

  it('meets an eviction only on request, or if its Redis evicts keys', async () => {
    expect(await scenariosFor({}, { scenario: ['all'] })).not.toContain('eviction');
    expect(await scenariosFor({}, { scenario: ['all', 'eviction'] })).toContain('eviction');
    expect(await scenariosFor({}, { require: ['eviction'] })).toContain('eviction');
    expect(await scenariosFor({ mayBeEvicted: true }, { scenario: ['all'] })).toContain('eviction');
  });
});

it('never makes a running Redis of the user evict keys', async () => {
  const flags = { infra: 'external', ownRedis: ['redis://127.0.0.1:1'] } as const;
  await expect(select('eviction', 'single', flags)).rejects.toThrow(/acts on a server itself/);
});
