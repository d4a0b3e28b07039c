/** The proxy on a real MariaDB: what it records of replies, and its traps around the commit. */
import { once } from 'node:events';
import { connect as connectSocket } from 'node:net';
import { type Connection, createConnection } from 'mysql2/promise';
import { expect, it, onTestFinished } from 'vitest';
import { type ProxiedData, withProxiedData } from '../../proxied-data.fixture.ts';

/** The text protocol, and prepared statements. */
const METHODS = ['query', 'execute'] as const;

const run = async (client: Connection, method: (typeof METHODS)[number], sql: string) => {
  const [result] = await (method === 'query' ? client.query(sql) : client.execute(sql));
  return result;
};

const connect = async ({ addressOf }: ProxiedData, name: 'c1' | 'c2') => {
  const { host, port } = addressOf(name);
  const client = await createConnection({
    host,
    port,
    user: 'app',
    database: 'app',
    flags: ['-FOUND_ROWS'],
  });
  client.on('error', () => {}); // every query reports its own failure
  onTestFinished(() => client.destroy());
  return client;
};

const withClients = (
  use: (data: ProxiedData, one: Connection, other: Connection) => Promise<void>,
) =>
  withProxiedData('mysql', async (data) => {
    const other = await connect(data, 'c2');
    await other.query('create table seats (id int primary key, name text)');
    await use(data, await connect(data, 'c1'), other);
  });

const seatsOf = async (client: Connection, suffix = '') =>
  (await client.query(`select id from seats ${suffix}`))[0];

it.each(METHODS)('holds the commit of %s(), which then ends as it would have', (method) =>
  withClients(async (data, one, other) => {
    for (const sql of [
      "insert into seats values (1, 'a')",
      "insert into seats values (1, repeat('a', 60000)), (2, 'b') returning id, name",
      "insert into seats values (1, 'a'), (1, 'b')",
    ]) {
      const observe = async () => {
        const result = await run(one, method, sql).catch(({ errno }) => errno);
        const [state] = await one.query('select @@in_transaction');
        return { result, state, lines: data.news() };
      };
      await observe(); // the client prepares a statement only once
      await other.query('delete from seats');
      const usual = await observe();
      const seats = await seatsOf(other);
      await other.query('delete from seats');
      const trap = await data.trap('commit');
      const held = observe();
      expect(await trap.sprung).toMatchObject({ hasRun: true });
      expect(await seatsOf(other)).toEqual([]);
      await trap.lift();
      expect(await held).toEqual(usual);
      expect(await seatsOf(other)).toEqual(seats);
    }

    for (const [before, after] of [
      ['begin', 'rollback'],
      ['set autocommit = 0', 'set autocommit = 1'],
      ['lock tables seats write', 'unlock tables'],
    ] as const) {
      await one.query(before);
      const trap = await data.trap('commit');
      const held = run(one, method, 'delete from seats');
      expect(await trap.sprung).not.toHaveProperty('hasRun');
      await trap.lift();
      await held;
      await one.query(after);
    }

    const trap = await data.trap('commit');
    const lost = expect(run(one, method, "insert into seats values (3, 'c')")).rejects.toThrow();
    expect(await trap.sprung).toMatchObject({ hasRun: true });
    expect(await seatsOf(other, 'for update skip locked')).toEqual([]);
    await trap.close();
    await lost;
    expect(await seatsOf(other, 'for update')).toEqual([]);
  }),
);

it('loses a reply only after the commit', () =>
  withClients(async (data, one, other) => {
    await one.query('begin');
    let trap = await data.trap('reply', { followedBy: 'COMMIT' });
    await one.query("insert into seats values (1, 'a')");
    let lost = expect(one.query('commit')).rejects.toThrow();
    await trap.sprung;
    expect(await seatsOf(other)).toHaveLength(1);
    await trap.close();
    await lost;

    // The first row overflows the server's buffer, and so arrives before the commit.
    const next = await connect(data, 'c1');
    trap = await data.trap('reply');
    lost = expect(
      next.query(
        "insert into seats values (2, repeat('a', 60000)), (3, sleep(0.05)) returning name",
      ),
    ).rejects.toThrow();
    await trap.sprung;
    expect(await seatsOf(other)).toHaveLength(3);
    await trap.close();
    await lost;
  }));

