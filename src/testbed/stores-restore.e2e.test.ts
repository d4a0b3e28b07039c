import { describe, expect, it } from 'vitest';
import type { SqlStore } from '../servers/store.ts';
import { type Query, startStores } from './stores.fixture.ts';

/** The first value of a query's first row, as text. */
const firstValue = async (query: Query, sql: string): Promise<string> =>
  String((await query(sql))[0]?.[0]);

describe.for(['postgresql', 'mysql'] as const)('on %s', (database) => {
  it('restores only the tables and keys that are asked for', async ({ signal }) => {
    await using bed = await startStores(database, signal);
    const { stores, redis, query } = bed;
    const stock = database === 'mysql' ? '`Tea Stock`' : '"Tea Stock"';
    await query(`create table ${stock} (n int); create table jobs (n int)`);
    const saved = await stores.save();
    await query(`insert into ${stock} values (1); insert into jobs values (1)`);
    await redis.call('MSET', 'Tee:grün', '1', 'job', '1');

    await stores.restore(saved, (name) => ['tea stock', 'Tee:grün'].includes(name));

    expect(await query(`select n from ${stock}`)).toEqual([]);
    expect(await query('select n from jobs')).toEqual([[1]]);
    expect(await redis.call('KEYS', '*')).toEqual(['job']);
  });

  it('restores a series of states on other servers, whose new ids then follow them', async ({
    signal,
  }) => {
    await using first = await startStores(database, signal);
    await using second = await startStores(database, signal);
    const nextTicket = `select nextval(${database === 'mysql' ? 'tickets' : "'tickets'"})`;
    for (const { query } of [first, second]) {
      await query(`create table orders (id serial primary key, n int); create sequence tickets;
        create table orders_seq (next_val int); insert into orders_seq values (1)`);
    }
    await first.query('insert into orders (n) values (1)');
    await first.redis.call('SET', 'cart', 'tea');
    const earlier = await first.stores.save();
    await first.query(
      `insert into orders (n) values (2); update orders_seq set next_val = 51; ${nextTicket}`,
    );
    const later = await first.stores.save(earlier);
    expect(first.stores.changesBetween(earlier, later)).toMatchObject([
      { table: 'orders', added: [{ n: '2' }], removed: [] },
    ]);

    await second.stores.advanceGenerators(await first.stores.generators());
    await second.stores.restore(later);
    await second.stores.restore(earlier);
    await second.query('insert into orders (n) values (3)');

    expect((await second.query('select id from orders order by id')).join()).toBe('1,3');
    expect(await firstValue(second.query, 'select next_val from orders_seq')).toBe('51');
    expect(Number(await firstValue(second.query, nextTicket))).toBeGreaterThan(1);
    expect(await second.redis.call('GET', 'cart')).toBe('tea');
  });

  it('leaves id generators running, and dumps their values', async ({ signal }) => {
    await using bed = await startStores(database, signal);
    const { stores, query } = bed;
    const sql = stores.sql as SqlStore;
    const nextValue = database === 'mysql' ? 'nextval(tickets)' : "nextval('tickets')";
    await query(`create sequence tickets;
      create table orders (id serial, ticket bigint default ${nextValue}, n int);
      create table orders_seq (next_val bigint); insert into orders_seq values (1)`);
    const order = async (): Promise<number[]> => {
      await query(
        'insert into orders (n) values (1); update orders_seq set next_val = next_val + 1',
      );
      const rows = await query('select id, ticket, next_val from orders, orders_seq');
      return rows.flat().map(Number);
    };
    const before = await stores.fingerprint();
    const saved = await stores.save();

    for (const id of [1, 2]) {
      expect(await order()).toEqual([id, id, id + 1]);
      await stores.restore(saved);
      expect(await stores.fingerprint()).toBe(before);
    }

    const dump = await sql.dump();
    await query('drop table orders, orders_seq; drop sequence tickets');
    await sql.load(dump);
    const [id, ticket, counter] = await order();
    expect([id, counter]).toEqual([3, 4]);
    expect(ticket).toBeGreaterThan(2);
  });

  it('saves and restores between the transactions of a job, which never fails', async ({
    signal,
  }) => {
    await using bed = await startStores(database, signal);
    const { stores, query, connect } = bed;
    await query(`create table entries (id serial, amount int);
      create table wallets (id int primary key, balance int); insert into wallets values (1, 0)`);
    const job = await connect();
    const pause = database === 'mysql' ? 'select sleep(0.003)' : 'select pg_sleep(0.003)';
    const book = (session: Query) =>
      session(`begin; update wallets set balance = balance + 1; ${pause};
        insert into entries (amount) values (1); commit; ${pause}`);
    let isRunning = true;
    const running = (async () => {
      while (isRunning) await book(job);
    })();

    const differences = new Set<string>();
    for (let round = 0; round < 25; round += 1) {
      const saved = await stores.save();
      // The job must have written since the save, as it has after a trial.
      await book(query);
      await stores.restore(saved);
      differences.add(
        await firstValue(query, 'select balance - (select count(*) from entries) from wallets'),
      );
    }
    isRunning = false;
    await running;
    expect([...differences]).toEqual(['0']);
  });

  it('restores beside a transaction that stays open', async ({ signal }) => {
    await using bed = await startStores(database, signal);
    const { stores, query, connect } = bed;
    await query(`create table leader (n int); insert into leader values (1);
      create table orders (id serial, n int)`);
    const saved = await stores.save();
    await query('insert into orders (n) values (1)');
    const idler = await connect();
    await idler('begin; select * from orders; select * from leader for update');

    await stores.restore(saved);

    expect(await query('select n from orders')).toEqual([]);
  });
});

