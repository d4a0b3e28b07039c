/**
 * What the guard costs a command: `node bench/guard.ts`. Each workload runs with and without the
 * guard, in turn. One Redis plays each kind of server that a command may reach.
 */

import { execFile, execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { median } from '../src/model/median.ts';
import { nativeProgramIn } from '../src/testbed/guard/guard-program.ts';
import { GuardServer } from '../src/testbed/guard/guard-server.ts';

const ROUNDS = 7;
const PORT = '26991';
const run = promisify(execFile);
const pings = (count: number, keepAlive: number): string =>
  `redis-benchmark -p ${PORT} -c 1 -n ${count} -k ${keepAlive} -t ping_mbulk -q`;

interface Route {
  readonly server: string;
  /** Whether the guard reads the client's first bytes, and then carries the connection itself. */
  readonly isWatched: boolean;
}

/** A refused connection has no row, since it does no work that could be compared. */
const DIRECT: Route = { server: 'a server of the test, or an allowed one', isWatched: false };
/** On these ports, only the first bytes tell which host the client means. */
const WATCHED: Route = { server: 'an allowed host on port 80 or 443', isWatched: true };

const WORKLOADS = [
  { name: 'a shell that ends at once', isWatched: false, script: 'true' },
  ...[DIRECT, WATCHED].flatMap(({ server, isWatched }) => [
    { name: `20,000 queries to ${server}`, isWatched, script: pings(20_000, 1) },
    { name: `2,000 connections to ${server}`, isWatched, script: pings(2_000, 0) },
  ]),
];

const timeOf = async ([program = '', ...words]: string[]): Promise<number> => {
  const began = performance.now();
  await run(program, words);
  return performance.now() - began;
};

const folder = mkdtempSync(join(tmpdir(), 'rlc-bench-'));
// As a daemon it does not descend from this process, which would make it the test's own.
execFileSync('redis-server', [
  '--port',
  PORT,
  '--bind',
  '127.0.0.1',
  '--daemonize',
  'yes',
  '--dir',
  folder,
  '--pidfile',
  join(folder, 'pid'),
]);
try {
  for (const { name, isWatched, script } of WORKLOADS) {
    using server = await GuardServer.open({
      project: 'redlock-chaos-bench',
      folder,
      isAllowed: async () => !isWatched,
      onAttempt: async () => true,
      onFile: async () => true,
      onUnguardable: async () => {},
    });
    const plain: number[] = [];
    const guarded: number[] = [];
    for (let round = 0; round < ROUNDS; round += 1) {
      plain.push(await timeOf(['sh', '-c', script]));
      guarded.push(
        await timeOf([
          nativeProgramIn(folder, 'guard'),
          server.socketPath,
          name,
          'sh',
          '-c',
          script,
        ]),
      );
    }
    const without = median(plain) ?? 0;
    const ratio = (median(guarded) ?? 0) / without;
    console.log(
      `${name}: ${ratio.toFixed(2)} times as long as the ${without.toFixed(0)} ms without`,
    );
  }
} finally {
  execFileSync('redis-cli', ['-p', PORT, 'shutdown', 'nosave']);
  rmSync(folder, { recursive: true });
}
