/**
 * Finds the traits of a service. One copy works without faults until a witness has shown its holds. A service whose lock is found among its requests
 * gets the usual stories, and is steered through them if one key recurs. Any other is an application, and is judged by its work alone.
 */

import type { Contract } from '../../../model/contract.ts';
import type { LockTraits } from '../../../model/custom-lock.ts';
import { UsageError } from '../../../model/errors.ts';
import { duration } from '../../../model/phrases.ts';
import type { ServiceLog, ServiceTraits } from '../../../model/service.ts';
import type { Millis } from '../../../model/time.ts';
import { can } from '../../../model/topology.ts';
import { NoKeyError } from '../../preflight/observed-keys.ts';
import { FIRST_COPY, type PreflightBed, SECOND_COPY } from '../../preflight/preflight-bed.ts';
import type { ServiceWitness } from '../witness/witnesses.ts';
import { changesConnection, isHandedOver, keyUsesIn, kindWith, type LockKind, looksLikeLock } from './lock-discovery.ts';
import { ApplicationExperiments, measuredInWords } from './measure-application.ts';
import { observeJob } from './observe-job.ts';
import { type SeenLog, seenLogOf } from './seen-log.ts';
import { needsWitness, whichLock } from './service-refusals.ts';
import { locksInWords, rivalKindsOf, serviceOnRedis, whyNoWitness } from './service-traits.ts';
import { type ServiceContext, type Sighting, watchService } from './watch-service.ts';

const MOST_LINES = 5_000;
const NEXT_HOLD_LIMIT: Millis = 65_000;
/** If any copy may release a key, one of so many holds shows that. */
const [HANDOVER_HOLDS, HANDOVER_LIMIT] = [12, 15_000];

/** Whether a program has called the work address, has a leader, or has taken a lock twice without saying `try`. */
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

const checkContract = ({ permits, readWrite }: Contract = {}): void => {
  if (permits || readWrite)
    throw new UsageError('--permits and --read-write need to know how each holder entered, and its work does not show that', {
      hint: 'Let it write its holds to REDLOCK_CHAOS_EVENTS, with `permits` or `shared`.',
    });
};

/** @throws WorkIsDone */
export const observeApplication = async (
  { bed, name, contract, options, say, signal, askedTtl }: ServiceContext,
  { service, witness, worksOnce = false }: { service: ServiceTraits; witness: ServiceWitness; worksOnce?: boolean },
): Promise<LockTraits> => {
  checkContract(contract);
  const { log } = service;
  const shown = log?.leader ? 'its log shows its leader' : `its log shows holds of ${duration(log?.usualHold ?? 0)}`;
  if (!worksOnce)
    say(`${name} is judged by its work: ${log ? shown : service.callsWork ? 'it calls the work address' : 'it writes the events file'}.`);
  const experiment = { bed, witness, service, contract, pattern: options.key, worksOnce, askedTtl, signal };
  const measured = await new ApplicationExperiments(experiment).measure();
  for (const line of measuredInWords(measured, experiment)) say(line);
  const { application, seen, ...lease } = measured;
  const word = bed.events.find((event) => event.type === 'enter')?.key ?? '';
  const traits = { word, key: '', extends: false, sameValue: false, fenced: false, askedTtl };
  return {
    ...traits,
    ...lease,
    ...(seen && { foundLock: seen.lock }),
    ...(contract && { contract }),
    service: { ...service, application },
  };
};

const logOf = ({ sample, usualHold, repeatsEntry }: SeenLog, isLeader: boolean): ServiceLog => ({
  sample,
  prefix: '',
  suffix: '',
  ...(isLeader ? { leader: repeatsEntry ? 'repeating' : 'silent' } : { usualHold: Math.ceil(usualHold) }),
});

const unlessNoKey = (error: unknown): undefined => {
  if (!(error instanceof NoKeyError)) throw error;
};

/** On other servers than Redis, a service that works only on request can be steered by its load. Undefined if no server shows its lock. */
const observeSteered = async (context: ServiceContext, service: ServiceTraits): Promise<LockTraits | undefined> => {
  const { bed, name, on, say } = context;
  const since = bed.now;
  const enter = await bed.next('its next hold', ({ type, at }) => type === 'enter' && at > since, NEXT_HOLD_LIMIT);
  if (enter?.type !== 'enter') return undefined;
  const traits = await observeJob(bed, name, on, enter, context.contract).catch(unlessNoKey);
  if (!traits) return undefined;
  say(`${name} logs its holds of ${enter.key}, which take about ${traits.jobDuration} ms. Its log is the witness.`);
  return { ...traits, service: { ...service, busiestKey: enter.key } };
};

