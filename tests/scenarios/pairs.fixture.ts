/**
 * Every pair of scenario and built-in lock that the tests run, and the file that runs it. No pair
 * is in two files.
 */
import { SCENARIOS } from '../../chaos/catalogue.ts';
import { dependsOnTiming } from '../../src/cli/scheduling/timed.ts';
import { LOCKS } from '../../src/locks/built-in/catalogue.ts';
import type { Scenario } from '../../src/model/scenario.ts';
import type { TopologyKind } from '../../src/model/topology.ts';
import { hasFault } from '../../src/run/planning/story-steps.ts';
import { DETAILS } from './details.fixture.ts';

export interface Pair {
  readonly scenario: Scenario;
  readonly lock: string;
  readonly topology: TopologyKind;
}

/** Each group has a file of its name. */
export type Group =
  | 'quick'
  | 'mechanisms'
  | 'timed'
  | 'redis'
  | 'redlock'
  | 'etcd'
  | 'postgresql'
  | 'zookeeper'
  | 'consul';

interface Servers {
  readonly group: Group;
  /** They run the stories for which the scenario names no lock. */
  readonly locks: readonly string[];
}

const ETCD: Servers = { group: 'etcd', locks: ['etcd'] };
const POSTGRESQL: Servers = { group: 'postgresql', locks: ['postgres-session', 'postgres-lease'] };
const ZOOKEEPER: Servers = { group: 'zookeeper', locks: ['zookeeper'] };
const CONSUL: Servers = { group: 'consul', locks: ['consul'] };

/** Servers without a built-in lock are in `custom-lock-stories.fixture.ts`. */
const SERVERS: Readonly<Partial<Record<TopologyKind, Servers>>> = {
  single: { group: 'redis', locks: ['single'] },
  sentinel: { group: 'redis', locks: ['sentinel'] },
  managed: { group: 'redis', locks: ['managed'] },
  cluster: { group: 'redis', locks: ['cluster'] },
  independent: { group: 'redlock', locks: ['redlock'] },
  etcd: ETCD,
  'etcd-single': ETCD,
  postgresql: POSTGRESQL,
  'postgresql-single': POSTGRESQL,
  'postgresql-pooled': POSTGRESQL,
  zookeeper: ZOOKEEPER,
  'zookeeper-single': ZOOKEEPER,
  consul: CONSUL,
  'consul-single': CONSUL,
};

/** The pairs of the default check. Its run on Redis is in src/cli/run/run.e2e.test.ts. */
const QUICK = ['failover on postgres-lease', 'partition on etcd'];

/**
 * Short runs that together use every kind of server, fault and trigger. The full check runs them
 * all, and the default check judges their recorded histories.
 */
export const MECHANISMS = [
  ...QUICK,
  'failover on cluster',
  'pause-holder on zookeeper',
  'pause-holder on consul',
  'crash-while-acquiring on single-setnx-pexpire',
  'long-work on single',
  'event-loop-block on single',
  'aof-slow-disk on single',
  'client-clock-jump on redlock-wall-clock',
  'late-release on single-plain-del',
  'latency on single',
  'lost-update on postgres-row-autocommit',
  'pooled-connections on postgres-session',
  'pause-node on redlock',
  'crash-restart on redlock',
  'fenced-holder on single-fenced',
  'clock-jump on single',
  'eviction on single',
];

/** The reference locks that promise more than a mutex. */
const PROMISES = ['semaphore', 'read-write', 'once-per-period', 'election', 'reentrant'];

/** Locks that a scenario does not name, and that show something of their own in it. */
const FURTHER_LOCKS: Readonly<Record<string, readonly string[]>> = {
  'crash-restart': ['postgres-row'],
  baseline: PROMISES,
  'pause-holder': PROMISES,
  'holder-power-loss': ['semaphore', 'once-per-period', 'election'],
};

/** The story finds out only while it runs that it does not fit this lock. */
const UNFIT = ['late-release on postgres-session', 'delayed-release on postgres-session'];

