/**
 * Connects a contender to a custom lock. It starts the user's program or loads their module, with
 * the addresses of the test's servers. There is one entry for each kind:
 *
 * - `connectCustomLock`: the test tells the lock when to acquire and release, through a driver.
 * - `startWork`: a program that takes its locks by itself, and reports that in a file.
 * - `startService`: an unchanged application.
 *
 * `traits` are undefined during the preflight.
 */

import { dirname, join } from 'node:path';
import { hasOneHolder, MUTEX } from '../../model/contract.ts';
import {
  type CustomLockAssignment,
  commandOf,
  hasLease,
  isOnRecord,
  leaseToRequest,
} from '../../model/custom-lock.ts';
import { pause, within } from '../../model/deadline.ts';
import { UsageError } from '../../model/errors.ts';
import type { Lock } from '../../model/lock.ts';
import { type Open, openTogether } from '../../model/open-together.ts';
import { runsInContainers } from '../../model/roles.ts';
import { askersOf, type ContenderSettings } from '../../model/scenario.ts';
import { serviceOutputOf, startLimitOf } from '../../model/service.ts';
import type { Clock, Millis } from '../../model/time.ts';
import { millisToNanos } from '../../model/time.ts';
import {
  type Address,
  ARRANGEMENTS,
  type LockServers,
  type TopologyKind,
} from '../../model/topology.ts';
import type { ClientAddresses, ClientSupport } from '../../servers/kind.ts';
import { READINESS_LIMIT } from '../../servers/kinds/other/readiness.ts';
import { clientsOf } from '../../servers/kinds.ts';
import { AnsweringServer } from './answering-server.ts';
import { type CustomLockOptions, ObservedCustomLock } from './custom-lock.ts';
import { type AskerDriver, EndedError, type LockDriver } from './driver.ts';
import { commandWithHosts, type Hosts, openHostNames, resolveInThisProcess } from './host-names.ts';
import { KeyLookup } from './key-lookup.ts';
import { ModuleDriver } from './module-driver.ts';
import { oneAtATime } from './one-at-a-time.ts';
import { OtherHolders } from './other-holders.ts';
import { fillPlaceholders } from './placeholders.ts';
import { ProgramDriver } from './program-driver.ts';
import type { ProgramFamily } from './program-family.ts';
import { ServiceProcess } from './service-process.ts';

/** The wait for the servers at the start of a run, when all of them are up. */
const CONNECT_LIMIT: Millis = 5_000;
/** A restarted contender may find servers cut off by a fault, and must not wait long for them. */
const RECONNECT_LIMIT: Millis = 100;
/** A silent server must not delay a holder for longer. */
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
 * The length of an attempt if the test cannot read the lock on the servers. They are asked only at
 * the end of each attempt, and must not be asked often.
 */
const UNSEEN_ATTEMPT: Millis = 500;
/** All contenders warm up by acquiring the same lock, one after the other. */
const WARM_UP_LIMIT: Millis = 50_000;
const WARM_UP_RETRY: Millis = 100;
/** The preflight refuses a lock that keeps a released key for longer. */
const COOLDOWN_LIMIT: Millis = 5_000;
const COOLDOWN_INTERVAL: Millis = 20;

const isVisibleOnServers = ({ on, traits }: CustomLockAssignment): boolean =>
  isOnRecord(on, traits);

/** What a contender needs to run a program. The process that hosts the contender provides it. */
export interface ProgramHost {
  readonly family: ProgramFamily;
  /** Writes into the contender's log. */
  readonly log: (text: string) => void;
}

interface ContenderContext {
  readonly host: ProgramHost | undefined;
  readonly name: string;
  readonly incarnation: number;
  readonly history: string;
  readonly workload: Pick<ContenderSettings, 'ttl' | 'contenders' | 'roles' | 'contract' | 'cold'>;
  readonly servers: LockServers;
}

/** A running program with work of its own. */
export interface Work extends AsyncDisposable {
  /** Rejects when the program ends by itself. */
  readonly ended: Promise<unknown>;
}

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
    const [, ...others] = askersOf(contender.workload, contender.name);
    const siblings = others.map(
      (name, index) => new ObservedCustomLock(optionsOf(name, index + 2)),
    );
    return new ObservedCustomLock({ ...optionsOf(contender.name, 1), siblings });
  });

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
  const limit = contender.incarnation === 1 ? CONNECT_LIMIT : RECONNECT_LIMIT;
  await Promise.all([lookup.connected(limit), linkedLookup.connected(limit)]);
  return { lookup, linkedLookup };
};

