/**
 * The preflight of a custom lock that the test cannot see on its servers, because their protocol is
 * unknown or because no key there shows the holder. The lock's traits then come only from what the
 * program reports, and from experiments on two instances. For example, one instance is killed while
 * it has the lock, and the time until the other gets it is the lease.
 */

import { NEVER } from '../../../history/time-span.ts';
import { MUTEX } from '../../../model/contract.ts';
import type { CustomLock, LockTraits, Source } from '../../../model/custom-lock.ts';
import { PREFLIGHT_TTL, sourceInWords } from '../../../model/custom-lock.ts';
import type { HistoryEvent } from '../../../model/event.ts';
import { effectsOf } from '../../../model/fault-kinds.ts';
import { encodeLease, fixedAt, NO_LEASE, type StoredLease } from '../../../model/lease.ts';
import { duration } from '../../../model/phrases.ts';
import { hasPlaceholder } from '../../../model/placeholder.ts';
import { type ContenderSettings, faultsOf } from '../../../model/scenario.ts';
import { type Millis, nanosToMillis } from '../../../model/time.ts';
import { BACKOFF, leastRemaining, REACTION_TIME } from '../../../model/tolerances.ts';
import type { TopologyKind } from '../../../model/topology.ts';
import { READINESS_LIMIT } from '../../../servers/kinds/other/readiness.ts';
import { serverNamesOf, sharesLinks } from '../../../testbed/users-servers.ts';
import { checkBytesWereSent } from './bypass-checks.ts';
import {
  FIRST_GRANT,
  firstEnter,
  isEnter,
  reportedTraits,
  SILENT_WAIT,
  UNGATED_HOLD,
} from './first-instance.ts';
import {
  isLeaseNeeded,
  keepsLockInWords,
  LONGEST_LEASE,
  type LockEnd,
  measureEnd,
} from './lease-experiments.ts';
import { endHold, handTo, keepInside } from './moves.ts';
import { APPLICATION, type ApplicationFound, type LockPreflightOptions } from './outcome.ts';
import {
  FIRST_INSTANCE,
  PreflightBed,
  type PreflightOptions,
  SECOND_INSTANCE,
} from './preflight-bed.ts';
import { checkSecondInstanceAsks, SEMAPHORE_QUESTION } from './second-instance.ts';
import { checkUnusedLinks, type LinkUse } from './unused-links.ts';

/**
 * The shortest lease that can be measured, and the default. It is short, to save time in the
 * preflight and in every run. But enough of it must be left when a holder is killed, to tell it
 * from a lock that ends at once.
 */
const SHORTEST_TTL: Millis = 4_000;
/**
 * The lease to ask for if a scenario restarts a container. That takes seconds, and the test keeps a
 * holder inside for less than half of its lease.
 */
const CONTAINER_RESTART_TTL: Millis = 20_000;

/** A run proves a bug if a released lock keeps a waiter out for longer than that may sleep. */
const LONGEST_HANDOVER: Millis = nanosToMillis(BACKOFF + REACTION_TIME);

/** How the lock ends without its holder. A lease that is too long to wait for counts as none. */
type LeaseBehaviour = StoredLease & Pick<LockTraits, 'renews' | 'keepsLock' | 'endsWithConnection'>;

const WITHOUT_LEASE: LeaseBehaviour = encodeLease(NO_LEASE);

/** Rounds a measured lease up to 100 ms, since libraries use round numbers. */
const roundedUp = (time: Millis): Millis => Math.ceil(time / 100) * 100;

/**
 * The lease to ask for without `--ttl`. All later runs get the same one. So if a scenario kills
 * each of the user's servers in turn, its lease is used, since that outlasts a failover.
 */
