/**
 * Runs the preflight of a custom lock, and works out how many servers to test it on.
 *
 * A Redlock may use fewer independent servers than it is given, such as three of five. It is then
 * tested on only those. Otherwise faults would hit servers that do not matter to it, and a majority
 * of all servers would not be a majority of its own.
 */

import type { CustomLock, Source } from '../../../model/custom-lock.ts';
import { sourceInWords } from '../../../model/custom-lock.ts';
import { InfrastructureError, UsageError } from '../../../model/errors.ts';
import { list } from '../../../model/phrases.ts';
import type { TopologyKind } from '../../../model/topology.ts';
import { measureUnseenLock } from './measure-lease.ts';
import type { ObservedLock } from './observe-lock.ts';
import type { LockPreflightOptions, UnseenLock } from './outcome.ts';
import type { ServersInUse } from './preflight-bed.ts';

/** Runs one preflight of the program or module, on fresh servers. */
type Observe = (options: LockPreflightOptions) => Promise<ObservedLock | UnseenLock>;

/** Repeats a preflight that has seen the lock on its servers. */
const observeAgain = async (
  observe: Observe,
  options: LockPreflightOptions,
): Promise<ObservedLock> => {
  const outcome = await observe(options);
  if (outcome.kind === 'unseen') throw new Error('only the first preflight could see the lock');
  return outcome;
};

const majorityOf = (servers: number): number => Math.floor(servers / 2) + 1;

/** Whether the used servers are the first ones of the list, such as redis-1 to redis-3 of five. */
const usesFirstServers = ({ all, used }: ServersInUse): boolean =>
  used.every((node, index) => node === all[index]);

const usesSameServers = (a: ServersInUse, b: ServersInUse): boolean =>
  a.used.join() === b.used.join();

const HINT =
  'REDIS_URLS has the addresses: use all of them, or the first three. A lock on one Redis is for --on single.';

const unusedServersError = (name: string, { all, used }: ServersInUse, detail = ''): UsageError =>
  new UsageError(
    `${name} keeps its key only on ${list(used)}, out of ${all.length} independent Redis servers${detail}`,
    { hint: HINT },
  );

/** @throws UsageError naming a mistake in the lock, InfrastructureError if the lock does not run */
export const observeOnUsedServers = async (
  source: Source,
  on: TopologyKind,
  options: LockPreflightOptions,
  observe: Observe,
): Promise<CustomLock> => {
  const observed = await observe(options);
  if (observed.kind === 'unseen') return measureUnseenLock(source, on, options);
  const { customLock, servers } = observed;
  const { all, used } = servers;
  if (on !== 'independent' || used.length === 0 || used.length === all.length) return customLock;
  const name = sourceInWords(source);
  if (used.length < majorityOf(all.length)) {
    throw unusedServersError(name, servers, ', and that is no majority');
  }
  if (!usesFirstServers(servers)) {
    // The test can start fewer servers only by leaving out the last ones, which does not help this
    // lock. A second preflight shows whether it always picks the same servers. If so, it is
    // refused. Otherwise it just uses whichever answer first, and is tested on all.
    if (usesSameServers(servers, (await observeAgain(observe, options)).servers)) {
      throw unusedServersError(name, servers);
    }
    return customLock;
  }
  const withFewer = await observeOnFewerServers(observe, options, name, servers);
  // If the lock again leaves some servers unused, it just stops asking as soon as it has a
  // majority. It is then tested on all.
  if (withFewer.servers.used.length < used.length) return customLock;
  // `confinedOn` is set if the runs will use the user's own servers, whose number the test does not
  // choose.
  if (options.confinedOn !== undefined) {
    throw new UsageError(
      `${name} uses ${used.length} of the ${all.length} servers that --own-redis names`,
      { hint: 'Name only those.' },
    );
  }
  options.say(
    `${name} uses ${used.length} of ${all.length} independent Redis: it is tested on ${used.length}.`,
  );
  return {
    ...withFewer.customLock,
    traits: { ...withFewer.customLock.traits, servers: used.length },
  };
};

/** @throws UsageError if the lock does not run on that many servers */
const observeOnFewerServers = async (
  observe: Observe,
  options: LockPreflightOptions,
  name: string,
  servers: ServersInUse,
): Promise<ObservedLock> => {
  const count = servers.used.length;
  try {
    return await observeAgain(observe, { ...options, servers: count });
  } catch (cause) {
    options.signal.throwIfAborted();
    if (cause instanceof UsageError || cause instanceof InfrastructureError) {
      throw unusedServersError(name, servers, `, and with ${count} it fails: ${cause.message}`);
    }
    throw cause;
  }
};
