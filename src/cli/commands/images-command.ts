/**
 * `redlock-chaos images pull` and `images build`: get the Docker images of the servers ahead of a
 * run. `pull` downloads the images that our compose file names, and `build` makes images from the
 * server programs that are installed on this machine.
 */

import type { Command } from 'commander';
import { messageOf } from '../../model/errors.ts';
import { KINDS } from '../../servers/kinds.ts';
import { readComposeFile } from '../../servers/runtime/compose/file.ts';
import { RELAY_IMAGE } from '../../servers/runtime/docker/application/engine-access.ts';
import { buildImages } from '../../servers/runtime/docker/build-images.ts';
import { connectEngine } from '../../servers/runtime/docker/engine.ts';
import { chooseImage } from '../../servers/runtime/docker/images.ts';
import { composePath } from '../../servers/runtime/package-root.ts';
import { addTopologyFileOption } from '../renamed-options.ts';

/** `sha256:` and 12 hex digits. */
const SHORT_ID_LENGTH = 19;

const say = (line: string): void => void process.stdout.write(`${line}\n`);

const pull = async (flags: { composeFile?: string }): Promise<void> => {
  const { services } = readComposeFile(flags.composeFile ?? composePath());
  const docker = await connectEngine();
  // Few runs need the images of these servers, so failing to pull one is not an error.
  const optionalRoles = KINDS.flatMap((kind) => (kind.image.optional ? kind.roles : []));
  const roleByImage = new Map(
    Object.values(services).map(({ image, labels }) => [image, labels['redlock-chaos.role']]),
  );
  for (const [image, role] of [...roleByImage, [RELAY_IMAGE, 'relay'] as const]) {
    try {
      // This pulls the image, unless it is here already or `images build` has made a substitute.
      const { name, id } = await chooseImage(docker, image, say);
      say(`${name}  ${id.slice(0, SHORT_ID_LENGTH)}`);
    } catch (error) {
      const isRelay = image === RELAY_IMAGE;
      if (!isRelay && !optionalRoles.some((optionalRole) => optionalRole === role)) throw error;
      const users = isRelay ? 'tests of your own containers' : 'locks on these servers';
      say(`Skipped: ${messageOf(error)}. Only ${users} need this image.`);
    }
  }
};

export const addImagesCommand = (program: Command): void => {
  const images = program
    .command('images')
    .description('Get the images that docker mode needs')
    .exitOverride();
  addTopologyFileOption(images.command('pull'))
    .description('Pull the missing images, except those that `images build` has made')
    .action(pull);
  images
    .command('build')
    .description("Make images of this machine's own programs, under our own names")
    .argument('[names...]', 'only these, such as redis or toxiproxy')
    .action(async (names: readonly string[]) => {
      await buildImages(
        await connectEngine(),
        { recipes: [...new Set(KINDS.map(({ image }) => image))], names },
        say,
      );
    });
};
