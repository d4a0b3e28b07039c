import { describe, expect, it } from 'vitest';
import { holds } from '../../../../model/expectation.ts';
import type { FaultSpec, Scenario, Story } from '../../../../model/scenario.ts';
import { planRun } from '../../../plan-run.fixture.ts';
import { customLockDefinition } from '../custom-lock-definition.ts';

const story = (fault?: FaultSpec, more: Partial<Story> = {}): Story => ({
  workload: { contenders: 2, ttl: 1_000, hold: [1, 2], think: [1, 2], retry: [1, 2] },
  steps: fault ? [{ name: 'one', when: { on: 'previous' }, inject: fault }] : [],
  recovery: { grants: 1, within: 1_000 },
  coverage: { faultsMeetLiveLock: false },
  expect: holds('any'),
  ...more,
});
const scenario = (stories: Scenario['stories']): Scenario => ({
  name: 'mine',
  sentence: '',
  story: '',
  sources: [],
  locks: [],
  stories,
});

describe('on external servers', () => {
  const on = (stories: Scenario['stories'], lock: string, externalServers: number) =>
    planRun(scenario(stories), lock, { lockOptions: {}, externalServers }, 's');

  it('one is a single Redis, and several are independent', () => {
    const stories = { single: story(), independent: story(), sentinel: story() };
    expect(on(stories, 'always-granted', 1)).toMatchObject({
      topology: 'single',
      story: { steps: [] },
    });
    expect(on(stories, 'always-granted', 3)).toMatchObject({
      topology: 'independent',
      story: { servers: { independent: 3 } },
    });
  });

  it.each<FaultSpec>([
    { kind: 'cut', nodes: ['redis-1', 'redis-3'], direction: 'both' },
    { kind: 'isolate', nodes: 'minority of votes' },
    { kind: 'refuse', nodes: 'votes of c1' },
    { kind: 'stop-contender', contender: 'c1' },
    { kind: 'step-contender-clock', contender: 'c1', by: 1_000 },
  ])('faults of links and contenders are possible: $kind', (fault) => {
    expect(on({ independent: story(fault) }, 'redlock', 3).story.steps).toHaveLength(1);
  });

  it('a minority of five becomes one of three', () => {
    const { steps } = on(
      { independent: story({ kind: 'refuse', nodes: ['redis-4', 'redis-5'] }) },
      'redlock',
      3,
    ).story;
    expect(steps).toMatchObject([{ inject: { nodes: 'redis-3' } }]);
  });

  it.each<[why: RegExp, story: Story, servers?: number]>([
    [
      /mine has the fault kill, which acts on a server itself/,
      story({ kind: 'kill', nodes: 'a node' }),
    ],
    [/the fault pause/, story({ kind: 'pause', nodes: 'a node' })],
    [/the fault throttle/, story({ kind: 'throttle', nodes: 'a node', share: 0.5 })],
    [/the fault step-clock/, story({ kind: 'step-clock', nodes: 'a node', by: 1_000 })],
    [/the fault slow-disk/, story({ kind: 'slow-disk', nodes: 'a node', delay: 500 })],
    [
      /the fault kill/,
      story(undefined, {
        random: { faults: [{ kind: 'kill', nodes: 'all' }], times: 1, every: [1, 2], for: [1, 2] },
      }),
    ],
    [
      /mine changes settings of the servers/,
      story(undefined, { servers: { redis: { appendonly: 'yes' } } }),
    ],
    [
      /mine needs redis-4, and --own-redis names 2 servers/,
      story({ kind: 'refuse', nodes: ['redis-1', 'redis-4'] }),
      2,
    ],
    [
      /mine needs redis-5, and --own-redis names 4 servers/,
      story(undefined, {
        steps: [{ name: 'one', when: { on: 'key', nodes: 'redis-5', state: 'absent' }, let: [] }],
      }),
      4,
    ],
    [
      /mine needs 4 servers, and --own-redis names 3/,
      story(undefined, { servers: { independent: 4 } }),
    ],
    [
      /mine needs a minority, and 2 servers cannot have one/,
      story({ kind: 'refuse', nodes: 'minority' }),
      2,
    ],
  ])('refuses %s', (why, refused, servers = 3) => {
    expect(() => on({ independent: refused }, 'redlock', servers)).toThrow(why);
  });

  it('a custom lock is used only if the preflight saw it write no other key', () => {
    const traits = {
      key: 'orders',
      word: 'orders',
      extends: false,
      sameValue: false,
      fenced: false,
    } as const;
    const planOf = (more: { readonly confined?: true }) => {
      const lock = customLockDefinition({
        source: { kind: 'module', file: '/lock.mjs' },
        on: 'single',
        traits: { ...traits, ...more },
      });
      return planRun(
        scenario({ single: story() }),
        lock,
        { lockOptions: {}, externalServers: 1 },
        's',
      );
    };
    expect(planOf({ confined: true }).topology).toBe('single');
    expect(() => planOf({})).toThrow(/lock\.mjs may write other keys than its own/);
  });

  it('a story for servers of any kind may name them', () => {
    const traits = {
      key: '',
      word: 'orders',
      extends: false,
      ownTtl: null,
      sameValue: false,
      fenced: false,
    } as const;
    const lock = customLockDefinition({
      source: { kind: 'program', command: ['./mine'] },
      on: 'other',
      traits,
    });
    const stories = { other: story({ kind: 'cut', nodes: 'mongo-1', direction: 'both' }) };
    const { steps } = planRun(
      scenario(stories),
      lock,
      { lockOptions: {}, externalServers: 2 },
      's',
    ).story;
    expect(steps).toMatchObject([{ inject: { nodes: 'mongo-1' } }]);
  });

  it('refuses locks and scenarios of other servers', () => {
    expect(() => on({ single: story(), independent: story() }, 'single', 3)).toThrow(
      /lock "single" needs one Redis, and --own-redis names 3 servers/,
    );
    expect(() => on({ sentinel: story() }, 'sentinel', 1)).toThrow(
      /scenario "mine" needs Sentinel, and --own-redis names 1 server/,
    );
  });
});

