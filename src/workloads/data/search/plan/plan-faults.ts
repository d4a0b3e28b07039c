/**
 * Plans the trials of the data that inject a fault, from what the races have shown.
 *
 * - A kill and a lost reply are tried at each effect.
 * - Where something kept the rival out, the other faults hold the query until that lock must have
 *   ended.
 * - Where nothing did, they hold an effect until the application's own timeouts have passed.
 * - A deploy is tried at the start and at the end of the writes.
 *
 * Each plan is for one role of the application: for a worker, or else for web.
 */

import { effectsIn } from '../../../../model/call-profile.ts';
import {
  DATA_FAULT_NAMES,
  type DataFault,
  INTERRUPTED_WRITE,
  interruptsCall,
  isServerFault,
  RACE_FIRST,
} from '../../../../model/data.ts';
import { LOST_WRITE } from '../../../../model/lost-writes.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import type { JobFate, RaceLine } from '../../../../model/stored/data-lines.ts';
import { wellPast } from '../../../../model/takeover-waits.ts';
import type { Millis } from '../../../../model/time.ts';
import { WORK_NODE } from '../../../../model/work-route.ts';
import { checkAfter, likeliestFirst } from '../../learn/requests/guarded-writes.ts';
import type { DataService } from '../../service/data-service.ts';
import { lossAtGrant, lossesBeforeToken } from './early-losses.ts';
import type { FaultPlan } from './fault-plan.ts';
import { type FaultTargets, injectionsOf, ONLY_ROW_LOCKS } from './fault-specs.ts';
import { caseOf, type DataCase, killPlacesIn, ofRole, ownStalePlacesIn } from './plan-data.ts';
import { MOST_MOMENTS, planInterruptedWrites } from './plan-interrupted-writes.ts';
import { jobDeadlineOf, ownWorkFirst } from './plan-jobs.ts';

/**
 * Only an application with roles gets deploys here. Any other gets them in the test of its lock.
 * The trials `lost-write` hold no query back, and have a planner of their own.
 */
export const injectedFaultsOf = ({ source }: DataService): DataFault[] =>
  DATA_FAULT_NAMES.filter(
    (fault) => fault !== 'race' && fault !== LOST_WRITE && (fault !== 'deploy' || source.roles),
  );

/**
 * How many places of a call get each fault, at most. Pauses and kills find most bugs. The remaining
 * faults rarely find more, so they get few places.
 */
const MOST_PLACES: Readonly<Record<DataFault, number>> = {
  race: 0,
  [LOST_WRITE]: 0,
  pause: 24,
  kill: 24,
  [INTERRUPTED_WRITE]: MOST_MOMENTS,
  'lost-reply': 12,
  delay: 6,
  cut: 4,
  restart: 4,
  'clock-jump': 4,
  failover: 2,
  deploy: 2,
};

/**
 * The faults that can take a lock away. The first that can be tried is the *main* one, which looks
 * for the unsafe writes. That is a pause, unless the lease is too long or `--only` leaves it out.
 */
export const LOCK_LOSING_FAULTS = [
  'pause',
  'failover',
  'restart',
  'cut',
  'clock-jump',
  'delay',
] as const;
const LEAST_PLACES_OF_MAIN_FAULT = 12;

const mostPlacesOf = (fault: DataFault, isMain: boolean | undefined): number =>
  Math.max(MOST_PLACES[fault], isMain ? LEAST_PLACES_OF_MAIN_FAULT : 0);

const TAKEOVER_LIMIT: Millis = 35_000;

/** The longest wait for the rival to get in, unless a server shows the lease. */
export const longestTakeoverOf = ({ ttl }: DataService): Millis =>
  Math.max(TAKEOVER_LIMIT, 2 * ttl);

/** A place at which a race proved no bug, with what the rival met there. */
export interface SafePlace extends Pick<RaceLine, 'barrier' | 'keptOut' | 'foundDone'> {
  readonly at: CallQuery;
}

