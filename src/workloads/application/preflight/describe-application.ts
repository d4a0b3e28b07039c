/**
 * Turns what an application's preflight has found into the description that its runs start from.
 */

import type { ApplicationTraits } from '../../../model/application.ts';
import type { CustomLock } from '../../../model/custom-lock.ts';
import { RedlockChaosError } from '../../../model/errors.ts';
import { runsInContainers } from '../../../model/roles.ts';
import { serverNamesOf, sharesLinks } from '../../../testbed/users-servers.ts';
import { checkBytesWereSent, checkLinksAreUsed } from '../../lock/preflight/bypass-checks.ts';
import type { ServersInUse } from '../../lock/preflight/preflight-bed.ts';
import { conclude, type ExperimentResults, measuredInWords } from './conclusions.ts';
import type { LockFacts } from './describe-lock.ts';
import { noWorkLeft } from './service-refusals.ts';
import type { PreflightSession } from './session.ts';
import { judgeStoppedWork, StoppedWorkError } from './stopped-preflight.ts';
import { workTraitsOf } from './work-traits.ts';

export interface DescribedApplication {
  readonly kind: 'described';
  readonly customLock: CustomLock;
  readonly servers: ServersInUse;
}

/** Every custom lock must have these traits, but they mean nothing for an application. */
const UNUSED_TRAITS = { key: '', extends: false, sameValue: false, fenced: false } as const;

const customLockOf = (
  { program, options, on, settings }: PreflightSession,
  facts: LockFacts,
): CustomLock => {
  const { usersServers } = settings.deployment;
  // On `other` servers, the names and links come from the user's definition, not from a topology.
  const serverFacts = on === 'other' && {
    serverNames: serverNamesOf(usersServers),
    ...(sharesLinks(usersServers) && { sharesLinks: true as const }),
  };
  return {
    // The options of a service are passed on only if later runs need a witness. A program that
    // writes the events file, and whose lock was read, needs none.
    source: facts.service ? { ...program, service: options } : program,
    on,
    traits: { ...UNUSED_TRAITS, ...facts, ...serverFacts },
  };
};

const factsOf = (
  { bed, askedTtl, contract }: PreflightSession,
  results: ExperimentResults,
  workTraits: Partial<ApplicationTraits> = {},
): LockFacts => {
  const { application, ...lease } = conclude(results);
  const firstKey = bed.events.find((event) => event.type === 'enter')?.key ?? '';
  return {
    word: firstKey,
    askedTtl,
    ...lease,
    ...(results.seenLock && { foundLock: results.seenLock.lock }),
    ...(contract && { contract }),
    service: { ...results.service, application: { ...application, ...workTraits } },
  };
};

const checkUsesProxies = async ({ bed, name, say }: PreflightSession): Promise<void> => {
  await checkLinksAreUsed(bed, name, say);
  checkBytesWereSent(bed, name);
};

/**
 * Tells the user if the program ignores SIGTERM. For a measured application it also stores the
 * reason as `deafness`, so that the scenarios of a deploy are skipped.
 */
const withIgnoredSigterm = async (
  { bed: { contenders }, name, say }: PreflightSession,
  facts: LockFacts,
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

/** @throws UsageError if the application does not reach its servers through the test's proxies */
export const describeFromFacts = async (
  session: PreflightSession,
  facts: LockFacts,
): Promise<DescribedApplication> => {
  await checkUsesProxies(session);
  const servers = await session.bed.serversInUse();
  // `withIgnoredSigterm` may send the signal to find out, and so end an instance. That is why it
  // comes last.
  const allFacts = runsInContainers(session.program)
    ? await withIgnoredSigterm(session, facts)
    : facts;
  return { kind: 'described', customLock: customLockOf(session, allFacts), servers };
};

/**
 * @throws StoppedWorkError if the application has stopped although work was left, UsageError if it
 * has run out of work
 */
export const describeFromExperiments = async (
  session: PreflightSession,
  results: ExperimentResults,
): Promise<DescribedApplication> => {
  const { bed, name, settings, askedTtl, say } = session;
  if (results.hasStoppedWorking) {
    const run = await judgeStoppedWork(
      bed,
      customLockOf(session, factsOf(session, results)),
      settings,
    );
    throw run ? new StoppedWorkError(run) : noWorkLeft(name);
  }
  const workTraits = workTraitsOf(results, session);
  if (settings.isForRecovery)
    return describeFromFacts(session, factsOf(session, results, workTraits));
  for (const line of measuredInWords(conclude(results), results, askedTtl)) say(line);
  const areJobsInferred =
    workTraits.jobs && session.options.delivery === undefined && !results.worksOnce;
  if (areJobsInferred) {
    say(
      'No key recurs, so each counts as a job. Add --delivery to fail the test if one is lost or repeated. If its instances should compete for a key, use one that recurs.',
    );
  }
  return describeFromFacts(session, factsOf(session, results, workTraits));
};

/** Passes on the likely result during a long wait, so that runs can start early. */
export const forecast = async (
  session: PreflightSession,
  results: ExperimentResults,
): Promise<void> => {
  const { onForecast } = session.settings;
  if (!onForecast) return;
  try {
    // If the program bypasses the addresses that it was given, further instances might reach a real
    // server of the user. So no run may start before this check.
    await checkUsesProxies({ ...session, say: () => {} });
    onForecast(customLockOf(session, factsOf(session, results, workTraitsOf(results, session))));
  } catch (error) {
    // A failed forecast is dropped, since only the final results may refuse the program.
    if (!(error instanceof RedlockChaosError)) throw error;
  }
};
