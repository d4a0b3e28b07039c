/**
 * Isolates end-to-end test files from each other. As root, each runs in a box: its own processes,
 * temporary files and network, and a Docker engine if it needs one. Without boxes, files share the
 * machine and must run one at a time.
 */
import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readlinkSync,
  rmdirSync,
  rmSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { engineAnswers } from '../../src/servers/runtime/docker/engine.ts';
import { everyPid } from '../../src/servers/runtime/group-members.ts';
import { HAS_PROC, procFile } from '../../src/servers/runtime/proc-stat.ts';
import { SHORT_PATH_START } from '../../src/servers/runtime/short-path.ts';
import { type CommandResult, runCommand } from './run-command.ts';

const BOX = new URL('box.sh', import.meta.url).pathname;
const DIES_WITH_PARENT = ['setpriv', '--pdeathsig', 'KILL'];
/**
 * Debian's Consul links its own test helpers, which create this folder at every start, whatever
 * TMPDIR says.
 */
const CONSULS_FOLDER = '/tmp/consul-test';

/** A box that is killed cannot remove the links of its runs, which lie outside its folder. */
const removeShortPathsInto = (folder: string): void => {
  const parent = dirname(SHORT_PATH_START);
  const links = readdirSync(parent, { withFileTypes: true })
    .filter((entry) => entry.isSymbolicLink())
    .map(({ name }) => join(parent, name))
    .filter((path) => path.startsWith(SHORT_PATH_START));
  for (const link of links) {
    try {
      if (readlinkSync(link).startsWith(`${folder}/`)) rmSync(link);
    } catch {
      // It belongs to another command, which has just removed it.
    }
  }
};

const isTemporaryFolderOfProcess = (folder: string): boolean =>
  HAS_PROC && everyPid().some((pid) => procFile(pid, 'environ')?.includes(`TMPDIR=${folder}\0`));

export interface BoxNeeds {
  /** The machine's network, for example to reach a registry. */
  readonly outside?: boolean;
  readonly engine?: boolean;
}

export class Boxes implements Disposable {
  /** For temporary files of the check. */
  readonly folder = mkdtempSync(join(tmpdir(), 'rlc-check-'));
  readonly #images = join(this.folder, 'images');
  #count = 0;
  #isIsolating = false;

  constructor() {
    // A server that drops its privileges must still reach its folder.
    chmodSync(this.folder, 0o711);
  }

  /** Whether files can run side by side. False until `probe` has ended. */
  get isIsolating(): boolean {
    return this.#isIsolating;
  }

  /** Finds out whether this machine allows boxes. Root in a container may not. */
  async probe(): Promise<void> {
    this.#isIsolating = (await this.#runInBox(['true'], {}, {})).ok;
  }

  /**
   * Builds these images from this machine's programs, for all engines.
   * @returns undefined if there can be no engine
   */
  async buildImages(names: readonly string[]): Promise<CommandResult | undefined> {
    if (!this.#isIsolating && !(await engineAnswers())) return undefined;
    const result = await this.run(
      [process.execPath, 'dist/bin/redlock-chaos.js', 'images', 'build', ...names],
      {},
      { engine: true },
    );
    return result.output.endsWith('dockerd does not start\n') ? undefined : result;
  }

  run(
    words: readonly string[],
    env: Readonly<Record<string, string>>,
    needs: BoxNeeds,
  ): Promise<CommandResult> {
    return this.#isIsolating ? this.#runInBox(words, env, needs) : runCommand(words, env);
  }

  async #runInBox(
    words: readonly string[],
    env: Readonly<Record<string, string>>,
    { outside, engine }: BoxNeeds,
  ): Promise<CommandResult> {
    this.#count += 1;
    const folder = join(this.folder, String(this.#count));
    mkdirSync(folder);
    // An engine would add its bridge and firewall rules to the machine's network.
    const box = outside ? [BOX, 'machine', ''] : [BOX, 'own', engine ? this.#images : ''];
    const result = await runCommand(
      [...box, ...words],
      { ...env, TMPDIR: folder },
      DIES_WITH_PARENT,
    );
    rmSync(folder, { recursive: true });
    return result;
  }

  /**
   * A watchdog begins its work when its unit test has ended, and would write into the folder during
   * its removal. It is no child of the check, so no event tells of its end.
   */
  async awaitWatchdogs(): Promise<void> {
    const limit = AbortSignal.timeout(10_000);
    while (!limit.aborted && isTemporaryFolderOfProcess(this.folder)) await sleep(100);
  }

  [Symbol.dispose](): void {
    rmSync(this.folder, { recursive: true, force: true });
    removeShortPathsInto(this.folder);
    try {
      rmdirSync(CONSULS_FOLDER);
    } catch {
      // Consul did not run, or another program has files in it.
    }
  }
}
