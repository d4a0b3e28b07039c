/**
 * Finds out the traits of a custom lock before it is tested, without faults. One copy acquires the
 * lock twice, which shows its key and its lease. During the second hold another copy asks for the
 * lock, which shows whether it is refused. The experiments on its lease follow.
 */

import { type Contract, hasOneHolder, isMutex, MUTEX } from '../../../model/contract.ts';
import {
  type CustomLock,
  type LockTraits,
  PREFLIGHT_TTL,
  type ReportedTraits,
  type Source,
  sourceInWords,
} from '../../../model/custom-lock.ts';
import { InfrastructureError, UsageError } from '../../../model/errors.ts';
import type { EventOf, HistoryEvent } from '../../../model/event.ts';
import { processOf } from '../../../model/life.ts';
import { list } from '../../../model/phrases.ts';
import { lockNameOf } from '../../../model/postgres-lock.ts';
import type { ContenderSettings } from '../../../model/scenario.ts';
import { type Millis, millis } from '../../../model/time.ts';
import { can, type TopologyKind } from '../../../model/topology.ts';
import { clientsOf } from '../../../servers/kinds.ts';
import type { Contenders } from '../../../testbed/contenders.ts';
import {
  ApplicationFound,
  EventsFound,
  LOAD_HINT,
  type LockPreflightOptions,
  unreadableWorkLog,
} from './application-found.ts';
import { checkLinksAreUsed } from './bypass-checks.ts';
import { handTo, isLeaseNeeded, keepsLockInWords } from './lease-experiments.ts';
import { leaseInValue, mayReadValue } from './lease-in-value.ts';
import {
  changedKeys,
  contentIn,
  expires,
  hasExpired,
  keyGoneBeforeEnter,
  keyOfLock,
  leaseOfSession,
  noKeyFound,
  observedLeaseOf,
  RELEASE_LIMIT,
  releasedBeforeEnter,
  releasedKeys,
  remainingTtl,
  removedKeys,
  UnseenLock,
  valueIn,
} from './observed-keys.ts';
import { FIRST_COPY, PreflightBed, type PreflightOptions, SECOND_COPY } from './preflight-bed.ts';
import { checkSecondCopyAsks, competeForLock, isRefusedAcquire } from './second-copy.ts';
import { completeLease, shortLeaseOn } from './seen-lease.ts';
import type { Keys, ServersInUse } from './server-inspector.ts';

const HOLD_LIMIT: Millis = 120_000;
/** A program that does not wait for a line ends its hold within this time. */
const UNGATED_HOLD: Millis = 200;

/** Scenarios keep contenders waiting in a queue for this time. */
const QUEUE_PATIENCE: Millis = 2_500;

/** After this time without a grant, the preflight quotes the program. */
export const SILENT_WAIT: Millis = 5_000;
export const FIRST_GRANT = 'its first copy to get the lock, and to print `enter`';

const WORKLOAD: ContenderSettings = {
  contenders: 1,
  ttl: PREFLIGHT_TTL,
  hold: [0, 0],
  think: [0, 0],
  retry: [20, 60],
};

export const isEnter = ({ type }: HistoryEvent): boolean => type === 'enter';
const isExit = ({ type }: HistoryEvent): boolean => type === 'exit';

export interface ObservedLock {
  readonly customLock: CustomLock;
  readonly servers: ServersInUse;
}

/**
 * @throws UsageError naming a mistake in the lock, InfrastructureError if the lock does not run,
 *   ApplicationFound if the program takes no orders, UnseenLock if its servers do not show its lock
 */
