import { expect, it } from 'vitest';
import { RunState } from '../../../../history/run-state.ts';
import type { Body } from '../../../../model/event.ts';
import { FinishedTrials } from './finished-trials.ts';

const startRun = () => {
  const run = new RunState();
  const trials = new FinishedTrials(run);
  const client = { by: 'c1', node: 'redis-1' };
  let now = 0;
  const write = (body: Body): void => {
    now += 1;
    run.observe({ writer: 'tap', incarnation: 1, seq: now, at: now, ...body }, now);
  };
  const send = (id: number, shape: string): void => {
    const keys = [`order:${id}`];
    write({ type: 'request', ...client, connection: id, id, topic: 'lock', text: '', shape, keys });
  };
  return {
    run,
    write,
    send,
    answer: (id: number) =>
      write({ type: 'reply', ...client, connection: id, request: id, text: '' }),
    close: (id: number) =>
      write({ type: 'connection', ...client, connection: id, state: 'closed' }),
    beginTrial: () => trials.forget(now + 1),
    ids: () => run.traffic.sentBy('c1', 0, now).map(({ id }) => id),
  };
};

it('keeps the learning, one query of each kind, and the last two trials', () => {
  const { run, send, answer, beginTrial, ids } = startRun();
  for (let id = 1; id <= 50; id += 1) {
    if (id > 2) beginTrial();
    send(id, id === 20 ? 'DEL' : 'GET');
    answer(id);
  }
  expect(ids()).toEqual([1, 2, 3, 20, 49, 50]);
  expect(run.traffic.all).toHaveLength(6);
});

it('keeps a query for as long as it can get a reply', () => {
  const { run, send, close, beginTrial, ids } = startRun();
  beginTrial();
  for (const id of [1, 2, 3]) send(id, 'BRPOP');
  for (const id of [1, 2]) close(id);
  beginTrial();
  beginTrial();
  expect(ids()).toEqual([1, 3]);
  expect(run.traffic.connectionsOf('c1', 0, 100)).toMatchObject([{ connection: 1 }]);
});

it('keeps the entries that still exist', () => {
  const { run, write, beginTrial } = startRun();
  write({ type: 'watch', state: 'on' });
  beginTrial();
  for (const key of ['held', 'released']) write({ type: 'change', key, what: 'created' });
  write({ type: 'change', key: 'released', what: 'deleted' });
  beginTrial();
  beginTrial();
  expect(run.entries.all).toMatchObject([{ key: 'held' }]);
  expect(run.entries.ofKey('released', 0, 100)).toEqual([]);
});