/** The warm-up is skipped where it would change the run. */
const skipsWarmUp = ({ name, workload }: ContenderContext, lock: CustomLockAssignment): boolean => {
  const { oncePer, leader } = workload.contract ?? MUTEX;
  return Boolean(
    // It would use up the work that is due once in each period.
    oncePer ||
      // An elected leader, or a lock that its release does not free, would keep the others out.
      leader ||
      lock.traits?.keepsLock ||
      // This contender locks another name, which must not be used before the scenario does.
      workload.roles?.[name]?.otherName ||
      // The scenario asks for a cold start. That needs servers that the test can read, since
      // otherwise only a grant shows that they are ready.
      (workload.cold && isVisibleOnServers(lock)),
  );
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
  const { name, workload, history, incarnation, servers } = contender;
  // Host names that the servers announce to clients must lead to this contender's links.
  const { hosts } = await openHostNames(servers.announced ?? [], source, open);
  // A lock with a fixed lease is asked for the same ttl as in the preflight.
  const ttl = traits ? leaseToRequest(traits, workload.ttl) : workload.ttl;
  const start = (): Promise<LockDriver> =>
    startDriver(lock, contender, { hosts, addresses, messageKey: traits?.word, ttl });
  if (!traits || incarnation !== 1) return open(await start());
  // Only a grant shows that unknown servers are ready.
  const readyBy = clock.now() + millisToNanos(READINESS_LIMIT);
  const mayBeStarting = (): boolean => !isVisibleOnServers(lock) && clock.now() < readyBy;
  const warmUp: typeof acquireOnce = async (asker, askerName) => {
    await asker.wantsLock(AbortSignal.timeout(WARM_UP_LIMIT));
    if (skipsWarmUp(contender, lock)) return true;
    return oneAtATime(`${history}.warm-up`, () => acquireOnce(asker, askerName));
  };
  return open(await startWarm(start, askersOf(workload, name), warmUp, mayBeStarting));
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
  const addresses = await clients.addresses(contender.servers, open);
  const { lookup, linkedLookup } = await openLookups(contender, lock, clock, open);
  const driver = await openDriver(contender, lock, addresses, clock, open);
  // The key to watch. There is none if the servers do not show the lock, or if this contender locks
  // another name than the one whose key the preflight has found.
  const isSeen = isVisibleOnServers(lock);
  const key = isSeen && !roles?.[contender.name]?.otherName ? traits?.key : undefined;
  const hasWarmedUp = contender.incarnation === 1 && !skipsWarmUp(contender, lock);
  // It is no use waiting for a key that stays on the servers when the lock is free.
  if (key !== undefined && hasWarmedUp && !traits?.staysWhenFree) {
    await awaitFreedKey(lookup, key, clock);
  }
  // Where the key cannot be read, the test only checks that each server still answers.
  const unknownServers =
    isSeen || !traits
      ? []
      : [...linksOf(contender)].map(([name, address]) => new AnsweringServer(name, address, clock));
  return {
    driver,
    lookup,
    refusals: async () =>
      key === undefined
        ? (await Promise.all(unknownServers.map((server) => server.refusal()))).flat()
        : linkedLookup.refusals(key),
    // The value of a key with several holders does not show this contender's lease.
    key: hasOneHolder(contract) ? key : undefined,
    ttl,
    // Whether the server expires the key: not if the lock ends with a session, or keeps its end in
    // the key's value. The preflight assumes that it does.
    hasLease: !clients.sessions && (!traits || (hasLease(traits) && !traits.leaseInValue)),
    attemptLength: isSeen
      ? Math.max(SHORTEST_ATTEMPT, ATTEMPT_PER_CONTENDER * contenders)
      : UNSEEN_ATTEMPT,
    // `mayBackOff`: this scenario counts no attempts, so they may grow longer.
    ...(lock.mayBackOff && { longestAttempt: Math.min(ttl / 2, LONGEST_ATTEMPT) }),
  };
};