describe('on postgresql', () => {
  it('restores partitions, large objects and materialized views', async ({ signal }) => {
    await using bed = await startStores('postgresql', signal);
    const { stores, query } = bed;
    await query(`create table files (body oid) partition by list (body);
      create table other_files partition of files default;
      insert into files select lo_from_bytea(0, 'old');
      create materialized view total as select count(*) from files;
      create materialized view later as select count(*) from files with no data`);
    const before = await stores.fingerprint();
    const saved = await stores.save();
    await query(`select lo_put(body, 0, 'new') from files; insert into files select lo_create(0);
      refresh materialized view total; refresh materialized view later`);

    await stores.restore(saved, (name) => name !== 'other_files');

    expect(
      await query(`select encode(lo_get(body), 'escape'), count,
        (select count(*) from pg_largeobject_metadata) from files, total`),
    ).toEqual([['old', '1', '1']]);
    expect(await stores.fingerprint()).toBe(before);
  });

  it('says that it cannot restore a materialized view that was out of date', async ({ signal }) => {
    await using bed = await startStores('postgresql', signal);
    await bed.query(`create table orders (n int);
      create materialized view total as select count(*) from orders; insert into orders values (1)`);
    const saved = await bed.stores.save();
    await bed.stores.restore(saved);
    await bed.query('refresh materialized view total');
    await expect(bed.stores.restore(saved)).rejects.toThrow('materialized view public.total');
  });

  it('dumps a value that looks like a command of psql', async ({ signal }) => {
    await using bed = await startStores('postgresql', signal);
    const { stores, query } = bed;
    const note = '\n\\restrict a\nSET transaction_timeout = 0;\n\\unrestrict a\n';
    await query(`create table notes as select '${note}'::text`);
    const dump = await stores.sql?.dump();
    await query('drop table notes');
    await stores.sql?.load(dump ?? []);
    expect(await query('select * from notes')).toEqual([[note]]);
  });

  it('fails on rows that a policy hides, instead of seeing none', async ({ signal }) => {
    await using bed = await startStores('postgresql', signal);
    const { stores, query } = bed;
    await query('create table stock (n int); insert into stock values (-5)');
    const saved = await stores.save();
    await query('alter table stock enable row level security, force row level security');

    const reason = /row-level security.*"stock"/;
    await expect(stores.sql?.read('select count(*) = 0 from stock')).rejects.toThrow(reason);
    await expect(stores.fingerprint()).rejects.toThrow(reason);
    await expect(stores.save()).rejects.toThrow(reason);
    await expect(stores.restore(saved)).rejects.toThrow(reason);
  });
});

describe('on mysql', () => {
  it.for([
    {
      data: 'floats and points',
      setup: `create table t (n int, f float, d double, p point, \`why?.\` text);
        insert into t values (0, 12345.67, 0.1e0 + 0.2e0, point(1, 2), '?'), (0, null, null, null, null)`,
      look: 'select n, concat(f + 0e0), concat(d), st_astext(p), `why?.` from t',
    },
    {
      data: 'a table that is larger than a packet',
      setup: `create table t (n int, s text);
        insert into t select 0, repeat('x', 10000) from seq_1_to_1800`,
      look: 'select sum(n), sum(length(s)) from t',
    },
  ])('restores and dumps $data', async ({ setup, look }, { signal }) => {
    await using bed = await startStores('mysql', signal);
    const { stores, query } = bed;
    await query(setup);
    const before = await query(look);
    const saved = await stores.save();
    const dump = await stores.sql?.dump();

    await query('update t set n = 1 limit 1');
    await stores.restore(saved);
    expect(await query(look)).toEqual(before);

    await query('drop table t');
    await stores.sql?.load(dump ?? []);
    expect(await query(look)).toEqual(before);
  });

  // MariaDB refuses this write by default since 11.6.2, which would hide the bug.
  it('allows a lost update, as MySQL does', async ({ signal }) => {
    await using bed = await startStores('mysql', signal);
    const other = await bed.connect();
    await bed.query('create table stock (units int); insert into stock values (10)');
    await bed.query('begin; select units from stock');
    await other('update stock set units = 8');
    await bed.query('update stock set units = 9; commit');
    expect(await other('select units from stock')).toEqual([[9]]);
  });

  it('offers no TLS, which would hide the queries from the proxy', async ({ signal }) => {
    await using bed = await startStores('mysql', signal);
    expect(await firstValue(bed.query, 'select @@have_ssl')).not.toBe('YES');
  });

  it('leaves the database empty if a dump ends its connection', async ({ signal }) => {
    await using bed = await startStores('mysql', signal);
    const sql = bed.stores.sql as SqlStore;
    await expect(sql.load(['create table t (n int)', 'kill connection_id()'])).rejects.toThrow();
    expect(await sql.isEmpty()).toBe(true);
  });

  it('reads truth values as booleans, and other numbers as numbers', async ({ signal }) => {
    await using bed = await startStores('mysql', signal);
    await bed.query(`create table t (n int, paid bool, sent bit(1), tries tinyint);
      insert into t values (0, 0, 1, 1)`);
    const rows = await bed.stores.sql?.read(`select count(*), 1 = 0, exists (select 1 from t),
      sum(n) = 0, paid, sent, null = 1, n, tries, count(*), 7 from t`);
    const values = rows?.[0]?.map(([, value]) => value);
    expect(values).toEqual([true, false, true, true, false, true, null, 0, 1, 1, 7]);
  });

  it('names the trigger that keeps it from saving', async ({ signal }) => {
    await using bed = await startStores('mysql', signal);
    await bed.query(`create table t (n int);
      create trigger doubling before insert on t for each row set new.n = 2 * new.n`);
    await expect(bed.stores.save()).rejects.toThrow('the trigger doubling');
  });
});
