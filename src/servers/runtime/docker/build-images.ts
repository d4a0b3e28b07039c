/**
 * Implements `redlock-chaos images build`, for machines that can reach no image registry. It makes
 * a minimal Docker image from each server program that is installed here: the program and its
 * shared libraries are copied into an empty root folder, which the engine then imports as a tar
 * archive.
 */
import { execFile, spawn } from 'node:child_process';
import {
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, normalize } from 'node:path';
import type { Readable } from 'node:stream';
import { promisify } from 'node:util';
import type Docker from 'dockerode';
import { InfrastructureError, UsageError } from '../../../model/errors.ts';
import type { Millis } from '../../../model/time.ts';
import { versionOf } from '../program-version.ts';
import { findProgram } from '../programs.ts';
import { makeTempFolder } from '../temp-folder.ts';
import { call, callUnlessGone } from './call.ts';
import { imageId, imagesNamed, ownRepository } from './images.ts';
import { followToEnd } from './progress-lines.ts';

const execute = promisify(execFile);

const IMPORT_LIMIT: Millis = 60_000;

/** For each of Node's names of an architecture, the names that Docker and Podman report. */
const ARCHITECTURES: Readonly<Record<string, readonly string[]>> = {
  x64: ['x86_64', 'amd64'],
  arm64: ['aarch64', 'arm64'],
};

export interface ImageRecipe {
  /** The public image's name without registry and tag. */
  readonly name: string;
  /** The program whose version is the image's. */
  readonly program: string;
  /** The path of each program in the image, as in the public one. */
  readonly paths: Readonly<Record<string, string>>;
  /**
   * Folders that the program reads, as a map from the path on this machine to that in the image.
   * The argument is the program's own path on this machine.
   */
  folders?(program: string): Readonly<Record<string, string>>;
  /**
   * Further binaries whose shared libraries the image needs, such as one that the program loads at
   * runtime. The binaries themselves are not copied.
   */
  loads?(program: string): readonly string[];
  /** The environment variable with the version, in public images. */
  readonly versionVariable?: string;
  /** Set if few runs need this image, so that a missing program is no error. */
  readonly optional?: true;
}

const TOXIPROXY: ImageRecipe = {
  name: 'toxiproxy',
  program: 'toxiproxy-server',
  paths: { 'toxiproxy-server': '/toxiproxy' },
};

/** The image for relays. */
const NODE: ImageRecipe = { name: 'node', program: 'node', paths: { node: '/usr/bin/node' } };

/** @throws UsageError where programs of this machine cannot run in that engine's containers. */
const checkPlatform = async (docker: Docker): Promise<void> => {
  const info = await call(
    'asking what it runs on',
    () => docker.info() as Promise<{ Architecture: string; OSType: string }>,
  );
  const { Architecture, OSType } = info;
  if (
    process.platform !== 'linux' ||
    OSType !== 'linux' ||
    !ARCHITECTURES[process.arch]?.includes(Architecture)
  ) {
    throw new UsageError(
      `programs of this machine (${process.platform} ${process.arch}) do not run in containers of this engine (${OSType} ${Architecture})`,
      {
        hint: 'Pull the public images instead, or name your own with REDIS_IMAGE and TOXIPROXY_IMAGE.',
      },
    );
  }
};

const requireProgram = (name: string): string => {
  try {
    return findProgram(name);
  } catch (cause) {
    const hint = cause instanceof InfrastructureError ? cause.hint : undefined;
    throw new InfrastructureError(`${name} is not on the PATH, and an image is made of it`, {
      ...(hint && { hint }),
      cause,
    });
  }
};

/**
 * The tag of a built image. The version need not be a number: a toxiproxy-server that was built
 * from source reports `git`.
 */
const tagOf = (version: string): string => `${version}-local`;

