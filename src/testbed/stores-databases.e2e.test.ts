/** An application may keep its data in several databases of one server. */

import { describe, expect, it } from 'vitest';
import { withNewClient } from '../servers/kinds/postgresql/store-connection.ts';
import { type SqlDatabase, startStores } from './stores.fixture.ts';
import { Stores } from './stores.ts';

const WALLETS = `create table wallets (id int primary key, cents int);
  insert into wallets values (1, 9);
  create table entries (wallet int, foreign key (wallet) references wallets (id))`;

const startWithBilling = async (kind: SqlDatabase, signal: AbortSignal) => {
  // The account of our MariaDB may not create databases.
  const bed = await startStores(kind, signal, kind === 'mysql' ? ['--skip-grant-tables'] : []);
  const runIn = (database: string, sql: string): Promise<unknown> =>
    kind === 'mysql'
      ? bed.query(`use ${database}; ${sql}; use app`)
      : withNewClient({ endpoint: bed.data, database, hasStandby: false }, (client) =>
          client.query(sql),
        );
  await bed.query('create database billing');
  return { ...bed, runIn };
};

describe.for(['postgresql', 'mysql'] as const)('on %s', (kind) => {
  it('watches every database, and lets the application drop it', async ({ signal }) => {
    await using bed = await startWithBilling(kind, signal);
    const { stores, query, runIn } = bed;
    await query('create table entries (n int)');
    await runIn('billing', WALLETS);
    expect(await stores.columns()).toContainEqual({
      table: 'billing.entries',
      columns: ['wallet'],
    });
    const readChanges = await stores.watchRows();
    await query('insert into entries values (5)');
    await runIn('billing', 'insert into entries values (1)');
    await query('create database later');
    await runIn('later', 'create table t as select 7 as n');

    const inOther = { isInOtherDatabase: true, key: [], removed: [] };
    expect(await readChanges()).toEqual([
      { table: 'entries', key: [], added: [{ n: '5' }], removed: [] },
      {
        ...inOther,
        table: 'billing.entries',
        references: { wallet: 'billing.wallets' },
        added: [{ wallet: '1' }],
      },
      { ...inOther, table: 'later.t', added: [{ n: '7' }] },
    ]);

    await query('drop database later');
    await query('drop database billing');
    expect(await readChanges()).toMatchObject([
      { table: 'entries' },
      { table: 'billing.wallets', removed: [{ cents: '9' }] },
    ]);
    expect(stores.unreadDatabases).toEqual([]);
  });

  it('leaves out a database with too many rows, and names it', async ({ signal }) => {
    await using bed = await startWithBilling(kind, signal);
    await bed.runIn('billing', WALLETS);
    const readChanges = await bed.stores.watchRows();
    const numbers = kind === 'mysql' ? 'seq_1_to_250000' : 'generate_series(1, 250000)';
    await bed.runIn('billing', `create table t as select * from ${numbers}`);
    expect(await readChanges()).toEqual([]);
    expect(await bed.stores.columns()).toEqual([]);
    expect(bed.stores.unreadDatabases).toEqual(['billing']);
  });
});

describe('on postgresql', () => {
  it('names a database to which it may not connect', async ({ signal }) => {
    await using bed = await startWithBilling('postgresql', signal);
    await bed.query('revoke connect on database billing from public, postgres');
    await bed.stores.watchRows();
    expect(bed.stores.unreadDatabases).toEqual(['billing']);
    await expect(bed.stores.save()).rejects.toThrow('a second PostgreSQL database');
  });

  it('counts `postgres` as a second database once it has a table', async ({ signal }) => {
    await using bed = await startWithBilling('postgresql', signal);
    const variables = { URL: `postgres://postgres@${bed.data.host}:${bed.data.port}/billing` };
    await using stores = new Stores({ servers: bed.servers, variables }, 'single');
    await stores.save();
    const readChanges = await stores.watchRows();
    await bed.query('create table t as select 1 as n');
    expect(await readChanges()).toMatchObject([{ table: 'postgres.t' }]);
    await expect(stores.save()).rejects.toThrow('a second PostgreSQL database');
    await expect(stores.sql?.dump()).rejects.toThrow('a second PostgreSQL database');
  });
});

describe('on mysql', () => {
  it('restores every database', async ({ signal }) => {
    await using bed = await startWithBilling('mysql', signal);
    const { stores, query } = bed;
    await bed.runIn('billing', `${WALLETS}; create table app.orders (n int)`);
    const before = await stores.fingerprint();
    const saved = await stores.save();
    await query(`update billing.wallets set cents = 0; insert into billing.entries values (1);
      create database later; create table later.t as select 1 as n`);

    await stores.restore(saved, (name) => name === 'wallets');
    expect(await query('select cents from billing.wallets, billing.entries')).toEqual([[9]]);
    expect(await stores.fingerprint()).not.toBe(before);
    await stores.restore(saved);
    expect(await query('select * from billing.entries union select * from later.t')).toEqual([]);
    expect(await stores.fingerprint()).toBe(before);

    await query('drop database billing');
    await expect(stores.restore(saved)).rejects.toThrow('lost the database billing');
  });

  it.for([
    ['the trigger', 'create trigger one before insert on wallets for each row set new.id = 1'],
    ['over 200,000 rows', 'create table t as select * from seq_1_to_250000'],
  ])(
    'minds %s in another database only once that has changed',
    async ([reason, sql], { signal }) => {
      await using bed = await startWithBilling('mysql', signal);
      await bed.runIn('billing', `${WALLETS}; ${sql}; create table app.orders (n int)`);
      const saved = await bed.stores.save();
      await bed.stores.restore(saved);
      await bed.query('update billing.wallets set cents = 0');
      await expect(bed.stores.restore(saved)).rejects.toThrow(reason);
    },
  );

  it('passes over a database that it may not read', async ({ signal }) => {
    await using bed = await startWithBilling('mysql', signal);
    await bed.runIn('billing', `${WALLETS}; create table app.orders (n int)`);
    // This turns the privileges on for new connections.
    await bed.query('flush privileges; grant insert on billing.* to app');
    await bed.stores.restore(await bed.stores.save());
    await bed.stores.fingerprint();
    await bed.stores.watchRows();
    expect(bed.stores.unreadDatabases).toEqual(['billing']);
  });

  it('dumps another database only while it is empty', async ({ signal }) => {
    await using bed = await startWithBilling('mysql', signal);
    const dump = await bed.stores.sql?.dump();
    await bed.stores.sql?.load(dump ?? []);
    await bed.query('drop database billing');
    await bed.stores.sql?.load(dump ?? []);
    await bed.runIn('billing', WALLETS);
    await expect(bed.stores.sql?.dump()).rejects.toThrow('the second database billing');
  });
});
