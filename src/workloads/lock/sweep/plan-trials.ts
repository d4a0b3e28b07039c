/** Lists the trials of a sweep: every request with every fault, the most telling faults first. */

import { isServerError } from '../../../faults/at-request.ts';
import { isPostgres } from '../../../history/quorum.ts';
import { RENEWAL_TTL } from '../../../model/custom-lock.ts';
import type { Cancellable } from '../../../model/event.ts';
import type { FaultSpec } from '../../../model/scenario.ts';
import type { Millis } from '../../../model/time.ts';
import { ARRANGEMENTS, can } from '../../../model/topology.ts';
import {
  hasSecondWaiter,
  type LockPhase,
  longerThan,
  type RequestFault,
  RIVAL,
  THIRD,
  type Trial,
  thirdRoleOf,
  VICTIM,
  victimOf,
} from '../../../model/trial.ts';
import type { PlannedTrial } from '../../../search/planned-trial.ts';
import { clientsOf } from '../../../servers/kinds.ts';
import type { HuntProfile } from '../hunt/profile.ts';
import type { LearnedLock, LearnedRequest } from './learn.ts';
import { COPY_ROLES } from './request-roles.ts';
import { canFail } from './server-errors.ts';

/**
 * A fault, and the phases in which it tells something that the others do not. Default: all but
 * `starting`.
 */
type Variant = Pick<Trial, 'fault' | 'lasts' | 'rival' | 'sibling' | 'next' | 'race'> & {
  readonly phases?: readonly LockPhase[];
};

const STOP: FaultSpec = { kind: 'stop-contender', contender: VICTIM };
const KILL: FaultSpec = { kind: 'kill-contender', contender: VICTIM };
const CALLS = ['acquiring', 'releasing'] as const;
const NOT_WAITING = ['acquiring', 'waking', 'holding', 'releasing', 'working'] as const;

/** These find most bugs, and most often at a request that changes the lock. */
const LIKELIEST_FAULTS: readonly Variant[] = [
  { fault: 'late-request', lasts: 'lease' },
  { fault: 'close-after' },
];

/**
 * With a sibling, no fault outlasts a lease: a lock object with one token cannot tell a late holder
 * from its successor.
 */
const OTHER_FAULTS: readonly Variant[] = [
  { fault: 'late-reply', rival: 'gone', phases: ['waiting'] },
  { fault: 'late-reply', phases: NOT_WAITING },
  { fault: 'late-request', lasts: 'lease', rival: 'gone', phases: ['holding'] },
  { fault: 'late-reply', sibling: true },
  { fault: 'NOSCRIPT' },
  { fault: 'READONLY' },
  { fault: 'statement-timeout' },
  { fault: 'terminated-backend' },
  { fault: 'serialization-failure' },
  { fault: KILL, lasts: 'lease', phases: ['waiting'] },
  { fault: KILL, phases: NOT_WAITING },
  { fault: 'late-reply', lasts: 'lease' },
  { fault: 'close-before' },
  { fault: 'close-before', lasts: 'timeouts', phases: CALLS },
  { fault: 'close-before', lasts: 'lease', phases: ['waiting', 'waking', 'holding', 'working'] },
  { fault: STOP, lasts: 'lease' },
  { fault: 'late-request', rival: 'gone', phases: ['waiting'] },
  { fault: 'late-request', phases: NOT_WAITING },
  { fault: 'close-after', rival: 'gone', phases: ['waiting'] },
  { fault: 'late-request', sibling: true },
  { fault: 'close-after', sibling: true },
  { fault: 'OOM' },
  { fault: 'LOADING' },
  { fault: 'read-only' },
  { fault: 'deadlock' },
  { fault: 'lock-timeout' },
];

/** Only a lock that renews has two requests under way. */
const RACES: readonly Variant[] = [
  { fault: 'late-request', race: true, rival: 'gone', phases: ['holding', 'releasing'] },
  { fault: 'late-reply', race: true, rival: 'gone', phases: ['holding', 'releasing'] },
  { fault: 'late-request', race: true, phases: ['holding'] },
];

/** Each of these trials starts a process. */
const AT_START: Variant = { fault: 'close-after', phases: ['starting'] };

const cancel = (operation: Cancellable): Pick<Trial, 'fault'> => ({
  fault: { kind: 'cancel', contender: VICTIM, operation },
});