export const observeLock = async (
  source: Source,
  on: TopologyKind,
  options: LockPreflightOptions,
): Promise<ObservedLock> => {
  const name = sourceInWords(source);
  await using bed = await PreflightBed.open(options);
  try {
    await bed.prepare(source, on, WORKLOAD);
    const { contenders, servers } = bed;
    const before = await servers.keys();
    await contenders.gate(FIRST_COPY, 'exit', 'closed', HOLD_LIMIT);
    contenders.go();
    const enter = await firstEnter(bed, name, source, options);
    await checkLinksAreUsed(bed, name, options.say);
    // A job queue names its jobs: `c1/job-7`.
    if (processOf(enter.writer) !== enter.writer) throw new EventsFound();
    const broken =
      options.contract?.reentrant && (await inspectInnerRelease(bed, name, before, enter, options));
    if (broken) {
      return {
        customLock: { source, on, traits: broken },
        servers: await servers.serversInUse(broken.key),
      };
    }
    const hold = await inspectFirstHold(bed, name, on, before, enter, options);
    const traits = hold.keepsLock
      ? traitsOfKeptLock(hold)
      : hold.reported.contract?.oncePer
        ? await inspectPeriodicHold(bed, name, hold)
        : await inspectSecondHold(bed, name, on, hold, options);
    return { customLock: { source, on, traits }, servers: await servers.serversInUse(hold.key) };
  } catch (error) {
    const cause = bed.explained(error);
    if (bed.hasCalls && !options.signal.aborted) throw new ApplicationFound();
    // refused access may have caused the error
    if (!options.signal.aborted) await checkConfined(bed, name);
    if (cause instanceof InfrastructureError && !cause.message.startsWith(name)) {
      throw new InfrastructureError(`${name}: ${cause.message}`, {
        cause,
        choices: cause.choices,
        ...(cause.hint !== undefined && { hint: cause.hint }),
      });
    }
    throw cause;
  }
};

/**
 * Must be called during the first hold.
 * @throws UsageError for a mistake in what the program prints
 */
export const reportedTraits = async (
  contenders: Contenders,
  name: string,
  stated?: Contract,
): Promise<FirstHold['reported']> => {
  const { asks, unreadable, ...reported } = await contenders.traits(FIRST_COPY);
  const { word } = reported;
  if (unreadable !== undefined) {
    throw new UsageError(
      `${name} entered ${word} with ${unreadable}, and that is no whole number`,
      {
        hint: 'A fencing token is a whole number, such as fencing=12, and a validity is in milliseconds, such as validity=5800.',
      },
    );
  }
  if (!asks) {
    throw new UsageError(`${name} printed \`enter ${word}\` without \`try ${word}\` before it`, {
      hint: 'Print `try` before each attempt, and then read a line from standard input.',
    });
  }
  const contract = { ...reported.contract, ...stated };
  return { ...reported, ...(!isMutex(contract) && { contract }) };
};

interface FirstHold {
  readonly reported: Omit<ReportedTraits, 'asks' | 'unreadable'>;
  readonly key: string;
  /** All keys during the hold. */
  readonly keysDuringHold: Keys;
  /** How long the copy took to get the lock. */
  readonly acquireTime: Millis;
  readonly keepsLock?: true;
}

/**
 * The traits of a reentrant lock whose inner release has removed its key. That breaks the promise
 * under test, so a run must judge it, and the preflight must not refuse it. Undefined if the copy
 * still has a key.
 */
const inspectInnerRelease = async (
  bed: PreflightBed,
  name: string,
  before: Keys,
  enter: EventOf<'enter'>,
  { contract }: PreflightOptions,
): Promise<LockTraits | undefined> => {
  if (changedKeys(before, await bed.servers.keys()).length > 0) return undefined;
  await bed.rest(UNGATED_HOLD);
  if (bed.events.some(isExit)) return undefined;
  const reported = await reportedTraits(bed.contenders, name, contract);
  const released = releasedBeforeEnter(reported.word, bed.events, enter);
  return released && { ...reported, ...released, sameValue: false, fenced: false };
};

/** On a busy machine, a short lease may end before its key is seen. */
const MOST_HOLDS = 3;

/**
 * The copy holds the lock, and releases it. This shows the lock's key, and whether the program
 * waits for a line before the release.
 */