const defaultLease = ({ stories = [], deployment: { usersServers } }: PreflightOptions): Millis => {
  // External servers were running before the test, and are never killed.
  const canKillInTurn = usersServers?.kind !== 'external' && serverNamesOf(usersServers).length > 1;
  // A fault that `losesKeys` kills a server, and starts it again from its disk.
  const restartsContainers =
    usersServers?.kind === 'compose' &&
    stories.flatMap(faultsOf).some(({ kind }) => effectsOf(kind).losesKeys);
  return Math.max(
    restartsContainers ? CONTAINER_RESTART_TTL : SHORTEST_TTL,
    ...stories.flatMap(({ inTurn, workload }) => (canKillInTurn && inTurn ? workload.ttl : [])),
  );
};

/**
 * Waits for the first hold on servers that have just started. Until they are ready, the program may
 * wait, be refused, or end.
 */
const awaitReadiness = async (
  bed: PreflightBed,
  name: string,
  say: (line: string) => void,
): Promise<void> => {
  // An application prints no `enter`. It shows its hold by calling WORK_URL.
  const showsHold = (event: HistoryEvent): boolean => isEnter(event) || bed.hasCalls;
  if (await bed.next(FIRST_GRANT, showsHold, SILENT_WAIT)) return;
  const lastLine = bed.lastLineOf(FIRST_INSTANCE);
  say(
    `${name} has not got its lock yet. Its servers get ${duration(READINESS_LIMIT)} to become ready.${lastLine ? ` Its last line: ${lastLine}` : ''}`,
  );
  await bed.next(FIRST_GRANT, showsHold, READINESS_LIMIT - SILENT_WAIT);
};

export interface MeasuredLock {
  readonly kind: 'measured';
  readonly traits: LockTraits;
  readonly linkUse: LinkUse;
}

/** The preflight for servers whose protocol is unknown. */
export const measureOpaqueLock = async (
  source: Source,
  options: LockPreflightOptions,
): Promise<MeasuredLock | ApplicationFound> => {
  const outcome = await findTraits(source, 'other', options);
  if (outcome.kind === 'measured') await checkUnusedLinks(source, outcome.linkUse, options);
  return outcome;
};

/** The preflight for a lock on known servers, after an earlier one could not find it there. */
export const measureUnseenLock = async (
  source: Source,
  on: TopologyKind,
  options: LockPreflightOptions,
): Promise<CustomLock> => {
  options.say(
    `The lock of ${sourceInWords(source)} was not found on its server, so it is tested by its behaviour.`,
  );
  const outcome = await findTraits(source, on, options);
  if (outcome.kind === 'application') {
    throw new Error(`${sourceInWords(source)} took orders in its first preflight only`);
  }
  // `serverNames` is only for servers that the user supplies, and these are the test's own.
  const { serverNames: _, ...traits } = outcome.traits;
  return { source, on, traits: { ...traits, unseen: true } };
};

/** Chooses the value of LOCK_TTL_MS, and tells the user if it may come as a surprise. */
const chooseLease = (name: string, needsLease: boolean, options: PreflightOptions): Millis => {
  const { ttl = defaultLease(options), say } = options;
  const askedTtl = needsLease ? Math.max(ttl, SHORTEST_TTL) : ttl;
  if (askedTtl > ttl) {
    say(
      `--ttl ${ttl} is too short to find out when the lock of ${name} ends: it is asked for ${duration(askedTtl)}.`,
    );
  }
  if (options.ttl === undefined && ttl > SHORTEST_TTL) {
    say(
      `${name} is asked for a lease of ${duration(ttl)}, which outlasts a restart or a failover. --ttl sets another.`,
    );
  }
  return askedTtl;
};

/**
 * If a released lock stays taken for most of its lease, the release may have no effect. Only a
 * longer lease tells that from a slow waiter, so the preflight is then repeated with one.
 */
const findTraits = async (
  source: Source,
  on: TopologyKind,
  options: LockPreflightOptions,
): Promise<MeasuredLock | ApplicationFound> => {
  const outcome = await tryToFindTraits(source, on, options);
  return outcome === 'needs-longer-lease'
    ? findTraits(source, on, { ...options, ttl: PREFLIGHT_TTL })
    : outcome;
};

