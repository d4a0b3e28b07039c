/**
 * Lists the trials that a lock is put through, beginning with those that are most likely to find a
 * bug.
 *
 * Most trials are a fault at one query, and come from trials-at-queries.ts. This file adds the
 * trials that need no particular query, such as long waits, outages of servers, and probes.
 *
 * `lock` is what the learning run has shown, and `profile` is what was known before that run.
 */

import { restartOn, serverFailureOn } from '../../../faults/server-failures/lock-losses.ts';
import { isPostgres } from '../../../history/quorum.ts';
import { hasOneHolder, MUTEX } from '../../../model/contract.ts';
import { RENEWAL_TTL } from '../../../model/custom-lock.ts';
import type { FaultSpec } from '../../../model/scenario.ts';
import type { Millis } from '../../../model/time.ts';
import { hasAbility } from '../../../model/topology.ts';
import {
  longDurationOf,
  type QueryFault,
  RIVAL,
  type Trial,
  thirdBehaviourOf,
  VICTIM,
  victimOf,
} from '../../../model/trial.ts';
import type { PlannedTrial } from '../../../search/planned-trial.ts';
import { clientsOf } from '../../../servers/kinds.ts';
import { type HuntProfile, takesOrders } from '../hunt/profile.ts';
import {
  AT_START,
  CANCEL_AT_QUERIES,
  CANCEL_BETWEEN_QUERIES,
  FURTHER_FAULTS,
  KILL,
  LIKELIEST_FAULTS,
  OTHER_FAULTS,
  RACES,
  STOP,
} from './fault-variants.ts';
import type { LearnedLock, LearnedQuery } from './learn.ts';
import { SENDERS } from './query-senders.ts';
import { nameOf, planned } from './trial-names.ts';
import { atEachQuery, LISTENERS_TTL } from './trials-at-queries.ts';

/**
 * A trial that must be the first of its run. Only trials of the same `series` may precede a trial
 * in a run, so it gets a series of its own.
 */
const firstInRun = (trial: Trial, runSettings: Pick<PlannedTrial, 'ttl'> = {}): PlannedTrial =>
  planned(trial, { ...runSettings, series: nameOf(trial, 0) });

/**
 * A delay on the victim's links that is far shorter than the time between two renewals. It still
 * adds up in a lock that counts on instant replies.
 */
const mildLatency = ({ ttl }: LearnedLock): Pick<Trial, 'fault'> => ({
  fault: {
    kind: 'latency',
    nodes: 'all',
    from: VICTIM,
    latency: Math.min(200, Math.max(5, Math.round(ttl / 20))),
  },
});

const LEASES_OF_LONG_HOLD = 8;
const LONGEST_HOLD: Millis = 70_000;

/** The victim holds the lock for many leases, if it renews them. `linkFault` acts meanwhile. */
const longHold = (
  lock: LearnedLock,
  profile: HuntProfile,
  linkFault: Pick<Trial, 'fault'> = {},
): PlannedTrial[] =>
  takesOrders(profile) && lock.renews
    ? [
        firstInRun({
          phase: 'holding',
          ...linkFault,
          lasts: Math.min(LEASES_OF_LONG_HOLD * lock.ttl, LONGEST_HOLD),
        }),
      ]
    : [];

/** The rival keeps the lock for longer than a waiter may be willing to wait. */
const longWait = (
  lasts: Millis,
  lock: LearnedLock,
  profile: HuntProfile,
  linkFault: Pick<Trial, 'fault'> = {},
): PlannedTrial[] => {
  // Without phases, the test cannot make a chosen contender wait.
  if (!profile.hasPhases) return [];
  const trial: Trial = { phase: 'waiting', ...linkFault, lasts };
  const canHoldThatLong = lock.renews || lock.ttl > 1.2 * lasts;
  if (canHoldThatLong) return [firstInRun(trial)];
  const canLengthenLease = profile.mayChangeTtl && takesOrders(profile);
  return canLengthenLease ? [firstInRun(trial, { ttl: 2 * lasts })] : [];
};

/**
 * The victim works beyond its lease, and another thread of its process takes the lock. A fault could
 * not do that, since it would hit both threads.
 */
