/**
 * Every scenario once on local processes, on each lock that it speaks of; some of them in Docker too. A lock that is known to be broken runs in the
 * first scenario that it must fail on such servers. The nightly job runs it in each.
 */
// @module-tag long
import { afterAll, describe, expect, it } from 'vitest';
import { SCENARIOS } from '../../chaos/catalogue.ts';
import { leftBehind } from '../../src/cli/command.fixture.ts';
import { expectScenario, expectScenarioWithSeed } from '../../src/cli/expect-scenario.fixture.ts';
import { runsAlone } from '../../src/cli/scheduling/timed.ts';
import { LOCKS } from '../../src/locks/catalogue.ts';
import { newSeed } from '../../src/model/random.ts';
import type { Scenario } from '../../src/model/scenario.ts';
import { withDrawnFaults } from '../../src/planning/drawn-faults.ts';
import { MODES } from '../../src/servers/cluster.fixture.ts';
import { hasServersFor } from '../../src/servers/own-servers.fixture.ts';
import { isTimed } from './timed-scenarios.fixture.ts';

/** Power loss, stepped clocks and cut links are done in another way there. */
const IN_DOCKER = ['crash-restart-torn', 'clock-jump', 'primary-isolated'];

afterAll(async () => {
  expect(await leftBehind()).toEqual([]);
});

/** The others need a custom lock: see tests/other-servers. */
const withLocks = SCENARIOS.filter(({ locks }) => locks.length > 0);

const caught = new Set<string>();
const isNew = ({ stories }: Scenario, lock: string): boolean => {
  const on = LOCKS.find(({ name }) => name === lock)?.topologies.find((kind) => stories[kind]);
  const isFirst = !caught.has(`${lock} on ${on}`);
  caught.add(`${lock} on ${on}`);
  return isFirst;
};

/** A seed that draws no fault which needs the machine to itself: other tests run beside these. */
const seedFor = (name: string): string => {
  const seed = newSeed();
  const stories = SCENARIOS.flatMap((scenario) => (scenario.name === name ? Object.values(scenario.stories) : []));
  return stories.some((story) => story.random && runsAlone(withDrawnFaults(story, seed))) ? seedFor(name) : seed;
};

describe('every scenario comes out as it states', () => {
  const others = withLocks.filter((scenario) => !isTimed(scenario));
  const locks = others.map((scenario): [string, string[]] => {
    const broken = (scenario.broken ?? []).map(({ lock }) => lock).filter((lock) => isNew(scenario, lock));
    return [scenario.name, [...scenario.locks, ...broken]];
  });
  it.concurrent.each(locks)('%s, on local processes', (name, its) =>
    expectScenarioWithSeed(seedFor(name), name, 'local', its.filter(hasServersFor)),
  );
  const lacking = locks.flatMap(([name, its]) => its.filter((lock) => !hasServersFor(lock)).map((lock) => [name, lock] as const));
  it.skip.each(lacking)('%s on %s: this machine has no such servers', () => {});
});

describe.runIf(MODES.includes('docker'))('some of them in Docker', () => {
  const chosen = SCENARIOS.filter(({ name }) => IN_DOCKER.includes(name));
  it.each([...chosen.map(({ name, locks: [lock = ''] }) => [name, lock] as const), ['failover', 'cluster-fenced'] as const])(
    '%s on %s',
    (name, lock) => expectScenario(name, 'docker', lock),
  );
});

it('each names a lock that is known to be broken, and must be caught', () => {
  expect(withLocks.filter(({ broken = [] }) => broken.length === 0).map(({ name }) => name)).toEqual([]);
});