const tryToFindTraits = async (
  source: Source,
  on: TopologyKind,
  options: LockPreflightOptions,
): Promise<MeasuredLock | ApplicationFound | 'needs-longer-lease'> => {
  const name = sourceInWords(source);
  const { contract, say } = options;
  const { usersServers } = options.deployment;
  const needsLease = isLeaseNeeded(options);
  const askedTtl = chooseLease(name, needsLease, options);
  if (
    usersServers?.kind === 'commands' &&
    usersServers.servers.some(({ command }) => !hasPlaceholder(command, '{host}'))
  ) {
    say(
      'A command in --server has no {host}. Each run expects its server on an address of its own, which is not 127.0.0.1.',
    );
  }
  const workload: ContenderSettings = {
    contenders: 1,
    ttl: askedTtl,
    hold: [0, 0],
    think: [0, 0],
    retry: [20, 60],
  };
  // A semaphore is run with one permit, so that the entry of the next holder shows when a lease has
  // ended.
  await using bed = await PreflightBed.open(
    contract?.permits ? { ...options, contract: { ...contract, permits: 1 } } : options,
  );
  await bed.prepare(source, on, workload);
  const { contenders } = bed;
  await keepInside(bed, FIRST_INSTANCE);
  const began = bed.now;
  contenders.go();
  const firstHold = async () => {
    // External servers were running before the test, and need no time to become ready.
    if (usersServers?.kind !== 'external') {
      await bed.restartingPrograms(() => awaitReadiness(bed, name, say));
    }
    return firstEnter(bed, name, source, options);
  };
  // A program that has called the work address is an application. It may well have ended as soon as
  // that call was answered.
  const start = await firstHold().catch((error: unknown) => {
    if (bed.hasCalls && !options.signal.aborted) return APPLICATION;
    throw error;
  });
  if (start.kind === 'application') return start;
  const { enter } = start;
  checkBytesWereSent(bed, name);
  // A program that does not wait for the order to release gets the time to show that.
  await bed.rest(UNGATED_HOLD);
  const reported = await reportedTraits(contenders, name, options.contract);
  const { word: printedName } = reported;
  const fenced = bed.events.some((event) => event.type === 'ok' && event.fencing !== undefined);
  const mayAskForMore = options.ttl === undefined;
  const lease = await measureLease(bed, name, reported, {
    askedTtl,
    needsLease,
    mayAskForMore,
    say,
  });
  if (lease === 'needs-longer-lease') return lease;
  // The printed name is stored as the key only if it is the name in LOCK_KEY, which changes with
  // each run.
  const key = printedName === bed.lockName ? printedName : '';
  const servers = {
    serverNames: serverNamesOf(usersServers),
    ...(sharesLinks(usersServers) && { sharesLinks: true as const }),
  };
  return {
    kind: 'measured',
    traits: { ...reported, ...servers, key, askedTtl, ...lease, sameValue: false, fenced },
    linkUse: {
      usedServers: bed.usedServers,
      workload,
      timeToGrant: nanosToMillis(enter.at - began),
    },
  };
};

/**
 * How long the lock stays taken after a release: the shorter of two handovers, since a busy machine
 * may delay one. The first handover is not timed, because the lease may end while the second
 * instance starts.
 */
const timeOfHandover = async (bed: PreflightBed, limit: Millis): Promise<Millis> => {
  const timeTo = async (instance: string): Promise<Millis> => {
    const from = bed.now;
    return nanosToMillis(((await handTo(bed, instance, limit)) ?? NEVER) - from);
  };
  if ((await handTo(bed, SECOND_INSTANCE, limit)) === undefined) return Number.POSITIVE_INFINITY;
  const first = await timeTo(FIRST_INSTANCE);
  return Number.isFinite(first) ? Math.min(first, await timeTo(SECOND_INSTANCE)) : first;
};