/**
 * Whether the rival seems to have met a lock with a lease. It has not if it waited for a lock of
 * the database (`blocked`), or found the work done.
 */
export const isLeased = ({ keptOut, foundDone }: SafePlace): boolean =>
  keptOut !== undefined && keptOut !== 'blocked' && !foundDone;

export type Takeover = (
  | { readonly kind: 'after'; readonly delay: Millis }
  /** The rival stays out for longer than the test is willing to wait. */
  | { readonly kind: 'never' }
  /** The test's own run failed, so nothing is known. */
  | { readonly kind: 'unmeasured'; readonly cause: string }
) & {
  /** Set if a dead instance's claim on the work, such as a row, still stood after this time. */
  readonly claimKeptFor?: Millis;
};

export const hasTrials = ({ cases, skipped }: FaultPlan): boolean =>
  cases.length > 0 && skipped === undefined;

export interface FaultPlanning extends FaultTargets, Pick<FaultPlan, 'isMain'> {
  /** If set, only these places get the fault. */
  readonly onlyAt?: readonly (CallQuery | undefined)[];
  readonly safePlaces: readonly SafePlace[];
  /** The rival sends another request, whose queries `profile` does not have. */
  readonly isMixedPair?: boolean;
  /** The call takes a lock on the servers `barriers`, which has kept no rival out. */
  readonly isLockUntried?: boolean;
  /** A race breaks the data, and the user has not ignored that bug. */
  readonly hasRace: boolean;
  /** Some races broke the data, or were dropped after that, so `safePlaces` is incomplete. */
  readonly areRacesCutShort?: boolean;
  readonly takeover: Takeover;
  readonly worker?: string | undefined;
  /** What became of the worker's job when the worker was killed. */
  readonly job?: JobFate | undefined;
}

const whyNoTakeover = ({ locks }: CallProfile): string =>
  locks
    ? 'the lock of a dead instance lasted longer than the test waits. Use a shorter lease, or state it with --ttl'
    : 'a second request was still refused long after the first had died. If that ends after a time, state it with --ttl';

/** Without a full stop, since reports put it into their own sentences. */
export const failedMeasurementInWords = (cause: string): string =>
  `the test's own measurement of a takeover failed (it times how soon another instance can do the work of a dead one): ${cause.replace(/\.$/, '')}`;

/** How long a call is held to pass the application's own timeouts, which `--ttl` states. */
export const timeoutsOf = (profile: CallProfile, { ttl }: DataService): Millis =>
  wellPast(ttl, profile);

/** A trial's place, and how long its query is held back. */
type Aim = Pick<
  DataCase['trial']['data'],
  | 'at'
  | 'rivalAt'
  | 'beforeReply'
  | 'patience'
  | 'repairTime'
  | 'holdsFor'
  | 'jobDeadline'
  | 'followUp'
>;

/** A place is *guarded* if the rival was kept out there. */
type GuardedAim = Aim & { readonly at: CallQuery; readonly patience: Millis };

const patienceOf = ({ profile, takeover }: FaultPlanning): Millis =>
  wellPast(takeover.kind === 'after' ? takeover.delay : 0, profile);

/**
 * A reply is lost at each effect, and a kill is tried at each of `killPlacesIn`. A deploy gets only
 * a first and a last place, if possible among the call's own usual writes.
 */
const placesToInterrupt = (fault: DataFault, profile: CallProfile): CallQuery[] => {
  if (fault === 'lost-reply') return effectsIn(profile.requests);
  const usual = ownStalePlacesIn(profile).filter(({ isFirstOnly }) => !isFirstOnly);
  const places = fault === 'deploy' && usual.length > 0 ? usual : killPlacesIn(profile);
  return fault === 'kill' ? places : [...new Set([...places.slice(0, 1), ...places.slice(-1)])];
};

/**
 * Leaves out the places that can show nothing new if a worker's queue does not recover its job.
 * @param job what became of the job after a kill at the first of these places
 */
