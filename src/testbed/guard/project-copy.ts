/**
 * Sends the changes that the user's commands make to the project into a copy, through the overlay
 * of native/overlay.c. All runs of a command share one copy, because the dump of one run's setup
 * replaces the setup of later runs, which then need its files too.
 */

import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  accessSync,
  closeSync,
  constants,
  lstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  statSync,
} from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { makeOutputFolder, RUNS } from '../../model/runs-folder.ts';
import { orEmpty } from '../../servers/runtime/connections.ts';
import { removeFolder } from '../../servers/runtime/local/leftovers.ts';
import { makeTempFolder } from '../../servers/runtime/temp-folder.ts';
import { startWatchdog } from '../../servers/runtime/watchdog.ts';
import { newProject } from '../choose-mode.ts';
import { envFilesOfProject, foldersUpToRoot, variablesInFile } from '../env-files.ts';
import { type DatabaseAddress, realPathOf } from './address.ts';
import { nativeProgramIn } from './guard-program.ts';
import { linkedPathsOf } from './linked-paths.ts';
import { hasSqliteHeader } from './project-databases.ts';

/** As in `/srv/uploads`, `../data`, `~/shop.db` and `sqlite:////srv/shop.db`. */
const PATH_IN_VALUE = /^(?:(?:file|sqlite[\w+]*):(?:\/\/)?)?((?:~|\.\.?)?\/[^?]*)/;
const SYSTEM_FOLDER = /^\/(?:$|(?:dev|proc|sys|run|etc|usr(?!\/src\/)|bin|lib)\b|(?:var|home)$)/;

const isWithin = (folder: string, path: string): boolean => `${path}/`.startsWith(`${folder}/`);

/** The test's own sockets and folders are there, so they must stay as they are. */
const temporaryFolders = (): string[] => [tmpdir(), '/tmp'].map(realPathOf);

/** The paths, such as a folder for uploads, that an env file names. */
const pathsNamedIn = (file: string): string[] =>
  Object.values(variablesInFile(file))
    .flatMap((value) => PATH_IN_VALUE.exec(value)?.[1] ?? [])
    .map((path) => realPathOf(resolve(dirname(file), path.replace(/^~/, homedir()))));

/**
 * What must be copied to protect a path. For a file that is its folder, where a program may put a
 * journal or a new version. The home folder and the temporary ones must stay as they are, so a file
 * directly in one is copied alone, unless its SQLite journal would then lie beside the original.
 */
const copiedFor = (path: string): readonly string[] =>
  orEmpty(() => {
    accessSync(path, constants.W_OK);
    const stats = statSync(path);
    const folder = stats.isFile() ? dirname(path) : path;
    if (SYSTEM_FOLDER.test(folder) || !(stats.isFile() || stats.isDirectory())) return [];
    if (![realPathOf(homedir()), ...temporaryFolders()].includes(folder)) return [folder];
    return stats.isFile() && !hasSqliteHeader(path) ? [path] : [];
  });

/** The fifth field of a line is the mount point, in which `\040` stands for a space. */
const mountPoints = (): string[] =>
  readFileSync('/proc/self/mountinfo', 'utf8')
    .split('\n')
    .flatMap((line) => line.split(' ')[4] ?? [])
    .map((path) =>
      path.replace(/\\(\d{3})/g, (_, code) => String.fromCharCode(Number(`0o${code}`))),
    );

interface Layout {
  /** Each folder gets an overlay, the outer ones first, and each file is copied. */
  readonly copied: readonly string[];
  /** The paths within them that stay as they are. */
  readonly shared: readonly string[];
}

const layoutOf = (root: string, sockets: readonly string[]): Layout => {
  const ofEnvFiles = envFilesOfProject(process.cwd()).flatMap(pathsNamedIn);
  const linked = linkedPathsOf(root, (path) => copiedFor(path).length > 0);
  const outside = [...ofEnvFiles, ...linked].filter((path) => !isWithin(root, path));
  const named = [...new Set([root, ...outside.flatMap(copiedFor)])];
  const outermost = named.filter((path) => !named.some((one) => isWithin(one, dirname(path))));
  const isInside = (path: string): boolean => outermost.some((one) => isWithin(one, path));
  const ours = [realPathOf(RUNS), ...temporaryFolders(), ...sockets].filter(isInside);
  // An overlay hides what is mounted below it, such as a volume for `node_modules`.
  const mounts = mountPoints().filter(
    (path) => isInside(path) && !ours.some((one) => isWithin(one, path)),
  );
  const isFolder = (path: string): boolean => statSync(path).isDirectory();
  return {
    copied: [...new Set([...outermost, ...mounts.filter(isFolder)])].sort(),
    shared: [...new Set([...ours, ...mounts.filter((path) => !isFolder(path))])],
  };
};

