import { expect, it } from 'vitest';
import { KEY } from '../../history/history-builder.fixture.ts';
import { Talk } from './talk.fixture.ts';

const NODES = ['redis-1', 'redis-2', 'redis-3', 'redis-4', 'redis-5'];

/** c2 has the key on these servers. c1 asks some in each of its attempts, and then waits in vain. */
const breachesIf = (taken: readonly string[], asked: readonly string[], wait = 500): string[] => {
  const talk = new Talk({ topology: 'independent', nodes: NODES, ttl: 10_000 }).ask('c2');
  for (const node of taken)
    talk.send('c2', 'take', 'nil', { what: 'created', ttl: 10_000 }, { node });
  for (let attempt = 0; attempt < 5; attempt += 1) {
    talk.ask('c1');
    for (const node of asked) {
      talk.send('c1', 'take', taken.includes(node) ? '737' : undefined, undefined, { node });
    }
    talk.wait(wait).line('c1', { type: 'fail', op: 0, f: 'acquire', key: KEY, reason: 'taken' });
    talk.wait(500 - wait);
  }
  return talk.breaches;
};

it('finds attempts that wait for one taken server while a majority is free', () => {
  expect(breachesIf(['redis-1'], ['redis-1'])).toEqual(['liveness:unused-majority']);
});

it('does not blame an attempt that goes on to the next server', () => {
  expect(breachesIf(['redis-1'], ['redis-1', 'redis-2'])).toEqual([]);
});

it('does not blame an attempt that could not have won', () => {
  expect(breachesIf(NODES.slice(0, 3), ['redis-1'])).toEqual([]);
});

it('does not blame an attempt that gives up at once', () => {
  expect(breachesIf(['redis-1'], ['redis-1'], 0)).toEqual([]);
});
