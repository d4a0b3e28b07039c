import { expect, it } from 'vitest';
import { startStores } from './stores.fixture.ts';

const ROW = {
  take: "begin; update stock set n = 2 where name = 'tea'",
  wait: "update stock set n = 3 where name = 'tea'",
  shown: 'update stock set n = ? where name = ?',
  release: 'rollback',
};
const LOCKS = {
  postgresql: [
    ROW,
    {
      take: 'select pg_advisory_lock(7)',
      wait: 'select pg_advisory_lock(7)',
      shown: 'select pg_advisory_lock(?)',
      release: 'select pg_advisory_unlock(7)',
    },
    {
      take: 'begin; lock table stock',
      wait: 'select n from stock',
      shown: 'select n from stock',
      release: 'rollback',
    },
  ],
  mysql: [
    ROW,
    {
      take: "begin; insert into stock values ('rum', 1)",
      wait: 'insert into `stock` values ("rum", 2)',
      shown: 'insert into stock values (?, ?)',
      release: 'rollback',
    },
    {
      take: "select get_lock('tea', 60)",
      wait: "select get_lock('tea', 60)",
      shown: 'select get_lock(?, ?)',
      release: "select release_lock('tea')",
    },
    {
      take: 'lock tables stock write',
      wait: 'select n from stock',
      shown: 'select n from stock',
      release: 'unlock tables',
    },
  ],
};
const SLOW = { postgresql: 'select pg_sleep(60)', mysql: 'select sleep(60)' };
/** More often than InnoDB refreshes its tables in `information_schema`. */
const POLLING = { interval: 20, timeout: 10_000 };

it.for(['postgresql', 'mysql'] as const)(
  'lists the statements that wait for a lock on %s, and no slow one',
  async (database, { signal }) => {
    await using bed = await startStores(database, signal);
    const { stores, query, connect } = bed;
    const waiter = await connect();
    const sleeper = await connect();
    await query(`create table stock (name varchar(9) primary key, n int);
      insert into stock values ('tea', 1)`);
    sleeper(SLOW[database]).catch(() => {}); // it ends with its connection

    for (const { take, wait, shown, release } of LOCKS[database]) {
      await query(take);
      expect(await stores.blockedStatements()).toEqual([]);
      const waiting = waiter(wait);
      await expect.poll(() => stores.blockedStatements(), POLLING).toEqual([shown]);
      await query(release);
      await waiting;
    }
  },
);

it('cannot tell what is blocked once the server is gone', async ({ signal }) => {
  const bed = await startStores('postgresql', signal);
  await bed[Symbol.asyncDispose]();
  expect(await bed.stores.blockedStatements()).toBeUndefined();
});