it.each(METHODS)('records whether %s() did anything', (method) =>
  withClients(async (data, one, other) => {
    await other.query("insert into seats values (1, 'a'), (2, 'b')");
    await other.query("select get_lock('taken', 0)");
    for (const [sql, reply] of [
      ["update seats set name = 'a' where id = 1", { text: 'OK' }],
      ["update seats set name = 'a' where id = 9", { text: 'no row changed', refused: true }],
      [
        "insert ignore into seats values (1, 'a'), (2, 'b')",
        { text: 'no row changed', refused: true },
      ],
      ['select * from seats where id = 9', { text: 'no rows', refused: true }],
      ['select * from seats', { text: '2 rows' }],
      ["select repeat('a', 16777215)", { text: '1 row' }],
      ['select 0', { text: '1 row' }],
      ["select get_lock('free', 0)", { text: '1 row' }],
      ["select get_lock('taken', 0)", { text: 'not granted', refused: true }],
      ['select get_lock(null, 0)', { text: 'not granted', refused: true }],
      ['set autocommit = 0', { text: 'OK' }],
      ["update seats set name = 'a' where id = 1", { text: 'OK', deferred: true }],
      ["replace into seats values (1, 'c')", { text: 'OK', deferred: true }],
      ['select * from seats for update', { text: '2 rows' }],
      ['delete from seats returning id', { text: '2 rows', deferred: true }],
      ['commit', { text: 'OK' }],
    ] as const) {
      await run(one, method, sql);
      expect(data.news().at(-1), sql).toEqual(reply);
    }
    await one.query('select 1 from `app`.`seats` join `Carts`').catch(() => {});
    expect(data.news().at(-2)).toEqual({ verb: 'SELECT', tables: ['seats', 'carts'] });
  }),
);

it.each(METHODS)('numbers the answers to %s()', (method) =>
  withClients(async (data, one, other) => {
    await other.query('create table notes (id int auto_increment primary key)');
    // The status flags of the two clients then differ.
    await other.query("set sql_mode = 'NO_BACKSLASH_ESCAPES'");
    const huge = (last: string) => `select repeat('a', 16777215), '${last}'`;
    for (const [client, sql, answer] of [
      [one, "insert into seats values (1, 'a')", 1],
      [other, "insert into seats values (2, 'b')", 1],
      [one, "insert into seats values (3, 'a')", 1],
      [one, "insert into seats values (1, 'a')", 2],
      [one, "insert into seats values (2, 'a')", 2],
      [one, 'insert into notes values ()', 1],
      [one, 'insert into notes values ()', 1],
      [one, 'select name from seats where id = 1', 1],
      [one, 'select name from seats where id = 2', 2],
      [other, 'select name from seats where id = 3', 1],
      [one, 'select name from seats where id = 9', 3],
      [one, 'select name from seats where id = 2', 2],
      [one, "update seats set name = 'c' where id < 2", 1],
      [one, "update seats set name = 'd' where id < 3", 2],
      [other, "update seats set name = 'e' where id < 2", 1],
      [one, huge('a'), 1],
      [one, huge('b'), 2],
      [other, huge('a'), 1],
    ] as const) {
      await run(client, method, sql).catch(() => {});
      expect(data.lastAnswer(), sql).toBe(answer);
    }
  }),
);

it('gives a cursor no answer, and records a bulk as its statement', () =>
  withProxiedData('mysql', async (data) => {
    await (await connect(data, 'c2')).query('create table seats select 1 as id');
    // mysql2 can send neither command.
    const { host, port } = data.addressOf('c1');
    const socket = connectSocket(port, host).on('error', () => {});
    onTestFinished(() => void socket.destroy());
    await once(socket, 'data');
    const send = async (sequence: number, ...parts: (string | number[])[]) => {
      const body = Buffer.concat(parts.map((part) => Buffer.from(part)));
      socket.write(Buffer.concat([Buffer.from([body.length, 0, 0, sequence]), body]));
      await once(socket, 'data');
    };
    const capabilities = [0x08, 0x82, 0, 0];
    const allowsBulks = [4, 0, 0, 0];
    await send(1, capabilities, [0, 0, 0, 1, 8], '\0'.repeat(19), allowsBulks, 'app\0\0app\0');
    const lastPrepared = [0xff, 0xff, 0xff, 0xff];

    await send(0, [0x16], 'select id from seats');
    const execute = (cursor: number) => send(0, [0x17], lastPrepared, [cursor, 1, 0, 0, 0]);
    await execute(0);
    expect(data.lastAnswer()).toBe(1);
    await execute(1);
    expect(data.lastAnswer()).toBeUndefined();

    await send(0, [0x16], 'delete from seats where id = ?');
    const oneTinyParameter = [0x80, 0, 1, 0];
    await send(0, [0xfa], lastPrepared, oneTinyParameter, [0, 8], [0, 9]);
    expect(data.news().slice(-2)).toEqual([
      { verb: 'DELETE' },
      { text: 'no row changed', refused: true },
    ]);
  }));
