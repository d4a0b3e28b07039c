/**
 * Several commands at once, with the usual ports of Redis, Sentinel and Toxiproxy taken by other
 * programs: each has the verdict it has alone.
 */
// @module-tag nightly
// @sample in local mode
import { once } from 'node:events';
import { createServer, type Server } from 'node:net';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { RunResult } from '../../model/verdict.ts';
import { MODES } from '../../servers/cluster.fixture.ts';
import { leftBehind, RunningCommand } from '../command.fixture.ts';
import { expectRuns } from '../expect-run.fixture.ts';

const RUNS = [
  ['baseline', 'single', 'holds'],
  ['baseline', 'redlock', 'holds'],
  ['baseline', 'always-granted', 'violated'],
  ['crash-restart', 'redlock', 'violated'],
  // Two groups of Sentinel at one time, each with a failover: none may take the other's servers for
  // its own (redis/redis #2335).
  ['failover', 'sentinel', 'violated'],
  ['failover', 'sentinel', 'violated'],
] as const;
/** In Docker the longer ones are enough to be in each other's way. */
const AT_ONCE = { local: RUNS, docker: RUNS.slice(3) };

const others: Server[] = [];

beforeAll(async () => {
  for (const port of [6379, 26379, 8474]) {
    const server = createServer().listen(port, '0.0.0.0');
    others.push(server);
    // Where a real one has it already, all the better.
    await Promise.race([once(server, 'listening'), once(server, 'error')]);
  }
});

afterAll(() => {
  for (const server of others) server.close();
});

it.each(MODES)('in %s mode', async (mode) => {
  const runCount = AT_ONCE[mode];
  const commands = runCount.map(
    ([scenario, lock]) =>
      new RunningCommand(['run', '-s', scenario, '-l', lock, '--infra', mode, '--json']),
  );
  const all = await Promise.all(commands.map(({ finished }) => finished));
  for (const command of commands) command[Symbol.dispose]();
  const runs = all.flatMap(({ stdout, stderr }) => {
    if (stdout === '') throw new Error(stderr);
    return (JSON.parse(stdout) as { runs: RunResult[] }).runs;
  });
  expectRuns(
    runs,
    runCount.map(([scenario, lock, verdict]) => ({
      scenario,
      lock,
      verdict,
      asExpected: true,
      exitCode: 0,
      doubts: [],
    })),
  );
  expect(await leftBehind()).toEqual([]);
});
