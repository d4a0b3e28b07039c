/**
 * Finds the traits of a lock on servers whose protocol is not known. Nothing shows its lease, so it is measured: one holder is killed, and the next
 * works for long and is then stopped. Each time the preflight sees when the other copy gets in.
 */

import type { CustomLock, LockTraits, Source } from '../../model/custom-lock.ts';
import { UsageError } from '../../model/errors.ts';
import type { HistoryEvent } from '../../model/event.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import { processOf } from '../../model/life.ts';
import { duration } from '../../model/phrases.ts';
import { faultsOf, isLongWork, type Story, type Workload } from '../../model/scenario.ts';
import { type Millis, millis, type Nanos } from '../../model/time.ts';
import { READINESS_LIMIT } from '../../servers/kinds/other/readiness.ts';
import { sourceInWords } from '../planning/custom-lock-definition.ts';
import { serverNamesOf, sharesLinks } from '../testbed/users-servers.ts';
import { checkBytesWereSent, checkLinksAreUsed } from './bypass-checks.ts';
import {
  endHold,
  FIRST_GRANT,
  firstEnter,
  holdAgain,
  isEnter,
  orAsService,
  reportedTraits,
  ServiceFound,
  SILENT_WAIT,
} from './observe-lock.ts';
import { FIRST_COPY, PreflightBed, type PreflightOptions, SECOND_COPY } from './preflight-bed.ts';
import { checkSecondCopyAsks, SEMAPHORE_QUESTION } from './second-copy.ts';
import { checkUnusedLinks, type LinkUse } from './unused-links.ts';

export interface OpaqueServerOptions extends PreflightOptions {
  /** The stories that will be run, if they fit. Undefined if they are not known yet. */
  readonly stories: readonly Story[] | undefined;
}

/** Short, to save time in the preflight and in every run. But what is left of it when a holder is killed must be longer than `AT_ONCE`. */
const SHORTEST_TTL: Millis = 4_000;
/** A container takes seconds to restart, and a holder stays for less than half of its lease. */
const CONTAINER_RESTART_TTL: Millis = 20_000;
const HOLD_LIMIT: Millis = 300_000;
/** A program that does not wait for a line ends its hold within this time. */
const UNGATED_HOLD: Millis = 200;
/** What a second copy may need beside twice the time that the first one took. */
const INTRUSION_LIMIT: Millis = 1_000;
/** No lease that people use for a lock with short work is longer, unless they ask for it with `--ttl`. */
const LONGEST_LEASE: Millis = 60_000;
/** A lock that a stopped holder keeps for this long, and for three times as long as a dead one, belongs to its connection. */
const CONNECTION_LIMIT: Millis = 10_000;

/** A busy server, or one that looks for expired leases only now and then, may free a lock so much later one time than another. */
const LATE_EXPIRY: Millis = 5_000;

/** A lock that ends with its holder's connection is free within this time after the holder has died. */
const AT_ONCE: Millis = 1_500;

/** How the lock ends without its holder. `null`: not in any time that a test could wait for. */
type LeaseBehaviour = Pick<LockTraits, 'renews'> & { readonly ownTtl: Millis | null };

const NO_LEASE: LeaseBehaviour = { ownTtl: null };

/** Leases are round numbers. */
const roundedUp = (time: Millis): Millis => Math.ceil(time / 100) * 100;

/** Whether a story depends on when the lock ends without its holder. */
const dependsOnLease = (story: Story): boolean => isLongWork(story) || faultsOf(story).some(({ kind }) => !effectsOf(kind).delaysLinks);

/** All runs get the lease of the preflight. Where servers take turns, it must outlast a failover. */
const defaultLease = ({ stories = [], deployment: { usersServers } }: OpaqueServerOptions): Millis => {
  const takesTurns = usersServers?.kind !== 'external' && serverNamesOf(usersServers).length > 1;
  const restartsContainers = usersServers?.kind === 'compose' && stories.flatMap(faultsOf).some(({ kind }) => effectsOf(kind).losesKeys);
  return Math.max(
    restartsContainers ? CONTAINER_RESTART_TTL : SHORTEST_TTL,
    ...stories.flatMap(({ inTurn, workload }) => (takesTurns && inTurn ? workload.ttl : [])),
  );
};

