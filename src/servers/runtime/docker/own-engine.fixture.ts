/**
 * A Docker engine of a test's own: own socket, own data, and a network of its own, as if it were
 * another machine.
 */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import Docker from 'dockerode';
import { until } from '../../../model/deadline.ts';

const isRoot = process.getuid?.() === 0;
const hasDockerd = ['/usr/sbin', '/usr/bin', '/usr/local/bin'].some((folder) => {
  try {
    return readFileSync(join(folder, 'dockerd')).length > 0;
  } catch {
    return false;
  }
});

/** Why there can be none here; undefined where there can. */
export const NO_OWN_ENGINE = !isRoot ? 'not root' : hasDockerd ? undefined : 'no dockerd here';

const COMMAND = new URL('../../../../dist/bin/redlock-chaos.js', import.meta.url).pathname;

/** Two ends of a cable: ours, and the engine's. */
const ADDRESSES = ['10.213.77.1', '10.213.77.2'] as const;

export class OwnEngine implements AsyncDisposable {
  readonly folder = mkdtempSync(join(tmpdir(), 'rlc-engine-'));
  readonly socket = join(this.folder, 'docker.sock');
  readonly docker = new Docker({ socketPath: this.socket });
  /** Holds the namespaces. */
  readonly #space: ChildProcess;
  readonly #words: readonly string[];
  #engine: ChildProcess | undefined;

  private constructor(words: readonly string[]) {
    this.#words = words;
    this.#space = this.#spawn(
      [
        'unshare',
        '--net',
        '--mount',
        'sh',
        '-c',
        'ip link set lo up && echo ready && exec sleep infinity',
      ],
      'pipe',
    );
  }

  /** With images of Redis and Toxiproxy in it. `words`: more for dockerd. */
  static async start(...words: readonly string[]): Promise<OwnEngine> {
    const engine = new OwnEngine(words);
    try {
      await once(engine.#space.stdout ?? engine.#space, 'data');
      await engine.startAgain();
      const environment = { ...process.env, DOCKER_HOST: `unix://${engine.socket}` };
      execFileSync(process.execPath, [COMMAND, 'images', 'build', 'redis', 'toxiproxy'], {
        env: environment,
        stdio: ['ignore', 'ignore', 'inherit'],
      });
      return engine;
    } catch (cause) {
      await engine[Symbol.asyncDispose]();
      throw cause;
    }
  }

  #spawn(words: readonly string[], stdout: 'pipe' | number): ChildProcess {
    return spawn('setpriv', ['--pdeathsig', 'KILL', ...words], {
      stdio: ['ignore', stdout, stdout === 'pipe' ? 'inherit' : stdout],
    });
  }

  /**
   * Put before a command, these words run it beside the engine: what is loopback there is loopback
   * to it.
   */
  get beside(): readonly string[] {
    return ['nsenter', '--target', String(this.#space.pid), '--net'];
  }

  get pid(): number {
    return this.#engine?.pid ?? 0;
  }

  /** Starts dockerd; resolves when it answers. */
  async startAgain(): Promise<void> {
    const at = (name: string): string => join(this.folder, name);
    const places = [
      '--host',
      `unix://${this.socket}`,
      '--data-root',
      at('data'),
      '--exec-root',
      at('exec'),
      '--pidfile',
      at('pid'),
    ];
    // In a PID namespace systemd, which counts otherwise, would look for our processes among its
    // own.
    const cgroups = ['--exec-opt', 'native.cgroupdriver=cgroupfs'];
    this.#engine = this.#spawn(
      [...this.beside, '--mount', 'dockerd', ...places, ...cgroups, ...this.#words],
      openSync(at('log'), 'a'),
    );
    const ended = once(this.#engine, 'exit').then(() => {
      throw new Error(`dockerd ended: ${readFileSync(at('log'), 'utf8').slice(-2_000)}`);
    });
    ended.catch(() => {});
    const answers = (): Promise<true | undefined> =>
      this.docker.ping().then(
        () => true,
        () => undefined,
      );
    await Promise.race([until(60_000, 'dockerd', answers, undefined, 50), ended]);
  }

  /** Asks dockerd to end, with all containers; resolves when it has. */
  async stop(): Promise<void> {
    const engine = this.#engine;
    if (!engine || engine.exitCode !== null || engine.signalCode !== null) return;
    const ended = once(engine, 'exit');
    engine.kill('SIGCONT');
    engine.kill('SIGTERM');
    await ended;
  }

  /**
   * Lays a cable between the test's network and the engine's.
   * @returns the address of the engine's end.
   */
  connect(): string {
    const [ours, its] = ADDRESSES;
    const ip = (...words: string[]): Buffer => execFileSync('ip', words);
    ip(
      'link',
      'add',
      'rlc-test',
      'type',
      'veth',
      'peer',
      'name',
      'rlc-test',
      'netns',
      String(this.#space.pid),
    );
    ip('address', 'add', `${ours}/30`, 'dev', 'rlc-test');
    ip('link', 'set', 'rlc-test', 'up');
    const [enter = '', ...words] = this.beside;
    execFileSync(enter, [
      ...words,
      'sh',
      '-c',
      `ip address add ${its}/30 dev rlc-test && ip link set rlc-test up`,
    ]);
    return its;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
    const ended = once(this.#space, 'exit');
    this.#space.kill('SIGKILL');
    await ended;
    rmSync(this.folder, { recursive: true, force: true });
  }
}