const inspectFirstHold = async (
  bed: PreflightBed,
  name: string,
  on: TopologyKind,
  before: Keys,
  enter: EventOf<'enter'>,
  { contract: stated, say, ttl }: PreflightOptions,
): Promise<FirstHold> => {
  const { servers, contenders } = bed;
  const invokedAt = bed.events.find((event) => event.type === 'invoke')?.at ?? enter.at;
  const acquireTime = millis(enter.at - invokedAt);
  let held = await servers.keys();
  const events = await servers.keyEvents();
  await bed.rest(UNGATED_HOLD);
  let reported = await reportedTraits(contenders, name, stated);
  const { word } = reported;
  let newKeys = changedKeys(before, held);
  // Servers may report late that a lease has ended.
  for (
    let holds = 1;
    holds < MOST_HOLDS && newKeys.length === 0 && hasExpired(word, await servers.keyEvents());
    holds += 1
  ) {
    await endHold(bed, name, word);
    held = await holdAgain(bed);
    newKeys = changedKeys(before, held);
  }
  const mayKeepKey = reported.contract?.leader ?? reported.contract?.oncePer;
  // Only its release tells such a lock from other data.
  const isRecord = newKeys.length === 0 && servers.hasRecords && bed.usedServers.size > 0;
  if (isRecord) {
    servers.turnToRecords();
    held = await servers.keys();
    newKeys = [...held.keys()];
    if (newKeys.length === 0 || mayKeepKey) throw new UnseenLock();
  }
  const readsTtl =
    observedLeaseOf([held], keyOfLock(word, held, newKeys)).ownTtl === undefined &&
    !clientsOf(on)?.sessions;
  if (newKeys.length > 0) bed.startSecondCopy(readsTtl ? shortLeaseOn(on, ttl) : undefined);
  await endHold(bed, name, word);
  if (newKeys.length === 0) throw keyGoneBeforeEnter(name, word, events) ?? noKeyFound(name, on);
  let released = mayKeepKey
    ? newKeys
    : await (isRecord ? removedKeys(bed, newKeys) : keysOfRelease(bed, word, held, newKeys));
  if (isRecord && released.length !== 1) throw new UnseenLock();
  if (released.length === 0) {
    const hasElections = clientsOf(on)?.hasElections;
    if (!hasElections && (await blocksRival(bed, name, word))) {
      say(keepsLockInWords(name));
      return {
        reported,
        key: keyOfLock(word, held, newKeys),
        keysDuringHold: held,
        acquireTime,
        keepsLock: true,
      };
    }
    if (servers.hasRecords) throw new UnseenLock();
    if (!hasElections) {
      throw new UsageError(
        `${name} still had its key ${newKeys[0]} ${RELEASE_LIMIT / 1_000} s after the hold`,
        {
          hint: 'Does it release the lock, and over the connection that took it? If it is meant to keep it, add --leader or --once-per.',
        },
      );
    }
    say(`${name} does not release its record, so it is tested as an election (--leader).`);
    reported = { ...reported, contract: { ...reported.contract, leader: true } };
    released = newKeys;
  }
  // A program that does not wait may work for longer than its hold lasted. It then takes the line
  // for its next attempt, and enters unasked.
  await bed.rest(
    UNGATED_HOLD + Math.min(acquireTime, HOLD_LIMIT),
    'a sign that it enters without permission',
  );
  if ((await contenders.traits(FIRST_COPY)).entersUnasked) throw didNotWait(name, word);
  return { reported, key: keyOfLock(word, held, released), keysDuringHold: held, acquireTime };
};

/** A copy gets a free lock within this time. */
const FREE_GRANT: Millis = 1_000;

/**
 * Whether the first copy has finished its release, and the second one stays out until the key
 * expires.
 */
const blocksRival = async (bed: PreflightBed, name: string, word: string): Promise<boolean> => {
  if (!bed.events.some((event) => event.type === 'ok' && event.f === 'release')) return false;
  await checkSecondCopyAsks(bed, name, word);
  return (
    (await handTo(bed, SECOND_COPY, FREE_GRANT)) === undefined ||
    hasExpired(word, await bed.servers.keyEvents())
  );
};

/** A run must prove the finding, with a lease that is long enough to show it. */
const traitsOfKeptLock = ({ reported, key, keysDuringHold }: FirstHold): LockTraits => ({
  ...reported,
  key,
  ownTtl: PREFLIGHT_TTL,
  ...observedLeaseOf([keysDuringHold], key),
  keepsLock: true,
  sameValue: false,
  fenced: false,
});

/**
 * Another key, such as a counter, may expire before the lock is released. So a key that is called
 * like the lock comes first.
 */
