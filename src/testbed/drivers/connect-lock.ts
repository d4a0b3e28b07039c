/**
 * Connects a contender to a custom lock that acquires and releases when the test tells it to. It
 * starts the lock's driver, and opens the lookups that read the lock's key from the servers.
 *
 * `traits` are undefined during the preflight.
 */

import { hasOneHolder, MUTEX } from '../../model/contract.ts';
import { type CustomLockAssignment, leaseToRequest } from '../../model/custom-lock.ts';
import { hasLease } from '../../model/lease.ts';
import type { Lock } from '../../model/lock.ts';
import { type Open, openTogether } from '../../model/open-together.ts';
import { askersOf } from '../../model/scenario.ts';
import type { Clock, Millis } from '../../model/time.ts';
import type { Address } from '../../model/topology.ts';
import { clientAddressesOf, clientsFor } from '../../servers/client-addresses.ts';
import { followingPrimary } from '../../servers/following-primary.ts';
import type { ClientAddresses } from '../../servers/kind.ts';
import { AnsweringServer } from './answering-server.ts';
import { type ContenderContext, isVisibleOnServers } from './contender-context.ts';
import { type CustomLockOptions, ObservedCustomLock } from './custom-lock.ts';
import type { LockDriver } from './driver.ts';
import { openHostNames } from './host-names.ts';
import { KeyLookup } from './key-lookup.ts';
import { OtherHolders } from './other-holders.ts';
import { startDriver } from './start-driver.ts';
import { awaitFreedKey, skipsWarmUp, startWarm } from './warm-up.ts';

/** The wait for the servers at the start of a run, when all of them are up. */
const CONNECT_LIMIT: Millis = 5_000;
/** A late or restarted contender may find servers hit by a fault, and must not wait for them. */
const RECONNECT_LIMIT: Millis = 100;
/** A holder waits for the lookup of its key, so a silent server gets only this long. */
const LOOKUP_LIMIT: Millis = 100;
/**
 * A long wait for the lock is recorded as a series of refused *attempts*, each with a lookup on the
 * servers. Attempts get longer with the number of contenders, so that the lookups do not keep the
 * machine busy.
 */
const ATTEMPT_PER_CONTENDER: Millis = 10;
const SHORTEST_ATTEMPT: Millis = 100;
const LONGEST_ATTEMPT: Millis = 1_000;
/**
 * The length of an attempt if the test cannot read the lock on the servers. It is long because each
 * attempt ends with a knock at the servers, which may block a client that knocks often.
 */
const UNSEEN_ATTEMPT: Millis = 500;
/** What all askers of a process share. */
type Connection = Pick<
  CustomLockOptions,
  'lookup' | 'refusals' | 'key' | 'ttl' | 'hasLease' | 'attemptLength' | 'longestAttempt'
> & {
  readonly driver: LockDriver;
};

/** The address of each server's link, which bypasses the proxy. */
const linksOf = ({ servers }: ContenderContext): ReadonlyMap<string, Address> =>
  new Map(servers.nodes.map(({ name, address, unproxied }) => [name, unproxied ?? address]));

/**
 * Opens two readers of the lock's key. `lookup` asks the servers directly. `linkedLookup` asks
 * through the contender's links, and so sees what the contender would see during a fault.
 */
const openLookups = async (
  contender: ContenderContext,
  lock: CustomLockAssignment,
  clock: Clock,
  open: Open,
): Promise<{ readonly lookup: KeyLookup; readonly linkedLookup: KeyLookup }> => {
  const { on, traits, quorum, servers } = lock;
  const clients = clientsFor(on);
  const readableServers = isVisibleOnServers(lock) ? servers : [];
  const links = linksOf(contender);
  const linkedServers = readableServers.flatMap((server) => {
    const endpoint = links.get(server.name);
    return endpoint ? [{ ...server, endpoint }] : [];
  });
  const options = {
    quorum,
    leaseStep: clients.leaseStep,
    sessions: clients.sessions ?? false,
    ignoresTtl: traits?.leaseInValue === true,
    clock,
  };
  const lookup = open(new KeyLookup(readableServers, { ...options, limit: LOOKUP_LIMIT }));
  const linkedLookup = open(
    new KeyLookup(linkedServers, { ...options, limit: clients.answerLimit }),
  );
  const { name, incarnation, workload } = contender;
  const startsDuringRun = incarnation > 1 || workload.roles?.[name]?.connects === 'late';
  const limit = startsDuringRun ? RECONNECT_LIMIT : CONNECT_LIMIT;
  await Promise.all([lookup.connected(limit), linkedLookup.connected(limit)]);
  return { lookup, linkedLookup };
};

