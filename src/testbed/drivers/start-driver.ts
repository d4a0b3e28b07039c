/**
 * Starts the user's lock program, or loads their module, with the addresses of the test's servers.
 */

import { MUTEX } from '../../model/contract.ts';
import type { CustomLockAssignment } from '../../model/custom-lock.ts';
import { openTogether } from '../../model/open-together.ts';
import type { Millis } from '../../model/time.ts';
import { clientAddressesOf } from '../../servers/client-addresses.ts';
import type { ClientAddresses } from '../../servers/kind.ts';
import { type ContenderContext, variablesOf } from './contender-context.ts';
import type { LockDriver } from './driver.ts';
import { commandWithHosts, type Hosts, resolveInThisProcess } from './host-names.ts';
import { ModuleDriver } from './module-driver.ts';
import { fillPlaceholders } from './placeholders.ts';
import { ProgramDriver } from './program-driver.ts';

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

export const startDriver = async (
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
    const { variables: _, files: __, data: ___, ...moduleAddresses } = addresses;
    const promised = { ...(permits && { permits }), ...(oncePer && { period: oncePer.length }) };
    return ModuleDriver.connect(
      source.file,
      { ...moduleAddresses, ...promised, ttl, contender: name },
      lockName,
      {
        shared: behaviour.shared === true,
        // A reentrant lock is taken twice. The preflight releases the inner hold late, or it would
        // miss the key of a lock whose inner release wrongly frees it.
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
    guard: lock.resources.guard,
    output: 'pipe',
  });
  return new ProgramDriver(program, {
    // A contender that locks another name may print another key than in the preflight, so its
    // driver must find the key anew.
    messageKey: behaviour.otherName ? undefined : messageKey,
    lockName,
    hasNoReaders: !isPreflight && !readWrite,
    log: contender.host.log,
  });
};

/** A running program with work of its own. */
export interface Work extends AsyncDisposable {
  /** Rejects when the program ends by itself. */
  readonly ended: Promise<unknown>;
}

/** No message has this key, so that everything the program prints goes to the log. */
const UNMATCHED_KEY = '';

/** Starts a program that takes its locks by itself, and reports its holds in the work log. */
export const startWork = (contender: ContenderContext, lock: CustomLockAssignment): Promise<Work> =>
  openTogether(async (open, close) => {
    const addresses = await clientAddressesOf(lock.on, contender.servers, open);
    const { ttl } = contender.workload;
    const program = open(
      await startDriver(lock, contender, { addresses, messageKey: UNMATCHED_KEY, ttl }),
    );
    // No line counts as a message, so this acquire settles only when the program ends.
    return { ended: program.asker(1).acquire(), [Symbol.asyncDispose]: close };
  });
