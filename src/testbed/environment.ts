/**
 * Builds what the user's lock (a *custom lock*) needs to run: its environment variables, the name
 * of its lock, and the servers on which the test can look that lock up. A program inherits only a
 * fixed list of variables, plus those of `--env`, so that no secret or production address reaches
 * it by accident.
 */

import { grantsNeeded } from '../history/quorum.ts';
import type {
  CustomLock,
  CustomLockAssignment,
  LockTraits,
  OpenServer,
} from '../model/custom-lock.ts';
import type { Cluster } from '../servers/cluster.ts';
import { clientsOf } from '../servers/kinds.ts';

/** Paths of programs, packages and settings. None of these variables usually holds a secret. */
const INHERITED =
  /^(PATH|HOME|USER|SHELL|LANG|LC_\w+|TZ|TMPDIR|VIRTUAL_ENV|PYENV_\w+|PYTHONPATH|PYTHONHOME|CONDA_PREFIX|GEM_HOME|GEM_PATH|RBENV_\w+|BUNDLE_GEMFILE|RUBYLIB|NODE_PATH|JAVA_HOME|GOPATH|GOROOT|GOCACHE|GOMODCACHE|CARGO_HOME|RUSTUP_HOME|DOTNET_ROOT|LD_LIBRARY_PATH|SSL_CERT_\w+|NODE_EXTRA_CA_CERTS)$/;

export const environmentOfPrograms = (
  userVariables: Readonly<Record<string, string>> = {},
): Readonly<Record<string, string>> => ({
  ...Object.fromEntries(
    Object.entries(process.env).flatMap(([name, value]) =>
      INHERITED.test(name) && value !== undefined ? [[name, value]] : [],
    ),
  ),
  // Python would keep its output in a buffer.
  PYTHONUNBUFFERED: '1',
  // Node.js connects programs by sockets. bash takes that for a remote login, and would run
  // ~/.bashrc each time.
  SHLVL: '1',
  ...userVariables,
});

/** The lock's servers with their direct addresses, which no fault affects. */
const openServers = (cluster: Cluster): OpenServer[] =>
  cluster.lockNodes.flatMap(({ name, role }) => {
    const endpoint = cluster.addresses.get(name);
    return endpoint ? [{ name, role, endpoint }] : [];
  });

/**
 * *Traits* are what the preflight, a first run, has found out about the lock. A `confined` lock
 * uses exactly the key that it is given, so its traits get this run's key. So do those of a lock on
 * an unknown kind of server. Its `word`, the name in its messages, follows if it was the key.
 */
const traitsFor = (traits: LockTraits, on: CustomLock['on'], lockName: string): LockTraits =>
  traits.confined || on === 'other'
    ? { ...traits, key: lockName, word: traits.word === traits.key ? lockName : traits.word }
    : traits;

export interface ProgramContext {
  readonly environment: Readonly<Record<string, string>>;
  readonly workLog: string;
  /** The name of the lock, as the run calls it. */
  readonly lockName: string;
}

/** The part of a contender's assignment that tells it how to run the user's lock. */
export const assignCustomLock = (
  { source, on, traits }: Omit<CustomLock, 'traits'> & { readonly traits?: LockTraits },
  cluster: Cluster,
  { environment, workLog, lockName: name }: ProgramContext,
): Omit<CustomLockAssignment, 'copy'> => {
  const lockName = clientsOf(on)?.keyName?.(name) ?? name;
  const servers = openServers(cluster);
  const quorum = grantsNeeded({ topology: on, nodes: servers.map(({ name }) => name) });
  return {
    source,
    on,
    lockName,
    environment: environmentOfPrograms(environment),
    workLog,
    quorum,
    servers,
    ...(traits && { traits: traitsFor(traits, on, lockName) }),
  };
};
