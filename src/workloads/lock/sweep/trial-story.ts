/**
 * Turns trials of a lock into a story, the settings and steps that one run plays. A trial is one
 * fault at one request, and the trials of a story run one after the other on the same servers and
 * processes.
 *
 * Those processes are the contenders. The victim (c1) meets the fault, the rival (c2) competes with
 * it, and some trials need a third.
 */

import { isDeepStrictEqual } from 'node:util';
import { mayViolate } from '../../../model/expectation.ts';
import { effectsOf } from '../../../model/fault-kinds.ts';
import { askerNames, type Step, type Story } from '../../../model/scenario.ts';
import { can, type TopologyKind } from '../../../model/topology.ts';
import {
  castOf,
  hasSecondWaiter,
  type LockPhase,
  RIVAL,
  THIRD,
  thirdRoleOf,
  VICTIM,
} from '../../../model/trial.ts';
import type { PlannedTrial } from '../../../search/planned-trial.ts';
import type { HuntProfile } from '../hunt/profile.ts';
import { RELEASE_TRIAL } from '../planning/kept-lock.ts';

/** The violations that any lock may show when a fault holds up its holder beyond the lease. */
const HELD_UP = [
  'mutual-exclusion:overrun',
  'mutual-exclusion:undetermined',
  'mutual-exclusion:expired-grant',
  'grant',
] as const;

/**
 * The phases of the learning run. The first shows whether the lock renews, which decides how long a
 * rival can hold it in the others.
 */
const phasesOn = ({ ownWork }: HuntProfile): readonly LockPhase[] =>
  ownWork === undefined
    ? ['holding', 'acquiring', 'waiting', 'waking', 'releasing', 'starting']
    : ['working'];

/**
 * Whether the trial's fault acts on the servers, and not just on a contender or its connections.
 */
export const hitsServers = ({ trial: { fault } }: PlannedTrial): boolean => {
  if (typeof fault !== 'object') return false;
  const { hitsContender, cancels, delaysLinks, closesConnections } = effectsOf(fault.kind);
  return !(hitsContender || cancels || delaysLinks || closesConnections);
};

/**
 * Only a fault that hits some of the servers needs the full set. Other trials run on as few as
 * possible.
 */
export const topologyFor = (
  trials: readonly PlannedTrial[],
  { topology, tapTopology }: HuntProfile,
): TopologyKind =>
  trials
    .filter(hitsServers)
    .some(({ trial: { fault } }) => typeof fault === 'object' && fault['nodes'] !== 'all')
    ? topology
    : tapTopology;

/** How many contenders the trials need, and the special roles among them. */
const contendersFor = (trials: readonly PlannedTrial[], profile: HuntProfile) => {
  const { topology, queues, ownWork, isApplication, isLockFound } = profile;
  const needsThird = ({ trial }: PlannedTrial): boolean =>
    castOf(trial).includes(THIRD) || (queues && (ownWork !== undefined || hasSecondWaiter(trial)));
  const needsThirdCopy = isApplication && (!isLockFound || can(topology, 'queues'));
  const [third] = trials.flatMap(({ trial }) => thirdRoleOf(trial) ?? []);
  const roles = {
    ...(trials.some(({ trial }) => trial.sibling) && { [VICTIM]: { askers: 2 } }),
    ...(third && { [THIRD]: { [third.field]: true } }),
  };
  return {
    contenders: needsThirdCopy || trials.some(needsThird) ? 3 : 2,
    ...(Object.keys(roles).length > 0 && { roles }),
  };
};

/**
 * Puts a trial without a fault first. It loads the lock's scripts, and shows the judge how this
 * lock normally renews, hands over and releases.
 */
const withWarmUp = (
  trials: readonly PlannedTrial[],
  { ownWork, keepsLock }: HuntProfile,
  renews: boolean,
): readonly PlannedTrial[] => {
  const lockPhase = renews ? 'holding' : 'acquiring';
  const warmUp: PlannedTrial = {
    name: 'warm-up',
    trial: { phase: ownWork === undefined ? lockPhase : 'working' },
  };
  const beginsAlike = isDeepStrictEqual(trials[0]?.trial, warmUp.trial);
  return keepsLock || trials[0]?.isCold || beginsAlike ? trials : [warmUp, ...trials];
};

/**
 * @param trials must all ask for the same lease
 * @param renews the lock is known to renew its lease
 */
export const storyOfTrials = (
  trials: readonly PlannedTrial[],
  profile: HuntProfile,
  renews: boolean,
): Story => {
  const { topology, voters, ownWork, isApplication } = profile;
  const ttl = trials[0]?.ttl ?? profile.ttl;
  const cast = contendersFor(trials, profile);
  const isCold = trials[0]?.isCold;
  const steps = withWarmUp(trials, profile, renews).map(
    ({ name, trial }): Step => ({ name, when: { on: 'previous' }, trial }),
  );
  return {
    ...(voters.length > 0 && { servers: { independent: voters.length } }),
    ...(can(topology, 'redis') && {
      options: { [voters.length > 0 ? 'nodeTimeout' : 'timeout']: '20000' },
    }),
    workload: {
      ...cast,
      ttl,
      ...(isCold && { cold: true }),
      hold: [0, 0],
      think: [0, 0],
      // Each request of `--load` starts a process. An application's holder is kept inside, so one
      // request in each moment is enough.
      retry: isApplication ? [150, 150] : [40, 60],
      ...(profile.extends && { extend: { every: Math.round(ttl / 3), onRefusal: 'leave' } }),
      ...(ownWork === undefined && { waiting: askerNames(cast) }),
    },
    steps,
    recovery: { grants: 1, within: Math.min(ttl, profile.ttl) + 2_000 },
    coverage: { faultsMeetLiveLock: false },
    expect: mayViolate(
      trials.some(hitsServers) ? [...HELD_UP, 'mutual-exclusion:split-brain'] : HELD_UP,
      'a fault may take the lock from its holder, and no duty may be broken',
    ),
  };
};

/**
 * The trials of the run that learns the lock's requests: each phase of each role, without a fault.
 */
export const learningTrials = (profile: HuntProfile): PlannedTrial[] => {
  if (profile.keepsLock) return [RELEASE_TRIAL];
  const phases = phasesOn(profile);
  const ofWriter = profile.contract?.readWrite
    ? phases.filter((phase) => phase !== 'starting' && phase !== 'working')
    : [];
  return [
    ...(profile.ownWork === undefined
      ? [{ name: 'first-use', trial: { phase: 'acquiring' }, isCold: true } as const]
      : []),
    ...phases.map((phase) => ({ name: phase, trial: { phase } })),
    ...ofWriter.map((phase) => ({ name: `${RIVAL}-${phase}`, trial: { phase, victim: RIVAL } })),
  ];
};