const usefulPlacesAmong = (
  places: readonly CallQuery[],
  fault: DataFault,
  job: JobFate | undefined,
): readonly CallQuery[] => {
  if (!job || job.doneAfter !== undefined) return places;
  // The job was not done again in time. If it is still stored, each further kill would only repeat
  // that long wait. Otherwise only the queue's own commands are left out: a queue that does not
  // recover a job in the middle of its work cannot do worse there.
  if (fault === 'kill' && job.storedIn) return places.slice(0, 1);
  return places.filter(({ isQueue }, index) => index === 0 || !isQueue);
};

const aimsOfInterruption = (fault: DataFault, planning: FaultPlanning): Aim[] => {
  const { profile, service, worker, job, areRacesCutShort } = planning;
  const placesInCallOrder = placesToInterrupt(fault, ofRole(profile, worker));
  const places = ownWorkFirst(placesInCallOrder);
  const useful = usefulPlacesAmong(places, fault, job);
  const aims: Aim[] = useful.map((at) => ({ at }));
  // A kill at the next write also covers a death just after a call to the work address. If that
  // call is the last write, the instance is killed while its answer is held back instead.
  const lastPlace = placesInCallOrder.at(-1);
  if (fault === 'kill' && lastPlace?.node === WORK_NODE && useful.includes(lastPlace)) {
    aims.push({ at: lastPlace, beforeReply: true });
  }
  if (worker) return aims.map((aim) => ({ ...aim, jobDeadline: jobDeadlineOf(service) }));
  // If races are missing, a lock or a claim may have gone unnoticed and untimed. The client's retry
  // then gets time to outlast it.
  const retry = {
    patience: patienceOf(planning),
    ...(areRacesCutShort && { repairTime: longestTakeoverOf(service) }),
  };
  return aims.map((aim) => ({ ...aim, ...retry }));
};

/**
 * A queue that takes a job away from a dead worker may take it from a slow one too, so that the job
 * is done twice. Queues look for such jobs periodically, so that can take twice the measured time.
 */
const aimsAtStalledJob = (planning: FaultPlanning): Aim[] => {
  const { profile, service, worker, job } = planning;
  if (job?.doneAfter === undefined) return [];
  const jobDeadline = Math.min(jobDeadlineOf(service), wellPast(2 * job.doneAfter, profile));
  return ownStalePlacesIn(ofRole(profile, worker)).map((at) => ({ at, jobDeadline }));
};

/**
 * The death of a server also ends a write that is held on its way to it. A real holder may be just
 * before that write, and send it on a new connection. So the reply to its last read is held too.
 */
const aimsJustBefore = (aim: GuardedAim, { profile, barriers }: FaultPlanning): Aim[] => {
  const { node, isLocked } = aim.at;
  const previous = profile.requests[profile.requests.indexOf(aim.at) - 1];
  const diesWithLock = isLocked && barriers.every((barrier) => barrier === node);
  return diesWithLock && previous?.role === 'read' && previous.isLocked
    ? [{ ...aim, at: previous, beforeReply: true }]
    : [];
};

/** Holds each guarded query back until the lock must have ended. */
const aimsPastLock = (planning: FaultPlanning): GuardedAim[] => {
  const profile = ofRole(planning.profile, planning.worker);
  const guardedPlaces = ownStalePlacesIn(profile).filter((at) =>
    planning.safePlaces.some((place) => place.at === at && place.keptOut !== undefined),
  );
  const inOrder = [
    ...likeliestFirst(guardedPlaces, profile),
    ...checkAfter(guardedPlaces, profile),
  ];
  return inOrder.map((at) => ({ at, patience: patienceOf(planning) }));
};

const aimsPastLockAndTimeouts = (planning: FaultPlanning): GuardedAim[] => {
  const timeouts = timeoutsOf(ofRole(planning.profile, planning.worker), planning.service);
  return aimsPastLock(planning).map(({ at, patience }) => ({
    at,
    patience: Math.max(patience, timeouts),
  }));
};

/** The takeover of a worker's lock is not timed, so its faults last for the timeouts too. */
const guardedAims = (planning: FaultPlanning): GuardedAim[] =>
  planning.worker ? aimsPastLockAndTimeouts(planning) : aimsPastLock(planning);

