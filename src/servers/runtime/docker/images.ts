/**
 * Chooses the Docker image for a service of our compose file, where it is written as a template
 * such as `${REDIS_IMAGE:-redis:7.4}`. An image of that name is used if the engine has it.
 * Otherwise, unless the user has set the variable or chosen a version, an image that
 * `redlock-chaos images build` made here stands in. As a last resort the image is pulled.
 */

import type { Readable } from 'node:stream';
import type Docker from 'dockerode';
import { InfrastructureError, messageOf, UsageError } from '../../../model/errors.ts';
import type { Millis } from '../../../model/time.ts';
import { interpolate, userValue } from '../compose/interpolate.ts';
import type { ServicePlan } from '../plan.ts';
import type { Program } from '../programs.ts';
import { call, inspectImage, statusOf } from './call.ts';
import { followToEnd } from './progress-lines.ts';
import { findLogin, loginCommandFor } from './registry-login.ts';

/** A pull without progress for so long has failed. */
const PULL_SILENCE_LIMIT: Millis = 30_000;

/**
 * The repository prefix of images that `images build` makes. Their tags are `<version>-local`,
 * unlike any public tag.
 */
const OWN_PREFIX = 'redlock-chaos/';
export const ownRepository = (name: string): string => `${OWN_PREFIX}${name}`;

/** The variable that gives the version in Docker's official images of Redis and PostgreSQL. */
const VERSION_VARIABLE = /^(?:REDIS|PG)_VERSION=([\d.]+)/;

export interface ChosenImage {
  readonly name: string;
  readonly id: string;
}

/** `registry:5000/some/redis:7@sha256:…` → `redis`. */
const baseNameOf = (name: string): string =>
  /([^/:@]+)(?::[^/@]*)?(?:@.*)?$/.exec(name)?.[1] ?? name;

/** What users call an image, whichever one they have put in its place: `${IMAGE:-redis:7}` → `redis`. */
export const shortNameOf = (template: string): string =>
  baseNameOf(template.replace(/^\$\{\w+:?-(.*)\}$/, '$1'));

/**
 * The images of these names, or all if no name is given.
 * @throws UsageError for an unknown name
 */
export const imagesNamed = <Image extends { readonly name: string }>(
  images: readonly Image[],
  names: readonly string[],
): readonly Image[] => {
  const unknownName = names.find((wanted) => !images.some(({ name }) => name === wanted));
  if (unknownName !== undefined) {
    throw new UsageError(`no image is called "${unknownName}"`, {
      hint: `There are: ${images.map(({ name }) => name).join(', ')}.`,
    });
  }
  return names.length === 0 ? images : images.filter(({ name }) => names.includes(name));
};

