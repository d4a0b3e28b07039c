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
import { chooseImage, imagesNamed, shortNameOf } from '../../servers/runtime/docker/images.ts';
import { composePath } from '../../servers/runtime/package-root.ts';
import type { HelpPage } from '../help/help-page.ts';
import { optionsNamed } from '../help/options-of-table.ts';
import { withHelpPage } from '../help/with-help-page.ts';

/** `sha256:` and 12 hex digits. */
const SHORT_ID_LENGTH = 19;

const say = (line: string): void => void process.stdout.write(`${line}\n`);

interface Image {
  readonly name: string;
  /** As the compose file writes it. */
  readonly template: string;
  /** Set if few runs need the image. It names those. */
  readonly onlyFor?: string;
}

const imagesIn = (composeFile: string): Image[] => {
  const optionalRoles: readonly string[] = KINDS.flatMap(({ image, roles }) =>
    image.optional ? roles : [],
  );
  const roleByTemplate = new Map(
    Object.values(readComposeFile(composeFile).services).map(({ image, labels }) => [
      image,
      labels['redlock-chaos.role'],
    ]),
  );
  return [
    ...[...roleByTemplate].map(([template, role = '']) => ({
      template,
      ...(optionalRoles.includes(role) && { onlyFor: 'locks on these servers' }),
    })),
    { template: RELAY_IMAGE, onlyFor: 'tests of your own containers' },
  ].map((image) => ({ ...image, name: shortNameOf(image.template) }));
};

const pull = async (names: readonly string[], flags: { topologyFile?: string }): Promise<void> => {
  const images = imagesNamed(imagesIn(flags.topologyFile ?? composePath()), names);
  const docker = await connectEngine();
  for (const { template, onlyFor } of images) {
    try {
      // This pulls the image, unless it is here already or `images build` has made a substitute.
      const { name, id } = await chooseImage(docker, template, say);
      say(`${name}  ${id.slice(0, SHORT_ID_LENGTH)}`);
    } catch (error) {
      if (onlyFor === undefined || names.length > 0) throw error;
      say(`Skipped: ${messageOf(error)}. Only ${onlyFor} need this image.`);
    }
  }
};

const HELP: HelpPage = {
  summary: 'Download or build the Docker images of the servers.',
  description: [
    'Get the Docker images of the built-in servers ahead of a test, for example to cache them in CI. Otherwise a test downloads each image when it first needs it.',
  ],
};

const PULL_HELP: HelpPage = {
  summary: 'Download the images that are missing.',
  description: [
    'Download the images that are missing. An image that `redlock-chaos images build` has made counts as present.',
  ],
  groups: [{ title: 'Options', options: optionsNamed('topologyFile') }],
};

const BUILD_HELP: HelpPage = {
  summary: 'Build images from the servers that are installed on this machine.',
  description: [
    'Build images from the servers that are installed on this machine, for use without a registry. They get names of their own, and replace none of your images.',
  ],
};

export const addImagesCommand = (program: Command): void => {
  const images = withHelpPage(program.command('images'), HELP);
  withHelpPage(images.command('pull'), PULL_HELP)
    .argument('[names...]', 'Download only these images, such as `redis` or `toxiproxy`.')
    .action(pull);
  withHelpPage(images.command('build'), BUILD_HELP)
    .argument('[names...]', 'Build only these images, such as `redis` or `toxiproxy`.')
    .action(async (names: readonly string[]) => {
      await buildImages(
        await connectEngine(),
        { recipes: [...new Set(KINDS.map(({ image }) => image))], names },
        say,
      );
    });
  images.helpCommand('help [command]', 'Show the help of a command.');
};
