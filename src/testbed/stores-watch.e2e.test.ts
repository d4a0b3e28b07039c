import { describe, expect, it } from 'vitest';
import { startStores } from './stores.fixture.ts';

describe.for(['postgresql', 'mysql'] as const)('on %s', (database) => {
  it('lists the committed rows that differ, as multisets', async ({ signal }) => {
    await using bed = await startStores(database, signal);
    const { stores, query, connect } = bed;
    await query(`create table orders (id int primary key, state text);
      insert into orders values (1, 'new'), (2, 'new'), (3, 'new');
      create table log (line text); insert into log values ('a'), ('a');
      create table orders_seq (next_val bigint); insert into orders_seq values (1)`);
    const slow = await connect();
    await slow('begin; delete from orders where id = 3');
    const readChanges = await stores.watchRows();
    await query(`update orders set state = 'paid' where id = 1;
      update orders set state = 'new' where id = 1; update orders_seq set next_val = 2`);
    expect(await readChanges()).toEqual([]);

    await query(`update orders set state = null where id = 2; insert into log values ('a');
      create table later (n int); insert into later values (7)`);
    await slow('commit');

    expect(await readChanges()).toEqual([
      { table: 'later', key: [], added: [{ n: '7' }], removed: [] },
      { table: 'log', key: [], added: [{ line: 'a' }], removed: [] },
      {
        table: 'orders',
        key: ['id'],
        added: [{ id: '2', state: null }],
        removed: [
          { id: '2', state: 'new' },
          { id: '3', state: 'new' },
        ],
      },
    ]);
    expect(stores.redisServers).toEqual(['redis-1']);
    expect(stores.unreadableServers).toEqual([]);
    expect(await stores.columns()).toEqual(
      expect.arrayContaining([
        { table: 'orders', columns: ['id', 'state'] },
        { table: 'log', columns: ['line'] },
      ]),
    );
  });

  it('names the target of each foreign key that has a single column', async ({ signal }) => {
    await using bed = await startStores(database, signal);
    await bed.query(`create table Carts (id int primary key);
      create table slots (a int, b int, primary key (b, a));
      create table items (id int primary key, cart int unique, parent int, a int, b int,
        foreign key (cart) references Carts (id), foreign key (b, a) references slots (b, a))`);
    const readChanges = await bed.stores.watchRows();
    await bed.query(`alter table items add foreign key (parent) references items (id);
      insert into items (id) values (1); insert into slots values (1, 2)`);
    const [items, slots] = await readChanges();
    expect(items?.references).toEqual({ cart: 'carts', parent: 'items' });
    expect(slots?.key).toEqual(['b', 'a']);
    expect(slots).not.toHaveProperty('references');
  });

  it('takes a JSON document in another spelling for the same value', async ({ signal }) => {
    await using bed = await startStores(database, signal);
    const { stores, query } = bed;
    await query(
      `create table t (doc json); insert into t values ('{"b":9007199254740992,"a":["1"]}')`,
    );
    const readChanges = await stores.watchRows();
    await query(`update t set doc = '{ "a": [ "1" ], "b": 9007199254740992 }'`);
    expect(await readChanges()).toEqual([]);
    await query(`update t set doc = '{"b":9007199254740993,"a":["1"]}'`);
    expect((await readChanges())[0]?.added).toEqual([
      { doc: '{"a": ["1"], "b": 9007199254740993}' },
    ]);
  });

  it('names the views and tables whose statements may touch other tables', async ({ signal }) => {
    await using bed = await startStores(database, signal);
    const trigger =
      database === 'mysql'
        ? 'set new.n = 1'
        : 'execute function suppress_redundant_updates_trigger()';
    await bed.query(`create table Carts (id int primary key); create table users (id int primary key);
      create table items (cart int, owner int, foreign key (owner) references users (id),
        foreign key (cart) references Carts (id) on delete set null);
      create view all_users as select * from users; create table audited (n int);
      create trigger audit before update on audited for each row ${trigger}`);
    expect(await bed.stores.indirectNames()).toEqual(['all_users', 'audited', 'carts']);
  });

  it('refuses to watch too many rows', async ({ signal }) => {
    await using bed = await startStores(database, signal);
    const numbers = database === 'mysql' ? 'seq_1_to_250000' : 'generate_series(1, 250000)';
    await bed.query(`create table t as select * from ${numbers}`);
    await expect(bed.stores.watchRows()).rejects.toThrow(
      'over 200,000 rows, which the test cannot compare',
    );
  });

  it('leaves a large table alone until the application writes to it', async ({ signal }) => {
    await using bed = await startStores(database, signal);
    const numbers = database === 'mysql' ? 'seq_1_to_250000' : 'generate_series(1, 250000)';
    await bed.query(
      `create table archive as select * from ${numbers}; create table orders (id int)`,
    );
    const written = ['orders'];
    Object.assign(bed.stores.sql?.bulk ?? {}, {
      isWritten: (table: string) => written.includes(table),
    });
    const saved = await bed.stores.save();
    const readChanges = await bed.stores.watchRows();
    await bed.query('insert into orders values (7)');
    expect(await readChanges()).toMatchObject([{ table: 'orders', added: [{ id: '7' }] }]);

    await bed.stores.restore(saved);
    expect(await readChanges()).toEqual([]);
    const [[[, count] = []] = []] =
      (await bed.stores.sql?.read('select count(*) from archive')) ?? [];
    expect(Number(count)).toBe(250_000);

    written.push('archive');
    await expect(readChanges()).rejects.toThrow('over 200,000 rows');
  });
});

