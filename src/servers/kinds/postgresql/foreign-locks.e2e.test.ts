/** Which foreign locks are found on PostgreSQL, with their names and owners. */
import { expect, it } from 'vitest';
import type { ObservedKey } from '../../../model/stored/conductor-lines.ts';
import type { Address } from '../../../model/topology.ts';
import { withCluster } from '../../cluster.fixture.ts';
import type { Cluster } from '../../cluster.ts';
import { PostgresClient } from './client.ts';
import { PostgresConnection } from './connection.ts';
import { findForeignLocks } from './foreign-locks.ts';

/** The tables of a user's service. Some columns have the same names as system columns. */
const TABLES = `create table jobs (name text primary key, pid int, mode text, "locked by" text, version int, locked_until timestamptz, next_run timestamptz);
create table "Odd Locks" (r text unique, granted bool, until timestamp);
create table other (id int);
insert into jobs values ('orders', 1, 'x', 'c1', 3, now() + interval '5 s', now() + interval '1 h'), ('free', 1, 'x', 'c1', 3, now() - interval '5 s', null);
insert into "Odd Locks" values ('a''b', true, localtimestamp + interval '7 s'), ('elsewhere', true, localtimestamp + interval '1 h');`;

const foundOn = async (cluster: Cluster) => {
  const { server } = cluster.node('postgres-1');
  const found: Record<string, ObservedKey> = {};
  for (const name of (await server.keys?.()) ?? []) found[name] = await server.observe(name);
  return found;
};

it('finds rows with an end, rows locked by a transaction, and advisory locks, and nothing else', async () => {
  await withCluster('local', { topologies: ['postgresql-single'], apart: [] }, async (cluster) => {
    const address = cluster.addresses.get('postgres-1') as Address;
    await using one = new PostgresClient(address);
    await using another = new PostgresClient(address);
    await one.query(TABLES);
    const leases = await foundOn(cluster);
    expect(Object.keys(leases).sort()).toEqual([
      'row of "Odd Locks" (a\'b) until',
      'row of jobs (orders) locked_until',
      'row of jobs (orders) next_run',
    ]);
    expect(leases['row of jobs (orders) locked_until']).toMatchObject({
      value: expect.stringContaining('"locked by":"c1"'),
    });
    // A renewal changes the version, but not the owner.
    await one.query(
      "update jobs set version = version + 1, locked_until = now() + interval '9 s' where name = 'orders'",
    );
    const { value } = leases['row of jobs (orders) locked_until'] as { value: string };
    expect(await foundOn(cluster)).toMatchObject({
      'row of jobs (orders) locked_until': { value },
    });

    await one.query('select pg_advisory_lock(42), pg_advisory_lock(1, 2)');
    // In a nested transaction, as frameworks use them, with another client waiting for the row.
    await one.query("begin; savepoint nested; select 1 from jobs where name = 'free' for update");
    const waiting = another.query("select 1 from jobs where name = 'free' for update");
    await expect.poll(async () => Object.keys(await foundOn(cluster))).toHaveLength(6);
    const locked = await foundOn(cluster);
    const session = locked['advisory lock 42'];
    expect(session).toMatchObject({ value: expect.stringMatching(/^\d+-/), pttl: -1 });
    expect(locked).toMatchObject({ 'advisory lock 1, 2': session, 'row of jobs (free)': session });
    await one.query('commit');
    await waiting;

    // A table that is locked as a whole must not block the search.
    await one.query('begin; lock table other');
    expect(Object.keys(await foundOn(cluster))).toHaveLength(5);
    await one.query('commit');
  });
});

it('finds a lock beside tables that cannot be read, on the primary and on the standby', async () => {
  await withCluster('local', { topologies: ['postgresql'], apart: [] }, async (cluster) => {
    const address = cluster.addresses.get('postgres-1') as Address;
    await using one = new PostgresClient(address);
    await using migration = new PostgresClient(address);
    await one.query(`create unlogged table leader (name text, until timestamptz);
create table secret (until timestamptz); revoke all on secret from postgres;
create table odd (body json, until timestamptz); insert into odd values ('"\\u0000"', 'infinity');
create table busy (until timestamptz);
create table lease (name text primary key, until timestamptz); insert into lease values ('a', 'infinity');`);
    const keysOn = (node: string) => cluster.node(node).server.keys?.();
    const expected = ['row of lease (a) until'];
    await expect.poll(() => keysOn('postgres-2'), { timeout: 20_000 }).toEqual(expected);

    // Readers queue behind a migration that waits for its table.
    await one.query('begin; select from busy');
    const altered = migration.query('alter table busy add note text');
    await expect.poll(() => one.query('select from pg_locks where not granted')).toHaveLength(1);
    expect(await keysOn('postgres-1')).toEqual(expected);
    await one.query('commit');
    await altered;

    // A migration locks or drops a table between our two queries.
    await using ours = new PostgresConnection('postgres-1', address);
    for (const change of ['begin; lock table busy', 'drop table busy; commit']) {
      let changed: Promise<unknown> | undefined;
      await migration.query('rollback');
      const found = await findForeignLocks(async (text) => {
        const rows = await ours.call(text);
        changed ??= migration.query(change);
        await changed;
        return rows;
      });
      expect([...found.keys()]).toEqual(expected);
    }
    await expect(ours.call(`select ${'1, '.repeat(500)} 1 from gone`)).rejects.toThrow(
      /^.{0,100}relation "gone" does not exist$/,
    );
  });
});
