/**
 * Chooses the strongest witness that an application offers:
 *
 * 1. its calls to the work address, WORK_URL;
 * 2. the events file that it writes;
 * 3. its log;
 * 4. its queries to Redis, from the one that takes a key to the one that releases it.
 */

import { UsageError } from '../../../model/errors.ts';
import { processOf } from '../../../model/incarnation.ts';
import type { ServiceLog, ServiceTraits } from '../../../model/service.ts';
import type { Millis } from '../../../model/time.ts';
import { hasAbility } from '../../../model/topology.ts';
import {
  FIRST_INSTANCE,
  type PreflightBed,
  SECOND_INSTANCE,
} from '../../lock/preflight/preflight-bed.ts';
import type { LockFacts } from './describe-lock.ts';
import {
  changesConnection,
  familyMatching,
  isHandedOver,
  type KeyFamily,
  keyUsesIn,
  looksLikeLock,
} from './key-families.ts';
import { type SeenLog, seenLogOf } from './seen-log.ts';
import { needsWitness, whichLock, wrongName } from './service-refusals.ts';
import {
  locksInWords,
  otherLockFamiliesOf,
  serviceOnRedis,
  whyHoldsAreUnseen,
  whyNoPeriodicJob,
} from './service-traits.ts';
import { type InstanceActivity, type ServiceContext, watchService } from './watch-service.ts';

const MOST_LINES = 5_000;
const NEXT_HOLD_LIMIT: Millis = 65_000;
/**
 * We watch this many holds for a *handover*, in which one instance takes the key and another
 * releases it.
 */
const HANDOVER_HOLDS = 12;
const HANDOVER_LIMIT: Millis = 15_000;
const HANDOVER_POLL_INTERVAL: Millis = 500;

/**
 * A program is first assumed to be a small test program, which prints `try` and waits for the
 * test's permission before each attempt. This tells whether it is an application instead. It is if
 * it has called the work address. It also is if, without printing `try`, it has taken a lock twice
 * or has logged that it leads.
 */
export const actsAsApplication = async (bed: PreflightBed): Promise<boolean> => {
  if (bed.hasCalls) return true;
  const { asks: printsTry } = await bed.contenders.traits(FIRST_INSTANCE);
  if (printsTry) return false;
  if (keyUsesIn(bed.run.traffic.all).filter(looksLikeLock).length > 1) return true;
  const lines = bed.linesOf(FIRST_INSTANCE).slice(-MOST_LINES);
  // Only the number of holds matters here, so the lines need no real time of reading (`wall`).
  const log = await seenLogOf(
    lines.map((text) => ({ text, wall: 0 })),
    {},
  );
  return log !== undefined && (log.holds.length > 1 || log.isOfLeader);
};

type Choice =
  // The witness is the queries to Redis, which have already shown all traits of the lock.
  | { readonly lockSeenInQueries: LockFacts }
  // Only the witness is known. The lock has yet to be read from the servers, or measured.
  | { readonly service: ServiceTraits; readonly mayServersShowLock: boolean };

/**
 * Describes the log for later runs. They use the logged name of a lock as its key, so the prefix
 * and the suffix are empty.
 */
const logOf = ({ sample, usualHold, repeatsEntry }: SeenLog, isLeader: boolean): ServiceLog => {
  const log = { sample, prefix: '', suffix: '' };
  if (!isLeader) return { ...log, usualHold: Math.ceil(usualHold) };
  // A leader either says again and again that it leads, or logs only when that changes.
  return { ...log, leader: repeatsEntry ? 'repeating' : 'silent' };
};

/**
 * Makes the log the witness.
 *
 * The lock is worth reading from the servers only if the test can direct the service by starting
 * and stopping `--load`. So the service must work only under that load, always on the same key, and
 * not by a timer (`oncePer`).
 */
const chooseLog = (
  { on: topology, contract }: ServiceContext,
  seen: SeenLog,
  { loadedAt, linesBeforeLoad, isLeader }: InstanceActivity,
): Choice => {
  const hasOwnWork = loadedAt === undefined || seen.firstLine < linesBeforeLoad;
  const hasOneKey = new Set(seen.holds).size === 1;
  // Redis is left out, since `observeOnRedis` is what reads a lock there.
  const canReadServers = hasAbility(topology, 'protocol') && !hasAbility(topology, 'redis');
  const followsLoad = !hasOwnWork && hasOneKey && !contract?.oncePer;
  return {
    service: { hasOwnWork, log: logOf(seen, isLeader) },
    mayServersShowLock: followsLoad && seen.hasTimes && canReadServers,
  };
};

/**
 * Whether one instance takes the key and another releases it, as the sender and the worker of a job
 * do. Only two instances can show that, so this may start the second one.
 */
