/**
 * Starts a password-protected redis-server for end-to-end tests of `--own-redis`. It plays the
 * server that a user runs already, and lets a test check what a run has sent to it or left on it.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { within } from '../../../../model/deadline.ts';
import { freePorts } from '../../../runtime/docker/port-access.ts';
import type { ExternalServer } from './external-server.ts';

export const SECRET = 's3cret';

/** The paths of a certificate for localhost. */
interface Certificate {
  readonly cert: string;
  readonly key: string;
}

export class UserRedis implements AsyncDisposable {
  readonly port: number;
  /** A direct connection, for the test's own checks. */
  readonly redis: Redis;
  readonly #child: ChildProcess;
  readonly #folder: string;

  private constructor(
    port: number,
    folder: string,
    settings: readonly string[],
    certificate: Certificate | undefined,
  ) {
    this.port = port;
    this.#folder = folder;
    const listening = certificate
      ? [
          '--port',
          '0',
          '--tls-port',
          String(port),
          '--tls-cert-file',
          certificate.cert,
          '--tls-key-file',
          certificate.key,
        ]
      : ['--port', String(port)];
    // It listens on all addresses, so that containers can reach it, and needs a password.
    const command = [
      ...listening,
      '--bind',
      '0.0.0.0',
      '--requirepass',
      SECRET,
      '--save',
      '',
      ...settings,
    ];
    this.#child = spawn('redis-server', command, { cwd: folder, stdio: 'ignore' });
    const tls = certificate && { ca: readFileSync(certificate.cert), servername: 'localhost' };
    this.redis = new Redis({
      port,
      password: SECRET,
      retryStrategy: () => 20,
      ...(tls && { tls }),
    });
    this.redis.on('error', () => {});
  }

  /**
   * `settings` are further command-line options of redis-server. With a certificate, the server
   * accepts only TLS.
   */
  static async start(
    settings: readonly string[] = [],
    certificate?: Certificate,
  ): Promise<UserRedis> {
    const [port = 0] = await freePorts(1);
    const server = new UserRedis(
      port,
      mkdtempSync(join(tmpdir(), 'rlc-test-')),
      settings,
      certificate,
    );
    // events.once would reject at the first error, and the server does not listen yet.
    await within(
      10_000,
      'redis-server',
      new Promise<void>((resolve) => server.redis.once('ready', () => resolve())),
    );
    return server;
  }

  get address(): string {
    return `redis://:${SECRET}@localhost:${this.port}`;
  }

  get externalServer(): ExternalServer {
    return {
      label: `localhost:${this.port}`,
      endpoint: { host: 'localhost', port: this.port, password: SECRET },
    };
  }

  /** All keys with their values, to compare before and after a run. */
  async content(): Promise<readonly (readonly [key: string, value: string | null])[]> {
    const keys = (await this.redis.keys('*')).sort();
    return Promise.all(keys.map(async (key) => [key, await this.redis.get(key)] as const));
  }

  /** The names of all commands that it has received. */
  async commands(): Promise<string[]> {
    return [...(await this.redis.info('commandstats')).matchAll(/^cmdstat_([^:]+):/gm)].map(
      ([, name = '']) => name,
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.redis.disconnect();
    const ended = once(this.#child, 'exit');
    this.#child.kill('SIGKILL');
    await ended;
    rmSync(this.#folder, { recursive: true, force: true });
  }
}