describe('a custom lock that uses fewer than five servers', () => {
  const planOf = (general: Story, servers: number) => {
    const traits = {
      key: 'orders',
      word: 'orders',
      extends: false,
      sameValue: false,
      fenced: false,
      servers,
    } as const;
    const lock = customLockDefinition({
      source: { kind: 'module', file: '/lock.mjs' },
      on: 'independent',
      traits,
    });
    return planRun(scenario({ independent: general }), lock, { lockOptions: {} }, 's');
  };
  const refuse = (nodes: string): FaultSpec => ({ kind: 'refuse', nodes });

  it.each([
    [
      'another number of servers',
      story(undefined, { servers: { independent: 4 } }),
      3,
      /mine needs 4 servers, and this lock uses 3/,
    ],
    [
      'a server that four do not have',
      story(refuse('redis-5')),
      4,
      /mine needs redis-5, and this lock uses 4 servers/,
    ],
  ])('refuses %s', (_, refused, servers, message) => {
    expect(() => planOf(refused, servers)).toThrow(message);
  });

  it('gets the story on as many servers', () => {
    expect(planOf(story(refuse('redis-5')), 3).story).toMatchObject({
      servers: { independent: 3 },
      steps: [{ inject: { nodes: 'redis-3' } }],
    });
  });
});

describe('a custom lock without a feature that the story needs', () => {
  const traits = {
    key: 'orders',
    word: 'orders',
    extends: false,
    sameValue: false,
    fenced: false,
  } as const;
  const planOf = (needs: NonNullable<Story['needs']>, more: object) => {
    const lock = customLockDefinition({
      source: { kind: 'program', command: ['worker'] },
      on: 'sentinel',
      traits: { ...traits, ...more },
    });
    return planRun(
      scenario({ sentinel: story(undefined, { needs }) }),
      lock,
      { lockOptions: {} },
      's',
    );
  };

  it.each([
    [
      'gives-up',
      { givesUp: true },
      /mine needs a lock that gives up waiting, and yours goes on waiting/,
    ],
    ['queue', { queues: true }, /mine needs a queue, and your lock has none/],
    [
      'WAIT',
      { waitsForReplicas: true },
      /mine needs a lock that waits for replicas, and yours sends no WAIT/,
    ],
  ] as const)('is refused: %s', (feature, found, why) => {
    expect(() => planOf([feature], {})).toThrow(why);
    expect(planOf([feature], found).story.steps).toEqual([]);
  });
});

it.each<[RegExp, Story]>([
  [
    /needs 2 askers in one process, and the lock single has 1/,
    story(undefined, { workload: { ...story().workload, roles: { c1: { askers: 2 } } } }),
  ],
  [
    /cancels an acquire or a release, which the lock single does not support/,
    story({ kind: 'cancel', contender: 'c1', operation: 'acquire' }),
  ],
  [
    /there is no asker c1\/2: give c1 a role with askers: 2/,
    story(undefined, { workload: { ...story().workload, waiting: ['c1/2'] } }),
  ],
])('refuses a story: %s', (why, single) => {
  expect(() => planRun(scenario({ single }), 'single', { lockOptions: {} }, 's')).toThrow(why);
});

it.each([
  [{}, /^needs work that calls \$WORK_URL\/KEY$/],
  [{ callsWork: true }, /^the test waits for events that this program does not record$/],
] as const)(
  'offers the work address only to a program that does not call it (%o)',
  (service, inShort) => {
    const traits = {
      key: 'a',
      word: 'a',
      extends: false,
      sameValue: false,
      fenced: false,
      jobDuration: 200,
    };
    const lock = customLockDefinition({
      source: { kind: 'program', command: ['worker'] },
      on: 'single',
      traits: { ...traits, service: { hasOwnWork: true, ...service } },
    });
    const single = story(undefined, {
      steps: [{ name: 'one', when: { on: 'event', type: 'invoke' }, let: [] }],
    });
    expect(() => planRun(scenario({ single }), lock, { lockOptions: {} }, 's')).toThrow(
      expect.objectContaining({ inShort: expect.stringMatching(inShort) }),
    );
  },
);
