/** A program that needs a setup, placeholders and a daemon. */

// @module-tag nightly
// @sample daemon of an instance after SIGKILL
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { readRecipe } from '../../run/conductor/recipe.ts';
import { processTable } from '../../servers/runtime/process-table.ts';
import { leftBehind, RunningCommand } from '../command.fixture.ts';
import { expectRuns } from '../expect-run.fixture.ts';

const DAEMON = 'sleep 7533';
const FILES = {
  'settings.sh': 'redis="redis-cli -h {host} -p {port}"',
  'worker.sh': `. "$SETTINGS"
(env -i setsid ${DAEMON} >/dev/null 2>&1 &)
[ "$($redis get schema)" = 1 ] && [ -d "$1" ] || exit 1
while echo "try $LOCK_KEY" && read -r _; do
  [ "$($redis set "$LOCK_KEY" "$CONTENDER" NX PX "$LOCK_TTL_MS")" = OK ] || continue
  echo "enter $LOCK_KEY"
  read -r _
  $redis eval 'if redis.call("get", KEYS[1]) == ARGV[1] then redis.call("del", KEYS[1]) end' 1 "$LOCK_KEY" "$CONTENDER" >&2
done
`,
};
const OPTIONS = [
  '--infra',
  'local',
  '--env',
  'SETTINGS=@settings.sh',
  '--json',
  '--setup-timeout',
  '7m',
];

const start = (setup: string, ...program: string[]): RunningCommand =>
  new RunningCommand(
    ['run', 'baseline', '--on', 'single', ...OPTIONS, '--setup', setup, '--', ...program],
    {},
    FILES,
  );
const daemons = (): string[] =>
  [...processTable.commands().values()].filter((line) => line.startsWith(DAEMON));

it('prepares the servers of the preflight and of the run, and ends the daemons of the instances', async () => {
  using command = start('redis-cli -u "$REDIS_URL" incr schema', 'sh', 'worker.sh', '{folder}');
  const { runs } = JSON.parse((await command.finished).stdout);
  expectRuns(runs, [{ verdict: 'holds' }]);
  const fileOf = (name: string): string => readFileSync(join(runs[0].folder, name), 'utf8');
  expect(fileOf('logs/setup.log')).toBe('1\n');
  expect(fileOf('history.jsonl')).not.toMatch(/incr schema/i);
  expect(JSON.parse(fileOf('run.json')).program.source.setup).toContain('incr schema');
  expect(readRecipe(runs[0].folder).customLock?.source.setupTimeout).toBe(420_000);
  expect(daemons()).toEqual([]);
});

it('quotes the error of a setup that fails', async () => {
  using command = start(`printf 'Error: no table\\n    at main\\n'; exit 3`, 'sh', 'worker.sh');
  const { stderr } = await command.finished;
  expect(stderr).toContain('--setup failed with code 3; its last line: Error: no table');
  expect(stderr).toMatch(/It ran on \w+ [\d.]+; for another version, use --redis-version/);
});

const WAITING = `(env -i setsid ${DAEMON} &); sleep 1000`;

it.each([
  ['an instance', 'SIGINT', 'true'],
  ['an instance', 'SIGKILL', 'true'],
  ['the setup', 'SIGKILL', WAITING],
] as const)('ends the daemon of %s after %s', async (_, signal, setup) => {
  using command = start(setup, 'sh', '-c', WAITING);
  await expect.poll(daemons, { timeout: 60_000 }).toHaveLength(1);
  command.child.kill(signal);
  await command.finished;
  await expect.poll(daemons, { timeout: 60_000 }).toEqual([]);
  await expect.poll(leftBehind, { timeout: 60_000 }).toEqual([]);
});