const clientsFor = (on: TopologyKind): ClientSupport => {
  const clients = clientsOf(on);
  if (!clients)
    throw new UsageError(`your own programs cannot be tested on ${ARRANGEMENTS[on].words}`);
  return clients;
};

/** No message has this key, so that everything the program prints is its own output. */
const NO_KEY = '';

export const startWork = (contender: ContenderContext, lock: CustomLockAssignment): Promise<Work> =>
  openTogether(async (open, close) => {
    const addresses = await clientsFor(lock.on).addresses(contender.servers, open);
    const { ttl } = contender.workload;
    const program = open(
      await startDriver(lock, contender, { addresses, messageKey: NO_KEY, ttl }),
    );
    // No line counts as a message, so this acquire settles only when the program ends.
    return { ended: program.asker(1).acquire(), [Symbol.asyncDispose]: close };
  });

/**
 * Starts an instance of a service. `onDiscovery` is called when it asks a Redis Sentinel for the
 * primary.
 */
export const startService = (
  {
    name,
    history,
    logs = dirname(history),
    servers,
    workload,
    host,
  }: ContenderContext & { readonly logs?: string; readonly host: ProgramHost },
  lock: CustomLockAssignment,
  onDiscovery: () => void,
): Promise<{ readonly service: ServiceProcess } & AsyncDisposable> =>
  openTogether(async (open, close) => {
    const { source, on, traits, resources: instance } = lock;
    if (source.kind !== 'program') throw new Error('a module is no service');
    const addresses = await clientsFor(on).addresses(servers, open, onDiscovery);
    const ttl = traits ? leaseToRequest(traits, workload.ttl) : workload.ttl;
    const { environment, fill } = fillPlaceholders(lock, { servers, addresses });
    const variables = variablesOf({ name, workload }, lock, { addresses, ttl });
    // A container can use neither the addresses nor the files of this machine.
    const portable = Object.entries(variables).filter(
      ([variable]) => !(variable in addresses.variables) && variable !== 'REDLOCK_CHAOS_EVENTS',
    );
    const service = open(
      await ServiceProcess.start(host.family, {
        command: commandOf(source, name).map(fill),
        containerDefaults: runsInContainers(source)
          ? { ...Object.fromEntries(portable), PYTHONUNBUFFERED: '1' }
          : undefined,
        load: source.service?.load && fill(source.service.load),
        getsRequests: source.service?.requests !== undefined,
        port: instance.values['listen'],
        startLimit: startLimitOf(source.service ?? {}),
        environment: { ...environment, ...variables },
        guard: instance.databaseGuard,
        output: join(logs, serviceOutputOf(name)),
      }),
    );
    return { service, [Symbol.asyncDispose]: close };
  });

const warmUpAskers = async (
  driver: LockDriver,
  askers: readonly string[],
  warmUp: typeof acquireOnce,
  mayBeStarting: () => boolean,
): Promise<void> => {
  for (const [index, name] of askers.entries()) {
    while (!(await warmUp(driver.asker(index + 1), name)) && mayBeStarting()) {
      await pause(WARM_UP_RETRY);
    }
  }
};

/**
 * Starts a driver and has each asker acquire the lock once, so that its connections are open and
 * its libraries are loaded when the run begins. A program may end when it is refused: then it is
 * started again.
 * @param mayBeStarting whether the servers may not be ready yet. Refusals and errors are then
 *   followed by another attempt.
 */
const startWarm = async (
  start: () => Promise<LockDriver>,
  askers: readonly string[],
  warmUp: typeof acquireOnce,
  mayBeStarting: () => boolean,
): Promise<LockDriver> => {
  for (;;) {
    let driver: LockDriver | undefined;
    try {
      driver = await start();
      await warmUpAskers(driver, askers, warmUp, mayBeStarting);
      return driver;
    } catch (error) {
      await driver?.[Symbol.asyncDispose]();
      if (mayBeStarting()) await pause(WARM_UP_RETRY);
      else if (!(error instanceof EndedError && error.wasAcquiring)) throw error;
    }
  }
};

/**
 * A lock may keep its key for a while after a release. The key of a warm-up must not refuse the
 * first attempt of the scenario. So this waits until the values that the key has now are gone.
 */
