/**
 * Chooses the preflight for the user's program or module.
 *
 * A program is first tried as a lock that takes orders: it waits for a line on standard input
 * before each acquire and each release. That attempt may find that the program is an application,
 * which takes locks whenever its own work needs them. This file then hands over to the
 * application's preflight, so that the lock's preflight need not know about it.
 */

import { type CustomLock, type Source, sourceInWords } from '../model/custom-lock.ts';
import { UsageError } from '../model/errors.ts';
import type { TopologyKind } from '../model/topology.ts';
import { CommandSupport } from '../servers/kinds/redis/command-support.ts';
import { makeFirstRun } from '../testbed/first-run.ts';
import { actsAsApplication } from './application/preflight/choose-witness.ts';
import { preflightOfApplication } from './application/preflight/preflight.ts';
import { AbandonedAttemptError } from './lock/preflight/first-instance.ts';
import { measureOpaqueLock } from './lock/preflight/measure-lease.ts';
import { type Observation, type ObservedLock, observeLock } from './lock/preflight/observe-lock.ts';
import { observeOnUsedServers } from './lock/preflight/on-used-servers.ts';
import {
  APPLICATION,
  type ApplicationFound,
  type LockPreflightOptions,
} from './lock/preflight/outcome.ts';
import type { PreflightOptions } from './lock/preflight/preflight-bed.ts';

/**
 * The preflight on servers whose protocol the test understands, such as Redis or PostgreSQL.
 * @throws UsageError naming a mistake in the lock, InfrastructureError if the lock does not run
 */
export const preflightOnKnownServers = (
  source: Source,
  on: TopologyKind,
  options: PreflightOptions,
): Promise<CustomLock> => {
  // Other runs may be under way, and their refusals do not explain a failure of this one.
  const commandSupport = new CommandSupport();
  const { onForecast } = options;
  return makeFirstRun({ ...options, commandSupport }, async (settings) => {
    const { waitsForDisk } = settings;
    const completed = (lock: CustomLock): CustomLock => ({
      ...lock,
      traits: {
        ...lock.traits,
        ...(waitsForDisk && { waitsForDisk }),
        ...(commandSupport.mayEvictKeys && { mayBeEvicted: true }),
      },
    });
    return completed(
      await observeOnKnownServers(source, on, {
        ...options,
        ...settings,
        commandSupport,
        onForecast: onForecast && ((lock) => onForecast(completed(lock))),
      }),
    );
  });
};

const observeOnKnownServers = (
  source: Source,
  on: TopologyKind,
  options: PreflightOptions,
): Promise<CustomLock> =>
  // The preflight is repeated on fewer servers if the lock uses only some of the servers that it is
  // given.
  observeOnUsedServers(source, on, detectingApplications(options), async (attemptOptions) => {
    const outcome = isStatedApplication(source)
      ? APPLICATION
      : await observePatiently(source, on, attemptOptions);
    return outcome.kind === 'application'
      ? observeApplication(source, on, attemptOptions, outcome)
      : outcome;
  });

const MOST_STARTS = 3;

/**
 * A first query is often slow, and a lock with a short timeout may hang after it. The test can
 * prove that bug by delaying a reply on purpose, but only once it has seen the lock work.
 */
const observePatiently = async (
  source: Source,
  on: TopologyKind,
  options: LockPreflightOptions,
): Promise<Observation> => {
  for (let start = 1; ; start += 1) {
    try {
      return await observeLock(source, on, options);
    } catch (error) {
      if (!(error instanceof AbandonedAttemptError) || start === MOST_STARTS) throw error;
      options.say(
        `${error.message}. A reply may have been too slow for it, so it is started again.`,
      );
    }
  }
};

/**
 * The preflight on servers that the user names, and whose protocol the test does not understand.
 * The lock cannot be read there, so it is measured by its behaviour.
 * @throws UsageError naming a mistake in the lock, InfrastructureError if the lock does not run
 */
export const preflightOnOpaqueServers = async (
  source: Source,
  options: PreflightOptions,
): Promise<CustomLock> => {
  const outcome = isStatedApplication(source)
    ? APPLICATION
    : await measureOpaqueLock(source, detectingApplications(options));
  if (outcome.kind === 'measured') return { source, on: 'other', traits: outcome.traits };
  const { customLock } = await observeApplication(source, 'other', options, outcome);
  return customLock;
};

/** Gives the lock's preflight the check for an application, which it may not import. */
const detectingApplications = (options: PreflightOptions): LockPreflightOptions => ({
  ...options,
  actsAsApplication,
});

/** Whether the command line says so. The program is then not tried as a lock. */
const isStatedApplication = (source: Source): boolean =>
  source.kind === 'program' && source.service !== undefined;

const observeApplication = async (
  source: Source,
  on: TopologyKind,
  options: PreflightOptions,
  { writesEvents }: ApplicationFound,
): Promise<ObservedLock> => {
  const name = sourceInWords(source);
  if (source.kind !== 'program') throw new Error(`the module ${name} acts as an application`);
  // On the user's running Redis servers, only the key in LOCK_KEY may be touched.
  const usesExternalServers = options.confinedOn !== undefined;
  if (usesExternalServers) throw ownWorkOnExternalServers(name);
  const observed = await preflightOfApplication({
    program: source,
    on,
    settings: options,
    writesEvents,
  });
  return { ...observed, kind: 'observed' };
};

const ownWorkOnExternalServers = (name: string): UsageError =>
  new UsageError(
    `${name} is an application that may write any key, so the test does not run it on servers that are already running`,
  );