/** The shared libraries and the loader of a program; a static one has none. */
const librariesOf = async (program: string): Promise<string[]> => {
  // Through a link, ldd would miss the libraries that the program finds by a relative path.
  const { stdout } = await execute('ldd', [realpathSync(program)]).catch(() => ({ stdout: '' }));
  return [...stdout.matchAll(/(?:=> )?(\/\S+) \(0x/g)].map((match) => match[1] ?? '');
};

const copyInto = (root: string, from: string, to: string): void => {
  mkdirSync(join(root, dirname(to)), { recursive: true });
  cpSync(realpathSync(from), join(root, to), { dereference: true });
};

/** @returns the paths of the shared libraries, which are the same in the image as here */
const fillRoot = async (
  root: string,
  { program, paths, folders, loads }: ImageRecipe,
): Promise<string[]> => {
  const mainProgram = realpathSync(requireProgram(program));
  for (const [name, to] of Object.entries(paths)) copyInto(root, requireProgram(name), to);
  const binaries = [...Object.keys(paths).map(requireProgram), ...(loads?.(mainProgram) ?? [])];
  const libraries = (await Promise.all(binaries.map(librariesOf))).flat();
  for (const library of libraries) copyInto(root, library, library);
  // The filter skips symbolic links whose target is not installed.
  const options = { recursive: true, dereference: true, filter: existsSync };
  for (const [from, to] of Object.entries(folders?.(mainProgram) ?? {})) {
    cpSync(from, join(root, to), options);
  }
  mkdirSync(join(root, 'etc'), { recursive: true });
  mkdirSync(join(root, 'tmp'), { recursive: true });
  chmodSync(join(root, 'tmp'), 0o1777); // mkdir's own mode is cut by the umask
  writeFileSync(join(root, 'etc/passwd'), 'root:x:0:0::/:/bin/sh\nredis:x:999:999::/tmp:/bin/sh\n');
  writeFileSync(join(root, 'etc/group'), 'root:x:0:\nredis:x:999:\n');
  return libraries;
};

/**
 * A program from conda-forge finds its libraries by a path relative to its own, but it has another
 * place in the image.
 */
const libraryPathOf = (libraries: readonly string[]): string[] => {
  const folders = libraries
    .map((library) => normalize(dirname(library)))
    .filter((folder) => !/^(\/usr)?\/lib/.test(folder));
  return folders.length > 0 ? [`ENV LD_LIBRARY_PATH=${[...new Set(folders)].join(':')}`] : [];
};

const importRoot = async (
  docker: Docker,
  root: string,
  { name, versionVariable }: ImageRecipe,
  version: string,
  libraries: readonly string[],
): Promise<void> => {
  const repo = ownRepository(name);
  const tag = tagOf(version);
  const tar = spawn(
    'tar',
    ['-C', root, '--owner=0', '--group=0', '--mode=u+rwX,go+rX', '-c', '.'],
    {
      stdio: ['ignore', 'pipe', 'inherit'],
    },
  );
  const tarExitCode = new Promise<number | null>((resolve, reject) => {
    tar.once('error', reject);
    tar.once('close', resolve);
  });
  const what = `importing ${repo}:${tag}`;
  const versionChange = versionVariable === undefined ? [] : [`ENV ${versionVariable}=${version}`];
  const changes = [
    'ENV PATH=/usr/bin:/bin',
    'LABEL redlock-chaos.image=local',
    ...versionChange,
    ...libraryPathOf(libraries),
  ];
  const importArchive = async (): Promise<void> => {
    // Podman reads the tag only if it is part of `repo`.
    const options = { repo: `${repo}:${tag}`, changes };
    const stream = await call(
      what,
      (abortSignal) => docker.importImage(tar.stdout, { ...options, abortSignal }),
      IMPORT_LIMIT,
    );
    // The engine reports progress and failure in this stream, and is done when it ends.
    await followToEnd(what, stream as Readable, IMPORT_LIMIT);
  };
  const [code] = await Promise.all([tarExitCode, importArchive()]);
  // The engine imports a truncated archive without an error.
  if (code !== 0) throw new InfrastructureError(`Docker, ${what}: tar ended with ${code}`);
};

/**
 * Removes the image that had this name before. If a container still uses it, it stays without a
 * name.
 */
const removeReplaced = async (
  docker: Docker,
  oldId: string | undefined,
  newId: string | undefined,
): Promise<void> => {
  if (oldId === undefined || oldId === newId) return;
  await callUnlessGone(`removing the image ${oldId}`, (abortSignal) =>
    docker.getImage(oldId).remove({ abortSignal }),
  );
};

const build = async (docker: Docker, recipe: ImageRecipe): Promise<string> => {
  const version = await versionOf(requireProgram(recipe.program));
  const name = `${ownRepository(recipe.name)}:${tagOf(version)}`;
  const replacedId = await imageId(docker, name);
  const root = makeTempFolder('redlock-chaos-images');
  try {
    const libraries = await fillRoot(root, recipe);
    await importRoot(docker, root, recipe, version, libraries);
  } finally {
    rmSync(root, { recursive: true, force: true });
  }
  await removeReplaced(docker, replacedId, await imageId(docker, name));
  return name;
};

interface BuildOptions {
  /** The recipes of all servers. Those of Toxiproxy and Node.js are added here. */
  readonly recipes: readonly ImageRecipe[];
  /** The images to build. If it is empty, all are built. */
  readonly names: readonly string[];
}

/**
 * Builds the images, and replaces earlier ones of the same name. A missing program is reported
 * before any image is built.
 * @throws UsageError, InfrastructureError
 */
export const buildImages = async (
  docker: Docker,
  { recipes, names }: BuildOptions,
  say: (line: string) => void,
): Promise<void> => {
  const wanted = imagesNamed([...recipes, TOXIPROXY, NODE], names);
  await checkPlatform(docker);
  const buildable: ImageRecipe[] = [];
  for (const recipe of wanted) {
    try {
      for (const program of Object.keys(recipe.paths)) requireProgram(program);
      buildable.push(recipe);
    } catch (cause) {
      if (!recipe.optional) throw cause;
      say(`No image of ${recipe.program}: it is not installed here.`);
    }
  }
  for (const recipe of buildable) say(`Built ${await build(docker, recipe)}.`);
};
