/**
 * Compose projects for tests and benchmarks, on images that are made from this machine's programs.
 * Those get tags of their own, so that no public image in a developer's engine is replaced.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { connectEngine } from '../../../src/servers/runtime/docker/engine.ts';
import { buildStandIns } from './stand-ins.fixture.ts';

const PREFIX = `rlc-compose-${process.pid}`;
const TAGS = {
  node: `${PREFIX}/node`,
  redis: `${PREFIX}/redis`,
  postgres: `${PREFIX}/postgres`,
  mysql: `${PREFIX}/mysql`,
  mariadb: `${PREFIX}/mariadb`,
  mongo: `${PREFIX}/mongo`,
};

/** With these variables, the relays use the stand-in, and the built images get our prefix. */
export const COMPOSE_ENVIRONMENT = { NODE_IMAGE: TAGS.node, COMPOSE_PROJECT_NAME: PREFIX };
export const REDIS_STAND_IN = TAGS.redis;
export const POSTGRES_STAND_IN = TAGS.postgres;
export const MONGO_STAND_IN = TAGS.mongo;

export type Files = Readonly<Record<string, string>>;

/** The files of a folder, with the stand-ins in the place of the public images. */
export const filesOf = (folder: string): Files => {
  const entries = readdirSync(folder, { withFileTypes: true }).filter((entry) => entry.isFile());
  return withStandIns(
    Object.fromEntries(entries.map(({ name }) => [name, readFileSync(join(folder, name), 'utf8')])),
  );
};

export const withStandIns = (files: Files): Files =>
  Object.fromEntries(
    Object.entries(files).map(([name, text]) => [
      name,
      text.replaceAll(
        /(?<=FROM |image: )(node|redis|postgres|mysql|mariadb|mongo):\S+/g,
        (_, image: keyof typeof TAGS) => TAGS[image],
      ),
    ]),
  );

const EXAMPLE = filesOf(join(import.meta.dirname, '../../../starters/compose'));

/**
 * The bicycle rental of ../roles, with the Dockerfile and the compose file of `init compose`. Its
 * configuration has the same setup, request and invariants as that for processes.
 */
export const rentalInContainers = (): Files => {
  const rental = filesOf(join(import.meta.dirname, '../roles'));
  const options = rental['redlock-chaos.yaml'] ?? '';
  return {
    ...rental,
    'package.json': EXAMPLE['package.json'] ?? '',
    Dockerfile: EXAMPLE['Dockerfile']?.replaceAll(/\.js\b/g, '.mjs') ?? '',
    'compose.yaml':
      EXAMPLE['compose.yaml']
        ?.replaceAll(/\.js\b/g, '.mjs')
        .replace('  environment:\n', '$&    PORT: 8080\n') ?? '',
    'redlock-chaos.yaml': `stack: compose.yaml\n${options.slice(options.indexOf('setup:'))}`,
  };
};

/** Makes the stand-ins. Disposing of the result removes them, and all that was built on them. */
export const openImages = async (
  names: readonly (keyof typeof TAGS)[] = ['node', 'redis', 'postgres'],
): Promise<AsyncDisposable> => {
  const docker = await connectEngine();
  await buildStandIns(docker, Object.fromEntries(names.map((name) => [name, TAGS[name]])));
  return {
    async [Symbol.asyncDispose]() {
      const images = await docker.listImages({ all: true });
      const ours = images.filter(({ RepoTags }) => RepoTags?.some((tag) => tag.startsWith(PREFIX)));
      // A rebuild leaves the earlier image without a name, so ours are found by their descent.
      for (const { Id } of ours) {
        ours.push(...images.filter((image) => image.ParentId === Id && !ours.includes(image)));
      }
      for (const { Id } of ours.toSorted((one, other) => other.Created - one.Created)) {
        // Removing an image also removes its unnamed parents.
        await docker
          .getImage(Id)
          .remove({ force: true })
          .catch(() => {});
      }
    },
  };
};
