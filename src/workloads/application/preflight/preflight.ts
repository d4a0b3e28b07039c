/**
 * The preflight of every program that takes locks for its own work:
 * 1. One copy works until a witness shows its holds.
 * 2. Where the servers can show its lock and its lease, they are read there. The program then gets
 *    the usual stories.
 * 3. Otherwise experiments on two copies find them, and it gets the stories of an application.
 *
 * Work that is done only once needs a second test bed, and so does a blocked takeover. A refusal
 * keeps the output of the copies.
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
interface Earlier {
  readonly writesEvents?: boolean;
  /** The witness of work that was done for good. */
  readonly done?: ServiceTraits;
  readonly kill?: Results['kill'];
}

const NO_ORDERS = { key: '', extends: false, sameValue: false, fenced: false } as const;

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

const factsOf = (
  results: Results,
  { bed, askedTtl, contract }: ServiceContext,
  work: Partial<ApplicationTraits> = {},
): LockFacts => {
  const { application, ...lease } = conclude(results);
  return {
    word: bed.events.find((event) => event.type === 'enter')?.key ?? '',
    askedTtl,
    ...lease,
    ...(results.seen && { foundLock: results.seen.lock }),
    ...(contract && { contract }),
    service: { ...results.service, application: { ...application, ...work } },
  };
};

/** @throws WorkIsDone, TakeoverIsBlocked, NoMoreWork */
const byExperiments = async (experiment: Experiment): Promise<LockFacts> => {
  const { name, contract, service, worksOnce, earlierKill, askedTtl, say } = experiment;
  if (contract?.permits || contract?.readWrite) throw needsClaims();
  if (!worksOnce && !earlierKill) say(`${name} is judged by its work: ${witnessInWords(service)}.`);
  const results = await new ApplicationExperiments(experiment).run();
  for (const line of measuredInWords(conclude(results), results, askedTtl)) say(line);
  const work = workTraitsOf(results, experiment);
  if (work.jobs && !work.jobs.promise && !worksOnce) {
    say(
      'No key recurs, so each counts as a job. Add --delivery to fail the test if one is lost or repeated. If its copies should compete for a key, use one that recurs.',
    );
  }
  return factsOf(results, experiment, work);
};

/** `firstWitness`: it has been open since the first copy started. */
const findFacts = async (
  context: ServiceContext & Pick<Experiment, 'onForecast'>,
  firstWitness: ServiceWitness,
  { done, kill }: Earlier,
): Promise<LockFacts> => {
  const { bed, name, options, say } = context;
  const choice: Choice = done ? { service: done, isReadable: false } : await chooseWitness(context);
  const countsJobs = options.delivery !== undefined || options.load?.includes(JOB);
  if ('traits' in choice && countsJobs) {
    throw needsWitness(name, 'shows its locks, but not which jobs it finishes');
  }
  if ('traits' in choice) return choice.traits;
  const { service, isReadable } = choice;
  using logWitness = service.log && !done ? await openWitnessOn(bed, service, options) : undefined;
  const witness = logWitness ?? firstWitness;
  using scout = new RowScout(bed, witness);
  const facts =
    isReadable && !countsJobs && (await readLock(context, scout, logWitness ? bed.now : 0));
  if (!facts) {
    return await byExperiments({
      ...context,
      service,
      witness,
      scout,
      worksOnce: done !== undefined,
      earlierKill: kill,
    });
  }
  if (!logWitness) return facts;
  say(
    `${name} logs its holds of ${facts.word}, which take about ${facts.jobDuration} ms. Its log shows who holds the lock.`,
  );
  return { ...facts, service: { ...service, busiestKey: facts.word } };
};

const observe = async (
  program: Program,
  on: TopologyKind,
  options: PreflightOptions,
  earlier: Earlier,
): Promise<ObservedService> => {
  const { service: serviceOptions = {}, command } = program;
  const { done, writesEvents = false } = earlier;
  const source = { ...program, service: serviceOptions };
  const { contract, environment, say, signal, deployment, ttl: askedTtl = PREFLIGHT_TTL } = options;
  const name = shortLockName(sourceInWords(source));
  await using bed = await PreflightBed.open(options);
  const { usersServers } = deployment;
  const links = on === 'other' && {
    serverNames: serverNamesOf(usersServers),
    ...(sharesLinks(usersServers) && { sharesLinks: true as const }),
  };
  const lockWith = (facts: LockFacts): CustomLock => ({
    source: facts.service ? source : program,
    on,
    traits: { ...NO_ORDERS, ...facts, ...links },
  });
  let witness: ServiceWitness | undefined;
  try {
    // The witness must be there before the first call.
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
    const checkLinks = async (warn: typeof say): Promise<void> => {
      await checkLinksAreUsed(bed, name, warn);
      checkBytesWereSent(bed, name, options);
    };
    const onForecast = async (results: Results): Promise<void> => {
      if (!options.onForecast) return;
      try {
        // More copies must not reach a server of the user.
        await checkLinks(() => {});
        options.onForecast(lockWith(factsOf(results, context, workTraitsOf(results, context))));
      } catch (error) {
        // Only the final results can refuse the program.
        if (!(error instanceof RedlockChaosError)) throw error;
      }
    };
    const facts = await findFacts({ ...context, onForecast }, witness, earlier).catch(
      async (error: unknown) => {
        if (!(error instanceof NoMoreWork)) throw error;
        const result = await judgeStoppedWork(
          bed,
          lockWith(factsOf(error.results, context)),
          options,
        );
        throw result ? new StoppedWorkError(result) : noWorkLeft(name);
      },
    );
    await checkLinks(say);
    return { customLock: lockWith(facts), servers: await bed.servers.serversInUse(undefined) };
  } catch (error) {
    if (
      error instanceof RedlockChaosError &&
      !(error instanceof StoppedWorkError) &&
      !signal.aborted
    ) {
      say(`Your program's output is in ${bed.keepLogs()}.`);
    }
    throw error;
  } finally {
    witness?.[Symbol.dispose]();
  }
};

/**
 * @throws UsageError if the service shows no hold that can be judged, InfrastructureError if it
 *   does not run, StoppedWorkError
 */
export const preflightOfApplication = (
  source: Program,
  on: TopologyKind,
  options: PreflightOptions,
  earlier: Earlier = {},
): Promise<ObservedService> =>
  observe(source, on, options, earlier).catch((error: unknown) => {
    if (error instanceof TakeoverIsBlocked) {
      return preflightOfApplication(source, on, options, { ...earlier, kill: error.kill });
    }
    if (!(error instanceof WorkIsDone)) throw error;
    options.say(
      'Its work is done only once, so its copies start together, and again when they end.',
    );
    return observe(source, on, options, { done: error.service });
  });