const isReleasedByOtherInstance = async (
  { bed }: ServiceContext,
  { pattern, uses }: KeyFamily,
): Promise<boolean> => {
  // If any use began and ended on the same connection, one process does both.
  if (!uses.every(changesConnection)) return false;
  await bed.startInstance(SECOND_INSTANCE);
  const usesSince = (since: number) =>
    familyMatching(pattern, keyUsesIn(bed.run.traffic.all, pattern)).uses.filter(
      ({ from }) => from > since,
    );
  const joined = await bed.next(
    'a second instance',
    (event) => event.type === 'request' && event.by !== FIRST_INSTANCE,
    NEXT_HOLD_LIMIT,
  );
  const since = joined?.at ?? bed.now;
  for (
    let waited = 0;
    waited < HANDOVER_LIMIT && usesSince(since).length < HANDOVER_HOLDS;
    waited += HANDOVER_POLL_INTERVAL
  ) {
    if (usesSince(since).some(isHandedOver)) break;
    await bed.rest(HANDOVER_POLL_INTERVAL, 'a second instance to release the lock');
  }
  return usesSince(since).some(isHandedOver);
};

const whyNoWitnessWithTwoInstances = async (
  context: ServiceContext,
  family: KeyFamily,
): Promise<string | undefined> =>
  (await isReleasedByOtherInstance(context, family))
    ? `takes ${family.pattern} in one instance and releases it in another, so its requests do not show who is at work`
    : undefined;

/** A log with a `flaw`, such as buffered lines, does not count. */
const showsHolds = (log: SeenLog | undefined): boolean =>
  log !== undefined && log.flaw === undefined && log.holds.length > 0;

/**
 * Derives all traits from the queries for one family of keys, such as `order:*`.
 * @returns undefined if the queries cannot direct the service or show its holds, but its log can
 * @throws UsageError if neither can
 */
const observeOnRedis = async (
  context: ServiceContext,
  family: KeyFamily,
  activity: InstanceActivity,
): Promise<LockFacts | undefined> => {
  const { name, options, contract, say } = context;
  const traits = serviceOnRedis(family, activity);
  const { log, busiestKey: recurringKey } = traits.service ?? {};
  const logNamesKeys = log !== undefined;
  const hasLog = showsHolds(activity.log);
  // The queries are ignored in favour of the log in two cases:
  // - The log names this family's keys, but no key recurs, so the test cannot make the instances
  //   compete for one.
  // - The log names other things, and the user has chosen its messages with `--enter`.
  const prefersLogAlone = logNamesKeys ? recurringKey === undefined : options.enter !== undefined;
  if (hasLog && prefersLogAlone) return undefined;
  // Unless the log or `--key` says which lock is meant, the user must choose among several.
  const isLockNamed = logNamesKeys || options.key !== undefined;
  const otherLocks = isLockNamed ? [] : otherLockFamiliesOf(family, activity.uses);
  // The period serves to rule out keys that are taken too often to be the job's lock. That check is
  // skipped if the log names the keys. It is also skipped with `--load`, which itself makes the
  // service ask several times in a period.
  const period = logNamesKeys || options.load !== undefined ? undefined : contract?.oncePer;
  const isPossibleLock = (candidate: KeyFamily): boolean =>
    whyNoPeriodicJob(candidate, period) === undefined;
  if (otherLocks.some(isPossibleLock))
    throw whichLock(name, [family, ...otherLocks].filter(isPossibleLock));
  const reason =
    whyNoPeriodicJob(family, period) ??
    whyHoldsAreUnseen(family, traits) ??
    (await whyNoWitnessWithTwoInstances(context, family));
  if (reason !== undefined && hasLog) return undefined;
  if (reason !== undefined) throw needsWitness(name, reason);
  for (const line of locksInWords(name, family, traits, activity)) say(line);
  return { ...traits, ...(contract && { contract }) };
};

/**
 * Watches the first instance until it has shown holds, and chooses the witness.
 * @throws UsageError if the application shows no hold that can be judged
 */
export const chooseWitness = async (context: ServiceContext): Promise<Choice> => {
  const { bed, name, on: topology, options } = context;
  if (options.key !== undefined && !hasAbility(topology, 'redis')) {
    throw new UsageError('--key works only for a lock on Redis', {
      hint: 'Leave it out. On other servers, the test finds the lock by itself.',
    });
  }
  const activity = await watchService(context);
  const { firstEnter, loadedAt, family, log, isLeader } = activity;
  // The work address or the events file has reported a hold.
  if (firstEnter) {
    const hasOwnWork = loadedAt === undefined || firstEnter.at < loadedAt;
    if (processOf(firstEnter.writer) !== FIRST_INSTANCE) {
      throw wrongName(name, processOf(firstEnter.writer), FIRST_INSTANCE);
    }
    // The lock is measured, and not read, in two cases. With the work address, the experiments can
    // keep a holder inside. On `other` servers, the test does not know the protocol.
    return {
      service: { hasOwnWork, ...(bed.hasCalls && { callsWork: true }) },
      mayServersShowLock: !bed.hasCalls && topology !== 'other',
    };
  }
  // A leader keeps its lock for good, so its holds come from its log.
  const traits = family && !isLeader ? await observeOnRedis(context, family, activity) : undefined;
  if (traits) return { lockSeenInQueries: traits };
  if (!log) throw new Error('the service has shown no hold');
  return chooseLog(context, log, activity);
};
