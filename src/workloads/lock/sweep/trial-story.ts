/**
 * Turns trials of a lock into the story of one run. They are played one after the other, on the
 * same servers and contenders.
 */

import { isDeepStrictEqual } from 'node:util';
import { mayViolate } from '../../../model/expectation.ts';
import { effectsOf } from '../../../model/fault-kinds.ts';
import { askerNames, type Step, type Story } from '../../../model/scenario.ts';
import { hasAbility, type TopologyKind } from '../../../model/topology.ts';
import {
  castOf,
  hasSecondWaiter,
  type LockPhase,
  needsSibling,
  RIVAL,
  THIRD,
  thirdBehaviourOf,
  VICTIM,
} from '../../../model/trial.ts';
import type { PlannedTrial } from '../../../search/planned-trial.ts';
import { type HuntProfile, takesOrders } from '../hunt/profile.ts';
import { RELEASE_TRIAL } from '../planning/kept-lock.ts';

/**
 * The violations that any lock may show when a fault holds up its holder beyond the lease: two
 * holders at once because the first has worked on (`overrun`) or for an unknown reason, and a grant
 * whose lease is already over.
 */
const VIOLATIONS_OF_HELD_UP_HOLDER = [
  'mutual-exclusion:overrun',
  'mutual-exclusion:undetermined',
  'mutual-exclusion:expired-grant',
  'grant',
] as const;

/**
 * The phases of the run that learns the lock's queries. `holding` comes first, since it shows
 * whether the lock renews. That decides how long the rival may hold the lock in the later phases.
 */
const phasesOn = (profile: HuntProfile): readonly LockPhase[] =>
  takesOrders(profile)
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
 * Only a fault that hits some of the servers, but not all, needs the full `topology`. Other trials
 * run on `proxyTopology`, which is a single server if the lock works on one.
 */
export const topologyFor = (
  trials: readonly PlannedTrial[],
  { topology, proxyTopology }: HuntProfile,
): TopologyKind =>
  trials
    .filter(hitsServers)
    .some(({ trial: { fault } }) => typeof fault === 'object' && fault['nodes'] !== 'all')
    ? topology
    : proxyTopology;

/** How many contenders the trials need, and the special behaviours among them. */
const contendersFor = (trials: readonly PlannedTrial[], profile: HuntProfile) => {
  const { topology, queues, isApplication, isLockFound } = profile;
  // A trial may name the third contender itself. A lock with a queue also needs it as a second
  // waiter.
  const needsThird = ({ trial }: PlannedTrial): boolean =>
    castOf(trial).includes(THIRD) || (queues && (!takesOrders(profile) || hasSecondWaiter(trial)));
  // If the test has not recognised an application's lock in its queries, it takes a third instance
  // to show that a holder has lost the lock.
  const needsThirdInstance = isApplication && (!isLockFound || hasAbility(topology, 'queues'));
  // In some trials the third contender is a reader, or uses another lock name.
  const [thirdBehaviour] = trials.flatMap(({ trial }) => thirdBehaviourOf(trial) ?? []);
  const behaviours = {
    ...(trials.some(({ trial }) => needsSibling(trial)) && { [VICTIM]: { askers: 2 } }),
    ...(thirdBehaviour && { [THIRD]: { [thirdBehaviour.field]: true } }),
  };
  return {
    contenders: needsThirdInstance || trials.some(needsThird) ? 3 : 2,
    ...(Object.keys(behaviours).length > 0 && { roles: behaviours }),
  };
};

/**
 * Puts a trial without a fault first. It loads the lock's scripts, and records how this
 * lock normally renews, hands over and releases.
 */
const withWarmUp = (
  trials: readonly PlannedTrial[],
  profile: HuntProfile,
  renews: boolean,
): readonly PlannedTrial[] => {
  const lockPhase = renews ? 'holding' : 'acquiring';
  const warmUp: PlannedTrial = {
    name: 'warm-up',
    trial: { phase: takesOrders(profile) ? lockPhase : 'working' },
  };
  const firstTrialIsWarmUp = isDeepStrictEqual(trials[0]?.trial, warmUp.trial);
  // A lock that stays taken after its release would be blocked by a warm-up, and a cold trial needs
  // unused servers.
  return profile.keepsLock || trials[0]?.isCold || firstTrialIsWarmUp
    ? trials
    : [warmUp, ...trials];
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
  const { topology, voters, isApplication } = profile;
  const ttl = trials[0]?.ttl ?? profile.ttl;
  const contenderSettings = contendersFor(trials, profile);
  const isCold = trials[0]?.isCold;
  const steps = withWarmUp(trials, profile, renews).map(
    ({ name, trial }): Step => ({ name, when: { on: 'previous' }, trial }),
  );
  return {
    ...(voters.length > 0 && { servers: { independent: voters.length } }),
    // A built-in Redis lock waits this many milliseconds for a reply.
    ...(hasAbility(topology, 'redis') && {
      options: { [voters.length > 0 ? 'nodeTimeout' : 'timeout']: '20000' },
    }),
    workload: {
      ...contenderSettings,
      ttl,
      ...(isCold && { cold: true }),
      hold: [0, 0],
      think: [0, 0],
      // An application is asked less often, since each request of `--load` starts a process. Its
      // holder is kept inside, so one request during each brief fault is enough.
      retry: isApplication ? [150, 150] : [40, 60],
      ...(profile.extends && { extend: { every: Math.round(ttl / 3), onRefusal: 'leave' } }),
      // Nobody asks for the lock until a trial lets it.
      ...(takesOrders(profile) && { waiting: askerNames(contenderSettings) }),
    },
    steps,
    recovery: { grants: 1, within: Math.min(ttl, profile.ttl) + 2_000, mayBeLate: true },
    coverage: { faultsMeetLiveLock: false },
    // A fault on the servers may also lose a lease that is still running (`split-brain`).
    expect: mayViolate(
      trials.some(hitsServers)
        ? [...VIOLATIONS_OF_HELD_UP_HOLDER, 'mutual-exclusion:split-brain']
        : VIOLATIONS_OF_HELD_UP_HOLDER,
      'a fault may take the lock from its holder, and no rule may be violated',
    ),
  };
};

/**
 * The trials of the run that learns the lock's queries: each phase of each victim, without a fault.
 */
export const learningTrials = (profile: HuntProfile): PlannedTrial[] => {
  // A lock that stays taken after its release gets only the trial that proves this.
  if (profile.keepsLock) return [RELEASE_TRIAL];
  const phases = phasesOn(profile);
  // In a read-write lock the usual victim reads. The rival writes, and so sends other queries.
  const writersPhases = profile.contract?.readWrite
    ? phases.filter((phase) => phase !== 'starting' && phase !== 'working')
    : [];
  return [
    ...(takesOrders(profile)
      ? [{ name: 'first-use', trial: { phase: 'acquiring' }, isCold: true } as const]
      : []),
    ...phases.map((phase) => ({ name: phase, trial: { phase } })),
    ...writersPhases.map((phase) => ({
      name: `${RIVAL}-${phase}`,
      trial: { phase, victim: RIVAL },
    })),
  ];
};