const overtakenBySibling = (
  { renews, expires, ttl }: LearnedLock,
  { hasSiblings, contract = MUTEX }: HuntProfile,
): PlannedTrial[] =>
  hasSiblings && expires && !renews && hasOneHolder(contract)
    ? [planned({ phase: 'holding', lasts: ttl, sibling: true })]
    : [];

const LONG_WAIT: Millis = 16_000;

/** Trials that cancel an acquire or a release. They are few and short, so they come early. */
const cancellations = (lock: LearnedLock, profile: HuntProfile): PlannedTrial[] => [
  ...CANCEL_BETWEEN_QUERIES.map((trial) => planned(trial)),
  ...atEachQuery(CANCEL_AT_QUERIES, lock, profile),
];

/**
 * The lease for the probe `names`, if the lock does not renew. It must last while another contender
 * uses a lock of a second name.
 */
const NAMES_TTL: Millis = 5_000;

/**
 * Which trials may share a probe's run. A probe must meet processes that no earlier fault has
 * changed. So probes without a fault share a series, and a probe with a fault has its own. A probe
 * that gives a third contender a special behaviour, such as another lock name, runs alone.
 */
const runSharingOf = (trial: Trial): Pick<PlannedTrial, 'series' | 'isAlone'> =>
  thirdBehaviourOf(trial)
    ? { isAlone: true }
    : { series: trial.fault ? nameOf(trial, 0) : `probes of ${victimOf(trial)}` };

/**
 * Plans the probes:
 * - `health`: the victim must keep its lock through long work, or after a long wait.
 * - `takeover`: a holder is killed, and its lock must end in time.
 * - `names`: a lock of another name must not disturb this one.
 * - `readers`: a writer must stay out when only one of two readers has left.
 *
 * Health is judged only before the first kill, so those probes come first in their series.
 */
const probes = (lock: LearnedLock, profile: HuntProfile): PlannedTrial[] => {
  const { contract, mayChangeTtl, ttl } = profile;
  // A lock for work that is due once in each period changes hands only with its period.
  if (!takesOrders(profile) || contract?.oncePer) return [];
  const plan = (trial: Trial, minTtl = lock.renews ? RENEWAL_TTL : 0): PlannedTrial =>
    planned(trial, {
      ...runSharingOf(trial),
      ...(mayChangeTtl && minTtl > ttl && { ttl: minTtl }),
    });
  const holderProbes: Trial[] = [
    { phase: 'holding', probe: 'takeover' },
    { phase: 'holding', fault: STOP, lasts: 'lease', probe: 'takeover' },
  ];
  const renewalProbes: Trial[] = [
    { phase: 'waiting', probe: 'health' },
    ...holderProbes,
    { phase: 'waiting', probe: 'takeover' },
    { phase: 'releasing', request: 1, fault: 'close-after', probe: 'takeover' },
    // In a read-write lock the usual victim reads, and the rival writes. These test the writer too.
    ...(contract?.readWrite
      ? [{ phase: 'holding', probe: 'health' } as const, ...holderProbes].map((trial) => ({
          ...trial,
          victim: RIVAL,
        }))
      : []),
  ];
  return [
    plan({ phase: 'holding', probe: 'health' }),
    plan({ phase: 'holding', probe: 'names' }, lock.renews ? RENEWAL_TTL : NAMES_TTL),
    ...(contract?.readWrite && lock.renews ? [plan({ phase: 'holding', probe: 'readers' })] : []),
    ...(lock.renews && lock.expires ? renewalProbes.map((trial) => plan(trial)) : []),
    ...(lock.expires ? [plan({ phase: 'acquiring', probe: 'takeover' })] : []),
  ];
};

/**
 * Kills a worker that has just taken a maintenance lock, and then a worker that is in a job. If the
 * first one's lock stays, that job may never be handed out again. The trial runs alone, since the
 * job's deadline counts only from the run's last fault.
 */
const deathsInMaintenance = (
  { maintenanceLocks = [] }: LearnedLock,
  { lacksTakeover }: HuntProfile,
): PlannedTrial[] =>
  lacksTakeover
    ? []
    : maintenanceLocks.map((shape) =>
        planned({ phase: 'working', shape, fault: KILL, probe: 'takeover' }, { isAlone: true }),
      );

