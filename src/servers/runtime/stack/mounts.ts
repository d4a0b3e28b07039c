/**
 * Replaces bind mounts. No folder of the user is mounted in a run, not even read-only: a socket in
 * it would still lead to the user's server. A folder becomes a volume, which is empty or holds a
 * copy. A regular file is copied into the container, or mounted read-only.
 */
import { createHash } from 'node:crypto';
import { posix } from 'node:path';
import { hasReadableFiles, kindAt, statOf, unescapedPath } from './host-paths.ts';
import type { Mount, Service } from './project.ts';
import { type Stack, servicesOf } from './stack.ts';

/**
 * Where images keep what a server writes. People seldom mark their scripts and settings as
 * read-only, so the path has to tell.
 */
const DATA_PATH =
  /^\/(var\/(lib|opt)|bitnami)\/|(data|datadir|datalog|\blogs?|storage|store)(\b|_|\d)/i;

/** Bytes. A larger file is an input, such as a dump, and not a setting that a server rewrites. */
const LARGEST_COPIED_FILE = 16 * 2 ** 20;
/** The engine mounts its own files there. */
const ENGINE_PATH = /^\/(etc\/(hosts|hostname|resolv\.conf)$|(dev|proc|sys)\/)/;

/**
 * A path of the user, and the place of its copy: a volume for a folder, a path in the container for
 * a file.
 */
export type Copy = { readonly source: string } & (
  | { readonly volume: string }
  | { readonly target: string }
);

export interface IsolatedMounts {
  readonly volumes: readonly Mount[];
  /** To be made before the service starts. */
  readonly copies: readonly Copy[];
}

/**
 * `isSetup`: such a service reads its input from folders with any name. A wrong guess harms nothing
 * of the user's.
 */
const isDataFolder = ({ type, source = '', target, read_only }: Mount, isSetup: boolean): boolean =>
  type === 'bind' &&
  !read_only &&
  (!hasReadableFiles(source) || (!isSetup && DATA_PATH.test(target)));

const volumeFor = (source: string): string =>
  `folder-${createHash('sha256').update(source).digest('hex').slice(0, 8)}`;

const isInside = (path: string, folder: string): boolean =>
  path.startsWith(posix.join(folder, '/'));

export const isolateMounts = (stack: Stack, name: string): IsolatedMounts => {
  const started = servicesOf(stack);
  const service = stack.project.services[name] as Service;
  const isSetup = (one: string): boolean => stack.setups.includes(one);
  const othersThatMount = (source: string | undefined): string[] =>
    started.flatMap(([other, { volumes }]) =>
      other !== name && source && volumes.some((one) => one.source === source) ? other : [],
    );

  const folder = ({ source = '', target, read_only = false }: Mount): IsolatedMounts => {
    const volume = volumeFor(source);
    const holdsData = started.some(([one, { volumes }]) =>
      volumes.some((mount) => mount.source === source && isDataFolder(mount, isSetup(one))),
    );
    if (holdsData) {
      return { volumes: [{ type: 'volume', source: volume, target, read_only }], copies: [] };
    }
    // What a server wrote into a shared copy would survive the loss of its disk.
    const isShared =
      stack.servers.some((server) => server.name === name) &&
      !othersThatMount(source).every(isSetup);
    return {
      volumes: [
        {
          type: 'volume',
          source: volume,
          target,
          read_only: read_only || isShared,
          volume: { nocopy: true },
        },
      ],
      copies: [{ source: unescapedPath(source), volume }],
    };
  };

  /** Whether a file that is written there before the start stays, and is this container's alone. */
  const canHoldFile = (path: string): boolean => {
    const tmpfs = [service.tmpfs ?? []]
      .flat()
      .map((one): Mount => ({ type: 'tmpfs', target: one.replace(/:.*/, '') }));
    const [around] = [...service.volumes, ...tmpfs]
      .filter(({ target }) => isInside(path, target))
      .sort((one, other) => other.target.length - one.target.length);
    if (!around) return !service.read_only && !ENGINE_PATH.test(path);
    return (
      ['volume', 'bind'].includes(around.type) &&
      !around.read_only &&
      othersThatMount(around.source).length === 0
    );
  };

  const file = ({ source = '', target, read_only, bind }: Mount): IsolatedMounts => {
    const stats = statOf(source);
    // Under SELinux a mount would need a new label on the user's file. A private one (`Z`) would
    // lock the user's own container out.
    const needsCopy = !read_only || bind?.selinux !== undefined;
    if (needsCopy && stats?.isFile() && stats.size <= LARGEST_COPIED_FILE && canHoldFile(target)) {
      return {
        volumes: [],
        copies: [{ source: unescapedPath(source), target: unescapedPath(target) }],
      };
    }
    const options = { create_host_path: false, ...(bind?.selinux === 'z' && { selinux: 'z' }) };
    return {
      volumes: [{ type: 'bind', source, target, read_only: true, bind: options }],
      copies: [],
    };
  };

  const replaced = service.volumes.map((mount): IsolatedMounts => {
    if (mount.type !== 'bind') return { volumes: [mount], copies: [] };
    return kindAt(mount.source ?? '') === 'file' ? file(mount) : folder(mount);
  });
  return {
    volumes: replaced.flatMap(({ volumes }) => volumes),
    copies: replaced.flatMap(({ copies }) => copies),
  };
};

export const namedVolumesIn = (mounts: readonly Mount[]): string[] =>
  mounts.flatMap(({ type, source }) => (type === 'volume' && source ? [source] : []));
