/** One short run for each kind of server, fault and trigger that quick.e2e.test.ts lacks. */
// @module-tag long
import { expect, it } from 'vitest';
import { RunningCommand } from '../../src/cli/command.fixture.ts';
import { expectRuns } from '../../src/cli/expect-run.fixture.ts';
import type { RunResult } from '../../src/model/verdict.ts';
import { historyOf, ofType } from './details.fixture.ts';
import { ONCE, runsOf, testPairs } from './run-pairs.fixture.ts';

testPairs('mechanisms');

/** No built-in story writes these triggers itself. */
const BY_THE_CLOCK = `
name: by-the-clock
sentence: The link becomes slow at a set time, and fast again after a random delay.
story: The lock holds.
locks: [single]
stories:
  single:
    workload: { contenders: 2, ttl: 8000, hold: [10, 20], think: [5, 20], retry: [5, 20] }
    steps:
      - { name: slow, when: { on: time, at: 1000 }, inject: { kind: latency, nodes: redis-1, latency: 100 } }
      - { name: fast, when: { on: chance, between: [800, 1200] }, heal: [slow] }
    recovery: { grants: 2, within: 10000 }
    coverage: { faultsMeetLiveLock: false }
    expect: holds
`;

it.concurrent('steps wait for a set time and for a random delay', async () => {
  using command = new RunningCommand(
    ['run', './it.yaml', '--infra', 'local', ...ONCE],
    {},
    { 'it.yaml': BY_THE_CLOCK },
  );
  const runs = await runsOf(command);
  expectRuns(runs, [{ verdict: 'holds', asExpected: true }]);
  const faults = ofType(historyOf(runs[0] as RunResult), 'fault');
  const [injected = 0, healed = 0] = [faults[0], faults.at(-1)].map(
    (fault) => Number(fault?.at) / 1e6,
  );
  // Lower bounds only: a busy machine makes both later.
  expect(injected).toBeGreaterThanOrEqual(1_000);
  expect(healed - injected).toBeGreaterThanOrEqual(800);
});
