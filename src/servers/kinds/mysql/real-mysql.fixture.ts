/**
 * MySQL itself for end-to-end tests, as opposed to the MariaDB of `--on mysql`. `bin/check --full`
 * fetches it. It keeps its default authentication and TLS.
 */
import { execFile } from 'node:child_process';
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { findProgram } from '../../runtime/programs.ts';

/** A plain `mysqld` may be MariaDB's, so the links in our cache have the version in their names. */
export const MYSQL_SERVERS = ['mysqld-8', 'mysqld-9'] as const;
export type MysqlServer = (typeof MYSQL_SERVERS)[number];

/** The folder that has this server's `bin`, `lib` and `share`. */
export const mysqlFolderOf = (server: MysqlServer): string =>
  dirname(dirname(realpathSync(findProgram(server))));

export const ACCOUNT = { user: 'app', password: 's3cret', database: 'app' } as const;

const SETUP = `create database app character set utf8mb4;
create user app identified by '${ACCOUNT.password}';
grant all on *.* to app;`;

/** Initialises a data folder, which takes long. `command` starts a server on a copy of it. */
export const prepareMysql = async (server: MysqlServer) => {
  const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  const setup = join(folder, 'setup.sql');
  writeFileSync(setup, SETUP);
  const program = join(mysqlFolderOf(server), 'bin/mysqld');
  const options = ['--no-defaults', '--user=root', '--innodb-redo-log-capacity=8M'];
  const creation = ['--initialize-insecure', `--datadir=${folder}/data`, `--init-file=${setup}`];
  await promisify(execFile)(program, [...options, ...creation]);
  return {
    command: `cp -r ${folder}/data/. {folder} && exec ${program} ${options.join(' ')} --datadir={folder} --bind-address={host} --port={port} --socket= --mysqlx=0`,
    folder,
    [Symbol.dispose]: () => rmSync(folder, { recursive: true }),
  };
};