const keysOfRelease = async (
  bed: PreflightBed,
  word: string,
  held: Keys,
  newKeys: readonly string[],
): Promise<readonly string[]> => {
  const namedKeys = newKeys.includes(word) ? await releasedKeys(bed, held, [word]) : [];
  const otherKeys = newKeys.filter((key) => key !== word);
  return namedKeys.length > 0 || otherKeys.length === 0
    ? namedKeys
    : releasedKeys(bed, held, otherKeys);
};

/** The lock is not granted again before the next period, so one hold must show its traits. */
const inspectPeriodicHold = async (
  bed: PreflightBed,
  name: string,
  { reported, key, keysDuringHold }: FirstHold,
): Promise<LockTraits> => {
  await checkSecondCopyAsks(bed, name, reported.word);
  return {
    ...reported,
    key,
    ...observedLeaseOf([keysDuringHold], key),
    sameValue: false,
    fenced: false,
  };
};

/**
 * The copy holds the lock again, and a second copy asks for it. This shows the lease, and whether
 * each holder writes a value of its own.
 */
const inspectSecondHold = async (
  bed: PreflightBed,
  name: string,
  on: TopologyKind,
  { reported, key, keysDuringHold: held, acquireTime }: FirstHold,
  options: PreflightOptions,
): Promise<LockTraits> => {
  const { confinedOn, say } = options;
  const { servers } = bed;
  const { contract = MUTEX } = reported;
  const isConfined = confinedOn !== undefined;
  await checkSecondCopyAsks(bed, name, reported.word);
  const free = await servers.keys();
  // A leader may have to wait for its own lease.
  const heldAgain = await holdAgain(bed, contract.leader ? HOLD_LIMIT : RELEASE_LIMIT);
  const value = valueIn(heldAgain, key);
  // Each hold, or each copy, may have a row of its own.
  const isRow = (lockNameOf(key)?.form ?? 'advisory') !== 'advisory' && hasOneHolder(contract);
  const isTakenAgain = value !== undefined && (contract.leader || value !== valueIn(free, key));
  if (isRow && !isTakenAgain) throw new UnseenLock();
  const keepsValue = value === valueIn(held, key);
  const session = await servers.session(key);
  const inValue =
    can(on, 'redis') && hasOneHolder(contract)
      ? leaseInValue(contentIn(heldAgain, key), bed.wall, remainingTtl(heldAgain, key))
      : undefined;
  const lease = session
    ? await leaseOfSession(bed, key, session)
    : observedLeaseOf([held, heldAgain], key);
  const patience = can(on, 'queues') ? QUEUE_PATIENCE : 0;
  // After a hand-over the second copy holds the lock too. This shows whether it writes the same
  // value, and which keys it uses.
  const competition = {
    acquireTime,
    key,
    handOver: keepsValue || isConfined,
    patience,
    contract,
    say,
  };
  const { value: secondValue, ...secondCopy } = await competeForLock(bed, name, competition);
  if (isRow && keepsValue && secondValue === undefined && !contract.leader) throw new UnseenLock();
  const shown = inValue && mayReadValue(bed.events, SECOND_COPY) ? inValue : lease;
  const seen = {
    name,
    on,
    word: reported.word,
    key,
    contract,
    free,
    hasSession: session !== undefined,
  };
  const needsMore = isLeaseNeeded(options) || !hasOneHolder(contract);
  const measured = needsMore
    ? await bed.restartingPrograms(() => completeLease(bed, seen, shown))
    : shown;
  await checkConfined(bed, name);
  const waitsForDisk = await servers.hasWaitedFor('disk');
  return {
    ...reported,
    key,
    ...measured,
    ...(free.has(key) && !expires(free, key) && { staysWhenFree: true }),
    sameValue: keepsValue && (secondValue === undefined || secondValue === value),
    ...secondCopy,
    ...((waitsForDisk || (await servers.hasWaitedFor('replicas'))) && { waitsForReplicas: true }),
    ...(waitsForDisk && { waitsForDisk }),
    fenced: bed.events.some((event) => event.type === 'ok' && event.fencing !== undefined),
    ...(isConfined && { confined: true }),
  };
};

