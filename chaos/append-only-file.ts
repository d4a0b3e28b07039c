/**
 * One Redis with an append-only file, the most common setup. A lock survives a restart if Redis had
 * written it to the file.
 */
import { defineScenario, holds, type Step, type Story, violates } from '../src/index.ts';
import { ALWAYS_GRANTED } from './broken-locks.ts';
import { A_ASKS, B_ASKS, B_HAS_TRIED, faultAfterGrant } from './story-parts.ts';

const crash = (atMost: number): Step => ({
  name: 'crash',
  when: { on: 'event', type: 'enter', by: 'c1' },
  detain: { gate: 'exit', until: 'another-exit', atMost },
  inject: { kind: 'kill', nodes: 'all' },
});
const back: Step = { name: 'back', when: { on: 'previous' }, heal: ['crash'] };

const story = (ttl: number, steps: readonly Step[], expect: Story['expect']): Story => ({
  servers: { redis: { appendonly: 'yes', appendfsync: 'everysec' } },
  ...faultAfterGrant('crash', ttl, steps, expect),
});

const sources = [
  'https://redis.io/docs/latest/develop/use/patterns/distributed-locks/#performance-crash-recovery-and-fsync',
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
        [A_ASKS, crash(4_000), back, B_ASKS, B_HAS_TRIED],
        holds('the server restarted with the key'),
      ),
    },
    broken: [ALWAYS_GRANTED],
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
          A_ASKS,
          // Redis postpones a write for one to two seconds.
          { ...crash(29_000), landsWithin: 1_000 },
          // It writes earlier if the fdatasync ends, or if another write has waited for longer.
          { ...back, losesKey: true },
          B_ASKS,
        ],
        violates(
          'mutual-exclusion:split-brain',
          'the server had not written the key to its file yet',
        ),
      ),
    },
    broken: [ALWAYS_GRANTED],
  }),
];