const awaitFreedKey = async (lookup: KeyLookup, key: string, clock: Clock): Promise<void> => {
  const heldTokens = async (): Promise<string[]> =>
    (await lookup.find(key)).held.map(({ token }) => token);
  let remainingTokens = await heldTokens();
  for (
    const end = clock.now() + millisToNanos(COOLDOWN_LIMIT);
    remainingTokens.length > 0 && clock.now() < end;
  ) {
    await pause(COOLDOWN_INTERVAL);
    remainingTokens = (await heldTokens()).filter((token) => remainingTokens.includes(token));
  }
};

/** The failure of a run has these words if an instance has hung in its warm-up. */
export const FIRST_ACQUIRE = 'acquiring its lock for the first time';

/** @returns whether the lock was granted; then it has been released */
const acquireOnce = async (driver: AskerDriver, name: string): Promise<boolean> => {
  const outcome = await within(WARM_UP_LIMIT, `${name} ${FIRST_ACQUIRE}`, driver.acquire());
  if ('refused' in outcome) return false;
  await within(WARM_UP_LIMIT, `${name} releasing its lock`, driver.release());
  return true;
};

interface DriverContext {
  readonly addresses: ClientAddresses;
  readonly hosts?: Hosts;
  /**
   * The name of the lock in the program's messages, as in `enter orders`. Undefined in the
   * preflight.
   */
  readonly messageKey: string | undefined;
  /** The lease to ask for. */
  readonly ttl: Millis;
}

/** The environment variables that the test gives every program. */
const variablesOf = (
  { name, workload }: Pick<ContenderContext, 'name' | 'workload'>,
  { lockName, workLog }: CustomLockAssignment,
  { addresses, ttl }: Omit<DriverContext, 'messageKey'>,
): Record<string, string> => {
  const { permits, oncePer } = workload.contract ?? MUTEX;
  const { shared, timer = 0 } = workload.roles?.[name] ?? {};
  return {
    ...addresses.variables,
    LOCK_KEY: lockName,
    LOCK_TTL_MS: String(ttl),
    CONTENDER: name,
    REDLOCK_CHAOS_EVENTS: workLog,
    ...(permits && { LOCK_PERMITS: String(permits) }),
    ...(oncePer && { LOCK_PERIOD_MS: String(oncePer.length), TIMER_OFFSET_MS: String(timer) }),
    ...(shared && { LOCK_SHARED: '1' }),
  };
};

const startDriver = async (
  lock: CustomLockAssignment,
  contender: ContenderContext,
  context: DriverContext,
): Promise<LockDriver> => {
  const { name, workload } = contender;
  const { permits, readWrite, oncePer, reentrant } = workload.contract ?? MUTEX;
  const behaviour = workload.roles?.[name] ?? {};
  const { source, lockName } = lock;
  const { addresses, messageKey, ttl, hosts = new Map() } = context;
  const { environment, fill } = fillPlaceholders(lock, { servers: contender.servers, addresses });
  const isPreflight = messageKey === undefined;
  if (source.kind === 'module') {
    Object.assign(process.env, environment);
    resolveInThisProcess(hosts);
    // A module gets the addresses as arguments, and needs them neither as variables nor as files.
    const { variables: _, files: __, ...moduleAddresses } = addresses;
    const promised = { ...(permits && { permits }), ...(oncePer && { period: oncePer.length }) };
    return ModuleDriver.connect(
      source.file,
      { ...moduleAddresses, ...promised, ttl, contender: name },
      lockName,
      {
        shared: behaviour.shared === true,
        // A reentrant lock is taken twice. This says when the inner of the two is released.
        innerRelease: reentrant && (isPreflight ? 'after-exit' : 'before-enter'),
      },
    );
  }
  if (!contender.host) throw new Error('a program needs a supervisor');
  const program = await contender.host.family.start({
    command: commandWithHosts(hosts, source.command.map(fill)),
    environment: {
      ...environment,
      ...variablesOf(contender, lock, context),
      ...(reentrant && !isPreflight && { LOCK_REENTRANT: '1' }),
    },
    guard: lock.resources.databaseGuard,
    output: 'pipe',
  });
  return new ProgramDriver(program, {
    // For another lock name, the driver must find the name in the messages anew.
    messageKey: behaviour.otherName ? undefined : messageKey,
    lockName,
    hasNoReaders: !isPreflight && !readWrite,
    log: contender.host.log,
  });
};