const CANCEL_AT_REQUESTS: readonly Variant[] = [
  { ...cancel('acquire'), phases: ['acquiring', 'waiting', 'waking'] },
  { ...cancel('release'), phases: ['releasing'] },
];

/** During the wait, at its end, and before the release has sent anything. */
const CANCEL_BETWEEN_REQUESTS: readonly Trial[] = [
  { phase: 'waiting', ...cancel('acquire') },
  { phase: 'waking', ...cancel('acquire') },
  { phase: 'releasing', ...cancel('release') },
];

const FURTHER_FAULTS: readonly Variant[] = [
  { fault: 'late-reply', lasts: 'timeouts', rival: 'gone', phases: CALLS },
  { fault: 'late-request', lasts: 'timeouts', rival: 'gone', phases: CALLS },
  { fault: 'close-after', lasts: 'timeouts', rival: 'gone', phases: CALLS },
  { fault: 'late-reply', lasts: 'lease', rival: 'gone' },
  { fault: 'close-before', lasts: 'lease', rival: 'gone', phases: ['waiting', 'holding'] },
  { fault: 'late-reply', sibling: true, rival: 'gone' },
  { fault: 'close-before', sibling: true },
  { fault: 'READONLY', sibling: true },
  { fault: 'statement-timeout', sibling: true },
  { fault: 'close-after', next: 'close-before', rival: 'gone' },
  { fault: 'close-after', next: 'close-after' },
  { fault: 'late-reply', lasts: 'lease', next: 'close-before' },
  { fault: 'close-before', phases: ['starting'] },
  { fault: 'close-before', lasts: 'lease', phases: ['starting'] },
  { fault: 'NOSCRIPT', next: 'close-after' },
  { fault: 'close-before', lasts: 12_000, phases: ['waiting', 'holding'] },
];

const fits = (
  { fault, phases, sibling }: Variant,
  request: LearnedRequest,
  profile: HuntProfile,
): boolean => {
  if (fault === KILL && profile.lacksTakeover && request.phase !== 'waiting') return false;
  if (sibling && (!profile.hasSiblings || request.victim !== undefined)) return false;
  return (
    (phases?.includes(request.phase) ?? request.phase !== 'starting') &&
    (!isServerError(fault) || canFail(request, fault, profile))
  );
};

/** On independent servers, a fault hits all of them, one, or just enough to lose the quorum. */
const nodeChoices = (
  { fault, lasts }: Variant,
  { voters }: HuntProfile,
): readonly Pick<Trial, 'nodes'>[] => {
  if (voters.length === 0) return [{}];
  const counts =
    typeof fault !== 'string'
      ? [voters.length]
      : [voters.length, 1, ...(lasts === 'lease' ? [Math.ceil(voters.length / 2)] : [])];
  return [...new Set(counts)].map((count) => ({ nodes: voters.slice(0, count) }));
};

const nameOf = (
  {
    phase,
    request,
    heartbeat,
    shape,
    nodes,
    fault,
    lasts,
    rival,
    sibling,
    next,
    victim,
    against,
    race,
    probe,
  }: Trial,
  repeat: number,
): string =>
  [
    victim,
    phase,
    heartbeat && 'heartbeat',
    shape ?? request,
    typeof fault === 'object' ? fault.kind : fault,
    lasts,
    sibling && 'sibling',
    rival,
    next,
    race && 'race',
    against,
    probe,
    nodes && `on-${nodes.length}`,
    repeat > 0 && repeat + 1,
  ]
    .filter(Boolean)
    .join('-')
    .toLowerCase()
    .replaceAll(/[^a-z\d]+/g, '-');

const planned = (
  trial: Trial,
  more: Omit<PlannedTrial, 'name' | 'trial'> = {},
  repeat = 0,
): PlannedTrial => ({
  name: nameOf(trial, repeat),
  trial,
  ...more,
});

/** No trial precedes it in its run. */
const opening = (trial: Trial, more: Pick<PlannedTrial, 'ttl'> = {}): PlannedTrial =>
  planned(trial, { ...more, series: nameOf(trial, 0) });

/**
 * A waiter that has missed its notification may sleep for a lease. That shows only if the lease is
 * long.
 */
const LISTENERS_TTL: Millis = 4_000;
/** The test cannot choose which job of a self-driven program comes next, so it tries more often. */
const SELF_DRIVEN_REPEATS = 4;

