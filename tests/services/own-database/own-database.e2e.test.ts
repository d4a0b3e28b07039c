/** A test must leave the developer's own database as it was, whatever the project's settings say. */
// @module-tag prepared
// @module-tag nightly
// @sample through a Unix socket
// @sample static Go program
// @sample if that is a MySQL
// @sample a SQLite file without a copy > outside the project
// @sample keeps the test from starting
import { execFileSync } from 'node:child_process';
import { chmodSync, copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { BIN, leftBehind, RunningCommand } from '../../../src/cli/command.fixture.ts';
import { HAS_TERMINALS, Terminal } from '../../../src/cli/terminal.fixture.ts';
import { shellWords } from '../../../src/model/shell-words.ts';
import { lookForProgram } from '../../../src/servers/runtime/programs.ts';
import { isPrepared, pathOf } from '../service.fixture.ts';
import { type OwnDatabase, ownMariadb, ownPostgres } from './developer.fixture.ts';
import {
  MIGRATE,
  NO_GUARD,
  ORDER,
  PRODUCTION,
  SERVERS,
  temporaryFolder,
  testShop,
  wordsOf,
} from './shop.fixture.ts';

let own: OwnDatabase;
let before = '';

beforeAll(async () => {
  own = await ownPostgres();
  before = await own.dump();
});

afterEach(async () => {
  expect(await own.dump()).toBe(before);
  expect(await leftBehind()).toEqual([]);
});

afterAll(() => own[Symbol.asyncDispose]());

const stopped = (by: string, address: string, product = 'PostgreSQL') => ({
  code: 64,
  said: expect.stringContaining(
    `${by} tried to use ${product} at ${address}, which the test did not start`,
  ),
});

describe('a connection to the database in the settings', () => {
  it('ends the test in its setup, and says what to change', { tags: ['quick'] }, async () => {
    const result = await testShop({ development: own.url }, [
      ...SERVERS,
      '--setup',
      MIGRATE,
      ...ORDER,
    ]);
    expect(result).toEqual(stopped('--setup', `127.0.0.1:${own.port}`));
    expect(result.said).toMatch(
      /That address is in settings\.json\. .*DATABASE_URL.*\{data\.port\}/,
    );
    expect(result.said).toContain(`--allow-database 127.0.0.1:${own.port}.`);
  });

  it('is stopped in an instance, and through a Unix socket', async () => {
    const result = await testShop({ development: own.socketUrl }, [...SERVERS, ...ORDER]);
    expect(result).toEqual(stopped('your application', own.socket));
  });

  it('is stopped in a test of a lock, which has no SQL server', async () => {
    const load = ['--env', 'PORT={listen}', '--load', 'curl -s -X POST 127.0.0.1:{listen}'];
    const result = await testShop({ development: own.url }, ['--on', 'single', ...load]);
    expect(result).toEqual(stopped('your application', `127.0.0.1:${own.port}`));
    expect(result.said).toContain('--data postgresql');
  });

  it('is stopped in the setup of --server', async () => {
    const server = ['--server', 'redis-server --bind {host} --port {port} --dir {folder}'];
    const options = [...server, '--setup', MIGRATE, '--env', 'REDIS_URL=redis://{server}'];
    const result = await testShop({ development: own.url }, options);
    expect(result).toEqual(stopped('--setup', `127.0.0.1:${own.port}`));
  });

  it('is stopped in a check, whose failure is then no finding', async () => {
    const options = [...SERVERS, ...ORDER, '--verify', MIGRATE];
    const result = await testShop({ development: own.url }, options);
    expect(result).toEqual(stopped('a command of --verify or --state', `127.0.0.1:${own.port}`));
  });

  it('ends the test when it comes only during the trials', async () => {
    const options = [...SERVERS, ...PRODUCTION, '--setup', MIGRATE, ...ORDER];
    const result = await testShop({ reports: own.url, reportsAfter: 15 }, options);
    expect(result).toEqual(stopped('your application', `127.0.0.1:${own.port}`));
    expect(result.said).toContain('--allow-database');
  });

  it.skipIf(!isPrepared('own-database/static/migrate'))(
    'is stopped in a static Go program',
    async () => {
      const options = [...SERVERS, '--setup', pathOf('own-database/static/migrate'), ...ORDER];
      const result = await testShop({}, options, {}, { 'database-url': own.url });
      expect(result).toEqual(stopped('--setup', `127.0.0.1:${own.port}`));
    },
  );

  it.skipIf(!lookForProgram('mariadbd'))('is stopped if that is a MySQL', async () => {
    await using mysql = await ownMariadb();
    const dump = await mysql.dump();
    const options = ['--on', 'mysql', '--setup', MIGRATE, ...ORDER];
    expect(await testShop({ development: mysql.url }, options)).toEqual(
      stopped('--setup', `127.0.0.1:${mysql.port}`, 'a database'),
    );
    expect(await testShop({ development: mysql.socketUrl }, options)).toEqual(
      stopped('--setup', mysql.socket, 'a database'),
    );
    expect(await mysql.dump()).toBe(dump);
  });
});

it('ends the test of a lock with the whole advice if its setup reaches for a container', async () => {
  // Without --stack, this is refused before any engine is asked.
  using tools = temporaryFolder();
  writeFileSync(join(tools.path, 'docker'), '#!/bin/sh', { mode: 0o755 });
  const options = ['--on', 'single', '--setup', 'docker compose exec db psql'];
  expect(await testShop({}, options, { PATH: `${tools.path}:${process.env['PATH']}` })).toEqual({
    code: 64,
    said: expect.stringMatching(/redlock-chaos: the test has refused a Docker command .*\. $/),
  });
});

describe('a second database', () => {
  const options = ['--on', 'postgresql-single', ...PRODUCTION, '--setup', MIGRATE, ...ORDER];

  it('may be used if its address is passed to the test', async () => {
    const result = await testShop({}, [...options, '--env', `REPORTS_URL=${own.url}`]);
    expect(result).toEqual({
      code: 0,
      said: expect.stringContaining(`also uses 127.0.0.1:${own.port}`),
    });
  });

  it("does not stand in for the test's own", async () => {
    await using other = await ownPostgres();
    const allow = ['--allow-database', `localhost:${other.port}`];
    const result = await testShop({ development: other.url }, [...SERVERS, ...ORDER, ...allow]);
    expect(result).toEqual({
      code: 64,
      said: expect.stringContaining('neither the setup nor the first request'),
    });
    expect((await other.dump()).match(/^\d+\t/gm)).toHaveLength(2);
  });

  it('may be used with --allow-database', async () => {
    const allow = ['--allow-database', `localhost:${own.port}`];
    const result = await testShop({ reports: own.url }, [...options, ...allow]);
    expect(result).toEqual({ code: 0, said: expect.any(String) });
  });
});

describe('a SQLite file without a copy', () => {
  const NO_COPY = ['--allow-write', '/'];
  const insert = (file: string) =>
    `python3 -c "import sqlite3; sqlite3.connect('${file}').executescript('create table if not exists orders (note); insert into orders values (1)')"`;
  const SERVICE = `
import http.server, os, socket, sqlite3
class Shop(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        sqlite3.connect(os.path.expanduser('~/.local/shop.db')).executescript('insert into orders values (1)')
        with socket.create_connection(os.environ['REDIS_URL'][8:].split('/')[0].split(':')) as redis:
            redis.sendall(b'*2\\r\\n$4\\r\\nINCR\\r\\n$6\\r\\norders\\r\\n'); redis.recv(99)
        self.send_response(201); self.end_headers()
http.server.HTTPServer(('127.0.0.1', int(os.environ['PORT'])), Shop).serve_forever()`;

  it('outside the project is not changed', async () => {
    using folder = temporaryFolder();
    const file = join(folder.path, 'db.sqlite3');
    execFileSync('sh', ['-c', insert(file)]);
    const bytes = readFileSync(file);
    const options = [...SERVERS, ...NO_COPY, '--setup', 'sh migrate.sh', ...ORDER];
    expect(await testShop({}, options, {}, { 'migrate.sh': insert(file) })).toEqual({
      code: 64,
      said: expect.stringMatching(/--setup tried to change the SQLite file \S+db\.sqlite3/),
    });
    expect(readFileSync(file)).toEqual(bytes);
  });

  it('in a hidden folder is noticed after one request', async () => {
    using home = temporaryFolder();
    execFileSync('sh', ['-c', `mkdir .local; ${insert('.local/shop.db')}`], { cwd: home.path });
    const options = [...SERVERS, ...NO_COPY, '--env', `HOME=${home.path}`, ...ORDER];
    using command = new RunningCommand(
      ['test', '--infra', 'local', ...options, '--', 'python3', 'shop.py'],
      {},
      { 'shop.py': SERVICE },
    );
    expect(await command.finished).toMatchObject({
      code: 64,
      stderr: expect.stringMatching(/neither the setup nor the first request .* SQLite file/),
    });
    const count =
      "import sqlite3; print(*sqlite3.connect('.local/shop.db').execute('select count(*) from orders').fetchone())";
    expect(String(execFileSync('python3', ['-c', count], { cwd: home.path }))).toBe('2\n');
  });
});

it('a setup without tables is named as the likely cause of a failure', async () => {
  const check = ['--verify-sql', 'SELECT count(*) >= 0 FROM orders'];
  expect(
    await testShop({}, [...SERVERS, ...PRODUCTION, '--setup', 'true', ...ORDER, ...check]),
  ).toEqual({
    code: 64,
    said: expect.stringMatching(
      /cannot run after --setup.* another database.*DB_PORT=\{data\.port\}'\. $/,
    ),
  });
});

describe('where no guard can run', () => {
  const options = [...SERVERS, '--setup', MIGRATE, ...ORDER];

  it('the database in the settings keeps the test from starting, even with --yes', async () => {
    expect(await testShop({ development: own.url }, options, NO_GUARD)).toEqual({
      code: 64,
      said: expect.stringContaining(`your project names 127.0.0.1:${own.port} (settings.json)`),
    });
  });

  it('an application starts only with the option that the refusal prints', async () => {
    const failing = [...SERVERS, '--setup', 'exit 9', ...ORDER];
    expect(await testShop({}, failing, NO_GUARD)).toEqual({
      code: 64,
      said: expect.stringMatching(
        /because REDLOCK_CHAOS_GUARD is off\. .* add: --allow-unguarded $/,
      ),
    });
    const { said } = await testShop({}, [...failing, '--allow-unguarded'], NO_GUARD);
    expect(said).toContain('--setup failed with code 9');
  });

  it("that option does not answer for an address at the repository's root", async () => {
    using root = temporaryFolder();
    const project = join(root.path, 'apps/api');
    for (const folder of [project, join(root.path, '.git')]) mkdirSync(folder, { recursive: true });
    const variables = `DATABASE_URL=${own.url}\nMAIL_URL=http://localhost:${own.port}`;
    writeFileSync(join(root.path, '.env'), variables);
    const words = wordsOf([...options, '--allow-unguarded']);
    using command = new RunningCommand(words, NO_GUARD, {}, ['env', '-C', project]);
    expect(await command.finished).toMatchObject({
      code: 64,
      stderr: expect.stringContaining(
        `names 127.0.0.1:${own.port} (../../.env) and localhost:${own.port} (MAIL_URL in ../../.env)`,
      ),
    });
  });

  it.skipIf(!HAS_TERMINALS)('a terminal asks once, and remembers a yes', async () => {
    using project = temporaryFolder();
    writeFileSync(join(project.path, 'settings.json'), JSON.stringify({ development: own.url }));
    const failing = [...SERVERS, '--setup', 'exit 9', ...ORDER];
    const variables = ['REDLOCK_CHAOS_GUARD=off', `HOME=${process.env['HOME']}`];
    const line = shellWords(['env', ...variables, process.execPath, BIN, ...wordsOf(failing)]);
    for (const [answer, end] of [
      ['n', /--allow-database/],
      ['y', /--setup failed with code 9/],
      [undefined, /--setup failed with code 9/],
    ] as const) {
      using terminal = new Terminal(line, project.path);
      if (answer) {
        await terminal.shows(/\[y\/N\]/);
        terminal.type(`${answer}\n`);
      }
      if (answer === 'y') {
        await terminal.shows(/Start it all the same\?[^[]*\[y\/N\]/);
        terminal.type('y\n');
      }
      await terminal.shows(end);
      expect(await terminal.ended).toBe(64);
    }
  });

  // Without this capability, root is as any other user: the guard takes its right to gain others.
  it.skipIf(process.getuid?.() !== 0)('a setup that needs privileges gets them', async () => {
    using folder = temporaryFolder();
    const program = join(folder.path, 'id');
    copyFileSync('/usr/bin/id', program);
    execFileSync('chown', ['1', program]);
    chmodSync(program, 0o4755);
    const options = [
      ...SERVERS,
      '--setup',
      `exit 1$(${program} -u)`,
      ...ORDER,
      '--allow-unguarded',
    ];
    using command = new RunningCommand(wordsOf(options), {}, {}, [
      'setpriv',
      '--bounding-set=-sys_admin',
    ]);
    expect((await command.finished).stderr).toContain('--setup failed with code 11');
  });

  it.skipIf(process.getuid?.() !== 0)(
    'a system that allows no copy needs consent too',
    async () => {
      using command = new RunningCommand(wordsOf(options), {}, {}, [
        'setpriv',
        '--bounding-set=-sys_admin',
      ]);
      expect(await command.finished).toMatchObject({
        code: 64,
        stderr: expect.stringMatching(/from changing your files.*add: --allow-unguarded/),
      });
    },
  );
});