/**
 * The servers are away for longer than a session, while one contender holds the lock and one waits.
 * They refuse connections. They are also killed if the lock survives that, as it does on servers
 * with consensus or sessions.
 */
const outages = (lock: LearnedLock, profile: HuntProfile): PlannedTrial[] => {
  const { topology } = profile;
  const kinds =
    hasAbility(topology, 'consensus') || clientsOf(topology)?.sessions
      ? (['refuse', 'kill'] as const)
      : (['refuse'] as const);
  if (!takesOrders(profile) || !lock.renews) return [];
  return kinds.map((kind) => {
    const trial: Trial = {
      phase: 'waiting',
      fault: { kind, nodes: 'all' },
      lasts: longDurationOf(lock.ttl, 2),
    };
    return kind === 'kill' ? planned(trial, { isAlone: true }) : firstInRun(trial);
  });
};

/**
 * Ends the holder's lease early, by stepping PostgreSQL's clock forward by one lease. Only the
 * holder's next heartbeat can then tell it of the loss. A pause would not test that heartbeat,
 * since the holder's own timer may stop it first.
 */
const earlyExpiry = (
  { renews, expires, ttl }: LearnedLock,
  profile: HuntProfile,
): PlannedTrial[] =>
  isPostgres(profile) && renews && expires && takesOrders(profile)
    ? [
        planned(
          { phase: 'holding', fault: { kind: 'step-clock', nodes: 'all', by: ttl }, lasts: 1 },
          { isAlone: true },
        ),
      ]
    : [];

/**
 * Cuts the replication while the victim acquires. The lease outlasts two attempts that wait for
 * replicas.
 */
const replicationCutTrials = (profile: HuntProfile): PlannedTrial[] =>
  hasAbility(profile.topology, 'replication') &&
  hasAbility(profile.topology, 'redis') &&
  takesOrders(profile)
    ? [
        planned(
          { phase: 'acquiring', fault: { kind: 'cut-replication' }, lasts: 'timeouts' },
          { isAlone: true, ...(profile.mayChangeTtl && { ttl: LISTENERS_TTL }) },
        ),
      ]
    : [];

/**
 * Faults at the queries of a process that is starting. A query that only sets up a connection gets
 * a fault only if it is the very first.
 */
const atProcessStart = (lock: LearnedLock, profile: HuntProfile): PlannedTrial[] => {
  const queries = lock.queries
    .filter(({ phase }) => phase === 'starting')
    .filter(({ isSetup }, index) => !isSetup || index === 0);
  return atEachQuery([AT_START], { ...lock, queries }, profile);
};

/**
 * The first use of a lock may create a row, a node or its permits. These trials let a rival do the
 * same between two of the victim's queries, on servers that nothing has used yet.
 */
const firstUse = ({ firstUse: queries = 0 }: LearnedLock, fault: QueryFault): PlannedTrial[] =>
  Array.from({ length: queries }, (_, index) => ({
    name: `first-use-${index + 1}-${fault}`,
    trial: { phase: 'acquiring', request: index + 1, fault, lasts: 100 },
    isAlone: true,
    isCold: true,
  }));

/**
 * Numbers the trials whose names collide. A name may contain the text of a query without its
 * punctuation, so different queries can give the same name.
 */
const withUniqueNames = (trials: readonly PlannedTrial[]): PlannedTrial[] => {
  const counts = new Map<string, number>();
  return trials.map((trial) => {
    const count = (counts.get(trial.name) ?? 0) + 1;
    counts.set(trial.name, count);
    return count === 1 ? trial : { ...trial, name: `${trial.name}-shape-${count}` };
  });
};

