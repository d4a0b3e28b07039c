/**
 * Sends every change that the user's commands make to a file into a copy, through the overlays of
 * native/overlay.c. All runs of a command share one copy, because the dump of one run's setup
 * replaces the setup of later runs, which then need its files too.
 */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, chownSync, closeSync, mkdirSync, openSync, statSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { text } from 'node:stream/consumers';
import { orEmpty } from '../../../model/or-undefined.ts';
import { makeOutputFolder, RUNS } from '../../../model/runs-folder.ts';
import { linesOf } from '../../../servers/runtime/connections.ts';
import { removeFolder } from '../../../servers/runtime/local/leftovers.ts';
import { makeTempFolder, tempFoldersPattern } from '../../../servers/runtime/temp-folder.ts';
import { startWatchdog } from '../../../servers/runtime/watchdog.ts';
import { newProject } from '../../choose-mode.ts';
import { foldersUpToRoot } from '../../env-files.ts';
import { type DatabaseAddress, realPathOf } from '../address.ts';
import { nativeProgramIn } from '../guard-program.ts';
import { isSystemService } from '../system-services.ts';
import { changesIn, rawOf } from './find-changes.ts';
import { type KeptChanges, keepChanges } from './keep-changes.ts';
import { packageCaches } from './package-caches.ts';
import { isWithin } from './paths.ts';
import { type Access, nearestIn, planView, type ViewPlan } from './plan-view.ts';

export interface CopyOptions {
  /** What the commands may connect to. */
  readonly allowed: readonly DatabaseAddress[];
  /** The real paths of `--allow-write`. */
  readonly writable: readonly string[];
  /** The environment of the commands, which tells where their caches are. */
  readonly variables: Readonly<Record<string, string>>;
}

/** The steps of native/overlay.c. */
const LETTERS: Readonly<Record<Access, string>> = { copy: 'c', 'read-only': 'r', real: 'w' };

/** A Unix socket does not work through an overlay. */
const socketsOf = (allowed: readonly DatabaseAddress[]): string[] => {
  const bound = linesOf('unix', / (\/.*)$/gm).map(([, path = '']) => realPathOf(path));
  return [
    ...allowed.flatMap((address) => ('path' in address ? realPathOf(address.path) : [])),
    ...bound.filter((path) => isSystemService({ path })),
  ].filter((path) => orEmpty(() => [statSync(path)]).some((stats) => stats.isSocket()));
};

const sharedPathsOf = ({ allowed, writable, variables }: CopyOptions): string[] => {
  // GOCACHE may name a folder such as /tmp, whose files would then lose their protection.
  const protectedFolders = [process.cwd(), homedir(), tmpdir()].map(realPathOf);
  const caches = packageCaches(variables)
    .map(realPathOf)
    .filter((cache) => !protectedFolders.some((folder) => isWithin(cache, folder)));
  return [...socketsOf(allowed), ...caches, ...writable];
};

/** The root of an overlay shows the owner and the mode of its upper layer. */
const makeLike = (folder: string, original: string): void => {
  mkdirSync(folder, { recursive: true });
  for (const { uid, gid, mode } of orEmpty(() => [statSync(original)])) {
    if (process.geteuid?.() === 0) chownSync(folder, uid, gid);
    chmodSync(folder, (mode & 0o7777) | 0o700);
  }
};

/** The files in /proc/PID: the namespaces, the folder with the layers, and the root of the view. */
type Handle = 'ns/user' | 'ns/mnt' | 'cwd' | 'root';

export class PrivateCopy implements AsyncDisposable {
  readonly #watchdog = startWatchdog();
  readonly #folder = makeTempFolder(newProject());
  readonly #program = nativeProgramIn(this.#folder, 'overlay');
  /** These keep the namespaces alive, so the copy needs no process, and ends with this one. */
  readonly #descriptors = new Map<Handle, number>();
  #plan: ViewPlan = { mounts: new Map(), premade: [] };

