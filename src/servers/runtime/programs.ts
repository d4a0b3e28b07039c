/**
 * Finds the programs on this machine that a run needs, such as redis-server, and checks that local
 * mode works here. The checks come before anything starts, and each error says how to install what
 * is missing.
 */
import { execFile } from 'node:child_process';
import { accessSync, constants, existsSync, readdirSync, realpathSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { InfrastructureError, UsageError } from '../../model/errors.ts';
import { installHint, SETUP } from './install-hint.ts';
import { versionOf } from './program-version.ts';

/**
 * A folder of our cache. `bin` has downloaded programs, `data` has initialised databases that
 * servers copy at their start, and `own-locks` has the locks that our tests have built.
 */
export const cacheFolder = (part: 'bin' | 'data' | 'own-locks'): string =>
  join(process.env['XDG_CACHE_HOME'] || join(homedir(), '.cache'), 'redlock-chaos', part);

export const LOCAL_MODE_PROGRAMS = [
  'redis-server',
  'toxiproxy-server',
  'unshare',
  'setpriv',
] as const;

const pathFolders = (): string[] => (process.env['PATH'] ?? '').split(delimiter);

/** Debian installs PostgreSQL here, in a folder for each version. */
const DEBIAN_POSTGRESQL = '/usr/lib/postgresql';

/**
 * The folder of the PostgreSQL on the PATH, or else of Debian's newest, as a list of at most one.
 * It is searched before the PATH, since all of PostgreSQL's programs must be of one version, and
 * Debian's PATH has only wrappers that choose a version themselves.
 */
const postgresqlFolder = (): string[] => {
  const onPath = pathFolders()
    .map((folder) => join(folder, 'postgres'))
    .find(existsSync);
  if (onPath !== undefined) return [dirname(realpathSync(onPath))];
  const versions = existsSync(DEBIAN_POSTGRESQL) ? readdirSync(DEBIAN_POSTGRESQL).map(Number) : [];
  return versions.length > 0 ? [join(DEBIAN_POSTGRESQL, String(Math.max(...versions)), 'bin')] : [];
};

/** Debian's folder for Java libraries. */
const JAR_FOLDER = '/usr/share/java';

/** Debian installs MariaDB and PgBouncer here, and only root has it on the PATH. */
const SYSTEM_PROGRAMS = '/usr/sbin';

/** The PATH for us and for the servers that we start. */
export const programFolders = (): string[] => [
  ...postgresqlFolder(),
  ...pathFolders(),
  cacheFolder('bin'),
  SYSTEM_PROGRAMS,
];

/** The path of a program or a jar; undefined if it is not installed. */
export const lookForProgram = (name: string): string | undefined => {
  const isJar = name.endsWith('.jar');
  const folders = isJar ? [JAR_FOLDER] : programFolders();
  const access = isJar ? constants.R_OK : constants.X_OK;
  return folders
    .map((folder) => join(folder, name))
    .filter(existsSync)
    .find((path) => {
      try {
        accessSync(path, access);
        return true;
      } catch {
        return false;
      }
    });
};

/**
 * The path of a program or a jar.
 * @throws InfrastructureError that says how to install it
 */
export const findProgram = (name: string): string => {
  const path = lookForProgram(name);
  if (path !== undefined) return path;
  const install = installHint(name);
  throw new InfrastructureError(
    `${name} is not ${name.endsWith('.jar') ? `in ${JAR_FOLDER}` : 'on the PATH'}, and this run needs it`,
    {
      hint:
        install === SETUP
          ? `Run: ${SETUP}`
          : `To install it: ${install}. For all that is missing: ${SETUP}`,
    },
  );
};

export interface Program {
  /** Its path, or its image. */
  readonly where: string;
  /** Undefined if it cannot be known before the program runs. */
  readonly version: string | undefined;
  /** How to get another version. */
  readonly remedy: string;
}

/** A cache by path, since each run asks for the versions, and finding one out starts a process. */
const versions = new Map<string, string>();

/**
 * Finds a program of this machine.
 * @throws InfrastructureError if it is not installed
 */
export const ownProgram = async (name: string): Promise<Program> => {
  const where = findProgram(name);
  const version = versions.get(where) ?? (await versionOf(where));
  versions.set(where, version);
  return { where, version, remedy: 'Install a newer one, or use --infra docker.' };
};

/**
 * Docker or Podman creates one of these files in each container, so they show that we run in one.
 */
const CONTAINER_MARKS = ['/.dockerenv', '/run/.containerenv'];

let hasVerifiedUserNamespaces = false;

/**
 * Checks that local mode works on this machine.
 * @param foundElsewhere a program that the caller looks for itself
 * @throws UsageError on another system than Linux, InfrastructureError if something is missing
 */
export const checkLocalMode = async (foundElsewhere?: string): Promise<void> => {
  if (process.platform !== 'linux') {
    throw new UsageError(
      `local mode needs Linux (mount namespaces and 127.0.0.0/8), and this is ${process.platform}`,
      {
        hint: 'Start Docker and use --infra docker.',
      },
    );
  }
  for (const name of LOCAL_MODE_PROGRAMS) {
    if (name !== foundElsewhere) findProgram(name);
  }
  try {
    if (!hasVerifiedUserNamespaces)
      await promisify(execFile)(findProgram('unshare'), ['-rm', 'true']);
    hasVerifiedUserNamespaces = true;
  } catch (cause) {
    throw new InfrastructureError(
      'local mode needs user namespaces, and `unshare -rm true` fails here',
      {
        hint: CONTAINER_MARKS.some((file) => existsSync(file))
          ? 'Start this container with --cap-add SYS_ADMIN --security-opt apparmor=unconfined.'
          : 'Run as root, set kernel.apparmor_restrict_unprivileged_userns=0, or use --infra docker.',
        cause,
      },
    );
  }
};
