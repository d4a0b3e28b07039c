/**
 * Finds out the version of a server program that is installed on this machine, by running it with
 * `--version`.
 */
import { execFile } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { promisify } from 'node:util';

/** Debian has a link beside the jar with the version in its name: `zookeeper-3.8.0.jar`. */
const versionOfJar = (jar: string): string => {
  const name = basename(jar, '.jar');
  const versions = readdirSync(dirname(jar)).flatMap((file) =>
    file.startsWith(`${name}-`) ? [file.slice(name.length + 1, -'.jar'.length)] : [],
  );
  return versions.find((version) => /^\d/.test(version)) ?? 'unknown';
};

/**
 * The version, or `unknown`. These outputs are understood: `Redis server v=7.0.15 …`,
 * `toxiproxy-server version 2.12.0`, `etcd Version: 3.4.23`, `postgres (PostgreSQL) 15.18 …`,
 * `PgBouncer 1.18.0`, `Consul v1.14.11`, `db version v8.0.4` and `v22.1.0`.
 */
export const versionOf = async (program: string): Promise<string> => {
  if (program.endsWith('.jar')) return versionOfJar(program);
  const { stdout } = await promisify(execFile)(program, ['--version']);
  return (
    /(?:v=|version:? (?:v(?=\d))?|\(PostgreSQL\) |PgBouncer |^(?:\w+ )?v(?=\d))([\w.-]+)/i.exec(
      stdout.split('\n')[0] ?? '',
    )?.[1] ?? 'unknown'
  );
};
