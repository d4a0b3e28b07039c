/** `run --watch` in a terminal: a lock is mended while it is tested. */
// @module-tag nightly
// @sample runs again after a change
import { mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { BIN, RunningCommand } from '../command.fixture.ts';
import { HAS_TERMINALS, Terminal } from '../terminal.fixture.ts';

const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** As editors save: the old file is whole until the new one is. */
const save = (name: string, content: string): void => {
  writeFileSync(join(folder, `${name}~`), content);
  renameSync(join(folder, `${name}~`), join(folder, name));
};

const WORKER = `. ./lock.sh
while :; do
  echo "try orders"; read -r _ || exit
  if acquire; then echo "enter orders"; read -r _; release; else echo "refused orders taken"; fi
done`;
const LOCK = `acquire() { [ "$(redis-cli -u "$REDIS_URL" set orders $$ NX PX "$LOCK_TTL_MS")" = OK ]; }
release() { redis-cli -u "$REDIS_URL" del orders >&2; }`;

it.runIf(HAS_TERMINALS)('runs again after a change, and what failed goes first', async () => {
  save('worker.sh', WORKER);
  save('lock.sh', LOCK);
  const words = 'run baseline,pause-holder --watch --infra local --on single -- sh worker.sh';
  using terminal = new Terminal(`${process.execPath} ${BIN} ${words}`, folder);
  await terminal.shows(/baseline on sh worker\.sh: SAFE/);
  await terminal.shows(/Waiting for a change/);
  // The program has written these, and not the user.
  mkdirSync(join(folder, 'node_modules'));
  save('node_modules/other.sh', '');
  save('worker.log', '');
  save('lock.sh', `${LOCK} # changed`);
  expect(await terminal.shows(/(\S+) has changed/)).toBe('lock.sh');
  // One run has a whole report.
  expect(await terminal.shows(/redlock-chaos {2}(\S+) . sh worker\.sh/)).toBe('pause-holder');
  await terminal.shows(/Waiting for a change/);
  save('lock.sh', 'acquire() {');
  await terminal.shows(/redlock-chaos: .*worker\.sh/);
  await terminal.shows(/Waiting for a change/);
  terminal.type('q');
  expect(await terminal.ended).toBe(64);
});

it('is refused with --keep, which would leave servers of every round', async () => {
  using command = new RunningCommand(
    ['run', '--watch', '--keep', 'always', '--on', 'single', '--', 'sh', 'worker.sh'],
    {},
    { 'worker.sh': '' },
  );
  expect(await command.finished).toMatchObject({
    code: 64,
    stderr: expect.stringMatching(
      /^redlock-chaos: --keep would leave .* Leave out one of them\.\n$/,
    ),
  });
});

it('is refused without a terminal', async () => {
  using command = new RunningCommand(
    ['run', '--watch', '--on', 'single', '--', 'sh', 'worker.sh'],
    {},
    { 'worker.sh': '' },
  );
  expect(await command.finished).toEqual({
    code: 64,
    stdout: '',
    stderr: 'redlock-chaos: --watch needs a terminal. Without --watch, the command runs once.\n',
  });
});
