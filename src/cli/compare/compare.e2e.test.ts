/** `compare` from the command line. No assertion depends on the speed of the machine. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { LockFigures } from '../../report/compare/figures.ts';
import { RunningCommand } from '../command.fixture.ts';
import { ownLock } from '../own-locks.fixture.ts';

const python = ownLock('python');
const QUICKLY = ['--trials', '1', '--infra', 'local', '--json'];

it.skipIf(!python.isBuilt)(
  'shows which lease is too short for a lock that is not renewed',
  async () => {
    const words = [
      '--lock',
      'mine,single',
      '--ttl',
      '2s,6s',
      '--work',
      '3s',
      '--round-trip',
      '5ms',
    ];
    using command = new RunningCommand(
      ['compare', ...words, ...QUICKLY, '--on', 'single', ...python.words],
      python.env,
    );
    const { code, stdout, stderr } = await command.finished;
    expect(code, stderr).toBe(0);
    const [mine, single]: [LockFigures, LockFigures] = JSON.parse(stdout).locks;
    expect(mine.leases.map(({ work }) => work.kind)).toEqual(['two', 'one']);
    expect(single.leases.map(({ work }) => work.kind)).toEqual(['one', 'one']);
    for (const { speed, leases, pause, failover } of [mine, single]) {
      expect(speed.medianWait).toBeGreaterThan(4);
      expect(leases[1]?.holderDies).toSatisfy(({ least }) => least > 2_000);
      expect([pause.kind, failover.kind]).toEqual(['two', 'untested']);
    }
    const page = readFileSync(join(command.folder, '.redlock-chaos', 'comparison.html'), 'utf8');
    expect(page).toContain('What mine and single cost and survive');
  },
);

it.each([
  [['--lock', 'mine'], 'no lock of yours is configured here'],
  [['--lock', 'single,redlok'], 'redlok'],
  [['--lock', 'etcd', '--ttl', '2500ms'], 'whole seconds'],
  [['--ttl', '2s,soon'], '--ttl soon'],
  [['--lock', 'single', '--', 'node', 'worker.mjs'], 'Add mine'],
])('refuses %j before it starts a server', async (words, message) => {
  using command = new RunningCommand(['compare', ...words]);
  const { code, stderr } = await command.finished;
  expect(stderr).toContain(message);
  expect(code).toBe(64);
});
