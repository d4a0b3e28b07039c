/**
 * The proxy on a real PostgreSQL: each change has its statement, and each provoked error leaves the
 * state that the real one does.
 */
import { once } from 'node:events';
import { expect, it, onTestFinished } from 'vitest';
import type { PostgresError } from '../../../../model/trap.ts';
import { newClient } from '../client.ts';
import { type ProxiedPostgres, withProxiedPostgres } from './proxied-postgres.fixture.ts';

const tables = `create table leases (id serial primary key, name text unique, owner text, expires timestamptz, note text);
insert into leases (name) values ('orders'), ('other')`;
const LEASE = 'row of leases (orders) expires';
const TAKE = "update leases set owner = $1, expires = clock_timestamp() + $2 where name = 'orders'";
const SERVERS = ['postgresql-single', 'postgresql-pooled'] as const;

const connect = async ({ addressOf }: ProxiedPostgres, name: 'c1' | 'c2') => {
  const client = await newClient(addressOf(name), name);
  await client.connect();
  onTestFinished(() => void client.connection.stream.destroy());
  return client;
};

const expectChanges = ({ lines }: ProxiedPostgres, ...expected: string[]): Promise<void> => {
  const changes = (): string[] => {
    const verbs = new Map(
      lines().flatMap((line) =>
        line.type === 'request' ? [[line.id, line.shape.split(' ')[0]]] : [],
      ),
    );
    return lines().flatMap((line) =>
      line.type === 'change'
        ? [line.what, line.by, verbs.get(line.request ?? 0)].join(' ').trim()
        : [],
    );
  };
  return expect.poll(changes, { timeout: 20_000 }).toEqual(expected);
};

it.each(SERVERS)('%s: follows the commits of a lease row, and records no other data', (on) =>
  withProxiedPostgres({ on, key: LEASE, tables }, async (postgres) => {
    const one = await connect(postgres, 'c1');
    const other = await connect(postgres, 'c2');
    const notices: unknown[] = [];
    one.on('notice', (notice) => notices.push(notice));
    await one.query(
      "update leases set owner = 'secret', note = $1, expires = 'infinity' where name = 'other' returning *",
      ['secret'],
    );
    await expect(one.query("select 'secret'::int")).rejects.toThrow('secret');
    await other.query('begin');
    await other.query(TAKE, ['b', '1 h']);
    await other.query('rollback');
    await other.query(TAKE, ['b', '-1 s']);
    await one.query(TAKE, ['a', '1 h']);
    await one.query("update leases set note = $1 where name = 'orders'", ['x'.repeat(1e6)]);
    await other.query("update leases set expires = now() + '2 h'");
    await other.query(TAKE, ['b', '1 h']);
    await one.query('update leases set owner = null');
    await one.query(TAKE, ['a', '50 ms']);
    await expectChanges(
      postgres,
      'created c2 UPDATE',
      'expired',
      'created c1 UPDATE',
      'renewed c2 UPDATE',
      'overwritten c2 UPDATE',
      'deleted c1 UPDATE',
      'created c1 UPDATE',
      'expired',
    );
    expect(notices).toEqual([]);
    expect(JSON.stringify(postgres.lines())).not.toContain('secret');
  }),
);

it.each([
  {
    key: 'advisory lock -7',
    take: 'select pg_advisory_lock(-7)',
    release: 'SELECT pg_advisory_unlock(-7)',
  },
  {
    key: 'row of leases (orders)',
    take: "begin; select from leases where name = 'orders' for update",
    release: 'COMMIT',
  },
])('sees each hold of $key, however short, and the end of its session', ({ key, take, release }) =>
  withProxiedPostgres({ key, tables }, async (postgres) => {
    const one = await connect(postgres, 'c1');
    const other = await connect(postgres, 'c2');
    for (const text of Array(20).fill([take, release]).flat()) await one.query(text);
    await one.query(take);
    const waiting = other.query(take);
    one.connection.stream.destroy();
    await waiting;
    const holds = Array(20).fill(['created c1 SELECT', `deleted c1 ${release.split(' ')[0]}`]);
    await expectChanges(
      postgres,
      ...holds.flat(),
      'created c1 SELECT',
      'expired',
      'created c2 SELECT',
    );
  }),
);

it.each(SERVERS.flatMap((on) => ['simple', 'extended'].map((queryMode) => ({ on, queryMode }))))(
  '$on: provokes errors of $queryMode queries',
  ({ on, queryMode }) =>
    withProxiedPostgres({ on, key: LEASE, tables }, async (postgres) => {
      const client = await connect(postgres, 'c1');
      const codeOf = (text: string): Promise<string> =>
        client.query({ text, ...{ queryMode } }).then(
          () => 'ok',
          ({ code }) => code,
        );
      const provoke = async (text: string, error: PostgresError): Promise<string> => {
        const trap = await postgres.proxy.setTrap({
          contender: 'c1',
          topics: ['lock'],
          count: 1,
          holds: 'request',
          scope: 'connection',
        });
        const code = codeOf(text);
        await trap.sprung;
        await trap.fail(error);
        return code;
      };
      const write = "update leases set owner = 'a'";
      expect([await provoke(write, 'read-only'), await provoke(write, 'lock-timeout')]).toEqual([
        '25006',
        '55P03',
      ]);
      await client.query('begin');
      expect([await provoke(write, 'deadlock'), await codeOf('select 1')]).toEqual([
        '40P01',
        '25P02',
      ]);
      await client.query(`rollback; begin; ${write}`);
      expect([
        await provoke('commit', 'serialization-failure'),
        await codeOf('savepoint a'),
      ]).toEqual(['40001', '25P01']);
      expect((await client.query('select from leases where owner is not null')).rowCount).toBe(0);
      expect(await provoke(write, 'terminated-backend')).toBe('57P01');
    }),
);

it('pairs a Parse that is only flushed, as by asyncpg, with its reply', () =>
  withProxiedPostgres({ key: LEASE, tables }, async (postgres) => {
    const { connection } = await connect(postgres, 'c1');
    for (const [text, answer] of [
      ['select from leases', 'parseComplete'],
      ['select from gone', 'errorMessage'],
    ] as const) {
      connection.removeAllListeners(answer);
      connection.parse({ name: '', text, types: [] }, false);
      connection.flush();
      await once(connection, answer);
    }
    connection.sync();
    await once(connection, 'readyForQuery');
    expect(
      postgres
        .lines()
        .filter(({ type }) => type === 'request' || type === 'reply')
        .slice(2),
    ).toMatchObject([
      { id: 2, text: 'prepare select from leases' },
      { request: 2, text: 'OK' },
      { id: 3, text: 'prepare select from gone' },
      { request: 3, error: true },
    ]);
  }));