/** Starts the driver. At the start of a run that follows the preflight, it is also warmed up. */
const openDriver = async (
  contender: ContenderContext,
  lock: CustomLockAssignment,
  addresses: ClientAddresses,
  clock: Clock,
  open: Open,
): Promise<LockDriver> => {
  const { source, traits } = lock;
  const { workload, incarnation, servers } = contender;
  // Host names that the servers announce to clients must lead to this contender's links.
  const { announced = [] } = lock.on === 'other' ? await followingPrimary(servers, open) : servers;
  const { hosts } = await openHostNames(announced, source, open);
  // A lock with a fixed lease is asked for the same ttl as in the preflight, since it may have
  // computed its lease from that.
  const ttl = traits ? leaseToRequest(traits, workload.ttl) : workload.ttl;
  const start = (): Promise<LockDriver> =>
    startDriver(lock, contender, { hosts, addresses, messageKey: traits?.word, ttl });
  if (!traits || incarnation !== 1) return open(await start());
  return open(await startWarm(start, contender, lock, clock));
};

const connect = async (
  contender: ContenderContext,
  lock: CustomLockAssignment,
  clock: Clock,
  open: Open,
): Promise<Connection> => {
  const { on, traits } = lock;
  const { ttl, contenders, contract = MUTEX, roles } = contender.workload;
  const clients = clientsFor(on);
  const addresses = await clientAddressesOf(on, contender.servers, open);
  const { lookup, linkedLookup } = await openLookups(contender, lock, clock, open);
  const driver = await openDriver(contender, lock, addresses, clock, open);
  const isVisible = isVisibleOnServers(lock);
  // The key to watch. There is none if the servers do not show the lock, or if this contender locks
  // another name than the one whose key the preflight has found.
  const key = isVisible && !roles?.[contender.name]?.otherName ? traits?.key : undefined;
  const hasWarmedUp = contender.incarnation === 1 && !skipsWarmUp(contender, lock);
  // Wait until the key of the warm-up is gone, unless this lock's key stays on the servers even
  // when it is free.
  if (key !== undefined && hasWarmedUp && !traits?.staysWhenFree) {
    await awaitFreedKey(lookup, key, clock);
  }
  // Where the key cannot be read, the test only checks that each server still answers.
  const unreadableServers =
    isVisible || !traits
      ? []
      : [...linksOf(contender)].map(([name, address]) => new AnsweringServer(name, address, clock));
  return {
    driver,
    lookup,
    refusals: async () =>
      key === undefined
        ? (await Promise.all(unreadableServers.map((server) => server.refusal()))).flat()
        : linkedLookup.refusals(key),
    // The value of a key with several holders does not show this contender's lease.
    key: hasOneHolder(contract) ? key : undefined,
    ttl,
    // Whether the server expires the key: not if the lock ends with a session, or keeps its end in
    // the key's value. The preflight assumes that it does.
    hasLease: !clients.sessions && (!traits || (hasLease(traits) && !traits.leaseInValue)),
    attemptLength: isVisible
      ? Math.max(SHORTEST_ATTEMPT, ATTEMPT_PER_CONTENDER * contenders)
      : UNSEEN_ATTEMPT,
    // `mayBackOff`: this scenario counts no attempts, so they may grow longer.
    ...(lock.mayBackOff && { longestAttempt: Math.min(ttl / 2, LONGEST_ATTEMPT) }),
  };
};

export const connectCustomLock = (
  contender: ContenderContext,
  assignment: CustomLockAssignment,
  clock: Clock,
): Promise<Lock> =>
  openTogether(async (open, close) => {
    const { driver, ...shared } = await connect(contender, assignment, clock, open);
    const optionsOf = (self: string, number: number): CustomLockOptions => ({
      ...shared,
      driver: driver.asker(number),
      traits: () => driver.traits,
      otherHolders: open(
        new OtherHolders(contender.history, {
          self,
          sameValue: assignment.traits?.sameValue ?? false,
        }),
      ),
      clock,
      close,
    });
    // Askers are numbered from 1, and the first has the contender's name.
    const [, ...siblingNames] = askersOf(contender.workload, contender.name);
    const siblings = siblingNames.map(
      (name, index) => new ObservedCustomLock(optionsOf(name, index + 2)),
    );
    return new ObservedCustomLock({ ...optionsOf(contender.name, 1), siblings });
  });
