/**
 * `init payment`: a pause breaks the lock, and only payments with an idempotency key are made once.
 */
// @module-tag prepared
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { starterFile } from '../../servers/runtime/package-root.ts';
import { RunningCommand } from '../command.fixture.ts';
import { expectRuns } from '../expect-run.fixture.ts';
import { ownLock } from '../own-locks.fixture.ts';

const { isBuilt, env } = ownLock('python');

it.runIf(isBuilt)('an order is paid twice without a key, and once with it', async () => {
  const words = [
    'run',
    'pause-holder',
    '--on',
    'single',
    '--infra',
    'local',
    '--env',
    'PYTHONPATH',
    '--',
    'python3',
    'worker.py',
  ];
  using command = new RunningCommand(words, env, {
    'worker.py': readFileSync(starterFile('payment', 'worker.py'), 'utf8'),
  });
  const { code } = await command.finished;
  expectRuns(command.results, [{ verdict: 'violated', asExpected: false }]);
  expect(code).toBe(1);
  const paymentsIn = (book: string): string[] =>
    readFileSync(join(command.folder, book), 'utf8').trimEnd().split('\n');
  const without = paymentsIn('without-key.txt');
  const withKey = paymentsIn('with-key.txt');
  expect(without.length).toBeGreaterThan(new Set(without).size);
  expect(withKey).toEqual([...new Set(without)]);
});
