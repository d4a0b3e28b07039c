/** Which stories fit a custom lock, and how they are adapted to it. */

import { describe, expect, it } from 'vitest';
import { SCENARIOS } from '../../chaos/catalogue.ts';
import type { CustomLock } from '../model/custom-lock.ts';
import type { Scenario } from '../model/scenario.ts';
import type { TopologyKind } from '../model/topology.ts';
import { customLockDefinition } from './lock/planning/custom-lock-definition.ts';
import {
  comparedLeaseInWords,
  longLeaseInWords,
  waitsForLongLease,
} from './lock/planning/lease-time.ts';
import { planRun } from './plan-run.fixture.ts';

const TRAITS = { key: 'orders', word: 'orders', extends: false, sameValue: false, fenced: false };
const program = (
  traits: Partial<CustomLock['traits']> = {},
  on: TopologyKind = 'single',
): CustomLock => ({
  source: { kind: 'program', command: ['python', 'worker.py'] },
  on,
  traits: { ...TRAITS, ...traits },
});
const module = (
  traits: Partial<CustomLock['traits']> = {},
  on: TopologyKind = 'single',
): CustomLock => ({
  ...program(traits, on),
  source: { kind: 'module', file: '/lock.mjs' },
});

const plan = (name: string, customLock: CustomLock) => {
  const scenario = SCENARIOS.find((one) => one.name === name);
  if (!scenario) throw new Error(`no scenario ${name}`);
  return planRun(scenario, customLockDefinition(customLock), { lockOptions: {} }, 's');
};

describe('an unfit scenario is refused with its reason', () => {
  it.each([
    [
      'event-loop-block',
      program({}, 'independent'),
      /^event-loop-block .*(`extend`|block-loop|late)/,
    ],
    ['late-extend', module(), /^late-extend needs a lock that renews its lease/],
    [
      'cut-off-holder',
      program({ jobDuration: 2_000 }),
      /^cut-off-holder needs a lock that renews its lease/,
    ],
    [
      'ignore-validity',
      module(),
      /^ignore-validity tests a holder that works for longer than its lease, not the lock/,
    ],
    [
      'pause-holder-before',
      program({ leaseInValue: true }),
      /^pause-holder-before waits for a key to expire/,
    ],
    ['fenced-holder', program(), /gives no fencing token/],
    [
      'node-crash-minority',
      program({ renews: true }, 'consul'),
      /^node-crash-minority needs to know which server granted the lock, and here all of them have its key/,
    ],
  ])('%s', (name, customLock, message) => {
    expect(() => plan(name, customLock)).toThrow(message);
  });
});

it('pauses a holder past a lease that is in the value of its key', () => {
  const leases = [{}, { ownTtl: 30_000 }].map(
    (own) => plan('pause-holder', program({ leaseInValue: true, ...own })).story.workload.ttl,
  );
  expect(leases).toEqual([7_000, 30_000]);
});

it('waits for a long lease only if that is its own, and the story needs its end', () => {
  const waiting = (customLock: CustomLock): string[] =>
    ['baseline', 'pause-holder', 'crash-while-acquiring', 'node-crash-majority'].filter((name) =>
      waitsForLongLease(plan(name, customLock)),
    );
  expect(waiting(program({ ownTtl: 30_000 }))).toEqual([
    'pause-holder',
    'crash-while-acquiring',
    'node-crash-majority',
  ]);
  expect(waiting(program({ ownTtl: 1_000 }))).toEqual([]);
  expect(waiting(program())).toEqual([]);
});

it('is expected to hold, but where no lock could work', () => {
  expect(plan('pause-holder', program()).expectation).toMatchObject({
    kind: 'violations',
    required: [],
    allowed: [],
  });
  expect(plan('node-crash-majority', module({}, 'independent')).expectation).toMatchObject({
    kind: 'unavailable',
  });
});

it('may be outstayed where the resource turns stale writers away, and need not', () => {
  expect(plan('fenced-holder', program({ fenced: true })).expectation).toMatchObject({
    required: [],
    allowed: [{ class: 'overrun' }],
  });
});