  /** @returns the reason, as a clause, if this machine allows no copy */
  static async open(options: CopyOptions): Promise<PrivateCopy | { obstacle: string }> {
    const copy = new PrivateCopy();
    const complaint = await copy.#mount(options).catch(async (error: unknown) => {
      await copy[Symbol.asyncDispose]();
      throw error;
    });
    if (complaint === undefined) return copy;
    await copy[Symbol.asyncDispose]();
    return { obstacle: `this system allows no private copy of them (${complaint})` };
  }

  async #mount(options: CopyOptions): Promise<string | undefined> {
    const store = join(this.#folder, 'layers');
    mkdirSync(store);
    const complaint = await this.#run(['--make', store], ['ns/user', 'ns/mnt', 'cwd']);
    if (complaint !== undefined) return complaint;
    // A command may write its report into this folder, so it must exist before the copy does.
    makeOutputFolder(RUNS);
    const project = foldersUpToRoot(process.cwd()).at(-1) as string;
    this.#plan = planView(project, sharedPathsOf(options));
    this.#makeLayers();
    const { mounts } = this.#plan;
    const ofProject = nearestIn(mounts, process.cwd());
    const steps = [...mounts].map(
      ([path, access]) =>
        `${access === 'copy' && path === ofProject ? 'C' : LETTERS[access]}${path}`,
    );
    return await this.#run([...this.#namespaces, '--mount', store, ...steps], ['root']);
  }

  /** @returns what the program has printed, if it has failed */
  async #run(words: readonly string[], handles: readonly Handle[]): Promise<string | undefined> {
    const child = spawn(this.#program, words);
    child.stdout.once('data', () => {
      for (const name of handles) {
        this.#descriptors.set(name, openSync(`/proc/${child.pid}/${name}`, 'r'));
      }
      child.stdin.end();
    });
    const [complaint, [code]] = await Promise.all([text(child.stderr), once(child, 'close')]);
    return code === 0 ? undefined : complaint.trim();
  }

  /** For each folder with an overlay, where that keeps its changes. */
  get #layers(): Map<string, string> {
    return new Map(
      [...this.#plan.mounts].flatMap(([folder, access], step) =>
        access === 'copy' ? [[folder, join(this.#pathOf('cwd'), `changes-${step}`)]] : [],
      ),
    );
  }

  #makeLayers(): void {
    const layers = this.#layers;
    for (const [folder, layer] of layers) {
      makeLike(layer, folder);
      mkdirSync(layer.replace(/changes(?=-\d+$)/, 'work'));
    }
    for (const folder of this.#plan.premade) {
      const top = nearestIn(layers, folder);
      makeLike(join(layers.get(top) as string, relative(top, folder)), folder);
    }
  }

  #pathOf(name: Handle): string {
    return `/proc/${process.pid}/fd/${this.#descriptors.get(name)}`;
  }

  get #namespaces(): string[] {
    return [this.#pathOf('ns/user'), this.#pathOf('ns/mnt')];
  }

  /** The words in front of a command that is to see the copy. */
  get command(): [program: string, ...words: string[]] {
    return [this.#program, ...this.#namespaces, tempFoldersPattern()];
  }

  /** Whether no command can change the real file at this absolute path. */
  covers(path: string): boolean {
    const { mounts } = this.#plan;
    return mounts.get(nearestIn(mounts, path)) !== 'real';
  }

  /** Where this process finds what the commands see at an absolute path, such as their build. */
  locate(path: string): string {
    return this.covers(path) ? `${this.#pathOf('root')}${path}` : path;
  }

  /** Call this when all commands have ended. */
  async keepChanges(): Promise<KeptChanges> {
    const premade = this.#plan.premade.map(rawOf);
    const changes = [...this.#layers].flatMap(([folder, layer]) =>
      changesIn(layer, rawOf(folder), premade),
    );
    return await keepChanges(this.#pathOf('root'), changes);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    using _ = this.#watchdog;
    for (const descriptor of this.#descriptors.values()) closeSync(descriptor);
    await removeFolder(this.#folder);
  }
}
