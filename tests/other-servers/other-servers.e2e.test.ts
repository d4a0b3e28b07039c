/**
 * Real locks on servers whose protocol is not known, with the commands of docs/guides/your-own-servers.md.
 */
// @module-tag long
// @module-tag prepared
// @module-tag nightly
// @sample a key in NATS KV
import { existsSync } from 'node:fs';
import { delimiter } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { leftBehind, RunningCommand } from '../../src/cli/command.fixture.ts';
import { expectRun } from '../../src/cli/expect-run.fixture.ts';
import type { RunResult } from '../../src/model/verdict.ts';
import { lookForProgram, programFolders } from '../../src/servers/runtime/programs.ts';

const pathOf = (name: string): string => new URL(`./${name}`, import.meta.url).pathname;

const testWith = (program: string) =>
  it.runIf(lookForProgram(program) !== undefined && existsSync(pathOf('lib'))).concurrent;

afterAll(async () => {
  expect(await leftBehind()).toEqual([]);
});

const run = async (scenarios: string, options: readonly string[], program: readonly string[]) => {
  const environment = { PYTHONPATH: pathOf('lib'), PATH: programFolders().join(delimiter) };
  using command = new RunningCommand(
    ['run', scenarios, ...options, '--json', '--', ...program],
    environment,
  );
  const { stdout, stderr } = await command.finished;
  const { runs = [] } = JSON.parse(stdout || '{}') as { runs?: RunResult[] };
  if (runs.length === 0) throw new Error(stderr);
  const expectLast = (scenario: string, verdict: RunResult['verdict'], why: RegExp): void => {
    const last = runs.findLast((one) => one.scenario === scenario);
    expectRun(last, { verdict });
    expect(last?.outcome.join(' ')).toMatch(why);
  };
  return { stderr, expectLast };
};

const python = (worker: string): string[] => ['python3', pathOf(worker)];
const servers = (command: string, ...names: readonly string[]): string[] =>
  names.flatMap((name) => ['--server', `${name}=${command}`]);

const MONGOD =
  'mongod --bind_ip {host} --port {port} --dbpath {folder} --replSet rs --nounixsocket --oplogSize 50';
const replicaSet = (writeConcern: string): string[] => [
  ...servers(MONGOD, 'a', 'b', 'c'),
  ...['--setup', `python3 "${pathOf('mongodb_setup.py')}" {a.announce} {b.announce} {c.announce}`],
  ...['--env', `MONGODB_URI=mongodb://{a},{b},{c}/?replicaSet=rs&w=${writeConcern}`],
];

testWith('mongod')('MongoDB loses a lock that was written with w=1', async () => {
  const options = [...replicaSet('1'), '--trials', '5', '--until-violation', '--jobs', '1'];
  const { stderr, expectLast } = await run('last-one-standing', options, python('mongodb_lock.py'));
  expect(stderr).toMatch(/ends within 2\d s without a sign of its holder, which renews it/);
  expectLast(
    'last-one-standing',
    'violated',
    /Only [abc] ran when c1 got the lock\. .* came back without that lock/,
  );
});

testWith('mongod')('MongoDB grants no lock that it could lose with w=majority', async () => {
  const { expectLast } = await run(
    'last-one-standing',
    [...replicaSet('majority'), '--ttl', '6000'],
    python('mongodb_lock.py'),
  );
  expectLast(
    'last-one-standing',
    'holds',
    /a, b and c each granted nothing while the other servers were down/,
  );
});

const MARIADBD =
  'mariadbd --no-defaults --user=root --bind-address={host} --port={port} --datadir={folder} --socket= --skip-grant-tables --skip-innodb --default-storage-engine=Aria';
const ON_DB = ['--env', 'DB_HOST={db.host}', '--env', 'DB_PORT={db.port}'];

testWith('mariadbd')(
  'MariaDB loses GET_LOCK when its turn comes, and a client that reconnects does not notice',
  async () => {
    const options = [...servers(MARIADBD, 'unused', 'db'), ...ON_DB, '--env', 'RECONNECT=1'];
    const { stderr, expectLast } = await run('each-in-turn', options, python('mariadb_lock.py'));
    expect(stderr).toMatch(/it belongs to a connection/);
    expectLast(
      'each-in-turn',
      'violated',
      /db went down at .*, and came back. Afterwards the lock was free/,
    );
  },
);

testWith('mariadbd')('a client of MariaDB that does not reconnect leaves in time', async () => {
  const { expectLast } = await run(
    'crash-restart',
    [...servers(MARIADBD, 'db'), ...ON_DB],
    python('mariadb_lock.py'),
  );
  expectLast('crash-restart', 'holds', /c1's lock reported a possible loss/);
});

testWith('nats-server')(
  'a key in NATS KV expires under a stopped holder, and its revision protects the data',
  async () => {
    const options = [
      '--server',
      'nats-server -a {host} -p {port} -js -sd {folder}',
      '--env',
      'NATS_URL=nats://{server}',
    ];
    const { stderr, expectLast } = await run('fenced-holder', options, python('nats_lock.py'));
    expect(stderr).toMatch(/its holder does not renew it/);
    expectLast(
      'fenced-holder',
      'violated',
      /c1 was paused .* (The data is still right|the resource checks fencing tokens)/,
    );
  },
);

testWith('mariadbd')(
  'a program that knows only its port may fail until its server is ready',
  async () => {
    // Each start of a server gets two failures.
    const worker = `rmdir unready/1 || rmdir unready/2 || exec python3 "${pathOf('mariadb_lock.py')}"; exit 1`;
    const options = [
      ...servers(MARIADBD, 'db'),
      '--setup',
      'mkdir -p unready/1 unready/2',
      '--env',
      'DB_HOST=127.0.0.1',
      '--env',
      'DB_PORT={port}',
    ];
    const { expectLast } = await run(
      'baseline',
      [...options, '--contenders', '2'],
      ['sh', '-c', worker],
    );
    expectLast('baseline', 'holds', /never two inside/);
  },
);