/** Holds each unguarded effect back until the timeouts have passed. The last one comes first. */
const unguardedAims = (planning: FaultPlanning): Aim[] => {
  const { service, safePlaces, worker } = planning;
  const profile = ofRole(planning.profile, worker);
  return effectsIn(ownStalePlacesIn(profile))
    .filter((at) => safePlaces.some((place) => place.at === at && place.keptOut === undefined))
    .map((at) => ({ at, holdsFor: timeoutsOf(profile, service) }))
    .toReversed();
};

/**
 * A lock may have kept nobody out in the races. One that has the request's idempotency key in its
 * name guards only against a retry, and one that guards the filling of a cache has no effect under
 * it. Such a lock is lost once, at the last query that can outlive its server.
 */
const aimsUnderUntriedLock = (planning: FaultPlanning): GuardedAim[] => {
  const { profile, worker, barriers } = planning;
  const locked = ofRole(profile, worker).requests.filter(
    (at) => at.isLocked && !at.releasesLock && !at.isQueue && !at.isFirstOnly,
  );
  const elsewhere = locked.filter(({ node }) => !barriers.includes(node));
  const effects = ownStalePlacesIn(profile).filter((at) => locked.includes(at));
  const at = likeliestFirst(effects, profile)[0] ?? elsewhere.at(-1);
  if (!at) return [];
  const rival = profile.identity && !worker ? ({ followUp: 'retry' } as const) : {};
  return [{ at, patience: patienceOf(planning), ...rival }];
};

const aimsOfServerDeath = (planning: FaultPlanning): Aim[] => {
  const aims = planning.isLockUntried ? aimsUnderUntriedLock(planning) : guardedAims(planning);
  return aims.flatMap((aim) => [...aimsJustBefore(aim, planning), aim]);
};

/**
 * These trials look for bugs that no other place shows, so they do not count against the limit of
 * places. A late token shows under any fault that takes the lock away, so one of those is enough.
 */
const earlyAims = (fault: DataFault, planning: FaultPlanning): Aim[] => {
  const { isMain, isMixedPair, onlyAt } = planning;
  const [write] = guardedAims(planning);
  if (!write || isMixedPair || interruptsCall(fault)) return [];
  const profile = ofRole(planning.profile, planning.worker);
  const losses = [
    ...(fault === 'restart' || fault === 'failover' ? lossAtGrant(profile, write.at) : []),
    ...(isMain || onlyAt ? lossesBeforeToken(profile, write.at) : []),
  ];
  return losses.map((loss) => ({ ...loss, patience: write.patience }));
};

interface AimPolicy {
  readonly usual: (planning: FaultPlanning) => Aim[];
  /** A fault without this is skipped once a race is known, since it could just show that again. */
  readonly despiteRace?: (planning: FaultPlanning) => Aim[];
}

const interruptionPolicy = (fault: DataFault): AimPolicy => {
  const aims = (planning: FaultPlanning) => aimsOfInterruption(fault, planning);
  return { usual: aims, despiteRace: aims };
};

/**
 * Where each fault is tried. A delay is tried at each unguarded effect. A pause or a cut is tried
 * only at the last, since it differs from a delay only in stopping the call's heartbeats too.
 */
const AIM_POLICIES: Readonly<Record<DataFault, AimPolicy>> = {
  // These have planners of their own.
  [INTERRUPTED_WRITE]: { usual: () => [] },
  race: { usual: () => [] },
  [LOST_WRITE]: { usual: () => [] },
  pause: {
    usual: (planning) => [
      ...aimsAtStalledJob(planning).slice(0, 2),
      ...guardedAims(planning),
      ...unguardedAims(planning).slice(0, 1),
    ],
    despiteRace: (planning) => [
      ...aimsAtStalledJob(planning).slice(0, 2),
      ...guardedAims(planning),
    ],
  },
  delay: {
    usual: (planning) => [
      ...aimsAtStalledJob(planning).slice(0, 1),
      ...aimsPastLockAndTimeouts(planning),
      ...unguardedAims(planning),
    ],
  },
  cut: {
    usual: (planning) => [
      ...aimsAtStalledJob(planning).slice(0, 1),
      ...guardedAims(planning),
      ...unguardedAims(planning).slice(0, 1),
    ],
  },
  restart: { usual: aimsOfServerDeath },
  failover: { usual: aimsOfServerDeath },
  'clock-jump': { usual: guardedAims },
  kill: interruptionPolicy('kill'),
  'lost-reply': interruptionPolicy('lost-reply'),
  deploy: interruptionPolicy('deploy'),
};

