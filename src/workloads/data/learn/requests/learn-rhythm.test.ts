import { expect, it } from 'vitest';
import { signatureOf } from '../../../../history/call-queries.ts';
import { EMPTY, recorded, redis, type Sent, sql } from '../../../../history/exchanges.fixture.ts';
import { type Millis, millisToNanos } from '../../../../model/time.ts';
import { longestWaitForPoll } from './learn-rhythm.ts';

const sentAt = (time: Millis, query: Sent): Sent => {
  const at = millisToNanos(time);
  const reply = { text: '1', ...query.reply, at };
  return { ...query, at, reply };
};

it('allows for the period of each poll through which the work passes', () => {
  const queries = recorded(
    sentAt(10, sql('UPDATE outbox')),
    sentAt(20, redis('RPOP', 'jobs')),
    sentAt(210, sql('UPDATE outbox', EMPTY)),
    sentAt(1_020, redis('RPOP', 'jobs', EMPTY)),
  );
  const background = { background: queries.slice(2).map(signatureOf) };
  expect(longestWaitForPoll(queries.slice(0, 2), queries, background)).toBe(1_000);
});
