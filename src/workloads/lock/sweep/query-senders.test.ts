import { expect, it } from 'vitest';
import type { HistoryEvent } from '../../../model/event.ts';
import { sendersByShape } from './query-senders.ts';

/** Each word is `instance:line`. A query in capitals concerns the lock. */
const sendersIn = (story: string, isLockKnown = true) => {
  const events = story.split(' ').map((word, at) => {
    const [by = '', shape = ''] = word.split(':');
    const query = { type: 'request', by, shape, topic: /[A-Z]/.test(shape) ? 'lock' : 'other' };
    return {
      at,
      ...(/^(enter|kept|exit)$/.test(shape)
        ? { type: shape, writer: `${by}/1`, op: Number(by[1]) }
        : query),
    } as HistoryEvent;
  });
  const queries = events.filter((event) => event.type === 'request');
  return Object.fromEntries(
    [...sendersByShape(events, queries, isLockKnown)].map(([shape, senders]) => [
      shape,
      senders.join(),
    ]),
  );
};

const QUEUE =
  'c1:kept c2:add c2:TAKE c2:enter c1:RENEW c2:exit c2:ack c2:FREE c1:exit c1:ack c1:FREE c1:add';

it('finds no waiter in a queue, and no sender for a query that adds a job', () => {
  expect(sendersIn(QUEUE)).toEqual({
    add: '',
    TAKE: 'holder',
    RENEW: 'holder',
    ack: 'holder',
    FREE: 'holder',
  });
});

it('keeps every query if the lock is not known', () => {
  expect(sendersIn(QUEUE, false)).toMatchObject({ add: 'holder' });
});

it('gives a waiter the queries that it sends while it is kept out', () => {
  expect(sendersIn('c1:kept c2:SET c2:PTTL c1:exit c1:DEL c2:SET c2:enter')).toEqual({
    SET: 'holder,waiter',
    PTTL: 'waiter',
    DEL: 'holder',
  });
});