const whyNoAim = (fault: DataFault, hasRace: boolean): string => {
  if (interruptsCall(fault)) return 'the test saw no query that writes';
  if (hasRace) return RACE_FIRST;
  return isServerFault(fault)
    ? 'the test tries that only where one request made another wait before its write'
    : 'the trials of two requests at once gave no result';
};

const planAtPlaces = (fault: DataFault, planning: FaultPlanning): FaultPlan => {
  const { profile, hasRace, takeover } = planning;
  const skip = (reason: string): FaultPlan => ({ cases: [], skipped: reason });
  const { usual, despiteRace } = AIM_POLICIES[fault];
  const aimsOf = hasRace ? despiteRace : usual;
  if (!aimsOf) return skip(RACE_FIRST);
  const injections = injectionsOf(fault, planning);
  if (injections === ONLY_ROW_LOCKS) return { ...skip(injections), isMoot: true };
  if (typeof injections === 'string') return skip(injections);
  const isWanted = ({ at }: Aim): boolean => planning.onlyAt?.includes(at) ?? true;
  const aims = aimsOf(planning).filter(isWanted);
  const early = earlyAims(fault, planning).filter(isWanted);
  if (aims.length + early.length === 0) return skip(whyNoAim(fault, hasRace));

  const chosen = aims.slice(0, mostPlacesOf(fault, planning.isMain));
  const cases = [...chosen, ...early].flatMap((aim) =>
    injections.map(({ spec, failing }) => caseOf({ fault, ...aim }, profile, spec, failing)),
  );
  const plan = { cases, leftOut: aims.length - chosen.length };
  // A fault of a server takes the lock away. A pause, a delay or a cut must wait for it to end.
  const mustOutlastLock = !interruptsCall(fault) && !isServerFault(fault);
  if (!mustOutlastLock || takeover.kind === 'after') return plan;
  if (takeover.kind === 'never') return skip(whyNoTakeover(profile));
  return { ...plan, skipped: failedMeasurementInWords(takeover.cause) };
};

export const planFault = (fault: DataFault, planning: FaultPlanning): FaultPlan => {
  if (fault !== INTERRUPTED_WRITE) return planAtPlaces(fault, planning);
  return planInterruptedWrites(planning.profile, planning.service);
};

/**
 * Limits the trials of a fault when several pairs of requests have plans for it. Each gets an equal
 * share of what a single request would get. The faults that mainly take a lease away are slow, so
 * of the pairs that show no lease, only the first gets a trial of them.
 */
export const sharedAmong = (
  fault: DataFault,
  plans: readonly (FaultPlan & { readonly isLeased: boolean })[],
): FaultPlan[] => {
  const active = plans.filter(hasTrials);
  const isForLeases = !interruptsCall(fault) && fault !== 'delay';
  const firstWithoutLease = active.find((plan) => !plan.isLeased);
  return plans.map((plan) => {
    if (active.length === 1 || !active.includes(plan)) return plan;
    const share = Math.ceil(mostPlacesOf(fault, plan.isMain) / active.length);
    const mostWithoutLease = plan === firstWithoutLease ? 1 : 0;
    const cases = plan.cases.slice(0, isForLeases && !plan.isLeased ? mostWithoutLease : share);
    return { cases, leftOut: (plan.leftOut ?? 0) + plan.cases.length - cases.length };
  });
};