export const nameOf = ({ scenario, lock }: Pair): string => `${scenario.name} on ${lock}`;

const topologiesOf = (lock: string): readonly TopologyKind[] =>
  LOCKS.find(({ name }) => name === lock)?.topologies ?? [];

/** The servers that `run SCENARIO --lock LOCK` starts. */
const usualTopology = ({ stories }: Scenario, lock: string): TopologyKind | undefined =>
  topologiesOf(lock).find((kind) => stories[kind]);

export const isOnUsualTopology = ({ scenario, lock, topology }: Pair): boolean =>
  topology === usualTopology(scenario, lock);

/** @throws Error if the scenario has no story for the lock */
export const pairOf = (name: string, lock: string): Pair => {
  const scenario = SCENARIOS.find((one) => one.name === name);
  const topology = scenario && usualTopology(scenario, lock);
  if (!scenario || !topology) {
    throw new Error(`there is no scenario ${name} with a story for ${lock}`);
  }
  return { scenario, lock, topology };
};

const pairsOf = (scenario: Scenario): Pair[] => {
  const { name, locks, broken = [], expect = {}, stories } = scenario;
  const named = [
    ...locks,
    ...broken.map(({ lock }) => lock),
    ...Object.keys(expect),
    ...(FURTHER_LOCKS[name] ?? []),
  ];
  const forOtherStories = (Object.keys(stories) as TopologyKind[]).flatMap((topology) => {
    if (locks.some((lock) => usualTopology(scenario, lock) === topology)) return [];
    const ownLock = locks.find((lock) => topologiesOf(lock).includes(topology));
    return (ownLock ? [ownLock] : (SERVERS[topology]?.locks ?? [])).map((lock) => ({
      scenario,
      lock,
      topology,
    }));
  });
  const all = [...named.map((lock) => pairOf(name, lock)), ...forOtherStories];
  return [...new Map(all.map((pair) => [`${pair.lock} ${pair.topology}`, pair])).values()];
};

/**
 * No built-in lock has a program or work of its own. tests/services/deploys.e2e.test.ts runs these
 * scenarios.
 */
export const needsProgram = ({ stories }: Scenario): boolean =>
  Object.values(stories).some((story) => hasFault(story, 'sparesLock'));

export const PAIRS: readonly Pair[] = SCENARIOS.filter((scenario) => !needsProgram(scenario))
  .flatMap(pairsOf)
  .filter((pair) => !UNFIT.includes(nameOf(pair)));

export const isMechanism = (pair: Pair): boolean =>
  isOnUsualTopology(pair) && MECHANISMS.includes(nameOf(pair));

export const groupOf = (pair: Pair): Group | undefined => {
  if (isMechanism(pair)) return QUICK.includes(nameOf(pair)) ? 'quick' : 'mechanisms';
  const story = pair.scenario.stories[pair.topology];
  return story && dependsOnTiming(story) ? 'timed' : SERVERS[pair.topology]?.group;
};

/** What a live run adds to the recorded histories, which pin the judgement of every pair. */
const featuresOf = ({ scenario, lock, topology }: Pair): string[] => [
  `scenario ${scenario.name}`,
  `servers ${topology}`,
  ...(PROMISES.includes(lock) ? [`promise ${lock}`] : []),
  ...(scenario.name === 'failover' ? [`failover ${topology}`] : []),
];

const chooseSample = (): ReadonlySet<Pair> => {
  const sample = new Set(
    PAIRS.filter(
      (pair) => isMechanism(pair) || (isOnUsualTopology(pair) && nameOf(pair) in DETAILS),
    ),
  );
  for (const pair of PAIRS) {
    const covered = [...sample].flatMap(featuresOf);
    if (featuresOf(pair).some((feature) => !covered.includes(feature))) sample.add(pair);
  }
  return sample;
};

/**
 * The pairs of the full check: each feature once, and each pair with assertions of its own. The
 * nightly check runs all.
 */
export const SAMPLE = chooseSample();