const observeByLog = async (context: ServiceContext, { log: seen, loadedAt, linesBeforeLoad, isLeader }: Sighting & { log: SeenLog }) => {
  const { bed, on, options, contract } = context;
  const hasOwnWork = loadedAt === undefined || seen.firstLine < linesBeforeLoad;
  const service: ServiceTraits = { hasOwnWork, log: logOf(seen, isLeader) };
  using witness = await bed.openWitness(service, options);
  const hasOneKey = seen.holds.length > 0 && new Set(seen.holds).size === 1;
  const maySteer = !hasOwnWork && hasOneKey && seen.hasTimes && can(on, 'protocol') && !can(on, 'redis') && !contract?.oncePer;
  return (maySteer ? await observeSteered(context, service) : undefined) ?? (await observeApplication(context, { service, witness }));
};

/** Whether one copy takes the key and another releases it, as a sender and a worker do. Only two copies can show that. */
const isHandedOn = async ({ bed }: ServiceContext, { pattern, uses }: LockKind): Promise<boolean> => {
  if (!uses.every(changesConnection)) return false;
  await bed.startCopy(SECOND_COPY);
  const usesSince = (since: number) => kindWith(pattern, keyUsesIn(bed.events, pattern)).uses.filter(({ from }) => from > since);
  const joined = await bed.next('a second copy', (event) => event.type === 'request' && event.by !== FIRST_COPY, NEXT_HOLD_LIMIT);
  const since = joined?.at ?? bed.now;
  for (let waited = 0; waited < HANDOVER_LIMIT && usesSince(since).length < HANDOVER_HOLDS; waited += 500) {
    if (usesSince(since).some(isHandedOver)) break;
    await bed.rest(500, 'a second copy to release the lock');
  }
  return usesSince(since).some(isHandedOver);
};

/** Undefined if the lock's requests cannot steer the service or witness its holds, and its log can. @throws UsageError if nothing can */
const observeOnRedis = async (context: ServiceContext, kind: LockKind, sighting: Sighting): Promise<LockTraits | undefined> => {
  const { name, options, contract, say } = context;
  const traits = serviceOnRedis(kind, sighting);
  const { log, busiestKey } = traits.service ?? {};
  const hasLog = sighting.log !== undefined && sighting.log.flaw === undefined && sighting.log.holds.length > 0;
  if (hasLog && (log ? busiestKey === undefined : options.enter !== undefined)) return undefined;
  const rivals = log || options.key !== undefined ? [] : rivalKindsOf(kind, sighting.uses);
  if (rivals.length > 0) throw whichLock(name, [kind, ...rivals]);
  const handedOn = `takes ${kind.pattern} in one copy and releases it in another, so its requests do not show who is at work`;
  const reason = whyNoWitness(kind, traits) ?? ((await isHandedOn(context, kind)) ? handedOn : undefined);
  if (reason !== undefined && hasLog) return undefined;
  if (reason !== undefined) throw needsWitness(name, reason);
  for (const line of locksInWords(name, kind, traits, sighting)) say(line);
  return { ...traits, ...(contract && { contract }) };
};

/** `workWitness`: it has recorded the calls to the work address since the copy started. @throws UsageError if the service shows no hold that can be judged */
export const observeService = async (context: ServiceContext, workWitness: ServiceWitness): Promise<LockTraits> => {
  const { bed, name, on, options } = context;
  if (options.key !== undefined && !can(on, 'redis'))
    throw new UsageError('--key names keys on Redis', { hint: 'Leave it out: on other servers, the work names the lock.' });
  const sighting = await watchService(context);
  const { first, loadedAt, kind, log, isLeader } = sighting;
  if (first) {
    const hasOwnWork = loadedAt === undefined || first.at < loadedAt;
    const job = bed.hasCalls || on === 'other' ? undefined : await observeJob(bed, name, on, first, context.contract).catch(unlessNoKey);
    return job ?? observeApplication(context, { service: { hasOwnWork, ...(bed.hasCalls && { callsWork: true }) }, witness: workWitness });
  }
  const traits = kind && !isLeader ? await observeOnRedis(context, kind, sighting) : undefined;
  if (traits) return traits;
  if (!log) throw new Error('the service has shown no hold');
  return observeByLog(context, { ...sighting, log });
};
