import { describe, expect, it } from 'vitest';
import { holds, unavailable, violates } from '../../model/expectation.ts';
import type { Scenario, Step, Story, Trigger } from '../../model/scenario.ts';
import { renderScenario } from './scenario-text.ts';
import { actionInWords, momentInWords, progressOfStep, stepInWords } from './step-in-words.ts';

describe('every moment', () => {
  it.each<[Trigger, string]>([
    [{ on: 'previous' }, 'at once'],
    [{ on: 'previous', plus: 'ttl' }, 'one ttl later'],
    [{ on: 'previous', plus: 1_250 }, '1.25 s later'],
    [{ on: 'event', type: 'enter' }, 'when an instance enters'],
    [{ on: 'event', type: 'exit', by: 'c2', count: 2 }, 'the 2nd time that c2 leaves'],
    [{ on: 'event', type: 'exit', count: 11 }, 'the 11th time that an instance leaves'],
    [{ on: 'event', type: 'exit', count: 101 }, 'the 101st time that an instance leaves'],
    [
      { on: 'event', type: 'ok', key: 'lock:orders' },
      'when an instance is granted the lock, at lock:orders',
    ],
    [{ on: 'event', type: 'fail', f: 'extend', by: 'c1' }, 'when c1 is refused an extension'],
    [
      { on: 'event', type: 'info', f: 'release' },
      'when an instance gets no clear answer to its release',
    ],
    [{ on: 'event', type: 'death', by: 'c1' }, 'when c1 has died'],
    [{ on: 'gate', gate: 'acquire', after: 0 }, 'with everyone held before an attempt'],
    [
      { on: 'gate', gate: 'acquire', after: 2 },
      'with everyone held before an attempt, after 2 exits',
    ],
    [
      { on: 'key', nodes: ['redis-1', 'redis-2'], state: 'present' },
      'when the key is on redis-1 and redis-2',
    ],
    [{ on: 'key', nodes: 'all', state: 'absent' }, 'when the key is gone from all'],
    [{ on: 'time', at: 500 }, '500 ms after the start'],
    [{ on: 'chance', between: [500, 1_500] }, '500 ms to 1.5 s later, at random'],
  ])('%j', (when, words) => {
    expect(momentInWords(when)).toBe(words);
  });
});

const step = (action: object): Step => ({ name: 's', when: { on: 'previous' }, ...action }) as Step;

describe('every action', () => {
  it.each([
    [{ inject: { kind: 'cut-replication' } }, 'cut-replication'],
    [
      { inject: { kind: 'cut', nodes: ['redis-1', 'redis-2'], from: 'c1' }, for: 'ttl' },
      'cut (redis-1, redis-2; from c1), for one ttl',
    ],
    [
      { inject: { kind: 'stop-contender', contender: 'c1' }, for: 300 },
      'stop-contender (c1), for 300 ms',
    ],
    [{ await: 'demotion' }, 'wait for the demotion'],
    [{ heal: ['a', 'b'] }, 'heal a and b'],
    [{ let: ['c1'] }, 'let c1 in'],
    [{ let: [] }, 'go on'],
    [{ keep: ['c1', 'c2'] }, 'keep c1 and c2 waiting'],
  ])('%j', (action, words) => {
    expect(actionInWords(step(action))).toBe(words);
  });

  it.each([
    ['another-exit', 'another has left'],
    ['exit of c3', 'c3 has left'],
    ['done', 'that is done'],
  ])('with somebody kept inside until %s', (until, words) => {
    expect(stepInWords(step({ let: [], detain: { gate: 'exit', until, atMost: 900 } }))).toBe(
      `s: at once: go on; the holder is kept inside until ${words}, at most 900 ms`,
    );
  });
});

