/** A program that ends after a fault is started again. All that it has left running is killed. */
// @module-tag nightly
// @sample leaves a process behind
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { processTable } from '../../servers/runtime/process-table.ts';
import { leftBehind, RunningCommand } from '../command.fixture.ts';
import { expectRuns } from '../expect-run.fixture.ts';

/** It ends if its key is gone at the release, as redis-py does. */
const PROGRAM = `release='if redis.call("get", KEYS[1]) == ARGV[1] then return redis.call("del", KEYS[1]) end return 0'
turn=0
while echo "try $LOCK_KEY" && read -r _; do
  turn=$((turn + 1))
  [ "$(redis-cli -u "$REDIS_URL" set "$LOCK_KEY" "$$-$turn" NX PX "$LOCK_TTL_MS")" = OK ] || continue
  echo "enter $LOCK_KEY"
  read -r _
  [ "$(redis-cli -u "$REDIS_URL" eval "$release" 1 "$LOCK_KEY" "$$-$turn")" = 1 ] || exit 1
done
`;
const CHILD = 'sleep 7532';

it.each([
  ['nothing', ''],
  ['a process', `${CHILD} >/dev/null 2>&1 &\n`],
])('a program that ends and leaves %s behind', async (_, firstLine) => {
  const words = [
    'run',
    'pause-holder',
    '--on',
    'single',
    '--infra',
    'local',
    '--json',
    '--',
    'sh',
    'worker.sh',
  ];
  using command = new RunningCommand(words, {}, { 'worker.sh': firstLine + PROGRAM });
  const { runs } = JSON.parse((await command.finished).stdout);
  expectRuns(runs, [{ verdict: 'violated' }]);
  const history = readFileSync(join(runs[0].folder, 'history.jsonl'), 'utf8').trimEnd().split('\n');
  const deaths = history.map((line) => JSON.parse(line)).filter(({ type }) => type === 'death');
  expect(deaths[0]).toMatchObject({ of: 1, code: null, signal: null });
  expect([...processTable.commands().values()].filter((line) => line.startsWith(CHILD))).toEqual(
    [],
  );
  expect(await leftBehind()).toEqual([]);
});