const atEachRequest = (
  variants: readonly Variant[],
  lock: LearnedLock,
  profile: HuntProfile,
): PlannedTrial[] =>
  variants.flatMap((variant) =>
    lock.requests
      .filter((request) => fits(variant, request, profile))
      .flatMap(({ phase, number, isHeartbeat, isBurst, shape, victim, roles = COPY_ROLES }) => {
        const { phases: _, ...fault } = variant;
        const which =
          !isBurst && !isHeartbeat && (profile.ownWork !== undefined || phase === 'starting')
            ? { shape }
            : { request: number, ...(isHeartbeat && { heartbeat: true as const }) };
        const isBrief = fault.lasts === undefined && String(fault.fault).startsWith('late');
        const needsLongLease =
          isBrief &&
          phase === 'waiting' &&
          lock.listens &&
          !profile.isApplication &&
          profile.mayChangeTtl &&
          can(profile.topology, 'redis');
        if (profile.isApplication && phase === 'working') {
          return nodeChoices(variant, profile).flatMap((nodes) =>
            roles.map((role) =>
              planned({
                phase,
                ...which,
                ...nodes,
                ...fault,
                ...(role === 'waiter' && { rival: 'inside' }),
              }),
            ),
          );
        }
        const repeats = isBrief && phase === 'working' ? SELF_DRIVEN_REPEATS : 1;
        // A writer meets a reader. If it loses its lock, it also meets the next writer.
        const casts =
          victim === undefined
            ? [{}]
            : [{ victim }, ...(fault.lasts === 'lease' ? [{ victim, against: THIRD }] : [])];
        const aims = nodeChoices(variant, profile).flatMap((nodes) =>
          casts.map((cast) => ({ ...nodes, ...cast })),
        );
        const needs = {
          ...(needsLongLease && { ttl: LISTENERS_TTL }),
          ...(profile.queues &&
            hasSecondWaiter({ phase, ...fault }) && { series: 'second waiter' }),
        };
        return aims.flatMap((aim) =>
          Array.from({ length: repeats }, (_, repeat) =>
            planned({ phase, ...which, ...aim, ...fault }, needs, repeat),
          ),
        );
      }),
  );

/**
 * Far shorter than the time between two renewals. It adds up in a lock that counts on instant
 * replies.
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

const longHold = (
  lock: LearnedLock,
  { ownWork }: HuntProfile,
  links: Pick<Trial, 'fault'> = {},
): PlannedTrial[] =>
  ownWork === undefined && lock.renews
    ? [
        opening({
          phase: 'holding',
          ...links,
          lasts: Math.min(LEASES_OF_LONG_HOLD * lock.ttl, LONGEST_HOLD),
        }),
      ]
    : [];

/** The rival keeps the lock for longer than a waiter may be willing to wait. */
const longWait = (
  lasts: Millis,
  lock: LearnedLock,
  profile: HuntProfile,
  links: Pick<Trial, 'fault'> = {},
): PlannedTrial[] => {
  const { mayChangeTtl, ownWork, hasPhases } = profile;
  const outlasts = lock.renews || lock.ttl > 1.2 * lasts;
  if (!hasPhases || !(outlasts || (mayChangeTtl && ownWork === undefined))) return [];
  return [opening({ phase: 'waiting', ...links, lasts }, outlasts ? {} : { ttl: 2 * lasts })];
};

const LONG_WAIT: Millis = 16_000;

/** There are few, and they are short, so they come early. */
const cancellations = (lock: LearnedLock, profile: HuntProfile): PlannedTrial[] => [
  ...CANCEL_BETWEEN_REQUESTS.map((trial) => planned(trial)),
  ...atEachRequest(CANCEL_AT_REQUESTS, lock, profile),
];

/** A holder that does not renew must stay inside while another name is used. */
const NAMES_TTL: Millis = 5_000;

/**
 * A probe must meet processes that no earlier fault has changed. A takeover restarts its holder, so
 * another may follow it. Health is judged only before the first kill, so those probes lead their
 * series.
 */
const companyOf = (trial: Trial): Pick<PlannedTrial, 'series' | 'isAlone'> =>
  thirdRoleOf(trial)
    ? { isAlone: true }
    : { series: trial.fault ? nameOf(trial, 0) : `probes of ${victimOf(trial)}` };