export class ProjectCopy implements AsyncDisposable {
  readonly #watchdog = startWatchdog();
  readonly #folder = makeTempFolder(newProject());
  readonly #program = nativeProgramIn(this.#folder, 'overlay');
  /** These keep the namespaces alive, so the copy needs no process, and ends with this one. */
  readonly #descriptors = new Map<'ns/user' | 'ns/mnt' | 'root', number>();
  readonly #namesAtStart = readdirSync('.');
  #layout: Layout = { copied: [], shared: [] };

  /**
   * @param allowed what the commands may use. A Unix socket does not work through an overlay.
   * @returns the reason, as a clause, if this machine allows no copy
   */
  static async open(
    allowed: readonly DatabaseAddress[],
  ): Promise<ProjectCopy | { obstacle: string }> {
    const root = foldersUpToRoot(process.cwd()).at(-1) as string;
    if (['/', ...temporaryFolders()].includes(root)) {
      return { obstacle: `the project is the folder ${root} itself` };
    }
    const sockets = allowed
      .flatMap((address) => ('path' in address ? realPathOf(address.path) : []))
      .flatMap((path) => orEmpty(() => (statSync(path).isSocket() ? [path] : [])));
    const copy = new ProjectCopy();
    const complaint = await copy.#mount(root, sockets).catch(async (error: unknown) => {
      await copy[Symbol.asyncDispose]();
      throw error;
    });
    if (complaint === undefined) return copy;
    await copy[Symbol.asyncDispose]();
    return { obstacle: `this system allows no private copy of them (${complaint})` };
  }

  async #mount(root: string, sockets: readonly string[]): Promise<string | undefined> {
    makeOutputFolder(RUNS);
    this.#layout = layoutOf(root, sockets);
    const { copied, shared } = this.#layout;
    const store = join(this.#folder, 'layers');
    mkdirSync(store);
    const maker = spawn(this.#program, ['--make', store, ...copied, '--', ...shared]);
    maker.stdout.once('data', () => {
      for (const name of ['ns/user', 'ns/mnt', 'root'] as const) {
        this.#descriptors.set(name, openSync(`/proc/${maker.pid}/${name}`, 'r'));
      }
      maker.stdin.end();
    });
    const [complaint, [code]] = await Promise.all([text(maker.stderr), once(maker, 'close')]);
    return code === 0 ? undefined : complaint.trim();
  }

  #pathOf(name: 'ns/user' | 'ns/mnt' | 'root'): string {
    return `/proc/${process.pid}/fd/${this.#descriptors.get(name)}`;
  }

  /** The words in front of a command that is to see the copy. */
  get command(): [program: string, ...words: string[]] {
    return [this.#program, this.#pathOf('ns/user'), this.#pathOf('ns/mnt')];
  }

  covers(path: string): boolean {
    const { copied, shared } = this.#layout;
    const isAround = (folder: string): boolean => isWithin(folder, path);
    return copied.some(isAround) && !shared.some(isAround);
  }

  /** Where this process finds what the commands see at an absolute path, such as their build. */
  locate(path: string): string {
    return this.covers(path) ? `${this.#pathOf('root')}${path}` : path;
  }

  /**
   * Copies the new files and folders of the working folder into the real one, since the user may
   * expect them there, such as a client's report. The existing folders stay as they are: a new file
   * in one may belong with a change that is not kept, or a program of the developer's may act on it.
   * @returns the existing files in the working folder whose changes are not kept
   */
  async keepNewFiles(): Promise<string[]> {
    const inCopy = (name: string): string => this.locate(resolve(name));
    const own = new Set([...this.#namesAtStart, ...readdirSync('.')]);
    const names = readdirSync(inCopy('.'));
    // SQLite would apply such a journal to the unchanged database.
    const added = names.filter(
      (name) => !own.has(name.replace(/-(journal|wal|shm)$/, '')) && !own.has(name),
    );
    if (added.length > 0) await promisify(execFile)('cp', ['-a', ...added.map(inCopy), '.']);
    const changeOf = (path: string): number | undefined => {
      const stats = lstatSync(path, { throwIfNoEntry: false });
      return stats?.isFile() ? stats.mtimeMs : undefined;
    };
    return names.filter(
      (name) => own.has(name) && (changeOf(inCopy(name)) ?? 0) > (changeOf(name) ?? Infinity),
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    using _ = this.#watchdog;
    for (const descriptor of this.#descriptors.values()) closeSync(descriptor);
    await removeFolder(this.#folder);
  }
}
