/**
 * Checks that the servers can do what the faults of a story need, and explains it to the user if
 * they cannot. For example, cutting replication needs the ability `replication`, which a single
 * Redis lacks. Each fault lists the abilities that it needs, and model/topology.ts says which
 * servers have them.
 */

import { checkFault } from '../../faults/catalogue.ts';
import type { Objection } from '../../model/objection.ts';
import { faultsOf, type Story } from '../../model/scenario.ts';
import {
  type Ability,
  hasAbility,
  type TopologyKind,
  topologyInWords,
} from '../../model/topology.ts';

interface MissingAbility {
  /**
   * The rest of a sentence that begins with the scenario's name. `servers` is the topology in
   * words.
   */
  readonly objection: (servers: string) => string;
  readonly hint?: string;
}

const KILL_OR_PAUSE = 'Its servers can be killed or paused.';

/** If several abilities are missing, the user hears of the first one in this table. */
const MISSING: Readonly<Record<Ability, MissingAbility>> = {
  protocol: {
    objection: (servers) =>
      `needs to see what arrives on the servers, and the protocol of ${servers} is not known`,
  },
  sentinels: {
    objection: (servers) => `has a fault that needs Sentinel, and these steps run on ${servers}`,
    hint: 'Move the steps to `sentinel:`.',
  },
  replication: {
    objection: (servers) => `has a replication fault, and ${servers} does not replicate`,
  },
  redis: {
    objection: (servers) => `has a fault that needs Redis, and these steps run on ${servers}`,
  },
  erasure: {
    objection: (servers) => `empties the disk of a server, which is not supported on ${servers}`,
  },
  succession: {
    objection: (servers) => `takes away the primary, and ${servers} has no replacement for it`,
  },
  handover: {
    objection: (servers) => `asks for another leader, which ${servers} does not support`,
    hint: KILL_OR_PAUSE,
  },
  'moving-address': {
    objection: (servers) =>
      `has a fault that needs a managed Redis, and these steps run on ${servers}`,
    hint: 'Move the steps to `managed:`.',
  },
  'server-links': {
    objection: (servers) =>
      `cuts a server off from the others, and on ${servers} the traffic between servers bypasses the test's links`,
    hint: KILL_OR_PAUSE,
  },
  'sole-server': {
    objection: (servers) => `needs one server that decides alone, which ${servers} is not`,
  },
  consensus: {
    objection: (servers) => `needs servers that elect a leader, which ${servers} does not`,
  },
  'connection-locks': {
    objection: (servers) => `needs a lock that belongs to a connection, and ${servers} has none`,
  },
  sessions: { objection: (servers) => `needs sessions, and ${servers} has none` },
  queues: { objection: (servers) => `needs a queue of waiters, and ${servers} keeps none` },
};

/** Explains the first needed ability that these servers lack. Undefined if they have all. */
export const missingAmong = (
  needed: readonly Ability[],
  topology: TopologyKind,
): Objection | undefined => {
  const missing = (Object.keys(MISSING) as Ability[]).find(
    (ability) => needed.includes(ability) && !hasAbility(topology, ability),
  );
  if (missing === undefined) return undefined;
  const { objection, hint } = MISSING[missing];
  return {
    why: objection(topology === 'other' ? 'this server' : topologyInWords(topology)),
    ...(hint !== undefined && { hint }),
  };
};

/**
 * Undefined if the servers support the story, and otherwise the reason why they do not. A step that
 * looks at the lock's key (`on: 'key'`, `losesKey`) needs servers whose protocol we can read.
 */
export const objectionOfServers = ({
  story,
  topology,
}: {
  readonly story: Story;
  readonly topology: TopologyKind;
}): Objection | undefined =>
  missingAmong(
    [
      ...abilitiesOfFaults(story),
      ...(story.steps.some(({ when, losesKey }) => when.on === 'key' || losesKey)
        ? (['protocol'] as const)
        : []),
    ],
    topology,
  );

const abilitiesOfFaults = (story: Story): Ability[] =>
  faultsOf(story).flatMap((fault) => checkFault(fault).needs.abilities);

/** Whether the story has a fault that its own servers do not support. No lock can run it then. */
export const hasUnsupportedFault = (story: Story, topology: TopologyKind): boolean =>
  missingAmong(abilitiesOfFaults(story), topology) !== undefined;
