/** Runs pairs of scenario and lock, and expects the result that the scenario states for each. */
import { afterAll, expect, it } from 'vitest';
import { leftBehind, RunningCommand } from '../../src/cli/command.fixture.ts';
import { expectRuns } from '../../src/cli/expect-run.fixture.ts';
import { runsAlone } from '../../src/cli/scheduling/timed.ts';
import { hasServersFor } from '../../src/locks/built-in/has-servers.fixture.ts';
import { newSeed } from '../../src/model/random.ts';
import type { Scenario } from '../../src/model/scenario.ts';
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
const seedFor = (scenario: Scenario): string => {
  const seed = newSeed();
  return Object.values(scenario.stories).some(
    (story) => story.random && runsAlone(withDrawnFaults(story, seed)),
  )
    ? seedFor(scenario)
    : seed;
};

/**
 * Pairs that one command can run: of one scenario, and either all on their usual topology or all on
 * the same other one.
 */
type Batch = readonly [Pair, ...Pair[]];

export const expectPairs = async (pairs: Batch, mode: 'local' | 'docker'): Promise<void> => {
  const [first] = pairs;
  const { scenario, topology } = first;
  const locks = pairs.map(({ lock }) => lock);
  // A lock takes the first topology that has a story, so another story needs a file that has no
  // other.
  const narrowed = {
    ...scenario,
    locks,
    broken: [],
    stories: { [topology]: scenario.stories[topology] },
  };
  const [name, files] = isOnUsualTopology(first)
    ? [scenario.name, {}]
    : ['./story.yaml', { 'story.yaml': JSON.stringify(narrowed) }];
  const words = [
    'run',
    name,
    '--lock',
    locks.join(),
    '--infra',
    mode,
    '--seed',
    seedFor(scenario),
    ...ONCE,
  ];
  using command = new RunningCommand(words, {}, files);
  const runs = await runsOf(command);
  expectRuns(
    runs,
    pairs.map(({ lock, topology }) => ({ lock, topology, asExpected: true })),
  );
  expect((await command.finished).code).toBe(0);
  for (const [index, pair] of pairs.entries()) {
    if (isOnUsualTopology(pair)) DETAILS[nameOf(pair)]?.(runs[index] as RunResult);
  }
};

const batchesOf = (group: Group, isWanted: (pair: Pair) => boolean): readonly Batch[] => {
  const batches = new Map<string, Batch>();
  for (const pair of PAIRS.filter((one) => groupOf(one) === group && isWanted(one))) {
    // A machine may lack the servers of one mechanism, so each is a test of its own.
    const key =
      group === 'mechanisms'
        ? nameOf(pair)
        : `${pair.scenario.name} ${isOnUsualTopology(pair) || pair.topology} ${SAMPLE.has(pair)}`;
    const earlier = batches.get(key);
    batches.set(key, earlier ? [...earlier, pair] : [pair]);
  }
  return [...batches.values()];
};

/** Declares the tests of a group, on local processes. */
export const testPairs = (group: Group, isWanted: (pair: Pair) => boolean = () => true): void => {
  expectNoLeftovers();
  for (const pairs of batchesOf(group, isWanted)) {
    const [first] = pairs;
    const locks = pairs.map(({ lock }) => lock);
    const title = `${first.scenario.name} on ${locks.join(', ')}${isOnUsualTopology(first) ? '' : ` (${first.topology})`}`;
    it.runIf(locks.every(hasServersFor))(
      title,
      { concurrent: group !== 'timed', tags: SAMPLE.has(first) ? [] : ['nightly'] },
      () => expectPairs(pairs, 'local'),
    );
  }
};
