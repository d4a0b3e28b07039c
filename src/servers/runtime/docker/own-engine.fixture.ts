/**
 * Starts a private Docker engine for an end-to-end test. It has its own socket, data and network
 * namespace, so that the test can stop it, or treat it as an engine on another machine. It needs
 * root and `dockerd`.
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

const whyNoOwnEngine = (): string | undefined => {
  if (!isRoot) return 'not root';
  return hasDockerd ? undefined : 'no dockerd here';
};

/** Why this machine cannot run a private engine. Undefined if it can. */
export const NO_OWN_ENGINE = whyNoOwnEngine();

const COMMAND = new URL('../../../../dist/bin/redlock-chaos.js', import.meta.url).pathname;

/** The addresses at the two ends of a veth pair: the test's, and the engine's. */
const ADDRESSES = ['10.213.77.1', '10.213.77.2'] as const;

export class OwnEngine implements AsyncDisposable {
  readonly folder = mkdtempSync(join(tmpdir(), 'rlc-engine-'));
  readonly socket = join(this.folder, 'docker.sock');
  readonly docker = new Docker({ socketPath: this.socket });
  /** An idle process that keeps the engine's namespaces alive while dockerd restarts. */
  readonly #namespaceHolder: ChildProcess;
  readonly #dockerdArguments: readonly string[];
  #engine: ChildProcess | undefined;

  private constructor(words: readonly string[]) {
    this.#dockerdArguments = words;
    this.#namespaceHolder = this.#spawn(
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

  /**
   * Starts an engine that has images of Redis and Toxiproxy. `words` are further arguments for
   * dockerd.
   */
  static async start(...words: readonly string[]): Promise<OwnEngine> {
    const engine = new OwnEngine(words);
    try {
      await once(engine.#namespaceHolder.stdout ?? engine.#namespaceHolder, 'data');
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
   * A prefix for a command that runs it in the engine's network namespace, so that both have the
   * same loopback interface.
   */
  get beside(): readonly string[] {
    return ['nsenter', '--target', String(this.#namespaceHolder.pid), '--net'];
  }

  get pid(): number {
    return this.#engine?.pid ?? 0;
  }

  /** Starts dockerd; resolves when it answers. */
  async startAgain(): Promise<void> {
    const pathOf = (name: string): string => join(this.folder, name);
    const pathOptions = [
      '--host',
      `unix://${this.socket}`,
      '--data-root',
      pathOf('data'),
      '--exec-root',
      pathOf('exec'),
      '--pidfile',
      pathOf('pid'),
    ];
    // The systemd driver would fail inside a PID namespace: systemd has other ids for our
    // processes, and would not find them.
    const cgroups = ['--exec-opt', 'native.cgroupdriver=cgroupfs'];
    this.#engine = this.#spawn(
      [...this.beside, '--mount', 'dockerd', ...pathOptions, ...cgroups, ...this.#dockerdArguments],
      openSync(pathOf('log'), 'a'),
    );
    const ended = once(this.#engine, 'exit').then(() => {
      throw new Error(`dockerd ended: ${readFileSync(pathOf('log'), 'utf8').slice(-2_000)}`);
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
   * Connects the test's network and the engine's with a veth pair.
   * @returns the address of the engine's end
   */
  connect(): string {
    const [testAddress, engineAddress] = ADDRESSES;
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
      String(this.#namespaceHolder.pid),
    );
    ip('address', 'add', `${testAddress}/30`, 'dev', 'rlc-test');
    ip('link', 'set', 'rlc-test', 'up');
    const [enter = '', ...words] = this.beside;
    execFileSync(enter, [
      ...words,
      'sh',
      '-c',
      `ip address add ${engineAddress}/30 dev rlc-test && ip link set rlc-test up`,
    ]);
    return engineAddress;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
    const ended = once(this.#namespaceHolder, 'exit');
    this.#namespaceHolder.kill('SIGKILL');
    await ended;
    rmSync(this.folder, { recursive: true, force: true });
  }
}