/** @throws UsageError or InfrastructureError that says why the copy did not get the lock */
export const firstEnter = async (
  bed: PreflightBed,
  name: string,
  source: Source,
  { say, actsAsApplication }: LockPreflightOptions,
): Promise<EventOf<'enter'>> => {
  const mayBeApplication = source.kind === 'program';
  let isReported = false;
  const check = async (): Promise<void> => {
    await checkConfined(bed, name);
    if (bed.unreadableWorkLine !== undefined) throw unreadableWorkLog(name, bed.unreadableWorkLine);
    if (mayBeApplication && (await actsAsApplication(bed)) && !bed.events.some(isEnter)) {
      throw new ApplicationFound();
    }
    const refusal = bed.events.find(isRefusedAcquire);
    if (isReported || !refusal || millis(bed.now - refusal.at) < SILENT_WAIT) return;
    isReported = true;
    const lastLine = bed.lastLineOf(FIRST_COPY);
    say(
      `${name} is refused its lock, although no other copy has it.${lastLine ? ` Its last line: ${lastLine}` : ''}`,
    );
  };
  const enter = await bed.nextWhileActive(FIRST_GRANT, FIRST_COPY, isEnter, check);
  if (enter?.type === 'enter') return enter;
  const refusal = bed.events.findLast(isRefusedAcquire);
  if (refusal?.type === 'fail') {
    throw new InfrastructureError(
      `${name} never got the lock, though nobody else had it. The reason of the last refusal: ${refusal.reason}`,
      {
        hint: 'Try it by itself first, on a server of its own.',
      },
    );
  }
  const change = bed.events.findLast((event) => event.type === 'change');
  if (
    change?.type === 'change' &&
    change.what === 'deleted' &&
    bed.events.some(({ type }) => type === 'invoke')
  ) {
    throw new InfrastructureError(
      `${name} set ${change.key}, deleted it again, and did not report that it has the lock`,
      {
        hint: 'Print `enter KEY` after each grant. If it does, its lock gave up the attempt and hangs: a short time limit may have run out on a busy machine.',
      },
    );
  }
  const lastLine = bed.lastLineOf(FIRST_COPY);
  const output = lastLine === undefined ? '' : ` Its output is in ${bed.keepLogs()}.`;
  throw new InfrastructureError(
    `${name} did not report that it has the lock. ${lastLine === undefined ? 'It printed nothing' : `Its last line: ${lastLine}`}`,
    {
      hint: `Print \`enter KEY\` after each grant, and flush the output.${mayBeApplication ? ` An application requests $WORK_URL/KEY instead. ${LOAD_HINT}` : ''}${output}`,
    },
  );
};

/**
 * Lets the copy release the lock, and keeps it from the next attempt, so that its key is seen to
 * go.
 */
export const endHold = async (bed: PreflightBed, name: string, word: string): Promise<void> => {
  await bed.contenders.gate(FIRST_COPY, 'acquire', 'closed');
  await bed.contenders.gate(FIRST_COPY, 'exit', 'open');
  await bed.next('its holder to leave', isExit, RELEASE_LIMIT);
  if (bed.events.some((event) => event.type === 'exit' && event.left)) throw didNotWait(name, word);
};

export const didNotWait = (name: string, word: string): UsageError =>
  new UsageError(`${name} did not wait after \`enter ${word}\``, {
    hint: 'Read a line from standard input before the release: it ends the critical section.',
  });

/** @throws UsageError if a confined lock has used anything but its key */
const checkConfined = async (bed: PreflightBed, name: string): Promise<void> => {
  const refused = await bed.refusedAccess();
  if (refused.length === 0) return;
  throw new UsageError(
    `${name} uses ${list(refused)}, but on your own servers it may only use the key that LOCK_KEY names`,
    {
      hint: 'Give the lock exactly that name, without a prefix.',
    },
  );
};

const holdAgain = async (bed: PreflightBed, limit = RELEASE_LIMIT): Promise<Keys> => {
  await bed.contenders.gate(FIRST_COPY, 'exit', 'closed', HOLD_LIMIT);
  bed.mark();
  await bed.contenders.gate(FIRST_COPY, 'acquire', 'open');
  await bed.next('its first copy to get the lock again', isEnter, limit);
  return bed.servers.keys();
};