it('scales the story to the lease of the lock', () => {
  const defaultLease = plan('pause-holder', program());
  const fixedLease = plan('pause-holder', program({ ownTtl: 6_000 }));
  expect([defaultLease.story.workload.ttl, fixedLease.story.workload.ttl]).toEqual([1_000, 6_000]);
  const atMost = [defaultLease, fixedLease].map(({ story }) => story.steps[0]?.detain?.atMost);
  expect(atMost).toEqual([900, 5_400]);
  expect(fixedLease.story.recovery.within).toBeGreaterThan(defaultLease.story.recovery.within);
});

it('has a lease of which something can be seen where servers count in seconds', () => {
  expect(plan('pause-holder', program({}, 'etcd')).story.workload.ttl).toBe(3_000);
  expect(plan('pause-holder', program({ ownTtl: 5_000 }, 'etcd')).story.workload.ttl).toBe(5_000);
  expect(() => plan('pause-holder', program({ ownTtl: 1_000 }, 'etcd'))).toThrow(
    /a lease of 1 s is too short to observe: etcd reports whole seconds/,
  );
});

it('is said to take long where its own lease is a long one', () => {
  const messageFor = (ownTtl?: number) => {
    const customLock = program(ownTtl === undefined ? {} : { ownTtl });
    return longLeaseInWords(
      ['baseline', 'pause-holder', 'crash-restart'].map((name) => plan(name, customLock)),
    );
  };
  expect(messageFor(60_000)).toMatch(
    /^The lease of python worker\.py lasts 60 s, and these scenarios wait for its end: pause-holder \(up to 60 s\).*LOCK_TTL_MS/,
  );
  expect([messageFor(), messageFor(5_000)]).toEqual([undefined, undefined]);
});

it('has no lease where its key has no end', () => {
  expect(plan('baseline', program({ ownTtl: null })).workload.lock?.lease).toBe(false);
});

it('allows for a session that renews itself, and for a lock delay after it', () => {
  const sessions = program({ ownTtl: 15_000, delay: 30_000, renews: true }, 'consul-single');
  const { story, workload } = plan('cut-off-holder', sessions);
  expect(workload.lock?.lease).toBe(false);
  expect(story.workload.roles?.['c1']).toEqual({ attempts: 1, hold: [100, 100] });
  // Five times as long as in the story, and the delay.
  expect(story.steps[0]?.detain).toMatchObject({ atMost: 80_000 });
});

it('keeps a holder that does not renew past its lease only where the story asks what it does then', () => {
  const holdIn = (name: string, customLock: CustomLock) =>
    plan(name, customLock).story.workload.roles?.['c1']?.hold?.[1];
  expect(holdIn('cut-off-briefly', program({ ownTtl: 5_000 }))).toBeLessThan(5_000);
  expect(holdIn('cut-off-briefly', program({ ownTtl: 5_000, renews: true }))).toBeGreaterThan(
    5_000,
  );
  expect(
    plan('cut-off-holder', program({ ownTtl: 5_000 })).story.steps[0]?.detain?.atMost,
  ).toBeGreaterThan(5_000);
});

it('only proves the finding of the preflight for a lock that stays taken', () => {
  expect(plan('pause-holder', program({ keepsLock: true })).story.steps).toMatchObject([
    { trial: { probe: 'release' } },
  ]);
});

it('runs stories that wait for the end of a lease only if it has one, or if the story also fits sessions', () => {
  const endless = (on: TopologyKind) => program({ ownTtl: null }, on);
  expect(plan('pause-holder', endless('postgresql-single')).story.steps.length).toBeGreaterThan(0);
  expect(() => plan('pause-holder', endless('single'))).toThrow(
    /waits for a lease to end, and this lock has none/,
  );
});

