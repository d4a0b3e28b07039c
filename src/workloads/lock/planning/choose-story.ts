/**
 * Chooses the story that a lock will run. It picks the first of the lock's topologies that the
 * scenario has a story for. If there is none, the error tells the user which lock or servers would
 * fit.
 */

import { SOUND_LOCKS } from '../../../locks/built-in/catalogue.ts';
import { UsageError } from '../../../model/errors.ts';
import type { LockDefinition } from '../../../model/lock.ts';
import { plural } from '../../../model/phrases.ts';
import type { Scenario, Story } from '../../../model/scenario.ts';
import {
  isSameKindOfServer,
  TOPOLOGY_KINDS,
  type TopologyKind,
  topologyInWords,
} from '../../../model/topology.ts';
import { objectionOfServers } from '../../../run/planning/abilities.ts';

interface ChosenStory {
  readonly topology: TopologyKind;
  readonly story: Story;
}

/**
 * The topology of the user's own running Redis servers: a single one, or several independent ones.
 */
export const externalTopology = (servers: number): TopologyKind =>
  servers === 1 ? 'single' : 'independent';

export const OWN_SERVERS_HINT =
  "Name your own lock and its servers: --server 'COMMAND' --server 'COMMAND' -- python worker.py.";

const anyOf = (topologies: readonly string[]): string =>
  topologies.map(topologyInWords).join(' or ');

/** The scenario's topologies for the kind of server that a custom lock uses, the simplest first. */
const alternativeTopologiesFor = (
  { stories }: Scenario,
  { customLock }: LockDefinition,
): TopologyKind[] =>
  customLock
    ? TOPOLOGY_KINDS.filter((kind) => stories[kind] && isSameKindOfServer(kind, customLock.on))
    : [];

/**
 * For a built-in lock, the built-in locks that fit the scenario. For a custom lock, what its
 * servers lack, and which to use instead.
 * @param nearest the simplest topology of the same kind that the scenario supports
 */
const hintFor = (
  { name, stories }: Scenario,
  lock: LockDefinition,
  nearest: TopologyKind | undefined,
): string => {
  const fittingLocks = SOUND_LOCKS.filter(({ topologies }) =>
    topologies.some((kind) => stories[kind]),
  );
  // A scenario that fits no built-in lock is meant for the user's own servers.
  if (fittingLocks.length === 0) return OWN_SERVERS_HINT;
  const topology = lock.customLock?.on;
  if (!topology) {
    return `Locks that fit ${name}: ${fittingLocks.map((builtIn) => builtIn.name).join(', ')}.`;
  }
  const [objection] = Object.values(stories).flatMap(
    (story) => objectionOfServers({ story, topology }) ?? [],
  );
  if (nearest) return `${objection ? `${name} ${objection.why}. ` : ''}Use --on ${nearest}.`;
  return objection
    ? `${name} ${objection.why}.`
    : 'A scenario file of yours can inject the same faults on these servers.';
};

/**
 * @param externalServers how many running servers the user has named, if any
 * @throws UsageError if the scenario and the lock have no topology in common
 */
export const chooseStory = (
  scenario: Scenario,
  lock: LockDefinition,
  externalServers: number | undefined,
): ChosenStory => {
  const { name, stories } = scenario;
  if (externalServers !== undefined) return onExternalServers(scenario, lock, externalServers);
  const topology = lock.topologies.find((kind) => stories[kind]);
  const story = topology && stories[topology];
  if (story) return { topology, story };
  const alternatives = alternativeTopologiesFor(scenario, lock);
  const needed = anyOf(alternatives.length > 0 ? alternatives : Object.keys(stories));
  throw new UsageError(
    `scenario "${name}" does not support lock "${lock.name}": it needs ${needed}`,
    {
      hint: hintFor(scenario, lock, alternatives[0]),
    },
  );
};

const onExternalServers = (
  scenario: Scenario,
  lock: LockDefinition,
  servers: number,
): ChosenStory => {
  const hasUnknownProtocol = lock.customLock?.on === 'other';
  const topology = hasUnknownProtocol ? 'other' : externalTopology(servers);
  const story = scenario.stories[topology];
  const serversInWords = `${hasUnknownProtocol ? '--server' : '--own-redis'} names ${plural(servers, 'server')}`;
  if (!story) {
    throw new UsageError(
      `scenario "${scenario.name}" needs ${anyOf(Object.keys(scenario.stories))}, and ${serversInWords}`,
    );
  }
  if (!lock.topologies.includes(topology)) {
    throw new UsageError(
      `lock "${lock.name}" needs ${anyOf(lock.topologies)}, and ${serversInWords}`,
    );
  }
  if (lock.customLock && !hasUnknownProtocol && !lock.customLock.traits.confined) {
    throw new UsageError(
      `${lock.name} may write other keys than its own, and your servers may hold other data`,
      {
        hint: 'Name the lock again instead of --replay, with --infra external. The test then first checks which keys it writes.',
      },
    );
  }
  return { topology, story };
};
