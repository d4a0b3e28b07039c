/**
 * The steps of an application's preflight:
 *
 * 1. One instance works until a witness shows its holds.
 * 2. If the servers show its lock and its lease, they are read there. The program then gets the
 *    usual stories, adapted to it.
 * 3. Otherwise experiments on two instances measure them, and it gets the stories for applications.
 * 4. The experiments go on with fresh servers if the work is done only once, or if a killed holder
 *    has left a lock that blocks them.
 */

import { JOB } from '../../../model/delivery.ts';
import { hasPlaceholder } from '../../../model/placeholder.ts';
import type { ServiceTraits } from '../../../model/service.ts';
import { chooseWitness } from './choose-witness.ts';
import { witnessInWords } from './conclusions.ts';
import {
  type DescribedApplication,
  describeFromExperiments,
  describeFromFacts,
  forecast,
} from './describe-application.ts';
import type { LockFacts } from './describe-lock.ts';
import { ApplicationExperiments, type BlockedTakeover, type OneTimeWork } from './experiments.ts';
import { readLock } from './read-lock.ts';
import { RowScout } from './row-scout.ts';
import { needsClaims, needsWitness } from './service-refusals.ts';
import {
  ONE_INSTANCE,
  onFreshServers,
  openWitnessOn,
  type PreflightSession,
  type PreflightSubject,
} from './session.ts';
import { watchService } from './watch-service.ts';

/**
 * @throws UsageError if the application shows no hold that can be judged, InfrastructureError if it
 * does not run, StoppedWorkError if it stops working without a fault
 */
export const preflightOfApplication = async (
  subject: PreflightSubject,
): Promise<DescribedApplication> => {
  const outcome = await onFreshServers(subject, ONE_INSTANCE, examineApplication);
  switch (outcome.kind) {
    case 'described':
      return outcome;
    case 'one-time-work':
      return measureOneTimeWork(subject, outcome);
    case 'blocked-takeover':
      return measureLongWork(subject, outcome);
  }
};

const examineApplication = async (
  session: PreflightSession,
): Promise<DescribedApplication | OneTimeWork | BlockedTakeover> => {
  const { bed, name, options, contract, say } = session;
  // Jobs are counted only for a measured application, so this rules out reading the lock.
  const mustCountJobs = options.delivery !== undefined || hasPlaceholder(options.load, JOB);

  const choice = await chooseWitness(session);
  if ('lockSeenInQueries' in choice) {
    if (mustCountJobs) throw needsWitness(name, 'shows its locks, but not which jobs it finishes');
    return describeFromFacts(session, choice.lockSeenInQueries);
  }

  const { service, mayServersShowLock } = choice;
  // The session began with the work address as its witness. A log needs a witness of its own.
  using logWitness = service.log && (await openWitnessOn(bed, service, options));
  const witness = logWitness ?? session.witness;
  using scout = new RowScout(bed, witness);
  if (mayServersShowLock && !mustCountJobs) {
    const facts = await readLockFromServers(session, service, scout);
    if (facts) return await describeFromFacts(session, facts);
  }

  // The experiments assume one holder at a time. A lock with several holders can only be read from
  // the servers, for which each holder must report what it claims.
  const hasSeveralHolders = contract?.permits || contract?.readWrite;
  if (hasSeveralHolders) throw needsClaims();
  say(`${name} is judged by its work: ${witnessInWords(service)}.`);
  const outcome = await experimentsIn(
    { ...session, witness },
    service,
    scout,
  ).measureRecurringWork();
  return outcome.kind === 'measured'
    ? await describeFromExperiments(session, outcome.results)
    : outcome;
};

const readLockFromServers = async (
  session: PreflightSession,
  service: ServiceTraits,
  scout: RowScout,
): Promise<LockFacts | undefined> => {
  const { bed, name, say } = session;
  // The witness of a log has only just been opened, so only the holds from now on are used.
  const witnessOpenedAt = service.log ? bed.now : 0;
  const facts = await readLock(session, scout, witnessOpenedAt);
  if (!facts || !service.log) return facts;
  const { word: loggedKey, jobDuration } = facts;
  say(
    `${name} logs its holds of ${loggedKey}, which take about ${jobDuration} ms. Its log shows who holds the lock.`,
  );
  return { ...facts, service: { ...service, busiestKey: loggedKey } };
};

const measureOneTimeWork = (
  subject: PreflightSubject,
  { service }: OneTimeWork,
): Promise<DescribedApplication> => {
  subject.settings.say(
    'Its work is done only once, so its instances start together, and again when they end.',
  );
  return onFreshServers(subject, { instances: 2, witnessedAs: service }, async (session) => {
    using scout = new RowScout(session.bed, session.witness);
    const results = await experimentsIn(session, service, scout).measureOneTimeWork();
    return await describeFromExperiments(session, results);
  });
};

const measureLongWork = (
  subject: PreflightSubject,
  { service, kill }: BlockedTakeover,
): Promise<DescribedApplication> =>
  onFreshServers(subject, ONE_INSTANCE, async (session) => {
    // The witness is known already. This only starts the work, and waits for its first hold.
    await watchService(session);
    using scout = new RowScout(session.bed, session.witness);
    const results = await experimentsIn(session, service, scout).measureLongWork(kill);
    return await describeFromExperiments(session, results);
  });

const experimentsIn = (
  session: PreflightSession,
  service: ServiceTraits,
  scout: RowScout,
): ApplicationExperiments =>
  new ApplicationExperiments({
    ...session,
    service,
    scout,
    measuresOnlyPace: session.settings.isForRecovery,
    onForecast: (results) => forecast(session, results),
  });
