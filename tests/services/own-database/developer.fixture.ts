/** The databases that a developer has running before the test begins. Each SQL one has an order. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer as createWebServer } from 'node:http';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { until } from '../../../src/model/deadline.ts';
import { connectToMongo } from '../../../src/servers/kinds/mongodb/client.fixture.ts';
import { findProgram } from '../../../src/servers/runtime/programs.ts';

export interface OwnDatabase extends AsyncDisposable {
  readonly port: number;
  readonly socket: string;
  readonly url: string;
  readonly socketUrl: string;
  /** A text that changes with the tables, their rows and their sequences. */
  dump(): Promise<string>;
}

const ORDERS = [
  'CREATE TABLE orders (id serial, note text)',
  "INSERT INTO orders (note) VALUES ('mine')",
];

const freePort = async (): Promise<number> => {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return port;
};

/** Resolves to the function that ends the server and removes its folder. */
const serve = async (folder: string, words: string[], fill: () => Promise<unknown>) => {
  const [program = '', ...rest] = words;
  const server = spawn(program, rest, { stdio: 'ignore' });
  const ended = once(server, 'exit');
  const end = async () => {
    server.kill('SIGQUIT');
    await ended;
    rmSync(folder, { recursive: true });
  };
  const isFilled = () =>
    fill().then(
      () => true,
      () => undefined,
    );
  await until(60_000, 'the start of the database', isFilled).catch(async (error) => {
    await end();
    throw error;
  });
  return end;
};

export const ownPostgres = async (): Promise<OwnDatabase> => {
  const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  const port = await freePort();
  // PostgreSQL refuses to run as root.
  const asUser = ['unshare', '--user', '--map-user=1', '--map-group=1'];
  const data = join(folder, 'data');
  execFileSync('env', [...asUser, findProgram('initdb'), '-NUdev', '-Atrust', data]);
  const url = `postgresql://dev@127.0.0.1:${port}/postgres?sslmode=disable`;
  const client = (name: string, ...words: string[]) =>
    execFileSync(findProgram(name), [...words, url], { encoding: 'utf8', stdio: 'pipe' });
  const end = await serve(
    folder,
    [...asUser, findProgram('postgres'), '-D', data, '-p', `${port}`, '-k', folder, '-F'],
    async () => client('psql', '-c', ORDERS.join(';')),
  );
  return {
    port,
    url,
    socket: join(folder, `.s.PGSQL.${port}`),
    socketUrl: `postgresql://dev@/postgres?host=${folder}&port=${port}`,
    // Newer versions of pg_dump frame their output with a random key.
    dump: async () => client('pg_dump').replace(/^\\(un)?restrict .*/gm, ''),
    [Symbol.asyncDispose]: end,
  };
};

export const ownRedis = async (): Promise<OwnDatabase> => {
  const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  const port = await freePort();
  const socket = join(folder, 'any-name');
  const send = async (...words: string[]) =>
    execFileSync(findProgram('redis-cli'), ['-s', socket, ...words], {
      encoding: 'utf8',
      stdio: 'pipe',
    });
  const options = ['--port', `${port}`, '--bind', '127.0.0.1', '--unixsocket', socket];
  const end = await serve(folder, [findProgram('redis-server'), ...options, '--dir', folder], () =>
    send('SET', 'order', 'mine'),
  );
  return {
    port,
    socket,
    url: `redis://127.0.0.1:${port}`,
    socketUrl: socket,
    dump: () => send('KEYS', '*'),
    [Symbol.asyncDispose]: end,
  };
};

export const ownMariadb = async (): Promise<OwnDatabase> => {
  const { createConnection } = await import('mysql2/promise');
  const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  const port = await freePort();
  const socket = join(folder, 'any-name');
  const query = async (...statements: string[]) => {
    const connection = await createConnection({ socketPath: socket, multipleStatements: true });
    const [results] = await connection.query(statements.join(';')).finally(() => connection.end());
    return JSON.stringify(results);
  };
  const options = [`--datadir=${folder}`, `--socket=${socket}`, `--port=${port}`];
  const end = await serve(
    folder,
    [
      findProgram('mariadbd'),
      '--no-defaults',
      `--user=${process.getuid?.()}`,
      '--skip-grant-tables',
      '--bind-address=127.0.0.1',
      ...options,
    ],
    () => query('CREATE DATABASE shop', 'USE shop', ...ORDERS),
  );
  return {
    port,
    socket,
    url: `mysql://dev@127.0.0.1:${port}/shop`,
    socketUrl: `mysql://dev@localhost/shop?socketPath=${socket}`,
    dump: () => query('SHOW CREATE TABLE shop.orders', 'SELECT * FROM shop.orders'),
    [Symbol.asyncDispose]: end,
  };
};

export const ownMongo = async (): Promise<Omit<OwnDatabase, 'socket' | 'socketUrl'>> => {
  const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  const port = await freePort();
  const dump = async () => {
    await using session = await connectToMongo({ host: '127.0.0.1', port });
    return JSON.stringify(await session.client.db().listCollections().toArray());
  };
  const options = ['--port', String(port), '--dbpath', folder, '--nounixsocket'];
  const end = await serve(folder, [findProgram('mongod'), ...options], dump);
  return { port, url: `mongodb://127.0.0.1:${port}/app`, dump, [Symbol.asyncDispose]: end };
};

export const ownWebServer = async () => {
  const methods: unknown[] = [];
  const server = createWebServer(({ method }, response) => {
    methods.push(method);
    response.end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { address, methods, [Symbol.dispose]: () => void server.close() };
};
