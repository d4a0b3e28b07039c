/**
 * The preflight of an application, which is any program that takes locks for its own work. A
 * preflight is a short run without faults, before the scenarios, that finds out how the lock
 * behaves.
 *
 * 1. One copy (instance) works until a witness shows its holds, the times in its critical section.
 *    The witness is its calls to WORK_URL, the events file that it writes, its log, or its
 *    requests.
 * 2. If the servers show its lock and its lease, they are read there. The program then gets the
 *    usual stories (the steps of each scenario), adapted to it.
 * 3. Otherwise experiments on two copies measure them, and it gets stories written for
 *    applications.
 *
 * The preflight starts again on fresh servers if the work turns out to be done only once, or if a
 * killed holder's lock blocks the others. If it refuses the program, it keeps the copies' output.
 */

import type { ApplicationTraits } from '../../../model/application.ts';
import {
  type CustomLock,
  PREFLIGHT_TTL,
  type Source,
  sourceInWords,
} from '../../../model/custom-lock.ts';
import { JOB } from '../../../model/delivery.ts';
import { RedlockChaosError } from '../../../model/errors.ts';
import { duration } from '../../../model/phrases.ts';
import { hasPlaceholder } from '../../../model/placeholder.ts';
import { runsInContainers } from '../../../model/roles.ts';
import type { ServiceOptions, ServiceTraits } from '../../../model/service.ts';
import type { TopologyKind } from '../../../model/topology.ts';
import { shortLockName } from '../../../report/text/lock-name.ts';
import { serverNamesOf, sharesLinks } from '../../../testbed/users-servers.ts';
import { checkBytesWereSent, checkLinksAreUsed } from '../../lock/preflight/bypass-checks.ts';
import {
  FIRST_COPY,
  PreflightBed,
  type PreflightOptions,
  SECOND_COPY,
} from '../../lock/preflight/preflight-bed.ts';
import type { ServersInUse } from '../../lock/preflight/server-inspector.ts';
import { openWitness, type ServiceWitness } from '../witness/witnesses.ts';
import { type Choice, chooseWitness } from './choose-witness.ts';
import { conclude, measuredInWords, type Results } from './conclusions.ts';
import {
  ApplicationExperiments,
  type Experiment,
  NoMoreWork,
  TakeoverIsBlocked,
  WorkIsDone,
} from './experiments.ts';
import { type LockFacts, readLock } from './read-lock.ts';
import { RowScout } from './row-scout.ts';
import { needsClaims, needsWitness, noWorkLeft } from './service-refusals.ts';
import { judgeStoppedWork, StoppedWorkError } from './stopped-preflight.ts';
import type { ServiceContext } from './watch-service.ts';
import { workTraitsOf } from './work-traits.ts';

type Program = Extract<Source, { readonly kind: 'program' }>;

interface ObservedService {
  readonly customLock: CustomLock;
  readonly servers: ServersInUse;
}

/** What an earlier start of the program has shown. */
interface EarlierFindings {
  /** It reports its holds in the events file. */
  readonly writesEvents?: boolean;
  /**
   * Is set if the work is done only once on the same servers. It says which witness showed that
   * work.
   */
  readonly done?: ServiceTraits;
  /** The result of killing a holder, if that experiment need not be repeated. */
  readonly kill?: Results['kill'];
}

/** Every custom lock must have these traits, but they mean nothing for an application. */
const UNUSED_TRAITS = { key: '', extends: false, sameValue: false, fenced: false } as const;

/** Starts writing the holds of both copies into the history of the preflight. */
const openWitnessOn = (
  bed: PreflightBed,
  service: ServiceTraits,
  options: ServiceOptions,
): Promise<ServiceWitness> =>
  openWitness({
    service,
    options,
    history: bed.history,
    copies: [FIRST_COPY, SECOND_COPY],
    addresses: bed.work,
    logs: bed.logs,
    quorum: 1,
  });

const witnessInWords = ({ log, callsWork }: ServiceTraits): string => {
  if (log) {
    return log.leader
      ? 'its log shows its leader'
      : `its log shows holds of ${duration(log.usualHold ?? 0)}`;
  }
  return callsWork ? 'it calls $WORK_URL' : 'it writes to $REDLOCK_CHAOS_EVENTS';
};

const factsFromExperiments = (
  results: Results,
  { bed, askedTtl, contract }: ServiceContext,
  work: Partial<ApplicationTraits> = {},
): LockFacts => {
  const { application, ...lease } = conclude(results);
  return {
    // The program's own name for its lock is the key of its first hold.
    word: bed.events.find((event) => event.type === 'enter')?.key ?? '',
    askedTtl,
    ...lease,
    ...(results.seen && { foundLock: results.seen.lock }),
    ...(contract && { contract }),
    service: { ...results.service, application: { ...application, ...work } },
  };
};

