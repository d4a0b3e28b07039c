/** The proxy and the store on MySQL itself, with its default authentication and TLS. */
// @module-tag nightly
// @sample mysqld-8
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { createConnection, type SslOptions } from 'mysql2/promise';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { Address } from '../../../model/topology.ts';
import { newCertificate } from '../../links/proxy/certificate.ts';
import { withProxiedData } from '../../proxied-data.fixture.ts';
import { lookForProgram } from '../../runtime/programs.ts';
import { ACCOUNT, MYSQL_SERVERS, mysqlFolderOf, prepareMysql } from './real-mysql.fixture.ts';
import { mysqlStore } from './store.ts';

const UNVERIFIED = { rejectUnauthorized: false };

const connect = async ({ host, port }: Address, ssl: SslOptions = UNVERIFIED) => {
  const options = { host, port, ...ACCOUNT, ssl, multipleStatements: true, rowsAsArray: true };
  const client = await createConnection(options);
  client.on('error', () => {}); // every query reports its own failure
  onTestFinished(() => client.destroy());
  return async (sql: string) => (await client.query(sql))[0] as unknown[][];
};

const storeAt = (address: Address) =>
  mysqlStore({ ...address, username: ACCOUNT.user, password: ACCOUNT.password }, ACCOUNT.database);

describe.for(MYSQL_SERVERS.filter(lookForProgram))('%s', (server) => {
  let mysql: Awaited<ReturnType<typeof prepareMysql>>;
  beforeAll(async () => {
    mysql = await prepareMysql(server);
  });
  afterAll(() => mysql[Symbol.dispose]());

  it("reads the queries of MySQL's own client, which makes its first login over TLS", () =>
    withProxiedData(mysql.command, async (data) => {
      const { host, port } = data.addressOf('c1');
      const { stdout } = await promisify(execFile)(join(mysqlFolderOf(server), 'bin/mysql'), [
        ...['--no-defaults', `--host=${host}`, `--port=${port}`, `--user=${ACCOUNT.user}`],
        `--password=${ACCOUNT.password}`,
        "--execute=show status like 'Ssl_version'; select 1 from mysql.user join mysql.db",
      ]);
      expect(stdout).toContain('TLSv1');
      expect(data.news()).toContainEqual({ verb: 'SELECT', tables: ['user', 'db'] });
    }));

  it('holds a commit and cuts a connection inside TLS', () =>
    withProxiedData(`${mysql.command} --require-secure-transport`, async (data) => {
      const one = await connect(data.addressOf('c1'));
      const other = await connect(data.addressOf('c2'));
      using store = storeAt(data.addressOf('c2'));
      await other('create table seats (id int primary key, name longtext)');

      let trap = await data.trap('commit');
      const held = one(`insert into seats values (1, '${'a'.repeat(3_000_000)}')`);
      expect(await trap.sprung).toMatchObject({ hasRun: true });
      expect(await other('select id from seats')).toEqual([]);
      const blocked = other('update seats set id = 2 where id = 1');
      await expect
        .poll(() => store.blockedStatements(), { timeout: 10_000 })
        .toEqual(['update seats set id = ? where id = ?']);
      await trap.lift();
      await Promise.all([held, blocked]);
      expect((await one('select name from seats'))[0]?.[0]).toHaveLength(3_000_000);

      trap = await data.trap('commit');
      const lost = expect(one('delete from seats')).rejects.toThrow();
      await trap.sprung;
      await trap.close();
      await lost;
      expect(await other('select id from seats for update')).toEqual([[2]]);
    }));

  it('lets a client verify a certificate that the user has given to the server', async () => {
    const { certificate, key } = await newCertificate();
    const file = join(mysql.folder, 'own.pem');
    writeFileSync(file, `${certificate}${key}`);
    await withProxiedData(`${mysql.command} --ssl-cert=${file} --ssl-key=${file}`, async (data) => {
      const query = await connect(data.addressOf('c1'), { ca: String(certificate) });
      expect(await query('select 7')).toEqual([[7]]);
    });
  });

  it('watches and restores a second database, with foreign keys between the two', () =>
    withProxiedData(mysql.command, async (data) => {
      using store = storeAt(data.addressOf('c2'));
      const query = await connect(data.addressOf('c1'));
      await query(`create database billing; create table users (id int primary key);
        create table billing.wallets (id int primary key, foreign key (id) references app.users (id));
        create table orders (wallet int, foreign key (wallet) references billing.wallets (id))`);
      const saved = await store.save();
      const readChanges = await store.watchRows();
      await query(`insert into users values (1); insert into billing.wallets values (1);
        insert into orders values (1)`);
      expect(await readChanges()).toMatchObject([
        { table: 'orders', references: { wallet: 'billing.wallets' } },
        { table: 'users' },
        { table: 'billing.wallets', key: ['id'], references: { id: 'users' } },
      ]);
      await store.restore(saved, () => true);
      expect(await readChanges()).toEqual([]);
    }));

  it('saves, restores and dumps its types of columns, from the very first login', () =>
    withProxiedData(mysql.command, async (data) => {
      using store = storeAt(data.addressOf('c2'));
      expect(await store.isEmpty()).toBe(true);
      const query = await connect(data.addressOf('c1'));
      const vector = server === 'mysqld-9' ? 'vector(2)' : 'varbinary(8)';
      await query(`create table t (id serial primary key, n int check (n >= 0), j json,
          u binary(16) default (uuid_to_bin(uuid())), made timestamp(6) default current_timestamp(6),
          hidden int invisible default 4, twice int as (2 * n), p point srid 4326, b bit(3),
          v ${vector}, word varchar(9), index ((n + 1)));
        insert into t (n, j, hidden, p, b, v, word) values
          (1, '{"b": [1.0, 1e300, 12345678901234567890], "a": "ü\\\\n"}', 5,
            st_geomfromtext('point(50 8)', 4326), 5, x'cdcccc3d0000803f', '🍵'),
          (2, json_object('at', now()), 6, null, null, null, null)`);
      const look = () =>
        query(`select id, n, concat(j), hex(u), concat(made), hidden, twice, st_astext(p), b + 0,
          hex(v), word from t`);
      const before = await look();
      const fingerprints = await store.fingerprints();
      const saved = await store.save();
      const dump = await store.dump();
      const readChanges = await store.watchRows();

      await query("update t set n = 7, hidden = 7, j = json_set(j, '$.c', 1) where id = 1");
      expect(await readChanges()).toMatchObject([{ table: 't' }]);
      await store.restore(saved, () => true);
      expect(await look()).toEqual(before);
      expect(await store.fingerprints()).toEqual(fingerprints);

      await query('drop table t');
      await store.load(dump);
      expect(await look()).toEqual(before);
    }));
});