interface MeasureOptions {
  /** The user has not chosen the lease. */
  readonly mayAskForMore: boolean;
  readonly askedTtl: Millis;
  readonly needsLease: boolean;
  readonly say: (line: string) => void;
}

/**
 * Runs the experiments on the lease, and tells the user their result. The first instance must have
 * the lock.
 */
const measureLease = async (
  bed: PreflightBed,
  name: string,
  { word: printedName, contract = MUTEX }: Pick<LockTraits, 'word' | 'contract'>,
  { askedTtl, needsLease, mayAskForMore, say }: MeasureOptions,
): Promise<LeaseBehaviour | 'needs-longer-lease'> => {
  const sayAndReturn = (line: string, lease = WITHOUT_LEASE): LeaseBehaviour => {
    say(line);
    return lease;
  };
  const assumeAskedLease = () =>
    sayAndReturn(
      `The lease of ${name} cannot be measured. It is taken to be ${duration(askedTtl)}, without renewal.`,
      encodeLease(fixedAt(askedTtl)),
    );
  // A lock for periodic work is not granted again before the next period.
  if (contract.oncePer) return needsLease ? assumeAskedLease() : WITHOUT_LEASE;
  await endHold(bed, name, printedName);
  bed.startSecondInstance();
  await checkSecondInstanceAsks(bed, name, printedName);
  const limit = Math.max(LONGEST_LEASE, 1.5 * askedTtl);
  // Only a leader may keep its lock after the release.
  const handover = contract.leader ? 0 : await timeOfHandover(bed, limit);
  if (handover > leastRemaining(askedTtl) && askedTtl < PREFLIGHT_TTL && mayAskForMore) {
    return 'needs-longer-lease';
  }
  if (handover > Math.max(leastRemaining(askedTtl), LONGEST_HANDOVER)) {
    bed.ruleOutRefusals(`${name} has finished its release, and the lock stays taken`);
    return sayAndReturn(keepsLockInWords(name), { ...WITHOUT_LEASE, keepsLock: true });
  }
  if (!needsLease) return WITHOUT_LEASE;
  const end = await bed.restartingPrograms(() => measureEnd(bed, { name, askedTtl, limit }));
  // A semaphore may ignore that it was asked for one permit, so two holders are no bug.
  if (end.by === 'unexclusive' && contract.permits) return assumeAskedLease();
  return sayAndReturn(endInWords(end, name, limit), behaviourOf(end));
};

const behaviourOf = (end: LockEnd): LeaseBehaviour => {
  if (end.by === 'connection') return { ...WITHOUT_LEASE, endsWithConnection: true };
  if (end.by !== 'lease') return WITHOUT_LEASE;
  return {
    ...encodeLease(fixedAt(roundedUp(end.maxLease))),
    ...(end.endsWithConnection && { endsWithConnection: true }),
    ...(end.renews && { renews: true }),
  };
};

const endInWords = (end: LockEnd, name: string, limit: Millis): string => {
  switch (end.by) {
    case 'unexclusive':
      return `${name}: two instances were inside at once, and nothing had been done to them. ${SEMAPHORE_QUESTION}`;
    case 'nothing':
      return `Nobody got the lock of ${name} within ${duration(limit)} after its holder was killed: it stays taken until somebody frees it by hand.`;
    case 'connection':
      return `The lock of ${name} ends when its holder dies, and stays with a holder that is stopped: it belongs to a connection.`;
    case 'lease': {
      const renewalInWords = end.renews
        ? ' without a sign of its holder, which renews it'
        : ', and its holder does not renew it';
      const connectionInWords = end.endsWithConnection
        ? " It also ends with its holder's connection."
        : '';
      return `The lock of ${name} ends within ${duration(roundedUp(end.maxLease))}${renewalInWords}.${connectionInWords}`;
    }
  }
};
