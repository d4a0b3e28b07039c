/** What belongs to the disk of a server in a stack, besides its container. */
import { UsageError } from '../../../model/errors.ts';
import type { IsolatedFile } from './isolate.ts';
import { namedVolumesIn } from './mounts.ts';
import { type Stack, servicesOf } from './stack.ts';

interface Disk {
  /** The volumes that the server may write to. */
  readonly volumes: readonly string[];
  /** The setups that mount one of them. */
  readonly setups: readonly string[];
}

/** @throws UsageError if a running service would lose its files too */
export const diskOf = (stack: Stack, { services }: IsolatedFile, server: string): Disk => {
  const mountsOf = (name: string) => services[name]?.volumes ?? [];
  const volumes = namedVolumesIn(mountsOf(server).filter(({ read_only }) => !read_only));
  const sharing = servicesOf(stack)
    .map(([name]) => name)
    .filter(
      (name) =>
        name !== server &&
        namedVolumesIn(mountsOf(name)).some((volume) => volumes.includes(volume)),
    );
  const running = sharing.find((name) => !stack.setups.includes(name));
  if (running === undefined) return { volumes, setups: sharing };
  throw new UsageError(
    `${stack.project.file}: the disk of ${server} cannot be emptied, since it shares a writable volume with ${running}`,
    {
      hint: 'Give each server a volume of its own, and mount shared files read-only (:ro).',
    },
  );
};