/** @throws WorkIsDone, TakeoverIsBlocked, NoMoreWork */
const measureByExperiments = async (experiment: Experiment): Promise<LockFacts> => {
  const { name, contract, service, worksOnce, earlierKill, askedTtl, say } = experiment;
  // The experiments assume a lock with one holder, which a semaphore or a read-write lock is not.
  if (contract?.permits || contract?.readWrite) throw needsClaims();
  const isFirstAttempt = !worksOnce && !earlierKill;
  if (isFirstAttempt) say(`${name} is judged by its work: ${witnessInWords(service)}.`);
  const results = await new ApplicationExperiments(experiment).run();
  for (const line of measuredInWords(conclude(results), results, askedTtl)) say(line);
  const work = workTraitsOf(results, experiment);
  // `promise` is the value of `--delivery`, such as at-least-once.
  if (work.jobs && !work.jobs.promise && !worksOnce) {
    say(
      'No key recurs, so each counts as a job. Add --delivery to fail the test if one is lost or repeated. If its instances should compete for a key, use one that recurs.',
    );
  }
  return factsFromExperiments(results, experiment, work);
};

/**
 * Chooses the witness, and then reads the lock from the servers or measures it.
 * @param firstWitness the witness of the work address, which has been open since the first copy
 *   started
 */
const findFacts = async (
  context: ServiceContext & Pick<Experiment, 'onForecast'>,
  firstWitness: ServiceWitness,
  { done: oneTimeWork, kill }: EarlierFindings,
): Promise<LockFacts> => {
  const { bed, name, options, say } = context;
  const choice: Choice = oneTimeWork
    ? { service: oneTimeWork, isReadable: false }
    : await chooseWitness(context);
  // The user wants lost or repeated jobs reported. Only the experiments prepare for that.
  const countsJobs = options.delivery !== undefined || hasPlaceholder(options.load, JOB);
  // A choice with `traits` comes from the requests to Redis, which have shown the lock completely.
  if ('traits' in choice && countsJobs) {
    throw needsWitness(name, 'shows its locks, but not which jobs it finishes');
  }
  if ('traits' in choice) return choice.traits;
  const { service, isReadable } = choice;
  // For work that is done only once, `firstWitness` is the right witness already.
  using logWitness =
    service.log && !oneTimeWork ? await openWitnessOn(bed, service, options) : undefined;
  const witness = logWitness ?? firstWitness;
  // On PostgreSQL, the scout finds the rows that may be the lock, and has their changes recorded.
  using scout = new RowScout(bed, witness);
  // The witness of a log has only just been opened, so its holds count from now on.
  const facts =
    isReadable && !countsJobs && (await readLock(context, scout, logWitness ? bed.now : 0));
  if (!facts) {
    return await measureByExperiments({
      ...context,
      service,
      witness,
      scout,
      worksOnce: oneTimeWork !== undefined,
      earlierKill: kill,
    });
  }
  if (!logWitness) return facts;
  say(
    `${name} logs its holds of ${facts.word}, which take about ${facts.jobDuration} ms. Its log shows who holds the lock.`,
  );
  // `word` is the key of its holds, and as `busiestKey` it becomes the key that scenarios are
  // about.
  return { ...facts, service: { ...service, busiestKey: facts.word } };
};

/** Notes whether its container ignores SIGTERM. That may end an instance, so it comes last. */
const withDeafness = async (
  facts: LockFacts,
  {
    bed: { contenders },
    name,
    say,
  }: Pick<PreflightOptions, 'say'> & { bed: PreflightBed; name: string },
): Promise<LockFacts> => {
  const firstProcess = await contenders.firstProcessOf(contenders.alive.at(-1) ?? '');
  const reason = await firstProcess?.whyDeaf({ mayEnd: true });
  if (!firstProcess || reason === undefined) return facts;
  say(`${name} ignores SIGTERM, because ${reason}. ${firstProcess.remedy}`);
  const { service } = facts;
  if (!service?.application) return facts;
  return {
    ...facts,
    service: { ...service, application: { ...service.application, deafness: reason } },
  };
};

/**
 * One attempt at the preflight, on servers of its own.
 * @param on the kind of servers, such as `sentinel`. `other` stands for the user's own, of any
 *   kind.
 */
