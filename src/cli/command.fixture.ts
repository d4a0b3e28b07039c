/**
 * For end-to-end tests: runs the built `redlock-chaos` in a temporary folder as a user would, and
 * finds the processes, folders and containers that a command failed to remove.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import {
  cpSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Millis } from '../model/time.ts';
import type { RunResult } from '../model/verdict.ts';
import { connectEngine, engineAnswers } from '../servers/runtime/docker/engine.ts';
import { kill } from '../servers/runtime/process-table.ts';

export const BIN = new URL('../../dist/bin/redlock-chaos.js', import.meta.url).pathname;

export interface Finished {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/**
 * A command that runs longer is taken to hang, and is killed, because its output explains more than
 * a test timeout would.
 */
const HANG_LIMIT: Millis = 420_000;

/** A command in a temporary folder, which is removed on disposal. */
export class RunningCommand implements Disposable {
  readonly folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  readonly child: ChildProcess;
  readonly finished: Promise<Finished>;
  #stderr = '';

  /**
   * @param files what the folder holds before the command starts
   * @param wrapper a program that gets the command as its arguments
   */
  constructor(
    words: readonly string[],
    env: Readonly<Record<string, string>> = {},
    files: Readonly<Record<string, string>> = {},
    wrapper: readonly string[] = [],
  ) {
    for (const [name, content] of Object.entries(files)) {
      writeFileSync(join(this.folder, name), content);
    }
    const [program = '', ...rest] = [...wrapper, process.execPath, BIN, ...words];
    // The runs of tests must not appear in the CI job's summary.
    const { GITHUB_STEP_SUMMARY: _, ...inherited } = process.env;
    // The changed versions of files go there, and must be removed with the folder.
    const XDG_STATE_HOME = join(this.folder, '.state');
    // Print each step of the progress, so that `says` can wait for it.
    const variables = { ...inherited, REDLOCK_CHAOS_PROGRESS: 'steps', XDG_STATE_HOME, ...env };
    this.child = spawn(program, rest, {
      cwd: this.folder,
      env: variables,
      stdio: 'pipe',
      detached: true,
    });
    let stdout = '';
    this.child.stdout?.on('data', (chunk) => {
      stdout += String(chunk);
    });
    this.child.stderr?.on('data', (chunk) => {
      this.#stderr += String(chunk);
      this.#onStderr();
    });
    const hangTimer = setTimeout(() => {
      this.#stderr += `killed by its test: still running after ${HANG_LIMIT} ms\n`;
      if (this.child.pid !== undefined) kill(-this.child.pid); // The whole process group.
    }, HANG_LIMIT);
    this.finished = new Promise((resolve) =>
      this.child.once('close', (code) => {
        clearTimeout(hangTimer);
        resolve({ code, stdout, stderr: this.#stderr });
      }),
    );
  }

  #onStderr = (): void => {};

  get stderr(): string {
    return this.#stderr;
  }

  /** Resolves once standard error holds the words; rejects if the command ends before. */
  async says(words: string): Promise<void> {
    const heard = new Promise<void>((resolve) => {
      this.#onStderr = () => {
        if (this.#stderr.includes(words)) resolve();
      };
      this.#onStderr();
    });
    const ended = this.finished.then(({ stderr }) => {
      if (!stderr.includes(words)) throw new Error(`it ended without saying "${words}": ${stderr}`);
    });
    await Promise.race([heard, ended]);
  }

  /** The run folders that it made. */
  get runs(): string[] {
    const folder = join(this.folder, '.redlock-chaos');
    return readdirSync(folder, { withFileTypes: true }).flatMap((entry) =>
      entry.isDirectory() ? [join(folder, entry.name)] : [],
    );
  }

  get results(): RunResult[] {
    return this.runs.map((run) => JSON.parse(readFileSync(join(run, 'result.json'), 'utf8')));
  }

  [Symbol.dispose](): void {
    // The project's CI script collects the run folders here. It looks for retried runs in them, and
    // keeps them if a test fails.
    const archiveFolder = process.env['REDLOCK_CHAOS_TEST_RUNS'];
    const runs = join(this.folder, '.redlock-chaos');
    if (archiveFolder !== undefined && statSync(runs, { throwIfNoEntry: false })?.isDirectory()) {
      cpSync(runs, archiveFolder, { recursive: true });
    }
    rmSync(this.folder, { recursive: true, force: true });
  }
}

export const redlockChaos = async (...words: readonly string[]): Promise<Finished> => {
  using command = new RunningCommand(words);
  return await command.finished;
};

const OUR_NAMES = /redlock-chaos-([0-9a-f]{6}|watchdog)|contender\/main/;

/** Processes, temporary folders, containers, networks and volumes of any run. */
export const leftBehind = async (): Promise<string[]> => {
  const processes = readdirSync('/proc').flatMap((pid) => {
    try {
      const line = readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' ');
      return OUR_NAMES.test(line) ? [`process ${pid}: ${line}`] : [];
    } catch {
      return [];
    }
  });
  const folders = readdirSync(tmpdir()).filter((name) =>
    /^redlock-chaos-([0-9a-f]{6}|images)-/.test(name),
  );
  if (!(await engineAnswers())) return [...processes, ...folders];
  const docker = await connectEngine();
  const filters = { label: ['redlock-chaos.run'] };
  const [containers, networks] = await Promise.all([
    docker.listContainers({ all: true, filters }),
    docker.listNetworks({ filters }),
  ]);
  const { Volumes } = await docker.listVolumes({ filters });
  // Filter by name, because a benchmark may be running on the same Docker engine.
  const dockerNames = [
    ...containers.map(({ Names }) => Names.join(' ')),
    ...[...networks, ...(Volumes ?? [])].map(({ Name }) => Name),
  ].filter((name) => OUR_NAMES.test(name));
  return [...processes, ...folders, ...dockerNames];
};
