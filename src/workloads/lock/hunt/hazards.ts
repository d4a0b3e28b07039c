/**
 * The hazards from which `hunt` draws its random schedules. Each says on which servers a correct
 * lock can survive it, and draws its own parameters.
 *
 * Most hazards hit only the victim, while the other contenders go on.
 */

import { draw, drawOne, shuffled } from '../../../model/random.ts';
import type { FaultSpec, NodeSelector } from '../../../model/scenario.ts';
import { hasAbility } from '../../../model/topology.ts';
import { VICTIM } from '../../../model/trial.ts';
import type { HuntProfile } from './profile.ts';

/**
 * What a fault acts on: the network links to the servers, the servers, the victim's clock, or its
 * process. Two faults on one target would be in each other's way.
 *
 * Faults are injected in this order, since the test verifies each one. It can check a link only
 * while the server runs, and read a clock only while the process runs.
 */
export const TARGETS = ['links', 'servers', 'clock', 'process'] as const;
export type Target = (typeof TARGETS)[number];

type Random = () => number;

export interface Hazard {
  /** Also the name of its step. */
  readonly name: string;
  readonly target: Target;
  /** No server grants the lock while it lasts. */
  readonly isOutage?: true;
  /** Whether it can be injected on these servers, and a correct lock survives it there. */
  readonly fits: (profile: HuntProfile) => boolean;
  readonly draw: (profile: HuntProfile, random: Random) => FaultSpec;
}

const always = (): boolean => true;
/**
 * Whether the test knows the protocol of these servers, and so can see that a query has arrived.
 */
const hasProtocol = ({ topology }: HuntProfile): boolean => hasAbility(topology, 'protocol');

const minorityOf = (voters: readonly string[]): number => Math.floor((voters.length - 1) / 2);
const drawVoters = (voters: readonly string[], count: number, random: Random): string[] =>
  shuffled(random, voters).slice(0, count).sort();

/** All servers, or so many voters that a quorum is just lost or just kept. */
const drawNodes = ({ voters }: HuntProfile, random: Random): NodeSelector => {
  const minority = minorityOf(voters);
  // With five voters, that is 5, 3 or 2 of them. Repeated entries are drawn more often.
  const count = drawOne(random, [
    voters.length,
    voters.length,
    minority + 1,
    minority + 1,
    minority,
  ]);
  return count < 1 || count === voters.length ? 'all' : drawVoters(voters, count, random);
};

/** A network fault between the victim and some or all servers. */
const onLinks = (name: string, fits: Hazard['fits'], fault: FaultSpec): Hazard => ({
  name,
  target: 'links',
  fits,
  draw: (profile, random) => ({ ...fault, nodes: drawNodes(profile, random), from: VICTIM }),
});

/** Kills or pauses so few servers that the others can still grant the lock. */
const onMinority = (kind: 'kill' | 'pause'): Hazard => ({
  name: `${kind}-minority`,
  target: 'servers',
  fits: ({ canSpareMinority }) => canSpareMinority,
  draw: ({ voters }, random) => ({
    kind,
    nodes:
      voters.length > 0
        ? drawVoters(voters, minorityOf(voters), random)
        : drawOne(random, ['primary', 'a replica']),
  }),
});

/**
 * Moves the victim's clock by this many leases. That works only for a lock that runs inside the
 * test's own contender process.
 */
const onClock = (name: string, leases: number): Hazard => ({
  name,
  target: 'clock',
  fits: ({ isInProcess }) => isInProcess,
  draw: ({ ttl }) => ({ kind: 'step-contender-clock', contender: VICTIM, by: leases * ttl }),
});

export const LATE_REPLIES = onLinks('late-replies', hasProtocol, { kind: 'hold-replies' });
export const PARTITION = onLinks('partition', always, { kind: 'cut', direction: 'both' });
export const STOP: Hazard = {
  name: 'stop',
  target: 'process',
  fits: always,
  draw: () => ({ kind: 'stop-contender', contender: VICTIM }),
};
export const CRASH: Hazard = {
  name: 'crash',
  target: 'process',
  fits: always,
  draw: () => ({ kind: 'kill-contender', contender: VICTIM }),
};
/** It widens the gap between two queries of every contender, and so brings out races. */
export const SLOW_NETWORK: Hazard = {
  name: 'slow-network',
  target: 'links',
  fits: always,
  draw: (_, random) => ({
    kind: 'latency',
    nodes: 'all',
    latency: Math.round(draw(random, [20, 40])),
  }),
};

export const HAZARDS: readonly Hazard[] = [
  LATE_REPLIES,
  PARTITION,
  onLinks('lost-replies', hasProtocol, { kind: 'cut', direction: 'downstream' }),
  onLinks('lost-requests', hasProtocol, { kind: 'cut', direction: 'upstream' }),
  onLinks('disconnect', always, { kind: 'refuse' }),
  SLOW_NETWORK,
  onMinority('kill'),
  onMinority('pause'),
  {
    name: 'restart',
    target: 'servers',
    isOutage: true,
    fits: ({ canRestartAll }) => canRestartAll,
    draw: () => ({ kind: 'kill', nodes: 'all' }),
  },
  {
    name: 'freeze',
    target: 'servers',
    isOutage: true,
    fits: ({ canPauseAll }) => canPauseAll,
    draw: () => ({ kind: 'pause', nodes: 'all' }),
  },
  onClock('clock-back', -10),
  onClock('clock-ahead', 10),
  STOP,
  CRASH,
];
