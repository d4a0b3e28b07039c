/**
 * Tries the oldest supported and the newest version of each server, one after another, so that a
 * new one is tried here before users have it: `node tests/check/versions.ts [redis] [postgresql]
 * [etcd] [consul]`. Each runs `baseline` and `failover` on our locks, and `baseline` on a program
 * that uses the server's own client library. Servers come from conda-forge, by micromamba. It has
 * no ZooKeeper.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join, resolve } from 'node:path';
import { ownLock, type StarterName } from '../../src/cli/own-locks.fixture.ts';
import { messageOf } from '../../src/model/errors.ts';
import { versionOf } from '../../src/servers/runtime/program-version.ts';
import { lookForProgram } from '../../src/servers/runtime/programs.ts';
import { say, sayTime } from './output.ts';
import { makeOwnLock } from './own-locks.ts';
import { runCommand } from './run-command.ts';

interface Server {
  readonly program: string;
  /** The oldest supported and the newest: packages of conda-forge, or a Go module. */
  readonly versions: readonly string[];
  readonly locks: string;
  readonly on: string;
  readonly starter: StarterName;
}

const SERVERS: Readonly<Record<string, Server>> = {
  redis: {
    program: 'redis-server',
    versions: ['redis-server=6.2', 'redis-server'],
    locks: 'sentinel,redlock,cluster',
    on: 'single',
    starter: 'python',
  },
  postgresql: {
    program: 'postgres',
    versions: ['postgresql=14', 'postgresql'],
    locks: 'postgres-session,postgres-lease,postgres-row',
    on: 'postgresql',
    starter: 'postgres',
  },
  etcd: {
    program: 'etcd',
    // conda-forge has none newer.
    versions: ['etcd=3.4', 'go.etcd.io/etcd/server/v3'],
    locks: 'etcd,etcd-queue',
    on: 'etcd',
    starter: 'etcd',
  },
  consul: {
    program: 'consul',
    // conda-forge has none newer, and its Go module takes long to build.
    versions: ['consul=1.7'],
    locks: 'consul',
    on: 'consul',
    starter: 'consul',
  },
};

/** @throws Error with the last lines of a command that failed */
const succeed = async (words: readonly string[]): Promise<void> => {
  const { ok, output } = await runCommand(words);
  if (!ok) {
    throw new Error(
      `${words.join(' ')} failed:\n${output.trimEnd().split('\n').slice(-10).join('\n')}`,
    );
  }
};

/**
 * Installs a package of conda-forge, or builds a Go module, and returns the folder with its
 * programs.
 */
const install = async (folder: string, source: string, program: string): Promise<string> => {
  const prefix = join(folder, source.replaceAll(/\W/g, '-'));
  const bin = join(prefix, 'bin');
  if (source.includes('/')) {
    mkdirSync(prefix);
    // A module of our own: `go install` refuses one that replaces others.
    writeFileSync(join(prefix, 'go.mod'), 'module newest\n');
    await succeed(['go', '-C', prefix, 'get', `${source}@latest`]);
    await succeed(['go', '-C', prefix, 'build', '-o', join(bin, program), source]);
  } else {
    const places = ['--root-prefix', join(folder, 'packages'), '--prefix', prefix];
    await succeed([
      ...'micromamba create --yes --quiet --override-channels --channel conda-forge'.split(' '),
      ...places,
      source,
    ]);
  }
  return bin;
};

const RUN = [
  process.execPath,
  resolve('dist/bin/redlock-chaos.js'),
  'run',
  '--infra',
  'local',
  '--jobs',
  '1',
  '--retries',
  '0',
  '--folders',
  'failed',
];

/** Sets the exit code if a run did not come out as expected, or could not start. */
const tryVersion = async (
  folder: string,
  source: string,
  { program, locks, on, starter }: Server,
): Promise<void> => {
  const bin = await install(folder, source, program);
  const PATH = [bin, process.env['PATH']].join(delimiter);
  const version = `${program} ${await versionOf(join(bin, program))}`;
  const { words, env } = ownLock(starter);
  for (const what of [
    ['--scenario', 'baseline,failover', '--lock', locks],
    ['--scenario', 'baseline', '--on', on, ...words],
  ]) {
    const { ok, output, wall } = await runCommand([...RUN, ...what], { ...env, PATH });
    sayTime(wall, `${ok ? '✓' : '✗'} ${version}: ${what.join(' ')}`);
    if (ok) continue;
    say(output);
    process.exitCode = 1;
  }
};

const tryAll = async (names: readonly string[], folder: string): Promise<void> => {
  for (const [name, server] of Object.entries(SERVERS)) {
    if (names.length > 0 && !names.includes(name)) continue;
    await makeOwnLock(server.starter);
    for (const source of server.versions) {
      await tryVersion(folder, source, server).catch((error: unknown) => {
        say(`✗ ${source}: ${messageOf(error)}`);
        process.exitCode = 1;
      });
    }
  }
};

const names = process.argv.slice(2);
const unknown = names.find((name) => !(name in SERVERS));
const missing = ['micromamba', 'go'].find((name) => lookForProgram(name) === undefined);
if (unknown !== undefined) {
  say(`${unknown} is not one of ${Object.keys(SERVERS).join(', ')}`);
  process.exitCode = 64;
} else if (missing !== undefined) {
  say(
    `${missing} is not on the PATH. micromamba: https://mamba.readthedocs.io, Go: https://go.dev/dl`,
  );
  process.exitCode = 4;
} else {
  const folder = mkdtempSync(join(tmpdir(), 'rlc-versions-'));
  await tryAll(names, folder).finally(() => rmSync(folder, { recursive: true, force: true }));
}
