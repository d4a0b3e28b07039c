import { expect, it } from 'vitest';
import type { Body, HistoryEvent } from '../model/event.ts';
import { createLineUpgrader } from './older-lines.ts';

const ON = { by: 'c1', node: 'redis-1', connection: 1 };

const conversation = (text: string, answer: string, more = {}): HistoryEvent[] => {
  const bodies: Body[] = [
    { type: 'request', ...ON, id: 1, topic: 'lock', text, shape: '', ...more },
    { type: 'change', key: 'orders', what: 'overwritten', request: 1 },
    {
      type: 'reply',
      ...ON,
      request: 1,
      text: answer,
      ...(answer.includes(' ') && { error: true }),
    },
  ];
  return bodies.map((body, index) => ({
    writer: 'tap',
    incarnation: 1,
    seq: index + 1,
    at: 0,
    ...body,
  }));
};

it.each([
  ['SET "my \\"orders\\"" c1', 'nil', [{ keys: ['my "orders"', 'c1'] }, {}, { refused: true }]],
  ['WAIT 2 100', '1', [{ replicas: 2 }, {}, { replicas: 1 }]],
  ['INCR orders', 'QUEUED', [{}, { adds: true }, { deferred: true }]],
  ['ZADD orders NX 1798326065445 c1', '1', [{}, { score: 1_798_326_065_445 }, {}]],
  ['EXEC', 'LOADING the data', [{ commits: true }, {}, { errorKind: 'unready' }]],
  ['script 3f2a1b orders', 'NOSCRIPT No script', [{}, {}, { errorKind: 'unknown-script' }]],
])('derives the facts of %s and %s', (text, answer, facts) => {
  expect(conversation(text, answer).map(createLineUpgrader())).toMatchObject(facts);
});

it('reads no text of a line that has its facts', () => {
  const lines = conversation('INCR orders', '0', { keys: ['orders'] });
  expect(lines.map(createLineUpgrader())).toEqual(lines);
});