it('reads the values, partitions and schemas of PostgreSQL', async ({ signal }) => {
  await using bed = await startStores('postgresql', signal);
  const { stores, query } = bed;
  await query(`create table "Items" (id int primary key, note text, empty text, raw bytea, tags text[], price numeric)
      partition by list (id);
    create table other_items partition of "Items" default;
    create schema shop; create table shop.log (n int); create table log (n int)`);
  expect(await stores.indirectNames()).toContain('other_items');
  const readChanges = await stores.watchRows();
  await query(`insert into "Items" values (1, 'a "b", \\c)', '', '\\x00ff', '{x,NULL}', 10.00);
    insert into shop.log values (1); select lo_create(0);
    create materialized view total as select count(*) from log`);
  const item = {
    id: '1',
    note: 'a "b", \\c)',
    empty: '',
    raw: '\\x00ff',
    tags: '{x,NULL}',
    price: '10',
  };
  expect(await readChanges()).toEqual([
    { table: 'items', key: ['id'], added: [item], removed: [] },
    { table: 'shop.log', key: [], added: [{ n: '1' }], removed: [] },
  ]);
});

it('names the target of a foreign key as in its own changes', async ({ signal }) => {
  await using bed = await startStores('postgresql', signal);
  await bed.query(`create schema shop; create table carts (id int);
    create table shop.carts (id int primary key) partition by list (id);
    create table all_carts partition of shop.carts default;
    create table items (cart int references shop.carts) partition by list (cart);
    create table all_items partition of items default`);
  const readChanges = await bed.stores.watchRows();
  await bed.query('insert into shop.carts values (1); insert into items values (1)');
  expect(await readChanges()).toMatchObject([
    { table: 'items', references: { cart: 'shop.carts' } },
    { table: 'shop.carts' },
  ]);
});

it('counts a table as indirect if another inherits from it', async ({ signal }) => {
  await using bed = await startStores('postgresql', signal);
  await bed.query('create table vehicles (id int); create table cars () inherits (vehicles)');
  expect(await bed.stores.indirectNames()).toEqual(['cars', 'vehicles']);
});

it('only watches a database in which an extension manages tables', async ({ signal }) => {
  await using bed = await startStores('postgresql', signal);
  const { stores, query } = bed;
  // The user may create this extension, and give it tables. The schema is that of TimescaleDB.
  await query(`create extension citext; create schema _timescaledb_internal;
    create table units (name text); alter extension citext add table units;
    create table metrics (id int primary key)`);
  await stores.save();

  await query('create table chunks (chunk regclass); alter extension citext add table chunks');
  await expect(stores.save()).rejects.toThrow(
    'the extension citext, which the test cannot restore',
  );
  await expect(stores.sql?.dump()).rejects.toThrow('the extension citext');
  const readChanges = await stores.watchRows();
  await query(`create table _timescaledb_internal.chunk_1 () inherits (metrics);
    insert into chunks values ('_timescaledb_internal.chunk_1');
    insert into _timescaledb_internal.chunk_1 values (7)`);
  expect(await readChanges()).toEqual([
    { table: 'metrics', key: ['id'], added: [{ id: '7' }], removed: [] },
  ]);
});

it('watches a MariaDB that cannot be restored', async ({ signal }) => {
  await using bed = await startStores('mysql', signal);
  const { stores, query } = bed;
  await query(`create table t (id int primary key, f float, raw blob) with system versioning;
    create trigger doubling before insert on t for each row set new.id = 2 * new.id`);
  const readChanges = await stores.watchRows();
  await query("insert into t values (1, 0.5, x'00ff')");
  expect(await readChanges()).toEqual([
    { table: 't', key: ['id'], added: [{ id: '2', f: '0.5', raw: '0x00ff' }], removed: [] },
  ]);
});
