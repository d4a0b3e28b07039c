/**
 * Traps around the commit on a real PostgreSQL: one holds back a statement's implicit commit, and
 * one loses a reply after its commit.
 */
import type { Client } from 'pg';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type ProxiedData, withProxiedData } from '../../../proxied-data.fixture.ts';
import { newClient } from '../client.ts';
import { encode } from './wire.ts';

/** The trigger makes a commit on `slow` last long enough for a premature trap to be noticed. */
const TABLES = `create table seats (name text);
create table tickets (name text unique deferrable initially deferred);
create table slow (name text);
create function dawdle() returns trigger language plpgsql as
  $$ begin perform pg_sleep(new.name::float); return null; end $$;
create constraint trigger dawdle after insert on slow initially deferred
  for each row execute function dawdle()`;
const BOOK =
  'insert into seats select $1::text where not exists (select from seats where name = $1) returning name';

const connect = async ({ addressOf }: ProxiedData, name: 'c1' | 'c2') => {
  const client = await newClient(addressOf(name), name);
  await client.connect();
  onTestFinished(() => void client.connection.stream.destroy());
  return client;
};

const withClients = (use: (data: ProxiedData, one: Client, other: Client) => Promise<void>) =>
  withProxiedData('postgresql', async (data) => {
    const other = await connect(data, 'c2');
    await other.query(TABLES);
    const one = await connect(data, 'c1');
    data.news();
    await use(data, one, other);
  });

const countOf = async (client: Client, table: string): Promise<number | null> =>
  (await client.query(`select from ${table}`)).rowCount;

/** Collects the bytes that a client receives from now on. */
const listenTo = (client: Client): Buffer[] => {
  const chunks: Buffer[] = [];
  client.connection.stream.on('data', (chunk: Buffer) => chunks.push(chunk));
  return chunks;
};

describe.each([
  ['extended', (client: Client, sql: string, value: string) => client.query(sql, [value])],
  [
    'simple',
    (client: Client, sql: string, value: string) =>
      client.query(sql.replaceAll('$1', `'${value}'`)),
  ],
])('the %s protocol', (_, run) => {
  it('holds the commit of a statement, which then ends as it would have', () =>
    withClients(async (data, one, other) => {
      let trap = await data.trap('commit');
      const booked = run(one, BOOK, 'a');
      expect(await trap.sprung).toMatchObject({ hasRun: true, errors: [] });
      expect((await run(other, BOOK, 'a')).rowCount).toBe(1);
      expect(data.news()).toEqual([{ verb: 'INSERT' }]);
      await trap.lift();
      expect((await booked).rows).toEqual([{ name: 'a' }]);
      expect(await countOf(other, 'seats')).toBe(2);
      expect(data.news()).toEqual([{ text: 'INSERT 0 1' }]);

      // A success, a failing commit and a failing statement give the same bytes as without a trap.
      await other.query("insert into tickets values ('a')");
      const received = listenTo(one);
      for (const [sql, text] of [
        ['update seats set name = $1 returning name', 'UPDATE 2'],
        ['insert into tickets values ($1) returning name', '23505 unique_violation'],
        ['insert into nowhere values ($1)', '42P01 undefined_table'],
      ] as const) {
        const observe = async () => {
          await run(one, sql, 'a').catch(() => {});
          await one.query('select 1');
          return {
            bytes: Buffer.concat(received.splice(0)).toString('latin1'),
            lines: data.news(),
          };
        };
        const usual = await observe();
        expect(usual.lines[1]).toMatchObject({ text });
        trap = await data.trap('commit');
        const held = observe();
        expect(await trap.sprung).toMatchObject({ hasRun: true });
        expect(received).toEqual([]);
        await trap.lift();
        expect(await held).toEqual(usual);
      }

      // A statement that is still blocked at the lift commits when it has run.
      await other.query('begin; lock table seats');
      trap = await data.trap('commit', { scope: 'contender' });
      const blocked = run(one, BOOK, 'b');
      await trap.sprung;
      await trap.lift();
      await other.query('commit');
      await blocked;
      expect(await countOf(other, 'seats')).toBe(3);

      // Inside a transaction, the trap holds the query.
      await one.query('begin');
      trap = await data.trap('commit');
      const inside = run(one, BOOK, 'c');
      expect(await trap.sprung).not.toHaveProperty('hasRun');
      await trap.lift();
      await inside;
      await one.query('rollback');

      trap = await data.trap('commit');
      const lost = expect(run(one, BOOK, 'd')).rejects.toThrow();
      await trap.sprung;
      await trap.close();
      await lost;
      await other.query('begin; lock table seats; commit');
      expect(await countOf(other, 'seats')).toBe(3);
    }));
});

it('reports no success if the server ends the session while the commit is held', () =>
  withClients(async (data, one, other) => {
    const trap = await data.trap('commit');
    const lost = expect(one.query(BOOK, ['a'])).rejects.toMatchObject({ code: '57P01' });
    await trap.sprung;
    await other.query(
      "select pg_terminate_backend(pid) from pg_stat_activity where application_name = 'c1'",
    );
    await lost;
    expect(data.news()).toEqual([{ verb: 'INSERT' }, { text: '57P01 admin_shutdown' }]);
  }));

it('loses a reply only after the commit', () =>
  withClients(async (data, one, other) => {
    await one.query('begin');
    let trap = await data.trap('reply', { followedBy: 'COMMIT' });
    await one.query("insert into slow values ('0.5')");
    const lost = expect(one.query('commit')).rejects.toThrow();
    await trap.sprung;
    expect(await countOf(other, 'slow')).toBe(1);
    await trap.close();
    await lost;
    await trap.lift();

    // After a Flush, the server completes the statement before the Sync has come.
    const flushing = await connect(data, 'c1');
    const received = listenTo(flushing);
    const { stream } = flushing.connection;
    trap = await data.trap('reply', { scope: 'contender' });
    data.news();
    stream.write(
      Buffer.concat([
        encode('P', "\0insert into slow values ('0.02')\0\0\0"),
        encode('B', '\0'.repeat(8)),
        encode('E', '\0'.repeat(5)),
        encode('H', ''),
      ]),
    );
    await expect.poll(data.news, { interval: 1 }).toEqual([{ verb: 'INSERT' }]);
    stream.write(encode('S', ''));
    await trap.sprung;
    await trap.close();
    await other.query('begin; lock table slow; commit');
    expect(await countOf(other, 'slow')).toBe(2);
    expect(Buffer.concat(received).toString()).not.toContain('INSERT');
  }));
