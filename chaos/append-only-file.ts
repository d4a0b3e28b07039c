/**
 * One Redis with an append-only file, the most common setup. A lock survives a restart if Redis had
 * written it to the file.
 */
import {
  defineScenario,
  holds,
  type Scenario,
  type Step,
  type Story,
  violates,
} from '../src/index.ts';

const crash = (atMost: number): Step => ({
  name: 'crash',
  when: { on: 'event', type: 'enter', by: 'c1' },
  detain: { gate: 'exit', until: 'another-exit', atMost },
  inject: { kind: 'kill', nodes: 'all' },
});
const a: Step = { name: 'a', when: { on: 'previous' }, let: ['c1'] };
const back: Step = { name: 'back', when: { on: 'previous' }, heal: ['crash'] };
const b: Step = { name: 'b', when: { on: 'previous' }, let: ['c2'] };
/** The other contender makes a few attempts while c1 holds the lock. */
const tried: Step = {
  name: 'tried',
  when: { on: 'event', type: 'invoke', by: 'c2', count: 6 },
  let: [],
};

const story = (ttl: number, steps: readonly Step[], expect: Story['expect']): Story => ({
  servers: { redis: { appendonly: 'yes', appendfsync: 'everysec' } },
  workload: {
    contenders: 2,
    ttl,
    hold: [80, 160],
    think: [20, 60],
    retry: [20, 60],
    waiting: ['c1', 'c2'],
    roles: { c1: { hold: [0, 0], attempts: 1 } },
  },
  steps,
  recovery: { grants: 2, within: 8_000 },
  coverage: { faultsMeetLiveLock: ['crash'] },
  expect,
});

const sources = [
  'https://redis.io/docs/latest/develop/use/patterns/distributed-locks/#performance-crash-recovery-and-fsync',
];
const broken: Scenario['broken'] = [
  {
    lock: 'always-granted',
    expect: violates('mutual-exclusion:split-brain', 'it grants every request'),
  },
];

export default [
  defineScenario({
    name: 'aof-restart',
    sentence: 'One Redis with an append-only file is killed, and comes back with the lock.',
    story:
      'Redis keeps an append-only file (everysec), and its process is killed just after it has granted the lock. ' +
      'Redis writes to the file before it replies, and the kernel keeps the writes of a dead process. So Redis restarts with the key.',
    sources,
    locks: ['single'],
    stories: {
      single: story(
        8_000,
        [a, crash(4_000), back, b, tried],
        holds('the server restarted with the key'),
      ),
    },
    broken,
  }),
  defineScenario({
    name: 'aof-slow-disk',
    sentence:
      'One Redis with an append-only file on a slow disk is killed, and comes back without the lock.',
    story:
      'As aof-restart, but the disk is slow. ' +
      'While an fdatasync runs, Redis postpones the write to the file, but still grants the lock. ' +
      'If it is killed then, it restarts without the key, although only a process died.',
    sources,
    locks: ['single'],
    stories: {
      single: story(
        30_000,
        [
          {
            name: 'slow',
            when: { on: 'previous' },
            inject: { kind: 'slow-disk', nodes: 'all', delay: 5_000 },
          },
          a,
          // Redis postpones a write for one to two seconds.
          { ...crash(29_000), landsWithin: 1_000 },
          // It writes earlier if the fdatasync ends, or if another write has waited for longer.
          { ...back, losesKey: true },
          b,
        ],
        violates(
          'mutual-exclusion:split-brain',
          'the server had not written the key to its file yet',
        ),
      ),
    },
    broken,
  }),
];
