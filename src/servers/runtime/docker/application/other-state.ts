/** Copies what a setup may leave in a stack outside its servers, so that later runs can get it too. */

import { Readable } from 'node:stream';
import { extract } from 'tar-stream';
import { list } from '../../../../model/phrases.ts';
import type { StateOutsideServers, VolumeArchive } from '../../application.ts';
import { volumeName } from '../../stack/isolate.ts';
import { writableVolumesOf } from '../../stack/mounts.ts';
import type { Stack } from '../../stack/stack.ts';
import type { StackCopier } from '../stack-copies.ts';

const pathsIn = async (tar: Buffer): Promise<Set<string>> => {
  const paths = new Set<string>();
  for await (const entry of Readable.from([tar]).pipe(extract())) {
    paths.add(entry.header.name);
    entry.resume();
  }
  return paths;
};

const obstacleIn = (stack: Stack, volumes: readonly string[]): string | undefined => {
  if (stack.support.length > 0) {
    return `it may store something in ${list(stack.support)}, which the test cannot copy`;
  }
  // The files of a server must not be replaced while it runs.
  const sharing = stack.servers.find(({ name }) =>
    writableVolumesOf(stack, [name]).some((volume) => volumes.includes(volume)),
  );
  return sharing && `it may write to a volume of ${sharing.name}`;
};

/** @param run the name of the run, with which those of its volumes begin */
export const otherStateOf = (
  stack: Stack,
  run: string,
  copier: StackCopier,
): StateOutsideServers => {
  const roles = stack.application.map(({ name }) => name);
  const volumes = writableVolumesOf(stack, [...roles, ...stack.setups]);
  return {
    obstacle: obstacleIn(stack, volumes),
    async readVolumes(mostBytes) {
      const archives = new Map<string, VolumeArchive>();
      let bytesLeft = mostBytes;
      for (const volume of volumes) {
        const tar = await copier.readVolume(volumeName(run, volume), bytesLeft);
        if (!tar) return undefined;
        bytesLeft -= tar.length;
        archives.set(volume, { tar, paths: await pathsIn(tar) });
      }
      return archives;
    },
    async writeVolumes(archives) {
      for (const [volume, { tar }] of archives) {
        await copier.writeVolume(volumeName(run, volume), tar);
      }
    },
  };
};