/** Work that is due once in each period changes hands only with its period. */
const probes = (
  lock: LearnedLock,
  { ownWork, contract, mayChangeTtl, ttl }: HuntProfile,
): PlannedTrial[] => {
  if (ownWork !== undefined || contract?.oncePer) return [];
  const plan = (trial: Trial, least = lock.renews ? RENEWAL_TTL : 0): PlannedTrial =>
    planned(trial, { ...companyOf(trial), ...(mayChangeTtl && least > ttl && { ttl: least }) });
  const ofHolder: Trial[] = [
    { phase: 'holding', probe: 'takeover' },
    { phase: 'holding', fault: STOP, lasts: 'lease', probe: 'takeover' },
  ];
  const ofRenewal: Trial[] = [
    { phase: 'waiting', probe: 'health' },
    ...ofHolder,
    { phase: 'waiting', probe: 'takeover' },
    { phase: 'releasing', request: 1, fault: 'close-after', probe: 'takeover' },
    ...(contract?.readWrite
      ? [{ phase: 'holding', probe: 'health' } as const, ...ofHolder].map((trial) => ({
          ...trial,
          victim: RIVAL,
        }))
      : []),
  ];
  return [
    plan({ phase: 'holding', probe: 'health' }),
    plan({ phase: 'holding', probe: 'names' }, lock.renews ? RENEWAL_TTL : NAMES_TTL),
    ...(contract?.readWrite && lock.renews ? [plan({ phase: 'holding', probe: 'readers' })] : []),
    ...(lock.renews && lock.expires ? ofRenewal.map((trial) => plan(trial)) : []),
    ...(lock.expires ? [plan({ phase: 'acquiring', probe: 'takeover' })] : []),
  ];
};

/**
 * The servers are away for longer than a session, while one contender holds the lock and one waits.
 * Only consensus keeps a lock through a kill.
 */
const outages = (lock: LearnedLock, { ownWork, topology }: HuntProfile): PlannedTrial[] => {
  const kinds =
    can(topology, 'consensus') || clientsOf(topology)?.sessions
      ? (['refuse', 'kill'] as const)
      : (['refuse'] as const);
  if (ownWork !== undefined || !lock.renews) return [];
  return kinds.map((kind) => {
    const trial: Trial = {
      phase: 'waiting',
      fault: { kind, nodes: 'all' },
      lasts: longerThan(lock.ttl, 2),
    };
    return kind === 'kill' ? planned(trial, { isAlone: true }) : opening(trial);
  });
};

/**
 * After a pause, a holder's own timer may stop it before its next heartbeat. If PostgreSQL's clock
 * ends the lease, only that heartbeat can tell it.
 */
const earlyExpiry = (
  { renews, expires, ttl }: LearnedLock,
  profile: HuntProfile,
): PlannedTrial[] =>
  isPostgres(profile) && renews && expires && profile.ownWork === undefined
    ? [
        planned(
          { phase: 'holding', fault: { kind: 'step-clock', nodes: 'all', by: ttl }, lasts: 1 },
          { isAlone: true },
        ),
      ]
    : [];

/** The lease outlasts two attempts that wait for replicas. */
const unreplicated = ({ topology, ownWork, mayChangeTtl }: HuntProfile): PlannedTrial[] =>
  can(topology, 'replication') && can(topology, 'redis') && ownWork === undefined
    ? [
        planned(
          { phase: 'acquiring', fault: { kind: 'cut-replication' }, lasts: 'timeouts' },
          { isAlone: true, ...(mayChangeTtl && { ttl: LISTENERS_TTL }) },
        ),
      ]
    : [];

/** Of the requests that set up a connection, only the first gets a single fault. */
const firstRequests = (lock: LearnedLock, profile: HuntProfile): PlannedTrial[] => {
  const requests = lock.requests
    .filter(({ phase }) => phase === 'starting')
    .filter(({ isSetup }, index) => !isSetup || index === 0);
  return atEachRequest([AT_START], { ...lock, requests }, profile);
};

/**
 * The first use of a lock may create a row, a node or its permits. A rival then does the same,
 * between two of these requests.
 */
const firstUse = ({ firstUse: requests = 0 }: LearnedLock, fault: RequestFault): PlannedTrial[] =>
  Array.from({ length: requests }, (_, index) => ({
    name: `first-use-${index + 1}-${fault}`,
    trial: { phase: 'acquiring', request: index + 1, fault, lasts: 100 },
    isAlone: true,
    isCold: true,
  }));

