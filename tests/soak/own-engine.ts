/** A private Docker engine that the soak may kill. It has its own socket, data and network. */
import { type ChildProcess, execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdtempSync, openSync, readlinkSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { until } from '../../src/model/deadline.ts';
import type { Millis } from '../../src/model/time.ts';
import { engineAnswers } from '../../src/servers/runtime/docker/engine.ts';
import { findProgram } from '../../src/servers/runtime/programs.ts';

const START_LIMIT: Millis = 60_000;

/** Why this machine cannot start one; undefined if it can. */
export const whyNoEngine = (): string | undefined => {
  if (process.getuid?.() !== 0) return 'it takes root to start an engine';
  try {
    findProgram('dockerd');
    return undefined;
  } catch {
    return 'dockerd is not on the PATH';
  }
};

export class OwnEngine implements AsyncDisposable {
  readonly #folder = mkdtempSync(join(tmpdir(), 'rlc-engine-'));
  readonly #before = process.env['DOCKER_HOST'];
  readonly host = `unix://${join(this.#folder, 'docker.sock')}`;
  /** Does nothing but hold the network namespace while the engine is down. */
  readonly #holder = spawn('unshare', ['--net', 'sleep', 'infinity'], { stdio: 'ignore' });
  #engine: ChildProcess | undefined;

  static async open(): Promise<OwnEngine> {
    const engine = new OwnEngine();
    process.env['DOCKER_HOST'] = engine.host;
    await once(engine.#holder, 'spawn');
    const network = (pid: number | string = ''): string => readlinkSync(`/proc/${pid}/ns/net`);
    await until(
      START_LIMIT,
      'a network of its own',
      async () => network(engine.#holder.pid) !== network('self') || undefined,
    );
    engine.#run('ip', 'link', 'set', 'lo', 'up');
    await engine.start();
    return engine;
  }

  /** The prefix for a command that must reach the engine's published ports. */
  get inside(): readonly string[] {
    return ['nsenter', `--net=/proc/${this.#holder.pid}/ns/net`];
  }

  #run(...command: readonly string[]): void {
    const [program = '', ...words] = [...this.inside, ...command];
    execFileSync(program, words, { stdio: 'ignore' });
  }

  async start(): Promise<void> {
    const [program = '', ...words] = this.inside;
    const place = (name: string): string => join(this.#folder, name);
    const log = openSync(place('log'), 'a');
    const folders = [
      '--data-root',
      place('data'),
      '--exec-root',
      place('exec'),
      '--pidfile',
      place('pid'),
    ];
    // systemd is in another PID namespace, and would not find our processes.
    const cgroups = ['--exec-opt', 'native.cgroupdriver=cgroupfs'];
    this.#engine = spawn(
      program,
      [...words, 'dockerd', '--host', this.host, ...folders, ...cgroups],
      { stdio: ['ignore', log, log] },
    );
    closeSync(log);
    await until(
      START_LIMIT,
      'the engine answering',
      async () => (await engineAnswers()) || undefined,
      undefined,
      100,
    );
  }

  async stop(signal: NodeJS.Signals): Promise<void> {
    const ended = this.#engine && once(this.#engine, 'exit');
    this.#engine?.kill(signal);
    await ended;
    // Its containerd ends with it, but looks alive to the next engine if no process reaps orphans
    // (a container without an init).
    rmSync(join(this.#folder, 'exec/containerd/containerd.pid'), { force: true });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop('SIGTERM');
    this.#holder.kill();
    if (this.#before === undefined) delete process.env['DOCKER_HOST'];
    else process.env['DOCKER_HOST'] = this.#before;
    for (const mounted of ['data', 'exec/netns/default']) {
      spawnSync('umount', [join(this.#folder, mounted)], { stdio: 'ignore' });
    }
    rmSync(this.#folder, { recursive: true, force: true });
  }
}
