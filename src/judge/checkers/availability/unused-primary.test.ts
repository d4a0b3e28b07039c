import { expect, it } from 'vitest';
import { HistoryBuilder, KEY } from '../../../history/history-builder.fixture.ts';
import type { NodeAnswer } from '../../../model/event.ts';
import { runChecker } from '../run-checker.fixture.ts';
import { Liveness } from './liveness.ts';

const NODES = ['redis-1', 'redis-2'];

/**
 * c2 asks for 50 s after redis-2 has become the primary. `said`: its answer to the last attempt.
 */
const afterFailover = (
  said: NodeAnswer['said'],
  observed: string | null = null,
): HistoryBuilder => {
  const story = new HistoryBuilder({ topology: 'sentinel', ttl: 60_000 })
    .acquireAndEnter('c1', { nodes: ['redis-1'] })
    .fault('cut', 'inject', { fault: 'cut-replication', nodes: NODES })
    .fault('kill', 'inject', { nodes: ['redis-1'] })
    .line('nemesis', {
      type: 'milestone',
      step: 'promotion',
      what: 'promoted',
      node: 'redis-2',
      detail: '',
    });
  const ask = (node: string, answer: NodeAnswer['said']): void => {
    const op = story.invoke('c2', 'acquire');
    const answers = [{ node, said: answer, at: story.now }];
    story.line('c2', { type: 'fail', op, f: 'acquire', key: KEY, reason: 'test', answers });
  };
  for (let second = 0; second < 50; second += 1) {
    story.wait(1_000);
    ask('redis-1', 'timeout');
  }
  ask('redis-2', said);
  return story.observed({ 'redis-2': observed });
};

const findingsOf = (story: HistoryBuilder): readonly string[] =>
  runChecker(Liveness, story.finish(), {
    ttl: 60_000,
    topology: 'sentinel',
    nodes: NODES,
  }).findings.map(({ text }) => text);

it('names contenders that never ask the new primary', () => {
  expect(findingsOf(afterFailover('timeout'))).toEqual([
    'Nobody was granted lock:orders for 49 s, though redis-2 had become the primary and was free: c2 did not take it there, and may still be connected to redis-1.',
  ]);
});

it.each([
  ['answered somebody', afterFailover('refused')],
  ['had a key', afterFailover('timeout', 'somebody')],
  [
    'granted the lock later',
    afterFailover('timeout').acquireAndEnter('c2', { nodes: ['redis-2'] }),
  ],
  [
    'was hit by a fault too',
    afterFailover('timeout').fault('pause', 'inject', { fault: 'pause', nodes: ['redis-2'] }),
  ],
])('blames nobody if the new primary %s', (_, story) => {
  expect(findingsOf(story)).toEqual([]);
});
