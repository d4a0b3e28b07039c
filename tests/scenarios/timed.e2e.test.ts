/**
 * The stories with a threshold. The machine's speed decides whether a correct lock keeps it, so the
 * two stories are compared with each other.
 */
// @module-tag alone
import { expect, it } from 'vitest';
import { RunningCommand } from '../../src/cli/command.fixture.ts';
import { expectRun } from '../../src/cli/expect-run.fixture.ts';
import { figureIn } from '../../src/model/verdict.ts';
import { ONCE, runsOf, testPairs } from './run-pairs.fixture.ts';

const STORMS = ['retry-storm', 'retry-storm-fixed'] as const;
const THRESHOLD = 9_000;

testPairs(
  'timed',
  ({ scenario, lock }) => lock !== 'redlock' || !STORMS.some((name) => name === scenario.name),
);

/** The 90th percentile. The 99th of a hundred waits is mostly chance. */
const longWaitIn = async (scenario: string): Promise<number> => {
  using command = new RunningCommand([
    'run',
    scenario,
    '--lock',
    'redlock',
    '--infra',
    'local',
    ...ONCE,
  ]);
  const [run] = await runsOf(command);
  const wait = (figure: 'p90Millis' | 'p99Millis'): number =>
    Number(figureIn(run?.checks ?? [], ['thresholds', figure]));
  expectRun(run, { verdict: wait('p99Millis') < THRESHOLD ? 'holds' : 'unavailable' });
  return wait('p90Millis');
};

it('Redlock stays safe in a retry storm, and a fixed delay makes its waits longer', async () => {
  const [random, fixed] = STORMS;
  expect(await longWaitIn(fixed)).toBeGreaterThan(await longWaitIn(random));
});
