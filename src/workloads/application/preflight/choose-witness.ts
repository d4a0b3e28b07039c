/**
 * Chooses what shows the holds of an application. The work address comes first, then the events
 * file, its log and its requests.
 */

import type { LockTraits } from '../../../model/custom-lock.ts';
import { UsageError } from '../../../model/errors.ts';
import { processOf } from '../../../model/life.ts';
import type { ServiceLog, ServiceTraits } from '../../../model/service.ts';
import type { Millis } from '../../../model/time.ts';
import { can } from '../../../model/topology.ts';
import { FIRST_COPY, type PreflightBed, SECOND_COPY } from '../../lock/preflight/preflight-bed.ts';
import {
  changesConnection,
  isHandedOver,
  type KeyFamily,
  keyUsesIn,
  kindWith,
  looksLikeLock,
} from './request-holds.ts';
import { type SeenLog, seenLogOf } from './seen-log.ts';
import { needsWitness, whichLock, wrongName } from './service-refusals.ts';
import { locksInWords, rivalKindsOf, serviceOnRedis, whyNoWitness } from './service-traits.ts';
import { type ServiceContext, type Sighting, watchService } from './watch-service.ts';

const MOST_LINES = 5_000;
const NEXT_HOLD_LIMIT: Millis = 65_000;
/** If any copy may release a key, one of so many holds shows that. */
const HANDOVER_HOLDS = 12;
const HANDOVER_LIMIT = 15_000;

/**
 * Whether a program has called the work address, has a leader, or has taken a lock twice without
 * saying `try`.
 */
export const actsAsService = async (bed: PreflightBed): Promise<boolean> => {
  if (bed.hasCalls) return true;
  if ((await bed.contenders.traits(FIRST_COPY)).asks) return false;
  if (keyUsesIn(bed.events).filter(looksLikeLock).length > 1) return true;
  const lines = bed.linesOf(FIRST_COPY).slice(-MOST_LINES);
  const log = await seenLogOf(
    lines.map((text) => ({ text, wall: 0 })),
    {},
  );
  return log !== undefined && (log.holds.length > 1 || log.isOfLeader);
};

export type Choice =
  /** The requests to Redis have shown the holds, and with them the lock and its lease. */
  | { readonly traits: LockTraits }
  /** `isReadable`: the servers may show all that the usual stories need. */
  | { readonly service: ServiceTraits; readonly isReadable: boolean };

const logOf = ({ sample, usualHold, repeatsEntry }: SeenLog, isLeader: boolean): ServiceLog => ({
  sample,
  prefix: '',
  suffix: '',
  ...(isLeader
    ? { leader: repeatsEntry ? 'repeating' : 'silent' }
    : { usualHold: Math.ceil(usualHold) }),
});

/** On other servers than Redis, a service that works only on request can be steered by its load. */
const chooseLog = (
  { on, contract }: ServiceContext,
  seen: SeenLog,
  { loadedAt, linesBeforeLoad, isLeader }: Sighting,
): Choice => {
  const hasOwnWork = loadedAt === undefined || seen.firstLine < linesBeforeLoad;
  const hasOneKey = new Set(seen.holds).size === 1;
  return {
    service: { hasOwnWork, log: logOf(seen, isLeader) },
    isReadable:
      !hasOwnWork &&
      hasOneKey &&
      seen.hasTimes &&
      can(on, 'protocol') &&
      !can(on, 'redis') &&
      !contract?.oncePer,
  };
};

/**
 * Whether one copy takes the key and another releases it, as a sender and a worker do. Only two
 * copies can show that.
 */
const isHandedOn = async (
  { bed }: ServiceContext,
  { pattern, uses }: KeyFamily,
): Promise<boolean> => {
  if (!uses.every(changesConnection)) return false;
  await bed.startCopy(SECOND_COPY);
  const usesSince = (since: number) =>
    kindWith(pattern, keyUsesIn(bed.events, pattern)).uses.filter(({ from }) => from > since);
  const joined = await bed.next(
    'a second copy',
    (event) => event.type === 'request' && event.by !== FIRST_COPY,
    NEXT_HOLD_LIMIT,
  );
  const since = joined?.at ?? bed.now;
  for (
    let waited = 0;
    waited < HANDOVER_LIMIT && usesSince(since).length < HANDOVER_HOLDS;
    waited += 500
  ) {
    if (usesSince(since).some(isHandedOver)) break;
    await bed.rest(500, 'a second copy to release the lock');
  }
  return usesSince(since).some(isHandedOver);
};

/**
 * Undefined if the lock's requests cannot steer the service or witness its holds, and its log can.
 * @throws UsageError if nothing can
 */
const observeOnRedis = async (
  context: ServiceContext,
  kind: KeyFamily,
  sighting: Sighting,
): Promise<LockTraits | undefined> => {
  const { name, options, contract, say } = context;
  const traits = serviceOnRedis(kind, sighting);
  const { log, busiestKey } = traits.service ?? {};
  const hasLog =
    sighting.log !== undefined && sighting.log.flaw === undefined && sighting.log.holds.length > 0;
  if (hasLog && (log ? busiestKey === undefined : options.enter !== undefined)) return undefined;
  const rivals = log || options.key !== undefined ? [] : rivalKindsOf(kind, sighting.uses);
  if (rivals.length > 0) throw whichLock(name, [kind, ...rivals]);
  const handedOn = `takes ${kind.pattern} in one copy and releases it in another, so its requests do not show who is at work`;
  const reason =
    whyNoWitness(kind, traits) ?? ((await isHandedOn(context, kind)) ? handedOn : undefined);
  if (reason !== undefined && hasLog) return undefined;
  if (reason !== undefined) throw needsWitness(name, reason);
  for (const line of locksInWords(name, kind, traits, sighting)) say(line);
  return { ...traits, ...(contract && { contract }) };
};

/** @throws UsageError if it shows no hold that can be judged */
export const chooseWitness = async (context: ServiceContext): Promise<Choice> => {
  const { bed, name, on, options } = context;
  if (options.key !== undefined && !can(on, 'redis')) {
    throw new UsageError('--key names keys on Redis', {
      hint: 'Leave it out: on other servers, the work names the lock.',
    });
  }
  const sighting = await watchService(context);
  const { first, loadedAt, kind, log, isLeader } = sighting;
  if (first) {
    const hasOwnWork = loadedAt === undefined || first.at < loadedAt;
    if (processOf(first.writer) !== FIRST_COPY) {
      throw wrongName(name, processOf(first.writer), FIRST_COPY);
    }
    return {
      service: { hasOwnWork, ...(bed.hasCalls && { callsWork: true }) },
      isReadable: !bed.hasCalls && on !== 'other',
    };
  }
  const traits = kind && !isLeader ? await observeOnRedis(context, kind, sighting) : undefined;
  if (traits) return { traits };
  if (!log) throw new Error('the service has shown no hold');
  return chooseLog(context, log, sighting);
};