const hasVariableSetByUser = (template: string): boolean =>
  [...template.matchAll(/\$\{([A-Za-z_]\w*)/g)].some(([, variable = '']) =>
    Boolean(userValue(variable)),
  );

/** The id of an image, or undefined if the engine does not have it. */
export const imageId = async (docker: Docker, name: string): Promise<string | undefined> => {
  try {
    const { Id } = await call(`looking for the image ${name}`, () =>
      docker.getImage(name).inspect(),
    );
    return Id;
  } catch (error) {
    if (error instanceof Error && statusOf(error.cause ?? {}) === 404) return undefined;
    throw error;
  }
};

/**
 * Describes the server program in an image, for a check of its version. `template` is the image as
 * the compose file writes it, and gives the variable with which the user can name another.
 */
export const programIn = async (
  docker: Docker,
  name: string,
  template: string,
): Promise<Program> => {
  const { Config } = await inspectImage(docker, name);
  const [version] = (Config.Env ?? []).flatMap(
    (variable) => VERSION_VARIABLE.exec(variable)?.[1] ?? [],
  );
  const [, variable = ''] = /\$\{(\w+)/.exec(template) ?? [];
  return { where: `the image ${name}`, version, remedy: `Name a newer one with ${variable}.` };
};

/**
 * A name that identifies exactly this image, for the record of a run. It is `redis@sha256:…`, by
 * which the image can be pulled again, or else the id of an image that was made here. Podman, and
 * Docker with containerd's image store, give local images a digest too, but no registry has it, so
 * the digests of our own images are skipped.
 */
export const lastingName = async (docker: Docker, { name, id }: ChosenImage): Promise<string> => {
  const { RepoDigests = [] } = await call(`looking at the image ${name}`, () =>
    docker.getImage(id).inspect(),
  );
  return RepoDigests?.find((digest) => !digest.includes(OWN_PREFIX)) ?? id;
};

/** The newest image that `images build` has made as a substitute for this public one. */
const findBuiltImage = async (
  docker: Docker,
  publicName: string,
): Promise<ChosenImage | undefined> => {
  const repository = ownRepository(baseNameOf(publicName));
  const images = await call(`looking for images of ${repository}`, (abortSignal) =>
    docker.listImages({ filters: { reference: [repository] }, abortSignal }),
  );
  const [newest] = images.sort((one, other) => other.Created - one.Created);
  // Podman puts `docker.io/` before the tag, so it is not compared from its start.
  const name = newest?.RepoTags?.find((tag) => tag.includes(`${repository}:`));
  return newest && name !== undefined ? { name, id: newest.Id } : undefined;
};

const pull = async (
  docker: Docker,
  name: string,
  say: (line: string) => void,
  signal: AbortSignal,
): Promise<ChosenImage> => {
  const authconfig = await findLogin(name).catch((error: InfrastructureError) =>
    say(`${error.message}. Pulling without a login.`),
  );
  const startPull = (timeout: AbortSignal): Promise<NodeJS.ReadableStream> =>
    docker.pull(name, {
      ...(authconfig && { authconfig }),
      abortSignal: AbortSignal.any([timeout, signal]),
    });
  const stream = await call(`pulling ${name}`, startPull, PULL_SILENCE_LIMIT);
  await followToEnd(`pulling ${name}`, stream as Readable, PULL_SILENCE_LIMIT, signal);
  const id = await imageId(docker, name);
  if (id === undefined) {
    throw new InfrastructureError(
      `Docker, pulling ${name}: it ended without an error, and the image is not there`,
    );
  }
  return { name, id };
};

/** Undefined unless the registry has refused a pull because there were too many. */
export const adviceOnRateLimit = (message: string, name: string): string | undefined =>
  /too ?many ?requests|rate limit/i.test(message)
    ? `The registry limits how often you may pull. Log in with \`${loginCommandFor(name)}\` to raise that limit, or try again later.`
    : undefined;

/** Registries give the same answer for a private image and for one that does not exist. */
const adviceOn = (message: string, name: string): string =>
  /unauthorized|denied|authentication|basic auth/i.test(message)
    ? `Log in with \`${loginCommandFor(name)}\`, or check the name.`
    : 'Without a registry: `npx redlock-chaos images build` builds images from your own programs, or use --infra local.';

/** @throws InfrastructureError with the image, the cause and a hint; or the signal's reason */
export const chooseImage = async (
  docker: Docker,
  template: string,
  say: (line: string) => void,
  signal: AbortSignal = new AbortController().signal,
  { needsExactImage }: Pick<ServicePlan, 'needsExactImage'> = {},
): Promise<ChosenImage> => {
  const name = interpolate(template, userValue);
  const id = await imageId(docker, name);
  if (id !== undefined) return { name, id };
  const builtImage =
    needsExactImage || hasVariableSetByUser(template)
      ? undefined
      : await findBuiltImage(docker, name);
  if (builtImage) {
    say(
      `The image ${name} is not here: using ${builtImage.name}, built from programs of this machine.`,
    );
    return builtImage;
  }
  try {
    say(`Pulling ${name} …`);
    return await pull(docker, name, say, signal);
  } catch (cause) {
    signal.throwIfAborted();
    const message = messageOf(cause);
    const usualAdvice = needsExactImage
      ? 'Check that the version of --redis-version exists, or name its image in your registry with REDIS_IMAGE.'
      : adviceOn(message, name);
    const hint = adviceOnRateLimit(message, name) ?? usualAdvice;
    throw new InfrastructureError(message, { hint, cause });
  }
};