describe('work that takes longer than the lease', () => {
  const holderIn = (customLock: CustomLock) =>
    plan('long-work', customLock).story.workload.roles?.['c1'];

  it('follows the lease, and takes 15 s more at most', () => {
    const works = [undefined, 1_000, 9_000, 60_000].map(
      (ownTtl) => holderIn(program(ownTtl === undefined ? {} : { ownTtl }))?.hold,
    );
    expect(works.map((hold) => hold?.[0])).toEqual([5_000, 5_000, 15_000, 75_000]);
  });

  it('outlasts the lease that was asked for, if the key never expires: its value may say when that ends', () => {
    expect(holderIn(program({ ownTtl: null }))?.hold?.[0]).toBeGreaterThan(7_000);
    // A session has no such lease.
    expect(holderIn(program({ ownTtl: null, renews: true }, 'postgresql-single'))?.hold).toEqual([
      5_000, 5_000,
    ]);
  });

  it('lasts three leases if only the lock knows of its renewed lease', () => {
    expect(holderIn(program({ ownTtl: 3_000, leaseInValue: true, renews: true }))?.hold).toEqual([
      10_000, 10_000,
    ]);
  });

  it('extends the lease only if the lock supports that on demand', () => {
    expect(holderIn(module({ extends: true, ownTtl: 1_500 }))?.extend).toEqual({
      every: 500,
      onRefusal: 'stay',
    });
    expect(holderIn(program())?.extend).toBeUndefined();
  });

  it('names the lease in use, unless it is fixed or was requested', () => {
    const messageFor = (customLock: CustomLock, work?: number, ttl?: number) =>
      comparedLeaseInWords([plan('long-work', customLock)], work, ttl);
    expect(messageFor(program(), 30_000)).toMatch(
      /^python worker\.py takes its lease from LOCK_TTL_MS, which is 3\.0 s in long-work\. .*--ttl 60s/,
    );
    expect([
      messageFor(program()),
      messageFor(program(), 30_000, 60_000),
      messageFor(program({ ownTtl: 9_000 }), 30_000),
    ]).toEqual([undefined, undefined, undefined]);
  });

  it('takes as long as --work says, in each scenario that is named, and its limits follow', () => {
    const baseline = SCENARIOS.find(({ name }) => name === 'baseline') as Scenario;
    const storyWith = (work?: number) =>
      planRun(
        baseline,
        customLockDefinition(program()),
        { lockOptions: {}, ...(work !== undefined && { holdTime: work }) },
        's',
      ).story;
    const { workload, recovery } = storyWith(30_000);
    expect(Object.values(workload.roles ?? {}).map(({ hold }) => hold)).toEqual(
      Array(4).fill([30_000, 30_000]),
    );
    expect(recovery).toEqual({ grants: 4, within: storyWith().recovery.within + 150_000 });
  });
});

describe('a program with work of its own', () => {
  const working = (on: TopologyKind = 'single') => program({ key: '', jobDuration: 2_000 }, on);

  it('is not detained, and the story waits for a takeover', () => {
    const { story } = plan('pause-holder', working());
    expect(story.steps).toMatchObject([
      { name: 'stop', when: { type: 'enter', by: 'c1' }, inject: { kind: 'stop-contender' } },
      { name: 'b', let: ['c2'] },
      { name: 'go', when: { type: 'enter', held: true }, heal: ['stop'] },
    ]);
    expect(story.steps.filter(({ detain }) => detain)).toEqual([]);
  });

  it('has the time that its work takes', () => {
    const within = (customLock: CustomLock): number =>
      plan('baseline', customLock).story.recovery.within;
    expect(within(working())).toBe(within(program()) + 8_000);
  });

  it.each([
    ['slow-quorum', 'independent', /waits for a key whose name it must know/],
    ['aof-slow-disk', 'single', /must see that a key is lost/],
    ['failover', 'independent', /must know which servers granted the lock/],
    ['primary-isolated', 'sentinel', /decides which contender asks for the lock when/],
    ['late-release', 'single', /waits for events that this program does not record/],
    ['partition', 'independent', /gives each contender a moment to ask for the lock/],
    ['even-quorum', 'independent', /gives each contender a moment to ask for the lock/],
  ] as const)('%s is left out by name', (name, on, message) => {
    expect(() => plan(name, working(on))).toThrow(message);
  });
});