/** Waits for the first hold on servers that have just started. Until they are ready, the program may wait, be refused, or end. */
const awaitReadiness = async (bed: PreflightBed, name: string, say: (line: string) => void): Promise<void> => {
  const isEntered = (event: HistoryEvent): boolean => isEnter(event) || bed.hasCalls;
  if (await bed.next(FIRST_GRANT, isEntered, SILENT_WAIT)) return;
  const lastLine = bed.lastLineOf(FIRST_COPY);
  say(
    `${name} has not got its lock yet. Its servers get ${duration(READINESS_LIMIT)} to become ready.${lastLine ? ` Its last line: ${lastLine}` : ''}`,
  );
  await bed.next(FIRST_GRANT, isEntered, READINESS_LIMIT - SILENT_WAIT);
};

export const measureOpaqueLock = async (source: Source, options: OpaqueServerOptions): Promise<CustomLock> => {
  const measure = async (): Promise<{ customLock: CustomLock }> => {
    const { traits, linkUse } = await findTraits(source, options);
    await checkUnusedLinks(source, linkUse, options);
    return { customLock: { source, on: 'other', traits } };
  };
  return (await orAsService(source, 'other', options, measure)).customLock;
};

const findTraits = async (source: Source, options: OpaqueServerOptions): Promise<{ traits: LockTraits; linkUse: LinkUse }> => {
  const name = sourceInWords(source);
  const { ttl = defaultLease(options), stories, say } = options;
  const { usersServers } = options.deployment;
  const needsLease = stories?.some(dependsOnLease) ?? true;
  const askedTtl = needsLease ? Math.max(ttl, SHORTEST_TTL) : ttl;
  if (askedTtl > ttl) say(`--ttl ${ttl} is too short to find out when the lock of ${name} ends: it is asked for ${duration(askedTtl)}.`);
  if (options.ttl === undefined && ttl > SHORTEST_TTL)
    say(`${name} is asked for a lease of ${duration(ttl)}, which outlasts a restart or a failover. --ttl sets another.`);
  if (usersServers?.kind === 'commands' && usersServers.servers.some(({ command }) => !command.includes('{host}')))
    say('A command in --server has no {host}. Each run expects its server on an address of its own, which is not 127.0.0.1.');
  const workload: Workload = { contenders: 1, ttl: askedTtl, hold: [0, 0], think: [0, 0], retry: [20, 60] };
  await using bed = await PreflightBed.open(options);
  await bed.prepare(source, 'other', workload);
  const { contenders } = bed;
  await contenders.gate(FIRST_COPY, 'exit', 'closed', HOLD_LIMIT);
  const began = bed.now;
  contenders.go();
  const firstHold = async () => {
    if (usersServers?.kind !== 'external') await bed.restartingPrograms(() => awaitReadiness(bed, name, say));
    return firstEnter(bed, name, say, source.kind === 'program');
  };
  // A command may end as soon as its call to the work address is answered.
  const enter = await firstHold().catch((error: unknown) => {
    throw bed.hasCalls && !options.signal.aborted ? new ServiceFound() : error;
  });
  await checkLinksAreUsed(bed, name, say);
  checkBytesWereSent(bed, name, options);
  if (processOf(enter.writer) !== enter.writer) throw new ServiceFound();
  await bed.rest(UNGATED_HOLD);
  const reported = await reportedTraits(contenders, name, options.contract);
  const { word } = reported;
  const fenced = bed.events.some((event) => event.type === 'ok' && event.fencing !== undefined);
  // The next holder shows the end of a lease only if that lease had kept it out.
  const isMeasurable = !reported.contract?.permits && !reported.contract?.oncePer;
  if (needsLease && !isMeasurable)
    say(`The lease of ${name} cannot be measured. It is taken to be ${duration(askedTtl)}, without renewal.`);
  const lease = !needsLease ? NO_LEASE : isMeasurable ? await measureLease(bed, name, word, { askedTtl, say }) : { ownTtl: askedTtl };
  // The name in LOCK_KEY changes with each run.
  const key = word === bed.lockName ? word : '';
  const servers = { serverNames: serverNamesOf(usersServers), ...(sharesLinks(usersServers) && { sharesLinks: true as const }) };
  return {
    traits: { ...reported, ...servers, key, askedTtl, ...lease, sameValue: false, fenced },
    linkUse: { usedServers: bed.usedServers, workload, timeToGrant: millis(enter.at - began) },
  };
};

interface MeasureOptions {
  readonly askedTtl: Millis;
  readonly say: (line: string) => void;
}

