import { expect, it } from 'vitest';
import { lastingWrites } from '../../../../history/call-effects.ts';
import { recorded, sql } from '../../../../history/exchanges.fixture.ts';
import { UnexplainedQueries } from './unexplained-queries.ts';

const READ = sql('SELECT totals');
const WRITE = sql('UPDATE totals');
const RECEIPT = sql('INSERT receipts');

it.each([
  ['the same queries', [[READ, WRITE]], [READ, WRITE], []],
  ['a read that a cache had saved', [[READ, WRITE]], [READ, READ, WRITE], []],
  ['a job in a recorded turn', [[WRITE, RECEIPT]], [WRITE], [RECEIPT]],
  ['a job with the same statement, in a later turn', [[WRITE], [WRITE, WRITE]], [WRITE], [WRITE]],
  ['a job with the same statement, in the replay', [[WRITE]], [WRITE, WRITE], [WRITE]],
  ['a job that only reads, in the replay', [[WRITE]], [READ, WRITE], [READ]],
])('compares a recording and its replay with %s', (_, turns, replayed, expected) => {
  const group = turns.map((turn) => ({ sent: recorded(...turn) }));
  const sent = recorded(...replayed);
  const unexplained = new UnexplainedQueries();
  unexplained.addReplay(group, { sent, returnedAt: Number.POSITIVE_INFINITY });
  const writes = group.flatMap((request) => lastingWrites(request.sent));
  expect(unexplained.among([...writes, ...sent])).toMatchObject(
    expected.map(({ shape }) => ({ shape })),
  );
});

it('explains no query that comes after the reply', () => {
  const sent = recorded(WRITE);
  const unexplained = new UnexplainedQueries();
  unexplained.addReplay([{ sent: recorded(WRITE) }], { sent, returnedAt: -1 });
  expect(unexplained.among(sent)).toEqual(sent);
});
