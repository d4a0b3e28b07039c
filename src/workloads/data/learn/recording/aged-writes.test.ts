import { expect, it } from 'vitest';
import {
  commit,
  inTransaction,
  recorded,
  type Sent,
  sql,
  textsOf,
} from '../../../../history/exchanges.fixture.ts';
import type { TableRow } from '../../../../model/table-changes.ts';
import { withoutAgedWrites } from './aged-writes.ts';

const TOUCH = sql('UPDATE sessions');
const ORDER = sql('UPDATE orders');
const SESSION = { id: '1', uses: '1500000001', used_at: '2030-01-01 10:00:00', ended_at: null };
const LATER = '2030-01-01 10:01:05';

const stripped = (sent: readonly Sent[], values: TableRow = { used_at: LATER }) => {
  const queries = recorded(...sent);
  const added = [{ ...SESSION, ...values }];
  const replay = withoutAgedWrites(
    {
      queries,
      sent: queries,
      tables: ['sessions', 'orders'],
      oldRows: new Map([['1', 'sessions']]),
      changes: [{ table: 'sessions', key: ['id'], removed: [SESSION], added }],
    },
    [TOUCH.shape],
  );
  return { queries: textsOf(replay.queries), tables: replay.tables, rows: replay.oldRows.size };
};

it('leaves out the write, its rows, and a commit that serves it alone', () => {
  const fresh = { queries: ['UPDATE orders'], tables: ['orders'], rows: 0 };
  expect(stripped([TOUCH, ORDER])).toEqual(fresh);
  expect(stripped([inTransaction('UPDATE sessions'), commit(), ORDER])).toEqual(fresh);
});

it('keeps a write whose transaction has other queries', () => {
  const writes = ['UPDATE orders', 'UPDATE sessions'].map((text) => inTransaction(text));
  expect(stripped([...writes, commit()]).queries).toContain('UPDATE sessions');
});

it('keeps a table that another write changes too', () => {
  expect(stripped([TOUCH, sql('DELETE sessions')])).toMatchObject({
    queries: ['DELETE sessions'],
    tables: ['sessions', 'orders'],
  });
});

it.each([
  ['counts too', { used_at: LATER, uses: '1500000002' }],
  ['sets a time that was null', { ended_at: LATER }],
])('keeps a write that %s', (_, values) => {
  expect(stripped([TOUCH, ORDER], values).queries).toContain('UPDATE sessions');
});
