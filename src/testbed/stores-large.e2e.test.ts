/** A large table is not read or written whole, so these tests compare it with the server's rows. */

import { describe, expect, it } from 'vitest';
import { type Query, startStores } from './stores.fixture.ts';

const linesOf = async (query: Query): Promise<string[]> =>
  (await query('select concat(id), n from t')).map((row) => row.join()).sort();

const without = (lines: readonly string[], others: readonly string[]): string[] => {
  const rest = [...lines];
  for (const line of others) {
    const index = rest.indexOf(line);
    if (index !== -1) rest.splice(index, 1);
  }
  return rest;
};

const CHANGES = [
  'update t set n = -1 where id in (9007199254741001, 9007199254743999)',
  'delete from t where n = 3; insert into t values (1, 1)',
  'update t set n = n where n < 50; update t set id = 5 where id = 9007199254741004',
  'truncate t; insert into t values (1, 1)',
];
const POSTGRESQL_CHANGES = [
  'begin; savepoint a; delete from t where n = 4; release a; insert into t values (2, 2); commit',
  // The new rows get the places of the deleted ones.
  'delete from t where n = 5 | vacuum t | insert into t select generate_series(1, 30), 5',
  'delete from t where n = 6 | vacuum full t',
  'alter table t alter n type int using n + 1',
];

describe.for(['postgresql', 'mysql'] as const)('on %s', (database) => {
  it.for(['primary key', ''])(
    'lists and undoes each change, with key "%s"',
    async (key, { signal }) => {
      await using bed = await startStores(database, signal);
      const { stores, query } = bed;
      const numbers = database === 'mysql' ? 'seq_1_to_3000' : 'generate_series(1, 3000) seq';
      await query(`create table t (id bigint ${key}, n int);
      insert into t select 9007199254741000 + seq, seq % 100 from ${numbers}`);
      if (!key) await query('insert into t select * from t where n < 5');
      const before = await linesOf(query);
      const fingerprint = await stores.fingerprint();
      const saved = await stores.save();

      for (const change of [...CHANGES, ...(database === 'mysql' ? [] : POSTGRESQL_CHANGES)]) {
        const readChanges = await stores.watchRows();
        for (const sql of change.split(' | ')) await query(sql);
        const after = await linesOf(query);
        const [changes] = await readChanges();
        const listed = [changes?.added, changes?.removed].map((rows) =>
          rows?.map((row) => Object.values(row).join()).sort(),
        );
        expect(listed, change).toEqual([without(after, before), without(before, after)]);
        expect(await stores.fingerprint(), change).not.toBe(fingerprint);

        await stores.restore(saved);
        expect(await linesOf(query), change).toEqual(before);
        expect(await stores.fingerprint(), change).toBe(fingerprint);
      }
    },
  );

  it('writes back only the rows that differ', async ({ signal }) => {
    await using bed = await startStores(database, signal);
    const { stores, query } = bed;
    const numbers = database === 'mysql' ? 'seq_1_to_3000' : 'generate_series(1, 3000) seq';
    await query(
      `create table t (id int primary key, n int); insert into t select seq, 0 from ${numbers}`,
    );
    const saved = await stores.save();
    await query('update t set n = 1 where id = 7');

    await stores.restore(saved);

    if (database === 'mysql') {
      const [[, deletes] = []] = await query("show global status like 'handler_delete'");
      expect(Number(deletes)).toBe(1);
    } else {
      const byWriter = await query('select count(*) from t group by xmin::text order by 1');
      expect(byWriter).toEqual([['1'], ['2999']]);
    }
    expect(await query('select n from t where id = 7')).toEqual([[0]]);
  });
});

it('sees values that PostgreSQL changes without new versions of their rows', async ({ signal }) => {
  await using bed = await startStores('postgresql', signal);
  const { stores, query } = bed;
  await query(
    "create type state as enum ('new'); create table t (s state); insert into t values ('new')",
  );
  const readChanges = await stores.watchRows();
  await query("alter type state rename value 'new' to 'open'");
  expect((await readChanges())[0]?.added).toEqual([{ s: 'open' }]);
  await query('alter table t add n int default 7');
  expect((await readChanges())[0]?.added).toEqual([{ s: 'open', n: '7' }]);
});

it('keeps the order of a small PostgreSQL table', async ({ signal }) => {
  await using bed = await startStores('postgresql', signal);
  await bed.query('create table t (n int); insert into t values (3), (1), (2)');
  const saved = await bed.stores.save();
  await bed.query('update t set n = 0 where n = 3');
  await bed.stores.restore(saved);
  expect(await bed.query('select n from t')).toEqual([[3], [1], [2]]);
});