/** Two shapes may differ only in characters that a name lacks. */
const withUniqueNames = (trials: readonly PlannedTrial[]): PlannedTrial[] => {
  const counts = new Map<string, number>();
  return trials.map((trial) => {
    const count = (counts.get(trial.name) ?? 0) + 1;
    counts.set(trial.name, count);
    return count === 1 ? trial : { ...trial, name: `${trial.name}-shape-${count}` };
  });
};

export const singleFaults = (lock: LearnedLock, profile: HuntProfile): PlannedTrial[] => {
  const likeliestAt = (isWanted: (request: LearnedRequest) => boolean): PlannedTrial[] =>
    atEachRequest(LIKELIEST_FAULTS, { ...lock, requests: lock.requests.filter(isWanted) }, profile);
  const stops = (['inside', 'gone'] as const).map((rival) =>
    planned({ phase: 'holding', fault: STOP, lasts: 'lease', rival }),
  );
  return withUniqueNames([
    ...longWait(LONG_WAIT, lock, profile),
    ...longHold(lock, profile, mildLatency(lock)),
    ...earlyExpiry(lock, profile),
    ...probes(lock, profile),
    ...(profile.waitsForReplicas ? unreplicated(profile) : []),
    ...(profile.hasPhases ? stops : []),
    ...(profile.cancels ? cancellations(lock, profile) : []),
    ...likeliestAt(({ effects }) => effects.size > 0),
    ...likeliestAt(({ effects }) => effects.size === 0),
    ...atEachRequest(OTHER_FAULTS, lock, profile),
    ...outages(lock, profile),
    ...(lock.renews ? atEachRequest(RACES, lock, profile) : []),
    ...firstRequests(lock, profile),
    ...firstUse(lock, 'late-request'),
  ]);
};

const serverFaults = ({ topology, voters, canRestartAll }: HuntProfile): FaultSpec[] => [
  ...(canRestartAll ? [{ kind: 'kill', nodes: 'all' } as const] : []),
  ...(voters.length > 2 ? [{ kind: 'kill', nodes: voters.slice(0, 1) } as const] : []),
  ...(can(topology, 'succession') && ARRANGEMENTS[topology].grants === 'one'
    ? [{ kind: 'kill', nodes: 'primary' } as const]
    : []),
];

/**
 * The requests of an application without phases, in the roles that the single faults have left out.
 */
const inOtherRoles = (lock: LearnedLock): LearnedLock => ({
  ...lock,
  requests: lock.requests.flatMap(({ roles, ...request }) =>
    roles ? { ...request, roles: COPY_ROLES.filter((role) => !roles.includes(role)) } : [],
  ),
});

export const furtherTrials = (lock: LearnedLock, profile: HuntProfile): PlannedTrial[] => {
  const phases =
    profile.ownWork === undefined ? (['waking', 'holding'] as const) : (['working'] as const);
  const onServers = serverFaults(profile).flatMap((fault, index) =>
    phases.map((phase) => planned({ phase, fault }, { isAlone: true }, index)),
  );
  return withUniqueNames([
    ...longWait(70_000, lock, profile),
    ...longWait(LONG_WAIT, lock, profile, mildLatency(lock)),
    ...longHold(lock, profile),
    ...(profile.waitsForReplicas ? [] : unreplicated(profile)),
    ...onServers,
    ...firstUse(lock, 'close-after'),
    ...atEachRequest(FURTHER_FAULTS, lock, profile),
    ...atEachRequest(
      [...LIKELIEST_FAULTS, ...OTHER_FAULTS, ...FURTHER_FAULTS],
      inOtherRoles(lock),
      profile,
    ),
  ]);
};

/** Roughly, with its aftermath. */
export const timeOf = (
  { trial: { lasts = 'moment', phase, probe, fault: kind }, ttl }: PlannedTrial,
  lock: LearnedLock,
): Millis => {
  const lease = ttl ?? lock.ttl;
  const fault =
    typeof lasts === 'number'
      ? lasts
      : { moment: lease / 4, lease: 1.5 * lease, timeouts: 4_000 }[lasts];
  const extra = probe
    ? lock.renews
      ? longerThan(lease, 3)
      : 2_000
    : phase === 'starting' || kind === KILL
      ? lock.startTime / 2
      : 0;
  return 1_000 + fault + extra + (lock.renews ? Math.max(1_200, lease / 3) : 0);
};
