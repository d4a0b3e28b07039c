import { describe, expect, it } from 'vitest';
import { KEY } from '../../history/history-builder.fixture.ts';
import { unmetLossesOfWork } from '../checkers/coverage/unmet-losses.ts';
import { CREATED, Talk } from './talk.fixture.ts';

const LEASED = { ...CREATED, ttl: 20_000 };

const lossesAfter = (nodes: string[], happen: (talk: Talk) => unknown): string[] => {
  const talk = new Talk({ work: true, nodes, topology: nodes.length > 1 ? 'sentinel' : 'single' });
  talk
    .send('c1', 'SET NX', 'OK', LEASED)
    .line('c1/7', { type: 'enter', op: 1, key: KEY })
    .wait(100)
    .watch('off')
    .wait(100);
  happen(talk);
  return unmetLossesOfWork(
    talk.wait(1_000).line('c1/7', { type: 'exit', op: 1, key: KEY }).run,
    [],
  ).map(({ text }) => text);
};

describe.each([
  ['restarts', ['redis-1'], (talk: Talk) => talk.watch('on')],
  [
    'is promoted',
    ['redis-1', 'redis-2'],
    (talk: Talk) =>
      talk.line('nemesis', {
        type: 'milestone',
        step: 'failover',
        what: 'promoted',
        node: 'redis-2',
        detail: '',
      }),
  ],
])('a job whose Redis %s', (_, nodes, takeOver) => {
  it('has lost its lock if the watch shows no key', () => {
    expect(lossesAfter(nodes, takeOver)).toEqual([expect.stringContaining('c1/7 lost the lock')]);
  });

  it('has kept it if the watch lists the key', () => {
    expect(lossesAfter(nodes, (talk) => takeOver(talk).change(LEASED, nodes.at(-1)))).toEqual([]);
  });
});
