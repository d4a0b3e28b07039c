/**
 * Reaches an engine on another machine through the system's `ssh`, like the `docker` command, with
 * the user's configuration and keys.
 */
import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { Agent } from 'node:http';
import { Duplex, type Readable, type Writable } from 'node:stream';
import type { EngineEndpoint } from './endpoint.ts';

export type SshEndpoint = Extract<EngineEndpoint, { readonly kind: 'ssh' }>;

/** Each connection is a login, and sshd refuses some if more than ten are pending (MaxStartups). */
const CONNECTIONS = 4;

const OPTIONS = ['-T', '-o', 'BatchMode=yes', '-o', 'ConnectTimeout=5', '-o', 'ControlMaster=no'];

/** Standard input and output of a remote command. Fails with the last error line of `ssh`. */
export class SshStream extends Duplex {
  readonly #child: ChildProcessByStdio<Writable, Readable, Readable>;

  constructor({ host, user, port }: SshEndpoint, options: readonly string[], command: string) {
    super();
    const destination = [
      ...(user === '' ? [] : ['-l', user]),
      ...(port === '' ? [] : ['-p', port]),
      '--',
      host,
    ];
    // A session of its own, so that Ctrl-C does not reach `ssh`, and it cannot prompt in the
    // terminal.
    const child = spawn('ssh', [...OPTIONS, ...options, ...destination, command], {
      detached: true,
      stdio: 'pipe',
    });
    this.#child = child;
    let words = '';
    child.stderr.on('data', (chunk) => {
      words += String(chunk);
    });
    child.stdout.on('data', (chunk) => {
      if (!this.push(chunk)) child.stdout.pause();
    });
    child.stdin.on('error', () => {}); // the `close` event has the reason
    child.once('error', (cause) => this.destroy(cause));
    child.once('close', (code) => {
      if (code === 0) this.push(null);
      else this.destroy(new Error(words.trim().split('\n').at(-1) || `ssh ended with ${code}`));
    });
  }

  override _read(): void {
    this.#child.stdout.resume();
  }

  override _write(chunk: Buffer, _: BufferEncoding, done: () => void): void {
    this.#child.stdin.write(chunk, () => done());
  }

  override _final(done: () => void): void {
    this.#child.stdin.end(done);
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#child.kill();
    done(error);
  }

  /** Whether the stream keeps this process alive. */
  hold(held: boolean): void {
    const { stdin, stdout, stderr } = this.#child;
    for (const part of [this.#child, stdin, stdout, stderr] as unknown as readonly Pick<
      NodeJS.Timeout,
      'ref' | 'unref'
    >[]) {
      if (held) part.ref();
      else part.unref();
    }
  }
}

/** A `docker` command for the remote shell. */
export const remoteDocker = ({ socket }: SshEndpoint, words: string): string =>
  `docker ${socket === '' ? '' : `--host='unix://${socket.replaceAll("'", '')}' `}${words}`;

/** For requests to the engine. Connections are reused, since each needs a login. */
export class SshAgent extends Agent {
  readonly #endpoint: SshEndpoint;

  constructor(endpoint: SshEndpoint) {
    super({ keepAlive: true, maxSockets: CONNECTIONS });
    this.#endpoint = endpoint;
  }

  override createConnection(): Duplex {
    return new SshStream(this.#endpoint, [], remoteDocker(this.#endpoint, 'system dial-stdio'));
  }

  override keepSocketAlive(stream: SshStream): boolean {
    stream.hold(false);
    return true;
  }

  override reuseSocket(stream: SshStream): void {
    stream.hold(true);
  }
}