const observe = async (
  program: Program,
  on: TopologyKind,
  options: PreflightOptions,
  earlier: EarlierFindings,
): Promise<ObservedService> => {
  const { service: serviceOptions = {}, command } = program;
  const { done, writesEvents = false } = earlier;
  const source = { ...program, service: serviceOptions };
  const { contract, environment, say, signal, deployment, ttl: askedTtl = PREFLIGHT_TTL } = options;
  const name = shortLockName(sourceInWords(source));
  // The bed runs the servers and the copies, and collects their events.
  await using bed = await PreflightBed.open(options);
  const { usersServers } = deployment;
  const serverFacts = on === 'other' && {
    serverNames: serverNamesOf(usersServers),
    ...(sharesLinks(usersServers) && { sharesLinks: true as const }),
  };
  const lockWith = (facts: LockFacts): CustomLock => ({
    // A program that reports its holds and whose lock was read has no `service`, and stays as
    // named.
    source: facts.service ? source : program,
    on,
    traits: { ...UNUSED_TRAITS, ...facts, ...serverFacts },
  });
  let witness: ServiceWitness | undefined;
  try {
    // The callback runs before the first copy starts, so that the witness misses no call. The times
    // for `hold`, `think` and `retry` are 0, so that the test adds no delay of its own.
    await bed.prepare(
      source,
      on,
      { contenders: done ? 2 : 1, ttl: askedTtl, hold: [0, 0], think: [0, 0], retry: [0, 0] },
      async () => {
        witness = await openWitnessOn(
          bed,
          done ?? { hasOwnWork: true, callsWork: true },
          serviceOptions,
        );
      },
    );
    if (!witness) throw new Error('the test bed has no witness');
    const context = {
      bed,
      name,
      on,
      options: serviceOptions,
      contract,
      texts: [...command, ...Object.values(environment)],
      writesEvents,
      askedTtl,
      say,
      signal,
    };
    // Both checks throw if the program does not reach its servers through the test's proxies.
    const checkLinks = async (warn: typeof say): Promise<void> => {
      await checkLinksAreUsed(bed, name, warn);
      checkBytesWereSent(bed, name, options);
    };
    // Passes on the likely result during the last long wait, so that runs can start early.
    const onForecast = async (results: Results): Promise<void> => {
      if (!options.onForecast) return;
      try {
        // If the program bypasses the addresses that it was given, further copies might reach a
        // real server of the user. So no run may start before this check.
        await checkLinks(() => {});
        options.onForecast(
          lockWith(factsFromExperiments(results, context, workTraitsOf(results, context))),
        );
      } catch (error) {
        // Only the final results can refuse the program.
        if (!(error instanceof RedlockChaosError)) throw error;
      }
    };
    const facts = await findFacts({ ...context, onForecast }, witness, earlier).catch(
      async (error: unknown) => {
        if (!(error instanceof NoMoreWork)) throw error;
        // Work that stops without a fault is either a bug in the lock, or has simply run out.
        const result = await judgeStoppedWork(
          bed,
          lockWith(factsFromExperiments(error.results, context)),
          options,
        );
        throw result ? new StoppedWorkError(result) : noWorkLeft(name);
      },
    );
    await checkLinks(say);
    // With `undefined` for the key, a server counts as used if it has had any key.
    const servers = await bed.servers.serversInUse(undefined);
    const allFacts = runsInContainers(source) ? await withDeafness(facts, context) : facts;
    return { customLock: lockWith(allFacts), servers };
  } catch (error) {
    const isRefusal = error instanceof RedlockChaosError && !(error instanceof StoppedWorkError);
    if (isRefusal && !signal.aborted) say(`Your program's output is in ${bed.keepLogs()}.`);
    throw bed.withTlsCause(error);
  } finally {
    witness?.[Symbol.dispose]();
  }
};

/**
 * Runs the preflight, and repeats it on fresh servers if the experiments ask for that.
 * @throws UsageError if the service shows no hold that can be judged, InfrastructureError if it
 *   does not run, StoppedWorkError
 */
export const preflightOfApplication = (
  source: Program,
  on: TopologyKind,
  options: PreflightOptions,
  earlier: EarlierFindings = {},
): Promise<ObservedService> =>
  observe(source, on, options, earlier).catch((error: unknown) => {
    if (error instanceof TakeoverIsBlocked) {
      return preflightOfApplication(source, on, options, { ...earlier, kill: error.kill });
    }
    if (!(error instanceof WorkIsDone)) throw error;
    options.say(
      'Its work is done only once, so its instances start together, and again when they end.',
    );
    return observe(source, on, options, { done: error.service });
  });
