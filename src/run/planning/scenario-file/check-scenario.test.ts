import { describe, expect, it } from 'vitest';
import { SCENARIOS } from '../../../../chaos/catalogue.ts';
import { completeScenario, mistakesIn } from './check-scenario.ts';

const step = {
  name: 'kill',
  when: { on: 'event', type: 'enter' },
  inject: { kind: 'kill', nodes: 'redis-1' },
};
const story = {
  workload: { contenders: 2, ttl: 1_000, hold: [10, 20], think: [5, 5], retry: [5, 5] },
  steps: [step],
  recovery: { grants: 1, within: 1_000 },
  coverage: { faultsMeetLiveLock: true },
  expect: {
    kind: 'violations',
    required: [{ check: 'mutual-exclusion', class: 'overrun' }],
    allowed: [],
  },
};
const scenario = {
  name: 'mine',
  sentence: 'One.',
  story: 'Two.',
  locks: ['single'],
  stories: { single: story },
};
const withStory = (more: object): object => ({
  ...scenario,
  stories: { single: { ...story, ...more } },
});
const withStep = (more: object): object => withStory({ steps: [{ ...step, ...more }] });

const drawn = (contender: string): object => ({
  faults: [{ kind: 'stop-contender', contender }],
  times: 2,
  every: [1, 2],
  for: [1, 2],
});

/** Each mistake with its place. */
const refusals = (value: unknown): string[] =>
  mistakesIn(value).map(({ path, message }) => `${path.join('.')}: ${message}`);

