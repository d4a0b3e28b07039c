import { describe, expect, it } from 'vitest';
import { holds } from '../../../model/expectation.ts';
import type { Step, Story } from '../../../model/scenario.ts';
import { forServerCount } from './for-server-count.ts';

const cut = (from: string, nodes: string | readonly string[]): Step => ({
  name: from,
  when: { on: 'previous' },
  inject: { kind: 'cut', nodes, from, direction: 'both' },
});
const story = (steps: readonly Step[], more: Partial<Story> = {}): Story => ({
  workload: { contenders: 2, ttl: 1_000, hold: [1, 2], think: [1, 2], retry: [1, 2] },
  steps,
  recovery: { grants: 1, within: 1_000 },
  coverage: { faultsMeetLiveLock: false },
  expect: holds('any'),
  ...more,
});
const nodes = ({ steps }: Story): unknown[] =>
  steps.map((step) => ('inject' in step ? step.inject['nodes'] : undefined));

describe('forServerCount', () => {
  it('aims at a minority of three where it was one of five, and at a majority where it was that', () => {
    const ofFive = story([
      cut('c1', ['redis-4', 'redis-5']),
      cut('c2', ['redis-1', 'redis-2', 'redis-3']),
      cut('c1', 'redis-3'),
    ]);
    const three = forServerCount(ofFive, 3);
    expect(nodes(three)).toEqual(['redis-3', ['redis-1', 'redis-2'], 'redis-2']);
    expect(three.servers).toEqual({ independent: 3 });
  });

  it('leaves words as they are, and settings', () => {
    const ofFive = story([cut('c1', 'minority of votes')], {
      servers: { redis: { appendonly: 'yes' } },
    });
    expect(forServerCount(ofFive, 3)).toEqual({
      ...ofFive,
      servers: { redis: { appendonly: 'yes' }, independent: 3 },
    });
  });

  it('changes nothing where a story is about as many, as that of a run that is made again', () => {
    const ofFive = story([cut('c1', 'redis-3')], { servers: { independent: 3 } });
    expect(forServerCount(ofFive, 3)).toBe(ofFive);
  });
});
