/** Runs pairs of scenario and lock, and expects the result that the scenario states for each. */
import { afterAll, expect, it } from 'vitest';
import { leftBehind, RunningCommand } from '../../src/cli/command.fixture.ts';
import { expectRuns } from '../../src/cli/expect-run.fixture.ts';
import { runsAlone } from '../../src/cli/scheduling/timed.ts';
import { hasServersFor } from '../../src/locks/built-in/has-servers.fixture.ts';
import { newSeed } from '../../src/model/random.ts';
import type { RunResult } from '../../src/model/verdict.ts';
import type { JsonDocument } from '../../src/report/formats/json.ts';
import { withDrawnFaults } from '../../src/run/planning/drawn-faults.ts';
import { DETAILS } from './details.fixture.ts';
import {
  type Group,
  groupOf,
  isOnUsualTopology,
  nameOf,
  PAIRS,
  type Pair,
  SAMPLE,
} from './pairs.fixture.ts';

/** Tests already run in parallel, and the product must not repeat an inconclusive run unseen. */
export const ONCE = ['--jobs', '1', '--retries', '0', '--json'];

/** The runs of a command with `--json`. Fails if the command skipped a pair or broke down. */
export const runsOf = async (command: RunningCommand): Promise<readonly RunResult[]> => {
  const { stdout, stderr } = await command.finished;
  if (stdout === '') throw new Error(stderr);
  const { runs, skipped, failure } = JSON.parse(stdout) as JsonDocument;
  expect({ skipped, failure }).toEqual({ skipped: [], failure: undefined });
  return runs;
};

export const expectNoLeftovers = (): void =>
  afterAll(async () => {
    expect(await leftBehind()).toEqual([]);
  });

/** A seed that draws no fault which needs a calm machine: other tests run at the same time. */
const seedFor = (pairs: Batch): string => {
  const seed = newSeed();
  const stories = pairs.flatMap(({ scenario }) => Object.values(scenario.stories));
  const needsCalm = stories.some(
    (story) => story.random && runsAlone(withDrawnFaults(story, seed)),
  );
  return needsCalm ? seedFor(pairs) : seed;
};

/**
 * Pairs of one lock on one topology. One command runs them, because starting the command and its
 * contenders costs as much as a run.
 */
type Batch = readonly [Pair, ...Pair[]];

/** A batch that fails is run again whole, so it should be short. */
const BATCH_SIZE = 6;

const fileNameOf = ({ scenario }: Pair): string => `./${scenario.name}.yaml`;

/** A lock takes the first topology that has a story, so another needs a file without the rest. */
const narrowedScenarioOf = ({ scenario, lock, topology }: Pair): string => {
  const stories = { [topology]: scenario.stories[topology] };
  return JSON.stringify({ ...scenario, locks: [lock], broken: [], stories });
};

export const expectPairs = async (pairs: Batch, mode: 'local' | 'docker'): Promise<void> => {
  const [{ lock, topology }] = pairs;
  const names = pairs.map((pair) =>
    isOnUsualTopology(pair) ? pair.scenario.name : fileNameOf(pair),
  );
  const files = pairs
    .filter((pair) => !isOnUsualTopology(pair))
    .map((pair) => [fileNameOf(pair), narrowedScenarioOf(pair)]);
  using command = new RunningCommand(
    ['run', ...names, '--lock', lock, '--infra', mode, '--seed', seedFor(pairs), ...ONCE],
    {},
    Object.fromEntries(files),
  );
  const runs = await runsOf(command);
  expectRuns(
    runs,
    pairs.map(({ scenario }) => ({ scenario: scenario.name, lock, topology, asExpected: true })),
  );
  expect((await command.finished).code).toBe(0);
  for (const [index, pair] of pairs.entries()) {
    if (isOnUsualTopology(pair)) DETAILS[nameOf(pair)]?.(runs[index] as RunResult);
  }
};

const batchesOf = (pairs: readonly Pair[]): Batch[] => {
  const keyOf = (pair: Pair): string => `${pair.lock} ${pair.topology} ${SAMPLE.has(pair)}`;
  const batches: [Pair, ...Pair[]][] = [];
  for (const pair of pairs) {
    const batch = batches.findLast(([first]) => keyOf(first) === keyOf(pair));
    if (batch && batch.length < BATCH_SIZE) batch.push(pair);
    else batches.push([pair]);
  }
  return batches;
};

/** Declares the tests of a group, on local processes. */
export const testPairs = (group: Group, isWanted: (pair: Pair) => boolean = () => true): void => {
  expectNoLeftovers();
  for (const pairs of batchesOf(
    PAIRS.filter((pair) => groupOf(pair) === group && isWanted(pair)),
  )) {
    const [first] = pairs;
    const scenarios = pairs.map(({ scenario }) => scenario.name).join(', ');
    it.runIf(hasServersFor(first.lock))(
      `${first.lock} on ${first.topology}: ${scenarios}`,
      { concurrent: group !== 'timed', tags: SAMPLE.has(first) ? [] : ['nightly'] },
      () => expectPairs(pairs, 'local'),
    );
  }
};