const measureLease = async (bed: PreflightBed, name: string, word: string, { askedTtl, say }: MeasureOptions): Promise<LeaseBehaviour> => {
  const { contenders } = bed;
  /** When this copy enters; undefined if it does not within the limit. */
  const entryOf = async (what: string, copy: string, limit: Millis): Promise<Nanos | undefined> => {
    const isEntry = (event: HistoryEvent): boolean => event.writer === copy && event.type === 'enter';
    return (await bed.next(what, isEntry, limit))?.at;
  };
  // Programs take long to start, and a lease may be over by then. So the first copy takes the lock anew when the second one is ready.
  await endHold(bed, name, word);
  bed.startSecondCopy();
  await checkSecondCopyAsks(bed, name, word);
  await contenders.gate(SECOND_COPY, 'exit', 'closed', HOLD_LIMIT);
  // A lock that is not free after this time stays taken.
  const longestLease = Math.max(LONGEST_LEASE, 1.5 * askedTtl);
  const askedAt = bed.now;
  await holdAgain(bed);
  const enteredAt = await entryOf('its first copy to get the lock again', FIRST_COPY, longestLease);
  if (enteredAt === undefined)
    throw new UsageError(`${name} did not get its lock again within ${duration(longestLease)} after its first hold`, {
      hint: 'Does it release the lock?',
    });
  // A lock that keeps nobody out lets the second copy in within this time.
  const intrusionLimit = Math.min(askedTtl / 2, INTRUSION_LIMIT + 2 * millis(enteredAt - askedAt));
  bed.mark();
  await contenders.gate(SECOND_COPY, 'acquire', 'open');
  if ((await entryOf('its second copy to be refused', SECOND_COPY, intrusionLimit)) !== undefined) {
    say(`${name}: two copies were inside at once, and nothing had been done to them. ${SEMAPHORE_QUESTION}`);
    return NO_LEASE;
  }

  const killedAt = bed.now;
  await contenders.kill(FIRST_COPY, 'the preflight killed it');
  const secondAt = await entryOf('the lock of a killed holder to end', SECOND_COPY, longestLease);
  if (secondAt === undefined) {
    say(
      `Nobody got the lock of ${name} within ${duration(longestLease)} after its holder was killed: it stays taken until somebody frees it by hand.`,
    );
    return NO_LEASE;
  }
  const endsWithHolder = millis(secondAt - killedAt) < AT_ONCE;
  const afterDeath = millis(secondAt - enteredAt);

  // The second copy works for longer than that, and the first one wants the lock again. If it gets in, nobody has renewed the lease.
  bed.mark();
  void contenders.restart(FIRST_COPY);
  await contenders.gate(FIRST_COPY, 'exit', 'closed', HOLD_LIMIT);
  // The first copy may take longer than a lease to start, and that is no renewal.
  await bed.nextWhileActive('its first copy to start again', FIRST_COPY, ({ writer, type }) => writer === FIRST_COPY && type === 'invoke');
  const startTime = millis(bed.now - secondAt);
  const margin = intrusionLimit + Math.max(0.3 * afterDeath, Math.min(afterDeath, LATE_EXPIRY));
  const duringWorkAt = await entryOf(
    'the lock of a working holder to end, unless it is renewed',
    FIRST_COPY,
    Math.max(0, afterDeath - startTime) + margin,
  );
  if (duringWorkAt !== undefined) {
    const isLate = startTime > afterDeath && !endsWithHolder;
    const ownTtl = roundedUp(isLate ? afterDeath : Math.max(afterDeath, millis(duringWorkAt - secondAt)));
    say(`The lock of ${name} ends within ${duration(ownTtl)}, and its holder does not renew it.`);
    return { ownTtl };
  }

  const stoppedAt = bed.now;
  contenders.stop(SECOND_COPY);
  const afterStopAt = await entryOf('the lock of a stopped holder to end', FIRST_COPY, Math.max(CONNECTION_LIMIT, 3 * afterDeath));
  contenders.resume(SECOND_COPY);
  if (afterStopAt === undefined) {
    say(`The lock of ${name} ends when its holder dies, and stays with a holder that is stopped: it belongs to a connection.`);
    return NO_LEASE;
  }
  if (endsWithHolder) {
    // A connection that is silent for too long is closed. It has been silent since the second copy got the lock.
    const ownTtl = roundedUp(millis(afterStopAt - secondAt));
    say(`The lock of ${name} ends with its connection, and that within ${duration(ownTtl)} of silence.`);
    return { ownTtl };
  }
  const ownTtl = roundedUp(Math.max(afterDeath, millis(afterStopAt - stoppedAt)));
  say(`The lock of ${name} ends within ${duration(ownTtl)} without a sign of its holder, which renews it.`);
  return { ownTtl, renews: true };
};