describe('a scenario file', () => {
  it('fills in defaults', () => {
    expect(completeScenario(scenario)).toMatchObject({
      name: 'mine',
      sources: [],
      broken: [],
      stories: { single: story },
    });
  });

  it('reads a time with a unit like its number of milliseconds', () => {
    const withTimes = (lease: unknown, short: unknown, back: unknown) =>
      withStory({
        workload: { ttl: lease, hold: [short, lease], extend: { every: short, onRefusal: 'stay' } },
        servers: { promoteAfter: lease },
        steps: [
          {
            detain: { gate: 'exit', until: 'done', atMost: lease },
            inject: { kind: 'latency', nodes: 'all', latency: short, jitter: short },
            for: lease,
          },
          {
            when: { on: 'previous', plus: short },
            inject: { kind: 'step-clock', nodes: 'all', by: back },
          },
          {
            trial: {
              phase: 'holding',
              fault: { kind: 'slow-close', nodes: 'all', delay: short },
              lasts: lease,
            },
          },
        ],
        random: {
          faults: [{ kind: 'block-loop', contender: 'c1', for: short }],
          times: 1,
          every: [short, lease],
          for: [short, short],
        },
        recovery: { grants: 1, within: lease },
      });
    const withUnits = withTimes('1m30s', '+1.1 s', '-500ms');
    expect(refusals(withUnits)).toEqual([]);
    expect(completeScenario(withUnits)).toEqual(completeScenario(withTimes(90_000, 1_100, -500)));
  });

  it('needs only a fault and an expectation', () => {
    const short = {
      steps: [{ let: [] }, { let: [] }],
      expect: 'holds',
      expectOf: { lease: 'violated:ledger' },
    };
    const checkedStory = (topology: string) =>
      completeScenario({ name: 'mine', stories: { [topology]: short } }).stories[
        topology as 'single'
      ];
    expect(checkedStory('single')).toMatchObject({
      workload: { contenders: 3, ttl: 2_000 },
      steps: [
        { name: 'step-1', when: { on: 'event', type: 'enter' } },
        { name: 'step-2', when: { on: 'previous' } },
      ],
      recovery: { grants: 3, within: 22_000 },
      coverage: { faultsMeetLiveLock: true },
      expect: { kind: 'violations', required: [], allowed: [] },
      expectOf: { lease: { required: [{ check: 'ledger' }] } },
    });
    // Shorter, it would be over before another server has taken over.
    expect(checkedStory('sentinel')?.workload.ttl).toBe(10_000);
  });

  it('may name locks that it cannot run with: the command may name others', () => {
    const names = {
      locks: ['mine', 'single', 'redlock'],
      broken: [{ lock: 'old', expect: 'violated' }],
      expect: { mine: 'holds' },
    };
    expect(refusals({ ...scenario, ...names })).toEqual([]);
  });

  it('begins at once if all contenders are waiting', () => {
    const waiting = {
      workload: { contenders: 2, waiting: ['c1', 'c2'] },
      steps: [{ let: ['c1'] }],
      expect: 'holds',
    };
    expect(
      completeScenario({ name: 'mine', stories: { single: waiting } }).stories.single?.steps[0]
        ?.when,
    ).toEqual({ on: 'previous' });
  });

  it.each([
    [{ independent: {}, sentinel: {} }, ['sentinel', 'redlock']],
    [{ zookeeper: {}, 'zookeeper-single': {} }, ['zookeeper']],
    [{ single: { workload: { fenced: true } } }, ['single-fenced']],
  ])('without locks runs the usual one for each kind of servers: %j', (stories, locks) => {
    const complete = Object.fromEntries(
      Object.entries(stories).map(([topology, one]) => [topology, { ...one, expect: 'holds' }]),
    );
    expect(completeScenario({ name: 'mine', stories: complete }).locks).toEqual(locks);
  });

  it('accepts valid references: the last contender, a fault that the seed will draw, one that is healed later', () => {
    const heal = { name: 'heal', when: { on: 'event', type: 'exit', by: 'c2' }, heal: ['kill'] };
    const meet = { faultsMeetLiveLock: ['kill', 'random-2'] };
    expect(
      refusals(withStory({ steps: [step, heal], random: drawn('c2'), coverage: meet })),
    ).toEqual([]);
  });

  it.each(SCENARIOS.map((one) => [one.name, one] as const))('may be %s', (_, one) => {
    expect(refusals(one)).toEqual([]);
    expect(completeScenario(one)).toEqual({ broken: [], ...JSON.parse(JSON.stringify(one)) });
  });

  it.each<[unknown, ...string[]]>([
    [{}, 'name: missing', 'stories: missing'],
    [5, ': 5: expected a map of keys and values'],
    [{ ...scenario, name: 'My scenario' }, 'name: small letters, digits and dashes'],
    [
      { ...scenario, sentense: 'x', ttl: 5 },
      'sentense: unknown key. Did you mean sentence?',
      'ttl: unknown key here. It belongs in `workload`',
    ],
    [
      { ...scenario, stories: { sngle: story } },
      'stories.sngle: unknown key. Did you mean single?',
    ],
    [
      withStep({ nodes: 'all' }),
      'stories.single.steps.0.nodes: unknown key here. It belongs in `inject`, beside `kind`',
    ],
    [
      withStory({ for: 5 }),
      'stories.single.for: unknown key here. It belongs in a step, beside `inject`',
    ],
    [
      withStory({ expect: 'hold' }),
      'stories.single.expect: "hold": not known. Did you mean holds?',
    ],
    [
      withStory({ expect: 'HOLDS' }),
      'stories.single.expect: "HOLDS": not known. Did you mean holds?',
    ],
    [
      withStory({ expect: undefined }),
      'stories.single.expect: missing. Write holds, violated, unavailable, any or a map of keys and values',
    ],
    [
      withStory({ expectOf: { lese: 'holds' } }),
      'stories.single.expectOf.lese: unknown key. Did you mean lease?',
    ],
    [
      withStory({ expect: { kind: 'violations', required: [{ check: 'leger' }], allowed: [] } }),
      'stories.single.expect.required.0.check: "leger": not known. Did you mean ledger?',
    ],
    [
      withStory({ expect: { kind: 'violations', requird: [], allowed: [] } }),
      'stories.single.expect.requird: unknown key. Did you mean required?',
    ],
    [
      withStory({ workload: { contenders: 2, ttl: 1.5, hold: [20, 10], think: 5 } }),
      'stories.single.workload.ttl: 1.5: expected a whole number',
      'stories.single.workload.hold: the first number is greater than the second',
      'stories.single.workload.think: 5: expected a list',
    ],
    [
      withStory({ workload: { contenders: 2, waiting: ['c3'], roles: { x1: {}, c4: {} } } }),
      'stories.single.workload.roles.x1: contenders are called c1, c2, …',
      'stories.single.workload.roles.c4: there is no contender c4: the workload has 2',
      'stories.single.workload.waiting.0: there is no contender c3: the workload has 2',
    ],
    [withStory({ recovery: { grants: 0 } }), 'stories.single.recovery.within: missing'],
    [
      withStep({ when: { on: 'event', type: 'entered' } }),
      'stories.single.steps.0.when.type: "entered": not known. Did you mean enter?',
    ],
    [
      withStep({ when: { on: 'evnt' } }),
      'stories.single.steps.0.when.on: "evnt": not known. Did you mean event?',
    ],
    [
      withStep({ for: 'soon', limit: '30', atLatest: '-1s' }),
      'stories.single.steps.0.limit: "30": expected a length of time, such as 500ms or 2s',
      'stories.single.steps.0.atLatest: must be at least 0',
      'stories.single.steps.0.for: "soon": expected ttl or a length of time, such as 500ms or 2s',
    ],
    [
      withStep({ inject: { kind: 'hold-replies', nodes: 'all', atMost: '1s' } }),
      'stories.single.steps.0.inject.atMost: at least 2000 ms, or it cannot be proved',
    ],
    [withStep({ for: 'tll' }), 'stories.single.steps.0.for: "tll": not known. Did you mean ttl?'],
    [
      withStep({ heal: [] }),
      'stories.single.steps.0: a step does one thing: inject, await, heal, let, keep or trial',
    ],
    [
      withStep({ inject: undefined }),
      'stories.single.steps.0: a step does one thing: inject, await, heal, let, keep or trial',
    ],
    [
      withStep({ when: { on: 'previous' }, landsWithin: 500 }),
      'stories.single.steps.0: landsWithin is for a step that injects a fault at an event: it needs inject, and when: { on: event, … }',
    ],
    [
      withStep({ inject: 'kill' }),
      'stories.single.steps.0.inject: "kill": expected a map of keys and values',
    ],
    [
      withStep({ inject: { kind: 'kil' } }),
      'stories.single.steps.0.inject.kind: "kil": not known. Did you mean kill?',
    ],
    [
      withStep({ inject: { kind: 'kill', node: 'all', for: 5 } }),
      'stories.single.steps.0.inject.node: unknown key. Did you mean nodes?',
      'stories.single.steps.0.inject.for: unknown key here. It belongs in a step, beside `inject`',
    ],
    [
      withStory({
        steps: [],
        random: { ...drawn('c9'), faults: [{ kind: 'latency', nodes: 'all', latency: 1 }] },
      }),
      'stories.single.random.faults.0.latency: at least 5 ms, or it cannot be proved',
    ],
    [
      withStory({ steps: [step, { heal: ['kil', 'nothing'] }] }),
      'stories.single.steps.1.heal.0: no earlier step is called kil. Did you mean kill?',
      'stories.single.steps.1.heal.1: no earlier step is called nothing',
    ],
    [
      withStory({ steps: [{ let: [] }, { heal: ['kill'] }, step] }),
      'stories.single.steps.1.heal.0: no earlier step is called kill',
    ],
    [withStory({ steps: [step, step] }), 'stories.single.steps.1.name: two steps are called kill'],
    [
      withStep({
        when: { on: 'event', type: 'enter', by: 'c9' },
        detain: { gate: 'exit', until: 'exit of c8', atMost: 5 },
        inject: {
          kind: 'cut',
          nodes: ['redis-1', 'votes of c7'],
          from: ['c1', 'c6'],
          direction: 'both',
        },
      }),
      ...[
        ['when.by', 'c9'],
        ['inject.nodes.1', 'c7'],
        ['inject.from.1', 'c6'],
        ['detain.until', 'c8'],
      ].map(
        ([place, name]) =>
          `stories.single.steps.0.${place}: there is no contender ${name}: the workload has 2`,
      ),
    ],
    [
      withStory({ steps: [], random: drawn('c9') }),
      'stories.single.random.faults.0.contender: there is no contender c9: the workload has 2',
    ],
    [
      withStory({ coverage: { faultsMeetLiveLock: ['crash'] } }),
      'stories.single.coverage.faultsMeetLiveLock.0: no step called crash injects a fault',
    ],
    [
      withStep({ when: { on: 'event', type: 'death', key: 'lock:orders' } }),
      'stories.single.steps.0.when.key: a line "death" has no key',
    ],
    [
      withStory({ steps: [{ await: 'promotion' }] }),
      'stories.single.steps.0.await: no other server can become the primary here',
    ],
  ])('says everything that is wrong: %#', (value, ...expected) => {
    expect(refusals(value)).toEqual(expected);
  });

  it('names a limit that cannot be read', () => {
    expect(refusals(withStory({ thresholds: ['success > 20 %', 'wait.p98 < 5 ms'] }))).toEqual([
      expect.stringMatching(
        /^stories\.single\.thresholds\.1: threshold "wait\.p98 < 5 ms": cannot be read/,
      ),
    ]);
  });
});
