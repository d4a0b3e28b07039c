/**
 * Describes the replica that a run gives to a Redis of the user's compose file. It is a second
 * container of the same service, with the same image, command, variables and files, and with a disk
 * of its own. It starts as a primary, as that service does, and the test then makes it follow.
 */
import type { IsolatedMounts } from './mounts.ts';
import type { Stack } from './stack.ts';

/**
 * The host name of our Toxiproxy on the network of the stack. Replication passes through it, so that
 * a fault can cut that.
 */
export const LINKS_HOST = 'redlock-chaos-links';

/** The user's file may have a service with the obvious name. */
export const replicaNameOf = (stack: Pick<Stack, 'project'>, server: string): string => {
  const name = `${server}-replica`;
  return Object.hasOwn(stack.project.services, name) ? replicaNameOf(stack, name) : name;
};

/** The replica shares only the volumes to which its primary cannot write. */
export const mountsOfReplica = ({ volumes, copies }: IsolatedMounts): IsolatedMounts => {
  const writable = volumes.filter(({ type, read_only }) => type === 'volume' && !read_only);
  const ownVolumeFor = (volume: string): string =>
    writable.some(({ source }) => source === volume) ? `${volume}.replica` : volume;
  return {
    volumes: volumes.map((mount) =>
      mount.source === undefined ? mount : { ...mount, source: ownVolumeFor(mount.source) },
    ),
    copies: copies.map((copy) =>
      'volume' in copy ? { ...copy, volume: ownVolumeFor(copy.volume) } : copy,
    ),
  };
};