/** The trials of the `test` command, and the first part of the `hunt` command. */
export const singleFaults = (lock: LearnedLock, profile: HuntProfile): PlannedTrial[] => {
  const likeliestAt = (isWanted: (query: LearnedQuery) => boolean): PlannedTrial[] =>
    atEachQuery(LIKELIEST_FAULTS, { ...lock, queries: lock.queries.filter(isWanted) }, profile);
  // The holder is paused beyond its lease. When it resumes, the rival has the lock or has released
  // it again.
  const pausedHolderTrials = (['inside', 'gone'] as const).map((rival) =>
    planned({ phase: 'holding', fault: STOP, lasts: 'lease', rival }),
  );
  return withUniqueNames([
    ...longWait(LONG_WAIT, lock, profile),
    ...longHold(lock, profile, mildLatency(lock)),
    ...earlyExpiry(lock, profile),
    ...probes(lock, profile),
    ...deathsInMaintenance(lock, profile),
    ...(profile.waitsForReplicas ? replicationCutTrials(profile) : []),
    ...(profile.hasPhases ? pausedHolderTrials : []),
    ...overtakenBySibling(lock, profile),
    ...(profile.cancels ? cancellations(lock, profile) : []),
    // Queries that change the lock's key come first.
    ...likeliestAt(({ effects }) => effects.size > 0),
    ...likeliestAt(({ effects }) => effects.size === 0),
    ...atEachQuery(OTHER_FAULTS, lock, profile),
    ...outages(lock, profile),
    ...(lock.renews ? atEachQuery(RACES, lock, profile) : []),
    ...atProcessStart(lock, profile),
    ...firstUse(lock, 'late-request'),
  ]);
};

/**
 * The kills that a correct lock survives: of all servers if they keep their keys on disk, of one of
 * several independent servers (`voters`), and of a primary that another server can replace.
 */
const serverFaults = ({ topology, voters, canRestartAll }: HuntProfile): FaultSpec[] => {
  const failover = serverFailureOn('failover', topology);
  return [
    ...(canRestartAll ? [restartOn(topology).fault.inject] : []),
    ...(voters.length > 2 ? [{ kind: 'kill', nodes: voters.slice(0, 1) } as const] : []),
    ...(failover ? [failover.fault.inject] : []),
  ];
};

/**
 * In an application without phases, the single faults hit a query only at the senders (holder or
 * waiter) at which it was seen. This gives each query the remaining senders instead.
 */
const withOtherSenders = (lock: LearnedLock): LearnedLock => ({
  ...lock,
  queries: lock.queries.flatMap(({ senders, ...query }) =>
    senders ? { ...query, senders: SENDERS.filter((sender) => !senders.includes(sender)) } : [],
  ),
});

/** The second part of a hunt: pairs of faults, longer waits, and faults of the servers. */
export const furtherTrials = (lock: LearnedLock, profile: HuntProfile): PlannedTrial[] => {
  const phases = takesOrders(profile) ? (['waking', 'holding'] as const) : (['working'] as const);
  const serverFaultTrials = serverFaults(profile).flatMap((fault, index) =>
    phases.map((phase) => planned({ phase, fault }, { isAlone: true }, index)),
  );
  return withUniqueNames([
    ...longWait(70_000, lock, profile),
    ...longWait(LONG_WAIT, lock, profile, mildLatency(lock)),
    ...longHold(lock, profile),
    // A lock that waits for replicas has had this trial among its single faults.
    ...(profile.waitsForReplicas ? [] : replicationCutTrials(profile)),
    ...serverFaultTrials,
    ...firstUse(lock, 'close-after'),
    ...atEachQuery(FURTHER_FAULTS, lock, profile),
    ...atEachQuery(
      [...LIKELIEST_FAULTS, ...OTHER_FAULTS, ...FURTHER_FAULTS],
      withOtherSenders(lock),
      profile,
    ),
  ]);
};

/** The time for a probe, or for starting a process. */
const extraTimeOf = ({ probe, phase, fault }: Trial, lease: Millis, lock: LearnedLock): Millis => {
  if (probe) return lock.renews ? longDurationOf(lease, 3) : 2_000;
  return phase === 'starting' || fault === KILL ? lock.startTime / 2 : 0;
};

/** Roughly how long a trial takes, including the check that the lock works again afterwards. */
export const timeOf = ({ trial, ttl }: PlannedTrial, lock: LearnedLock): Millis => {
  const { lasts = 'moment' } = trial;
  const lease = ttl ?? lock.ttl;
  const faultTime =
    typeof lasts === 'number'
      ? lasts
      : { moment: lease / 4, lease: 1.5 * lease, timeouts: 4_000 }[lasts];
  const renewalTime = lock.renews ? Math.max(1_200, lease / 3) : 0;
  return 1_000 + faultTime + extraTimeOf(trial, lease, lock) + renewalTime;
};