const story: Story = {
  servers: {
    independent: 3,
    redis: { appendonly: 'yes', save: '' },
    nodes: { 'redis-1': { maxmemory: '1mb' } },
    sentinel: { 'info-period': 1_000 },
  },
  options: { timeout: '200' },
  workload: {
    contenders: 3,
    resource: 'invoices',
    ttl: 1_500,
    hold: [40, 80],
    think: [0, 0],
    retry: [20, 2_000],
    extend: { every: 500, onRefusal: 'stay' },
    roles: {
      c1: {
        hold: [5, 5],
        think: [1, 2],
        retry: [3, 4],
        attempts: 1,
        extend: { every: 100, onRefusal: 'leave' },
      },
      c2: { attempts: 2, connects: 'late' },
    },
    waiting: ['c1', 'c2'],
  },
  steps: [step({ inject: { kind: 'kill', nodes: 'a vote' } })],
  random: {
    faults: [{ kind: 'pause', nodes: 'a node' }, { kind: 'isolate-primary' }],
    times: 2,
    every: [100, 200],
    for: [1_000, 2_000],
  },
  recovery: { grants: 1, within: 2_500, unhealed: true },
  coverage: { faultsMeetLiveLock: true },
  expect: holds('of itself'),
  expectOf: { fenced: unavailable('nobody counts'), session: { kind: 'any' } },
  thresholds: ['wait.p99 < 500 ms'],
};

const scenario: Scenario = {
  name: 'everything',
  sentence: 'Whatever a scenario can say.',
  story: 'Two lines\nof a story | with \u001b[2J.',
  sources: ['https://example.org/paper'],
  locks: ['redlock', 'single'],
  stories: { single: story, independent: { ...story, expect: { kind: 'any' } } },
  expect: { redlock: violates('mutual-exclusion:overrun', 'by name') },
  broken: [
    {
      lock: 'always-granted',
      expect: violates(['mutual-exclusion:split-brain', 'release'], 'all are told yes', 'ledger'),
    },
  ],
};

it('tells a scenario, all of it, and what is done on several topologies once', () => {
  expect(renderScenario(scenario)).toMatchInlineSnapshot(`
    "everything: Whatever a scenario can say.

    Two lines
    of a story | with \\x1b[2J.

    Locks: redlock, single

    Expected of
      any lock on one Redis                holds, since of itself
      a fenced lock on one Redis           unavailable, since nobody counts
      a session lock on one Redis          any
      any lock on independent Redis        any
      a fenced lock on independent Redis   unavailable, since nobody counts
      a session lock on independent Redis  any
      redlock                              violated:mutual-exclusion:overrun, since by name
      always-granted (known to be broken)  violated:mutual-exclusion:split-brain+release, perhaps with ledger, since all are told yes

    On one Redis and independent Redis
      Workload   3 instances for invoices, ttl 1.5 s, hold 40 to 80 ms, think 0 ms, retry after 20 ms to 2 s; a holder extends every 500 ms, and works on when that is refused; c1 holds 5 ms, thinks 1 to 2 ms, retries after 3 to 4 ms, makes one attempt, extends every 100 ms, and leaves when that is refused; c2 makes 2 attempts, connects only when it is let in; c1 and c2 wait to be let in
      Servers    3 independent Redis; every Redis: appendonly yes, save ""; redis-1: maxmemory 1mb; sentinels: info-period 1 s
      Options    timeout 200, of locks that know them
       1. s: at once: kill (a vote)
       2. 2 times, 100 to 200 ms apart, for 1 to 2 s, a random one of: pause (a node), isolate-primary
      Recovery   1 more grant within 2.5 s, while the faults last
      Threshold  wait.p99 < 500 ms

    Sources
      https://example.org/paper
    "
  `);
});

it('tells apart what is done on one topology and not on another', () => {
  const other = { ...story, recovery: { grants: 2, within: 1_000 } };
  const text = renderScenario({ ...scenario, stories: { single: story, sentinel: other } });
  expect(text).toContain('On one Redis\n');
  expect(text).toContain('On Sentinel\n');
  expect(text).toContain('2 more grants within 1 s, after all is healed');
});

it.each([
  [{ when: { on: 'previous' }, heal: ['cut'] }, 'healing'],
  [{ when: { on: 'previous', plus: 'ttl' }, let: [] }, 'waiting for the lease to end'],
  [{ when: { on: 'event', type: 'exit', by: 'c2' }, let: [] }, 'waiting until c2 leaves'],
  [
    { when: { on: 'event', type: 'exit', count: 12 }, let: [] },
    'waiting until an instance leaves for the 12th time',
  ],
] as const)('progress describes the step %j without its name', (step, words) => {
  expect(progressOfStep({ name: 'go', ...step })).toBe(words);
});
