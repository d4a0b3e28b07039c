/**
 * Replaces the bind mounts of a service from the user's compose file, so that a run's copy of that
 * service cannot change the user's files. No folder of the user is mounted, not even read-only,
 * since a socket in it would still lead to the user's real server.
 *
 * A folder becomes a volume. The volume is empty if the folder seems to hold a server's data, and
 * otherwise gets a copy of the folder's files. A regular file is copied into the container, or
 * mounted read-only.
 */

import { hash } from 'node:crypto';
import { posix } from 'node:path';
import { startsEmpty } from './data-folders.ts';
import { disablesNeededCommands, withNeededCommands } from './disabled-commands.ts';
import { kindAt, statOf, unescaped } from './host-paths.ts';
import type { Mount, Project, Service } from './project.ts';
import { redisServersIn, type Stack, servicesOf } from './stack.ts';

/**
 * In bytes. A larger file is mounted read-only, since we take it for an input such as a dump, and
 * not for settings that a server rewrites.
 */
const LARGEST_COPIED_FILE = 16 * 2 ** 20;
/** Paths at which the engine mounts files of its own, which would hide a copy. */
const ENGINE_PATH = /^\/(etc\/(hosts|hostname|resolv\.conf)$|(dev|proc|sys)\/)/;

/**
 * A path of the user, and the place of its copy: a volume for a folder, a path in the container for
 * a file.
 */
export type PathCopy = { readonly source: string } & (
  | { readonly volume: string }
  | { readonly target: string; readonly edit?: (text: string) => string }
);

export interface IsolatedMounts {
  readonly volumes: readonly Mount[];
  /** These copies must be made before the service starts. */
  readonly copies: readonly PathCopy[];
}

/**
 * The name of the volume that replaces a folder. Services that mount the same folder get the same
 * volume.
 */
const volumeFor = (source: string): string => `folder-${hash('sha256', source).slice(0, 8)}`;

const isInside = (path: string, folder: string): boolean =>
  path.startsWith(posix.join(folder, '/'));

/** The mounts that the service `name` gets in a run, in place of those in the user's file. */
export const isolateMounts = (stack: Stack, name: string): IsolatedMounts => {
  const started = servicesOf(stack);
  const service = stack.project.services[name] as Service;
  const isRedis = redisServersIn(stack).some((server) => server.name === name);
  const isSetup = (serviceName: string): boolean => stack.setups.includes(serviceName);
  const othersThatMount = (source: string | undefined): string[] =>
    started.flatMap(([other, { volumes }]) =>
      other !== name && source && volumes.some((mount) => mount.source === source) ? other : [],
    );

  const replaceFolder = ({ source = '', target, read_only = false }: Mount): IsolatedMounts => {
    const volume = volumeFor(source);
    if (startsEmpty(stack, source)) {
      return { volumes: [{ type: 'volume', source: volume, target, read_only }], copies: [] };
    }
    // A server that shares the folder with a service that keeps running gets it read-only. A fault
    // that empties the server's disk cannot remove a shared volume, so the server's writes would
    // survive that fault.
    const isServerSharingFolder =
      stack.servers.some((server) => server.name === name) &&
      othersThatMount(source).some((other) => !isSetup(other));
    return {
      volumes: [
        {
          type: 'volume',
          source: volume,
          target,
          read_only: read_only || isServerSharingFolder,
          // Otherwise Docker would first fill the volume with the image's files at this path.
          volume: { nocopy: true },
        },
      ],
      copies: [{ source: unescaped(source), volume }],
    };
  };

  /**
   * Whether a file that is written to this path before the container starts stays there, and is
   * seen by no other container.
   */
  const canHoldFile = (path: string): boolean => {
    const tmpfs = [service.tmpfs ?? []]
      .flat()
      .map((entry): Mount => ({ type: 'tmpfs', target: entry.replace(/:.*/, '') }));
    // The innermost mount that contains the path, which is the one with the longest target.
    const [enclosingMount] = [...service.volumes, ...tmpfs]
      .filter(({ target }) => isInside(path, target))
      .sort((one, other) => other.target.length - one.target.length);
    if (!enclosingMount) return !service.read_only && !ENGINE_PATH.test(path);
    return (
      ['volume', 'bind'].includes(enclosingMount.type) &&
      !enclosingMount.read_only &&
      othersThatMount(enclosingMount.source).length === 0
    );
  };

  const replaceFile = ({ source = '', target, read_only, bind }: Mount): IsolatedMounts => {
    const stats = statOf(source);
    // A file that the service may write is copied. So is a file with an SELinux option, since
    // mounting it would change the label of the user's file.
    const needsEdit = isRedis && disablesNeededCommands(source);
    const needsCopy = needsEdit || !read_only || bind?.selinux !== undefined;
    if (needsCopy && stats?.isFile() && stats.size <= LARGEST_COPIED_FILE && canHoldFile(target)) {
      return {
        volumes: [],
        copies: [
          {
            source: unescaped(source),
            target: unescaped(target),
            ...(needsEdit && { edit: withNeededCommands }),
          },
        ],
      };
    }
    // Any other file is mounted read-only. SELinux's shared label (`z`) is kept. The private one
    // (`Z`) is dropped, since it would lock the user's own container out.
    const options = { create_host_path: false, ...(bind?.selinux === 'z' && { selinux: 'z' }) };
    return {
      volumes: [{ type: 'bind', source, target, read_only: true, bind: options }],
      copies: [],
    };
  };

  const replaced = service.volumes.map((mount): IsolatedMounts => {
    if (mount.type !== 'bind') return { volumes: [mount], copies: [] };
    return kindAt(mount.source ?? '') === 'file' ? replaceFile(mount) : replaceFolder(mount);
  });
  return {
    volumes: replaced.flatMap(({ volumes }) => volumes),
    copies: replaced.flatMap(({ copies }) => copies),
  };
};

export const namedVolumesIn = (mounts: readonly Mount[]): string[] =>
  mounts.flatMap(({ type, source }) => (type === 'volume' && source ? [source] : []));

/** The volumes in which these services can leave files. That of a mounted folder counts too. */
export const writableVolumesOf = (stack: Stack, services: readonly string[]): string[] => {
  const mounts = services.flatMap((name) => isolateMounts(stack, name).volumes);
  return [...new Set(namedVolumesIn(mounts.filter(({ read_only }) => !read_only)))];
};

/**
 * The paths of a service's configs and secrets that come from a text or a variable. Compose copies
 * such content into the container. It mounts a config or a secret only if its source is a file.
 */
export const inlineFilesOf = (project: Project, name: string): string[] =>
  (['configs', 'secrets'] as const).flatMap((key) =>
    (project.services[name]?.[key] ?? [])
      .filter(({ source }) => project[key]?.[source]?.file === undefined)
      .map(({ source, target }) =>
        posix.resolve(key === 'secrets' ? '/run/secrets' : '/', String(target ?? source)),
      ),
  );
