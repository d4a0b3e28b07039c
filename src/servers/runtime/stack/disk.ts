/**
 * Works out what must be removed, besides its container, when a fault makes a server from the
 * user's compose file lose its disk. That is the volumes to which it can write, and the containers
 * of the setups that mount them.
 */
import { UsageError } from '../../../model/errors.ts';
import type { IsolatedFile } from './isolate.ts';
import { namedVolumesIn } from './mounts.ts';
import { type Stack, servicesOf } from './stack.ts';

interface Disk {
  readonly volumes: readonly string[];
  readonly setups: readonly string[];
}

/**
 * The disk of a server, given the compose file as it was rewritten for the run.
 * @throws UsageError if a service that keeps running would lose its files too
 */
export const diskOf = (stack: Stack, { services }: IsolatedFile, server: string): Disk => {
  const mountsOf = (name: string) => services[name]?.volumes ?? [];
  const volumes = namedVolumesIn(mountsOf(server).filter(({ read_only }) => !read_only));
  const servicesSharingDisk = servicesOf(stack)
    .map(([name]) => name)
    .filter(
      (name) =>
        name !== server &&
        namedVolumesIn(mountsOf(name)).some((volume) => volumes.includes(volume)),
    );
  // A setup can run again on the empty disk. Any other service keeps running, and needs its files.
  const runningService = servicesSharingDisk.find((name) => !stack.setups.includes(name));
  if (runningService === undefined) return { volumes, setups: servicesSharingDisk };
  throw new UsageError(
    `${stack.project.file}: the disk of ${server} cannot be emptied, since it shares a writable volume with ${runningService}`,
    {
      hint: 'Give each server a volume of its own, and mount shared files read-only (:ro).',
    },
  );
};
