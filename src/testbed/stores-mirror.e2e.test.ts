/** A store reads only what has changed. These tests count its work, and try to mislead it. */

import { describe, expect, it } from 'vitest';
import { startStores } from './stores.fixture.ts';

describe('on postgresql', () => {
  it('scans no table after a restore, until another transaction has ended', async ({ signal }) => {
    await using bed = await startStores('postgresql', signal);
    const { stores, query, connect } = bed;
    await query('create table t (n int); insert into t values (1); create table log (n int)');
    const saved = await stores.save();
    await query('update t set n = 2');
    await stores.restore(saved);
    const job = await connect();
    // A scan would fail at this lock.
    await job('begin; lock table t; insert into log values (1)');

    const readChanges = await stores.watchRows();
    expect(stores.changesBetween(saved, await stores.save())).toEqual([]);

    await job('delete from t; commit');
    expect(await readChanges()).toMatchObject([
      { table: 'log', added: [{ n: '1' }] },
      { table: 't', removed: [{ n: '1' }] },
    ]);
  });

  it('sees the commit of a transaction that was open during a restore', async ({ signal }) => {
    await using bed = await startStores('postgresql', signal);
    const { stores, query, connect } = bed;
    await query('create table t (n int); create table log (n int)');
    const saved = await stores.save();
    const job = await connect();
    await job('begin; insert into log values (1)');
    await query('insert into t values (1)');
    await stores.restore(saved, (name) => name === 't');
    await job('commit');
    expect(stores.changesBetween(saved, await stores.save())).toMatchObject([{ table: 'log' }]);
  });

  it.for([
    `create function note() returns trigger language plpgsql as 'begin insert into log values (1); return null; end';
      create trigger note after insert on t execute function note(); alter table t enable always trigger note`,
    'create rule note as on insert to t do also insert into log values (1); alter table t enable replica rule note',
  ])('sees what a restore sets off (%#)', async (sql, { signal }) => {
    await using bed = await startStores('postgresql', signal);
    const { stores, query } = bed;
    await query(`create table log (n int); create table t as select 1 as n; ${sql}`);
    const saved = await stores.save();
    await query('delete from t');
    await stores.restore(saved);
    expect(stores.changesBetween(saved, await stores.save())).toMatchObject([{ table: 'log' }]);
  });

  it('restores the first large object away, and the last one back', async ({ signal }) => {
    await using bed = await startStores('postgresql', signal);
    const { stores, query } = bed;
    const without = await stores.save();
    await query('select lo_create(7)');
    const withObject = await stores.save(without);
    await stores.restore(without);
    expect(await query('select oid from pg_largeobject_metadata')).toEqual([]);
    await stores.restore(withObject);
    expect(await query('select oid from pg_largeobject_metadata')).toEqual([[7]]);
  });

  it('lets no dead rows pile up, and keeps the order of the others', async ({ signal }) => {
    await using bed = await startStores('postgresql', signal);
    const { stores, query } = bed;
    await query("create table t as select n, repeat('x', 200) from generate_series(50, 1, -1) n");
    const rows = await query('select n from t');
    const saved = await stores.save();
    for (let round = 0; round < 110; round += 1) {
      await query('update t set n = 0 where n = 7');
      await stores.restore(saved);
      expect(await query('select n from t')).toEqual(rows);
    }
    expect(Number(await query("select pg_relation_size('t')"))).toBeLessThan(500_000);
  });
});

describe('on redis', () => {
  it('fetches only the keys that have changed', async ({ signal }) => {
    await using bed = await startStores('postgresql', signal);
    const { stores, redis } = bed;
    await redis.call('EVAL', "for n = 1, 100 do redis.call('setex', n, 900, 1) end", 0);
    const saved = await stores.save();
    const readChanges = await stores.watchKeys();
    await redis.call('CONFIG', 'RESETSTAT');
    await redis.call('INCR', 7);

    expect(await readChanges()).toMatchObject([{ key: '7', after: { value: '2' } }]);
    await stores.save(saved);
    await stores.restore(saved);

    const statistics = String(await redis.call('INFO', 'commandstats'));
    for (const name of ['get', 'dump', 'restore'])
      expect(statistics).toContain(`_${name}:calls=1,`);
  });

  it('undoes the changes that the server does not announce by key', async ({ signal }) => {
    await using bed = await startStores('postgresql', signal);
    const { stores, redis } = bed;
    const run = async (commands: string): Promise<void> => {
      for (const command of commands.split('; '))
        await redis.call(...(command.split(' ') as [string]));
    };
    await run(
      'SELECT 1; SET b 1; SELECT 0; SET a 1; XADD jobs * n 1; XGROUP CREATE jobs workers 0',
    );
    const before = await stores.fingerprint();
    const saved = await stores.save();
    for (const change of [
      'FLUSHDB; SET c 1',
      'SWAPDB 0 1',
      'MOVE a 5',
      'XREADGROUP GROUP workers w STREAMS jobs >',
      'CLIENT KILL TYPE pubsub; INCR a',
      'ACL SETUSER default -client|tracking; FLUSHALL',
      'INCR a',
    ]) {
      await run(change);
      expect(await stores.fingerprint(), change).not.toBe(before);
      await stores.restore(saved);
      expect(await stores.fingerprint(), change).toBe(before);
      expect(await redis.call('MGET', 'a', 'b', 'c'), change).toEqual(['1', null, null]);
    }
  });
});