describe('a replay', () => {
  const replay = (scenario: Scenario, lock: ReturnType<typeof customLockDefinition>) => {
    const first = planRun(scenario, lock, { lockOptions: {} }, 's');
    const { expectOf: _, ...story } = first.story;
    const stored = {
      ...scenario,
      stories: { [first.topology]: { ...story, expect: first.expectation } },
    };
    return [story, planRun(stored, lock, { lockOptions: {}, replay: {} }, 's').story];
  };

  it.each([
    program({}, 'sentinel'),
    program({ ownTtl: null }, 'postgresql'),
    program({ ownTtl: 15_000, renews: true, delay: 30_000 }, 'consul'),
    module({ extends: true }, 'independent'),
  ])('has the same story, in each scenario that fits: $source.kind on $on', (customLock) => {
    const lock = customLockDefinition(customLock);
    const fits = (scenario: Scenario): boolean => {
      try {
        return planRun(scenario, lock, { lockOptions: {} }, 's') !== undefined;
      } catch {
        return false;
      }
    };
    const fitting = SCENARIOS.filter(fits);
    expect(fitting.length).toBeGreaterThan(3);
    for (const scenario of fitting) {
      const [story, again] = replay(scenario, lock);
      expect(again, scenario.name).toEqual(story);
    }
  });
});

it('a replay takes another lease if that is asked for', () => {
  const lock = customLockDefinition(program({}, 'sentinel'));
  const pause = SCENARIOS.find(({ name }) => name === 'pause-holder') as Scenario;
  const first = planRun(pause, lock, { lockOptions: {} }, 's');
  const stored = { ...pause, stories: { [first.topology]: first.story } };
  const again = planRun(
    stored,
    lock,
    { lockOptions: {}, replay: {}, ttl: 2 * first.story.workload.ttl },
    's',
  ).story;
  expect(again.workload.ttl).toBe(2 * first.story.workload.ttl);
  expect(again.steps[0]?.detain?.atMost).toBe(2 * (first.story.steps[0]?.detain?.atMost ?? 0));
});

it('can have another number of contenders, beside the one that joins after a promotion', () => {
  const failover = SCENARIOS.find(({ name }) => name === 'failover') as Scenario;
  const { workload } = planRun(
    failover,
    customLockDefinition(program({}, 'sentinel')),
    { lockOptions: {}, contenders: 4 },
    's',
  ).story;
  expect(workload).toMatchObject({ contenders: 5, waiting: expect.arrayContaining(['c5']) });
});

describe("on the user's servers", () => {
  const serverNames = ['a', 'b', 'c'];

  it('each takes its turn, and each turn must test the lock', () => {
    const { steps, coverage, inTurn } = plan(
      'last-one-standing',
      program({ serverNames }, 'other'),
    ).story;
    const killed = steps.flatMap((step) => ('inject' in step ? String(step.inject['nodes']) : []));
    expect(killed).toEqual(['b,c', 'a', 'a,c', 'b', 'a,b', 'c']);
    expect(steps.at(-1)).toMatchObject({ heal: ['crash-c'] });
    expect([coverage.faultsMeetLiveLock, inTurn]).toEqual([
      ['crash-a', 'crash-b', 'crash-c'],
      undefined,
    ]);
  });

  it('one server takes no turns', () => {
    expect(() => plan('each-in-turn', program({ serverNames: ['a'] }, 'other'))).toThrow(
      /needs several servers .* only one/,
    );
  });

  it('links that are announced can be slowed for all contenders, and not cut for one', () => {
    const lock = program({ serverNames, sharesLinks: true, renews: true }, 'other');
    expect(plan('latency', lock).needs.contenders).toEqual([]);
    for (const name of ['cut-off-holder', 'holder-power-loss']) {
      expect(() => plan(name, lock)).toThrow(/all contenders share them/);
    }
  });
});
