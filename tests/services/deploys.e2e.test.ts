/** SIGTERM and failing work reach a real program. The table of classic bugs has the other locks. */
// @module-tag nightly
// @sample names a program that releases its lock
import { expect, it } from 'vitest';
import { CELLS } from '../../bench/classic-bugs/table.ts';
import { redlockChaos } from '../../src/cli/command.fixture.ts';
import { expectRuns } from '../../src/cli/expect-run.fixture.ts';

const runsOf = async (cell: string, ...scenarios: string[]) => {
  const args = CELLS.find(({ lock, way }) => `${lock}.${way}` === cell)?.args ?? [];
  return JSON.parse(
    (await redlockChaos('run', ...scenarios, '--json', '--retries', '0', ...args)).stdout,
  ).runs;
};

it('passes a service that finishes its work under its lock', { timeout: 240_000 }, async () => {
  expectRuns(
    await runsOf('graceful.service', 'deploy', 'deploy-timeout', 'work-fails'),
    Array(3).fill({ verdict: 'holds' }),
  );
});

it('names a program that releases its lock at SIGTERM', { timeout: 240_000 }, async () => {
  const [run] = await runsOf('release-at-sigterm.program', 'deploy');
  expect(run.mistakes).toContain('continuity:dropped-at-shutdown');
});
