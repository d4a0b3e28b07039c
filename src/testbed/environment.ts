/**
 * Builds what a custom lock needs to run: its environment variables, the name of its lock, and the
 * servers on which the test can look that lock up. A program inherits only a fixed list of
 * variables, plus those of `--env`, so that no secret or production address reaches it by accident.
 */

import { grantsNeeded } from '../history/quorum.ts';
import type {
  CustomLock,
  CustomLockAssignment,
  LockTraits,
  OpenServer,
} from '../model/custom-lock.ts';
import { ARRANGEMENTS } from '../model/topology.ts';
import type { Cluster } from '../servers/cluster.ts';
import { clientsOf } from '../servers/kinds.ts';

/**
 * Paths of programs, packages and settings. None of these variables usually holds a secret. A `*`
 * stands for any ending.
 */
export const INHERITED_NAMES = [
  'PATH',
  'HOME',
  'USER',
  'SHELL',
  'LANG',
  'LC_*',
  'TZ',
  'TMPDIR',
  'VIRTUAL_ENV',
  'PYENV_*',
  'PYTHONPATH',
  'PYTHONHOME',
  'CONDA_PREFIX',
  'GEM_HOME',
  'GEM_PATH',
  'RBENV_*',
  'BUNDLE_GEMFILE',
  'RUBYLIB',
  'NODE_PATH',
  'JAVA_HOME',
  'GOPATH',
  'GOROOT',
  'GOCACHE',
  'GOMODCACHE',
  'CARGO_HOME',
  'RUSTUP_HOME',
  'DOTNET_ROOT',
  'LD_LIBRARY_PATH',
  'SSL_CERT_*',
  'NODE_EXTRA_CA_CERTS',
];

const INHERITED = new RegExp(`^(${INHERITED_NAMES.join('|').replaceAll('*', '\\w+')})$`);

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
  // An ORM uses up the 10 frames that Node.js keeps of a stack, and a finding needs the user's own.
  NODE_OPTIONS: '--stack-trace-limit=50',
  // Rails would hand its commands to a preloader that is connected to the user's own database.
  DISABLE_SPRING: '1',
  ...userVariables,
});

/** The lock's servers with their direct addresses, which no fault affects. */
const directServersOf = (cluster: Cluster): OpenServer[] =>
  cluster.lockNodes.flatMap(({ name, role }) => {
    const endpoint = cluster.addresses.get(name);
    return endpoint ? [{ name, role, endpoint }] : [];
  });

/**
 * Adapts the lock's traits to this run's lock name, which may differ from that of the preflight.
 */
const traitsFor = (traits: LockTraits, on: CustomLock['on'], lockName: string): LockTraits => {
  // A `confined` lock uses exactly the key that it is given. On an unknown kind of server (`other`)
  // no key can be seen, so the given name stands for it.
  const keyIsLockName = traits.confined || on === 'other';
  if (!keyIsLockName) return traits;
  // `word` is what the program calls the lock in its output, as in `enter orders`.
  const printsItsKey = traits.word === traits.key;
  return { ...traits, key: lockName, word: printsItsKey ? lockName : traits.word };
};

export interface ProgramContext {
  /** The file in which a program may report its critical sections. */
  readonly workLog: string;
  /** The name of the lock, as the run calls it. */
  readonly lockName: string;
}

/** What all contenders share. The test bed adds the variables, folders and ports of each. */
export type SharedAssignment = Omit<CustomLockAssignment, 'environment' | 'resources'>;

export const assignCustomLock = (
  { source, on, traits }: Omit<CustomLock, 'traits'> & { readonly traits?: LockTraits },
  cluster: Cluster,
  { workLog, lockName: name }: ProgramContext,
): SharedAssignment => {
  // Where the key decides which server stores it, that kind of server adapts the name.
  const lockName = clientsOf(on)?.keyName?.(name) ?? name;
  const servers = directServersOf(cluster);
  // How many servers must have the key: one, or a majority.
  const quorum = grantsNeeded({
    deciding: ARRANGEMENTS[on],
    nodes: servers.map(({ name }) => name),
  });
  return {
    source,
    on,
    lockName,
    workLog,
    quorum,
    servers,
    ...(traits && { traits: traitsFor(traits, on, lockName) }),
  };
};
