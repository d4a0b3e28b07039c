/**
 * Reaches a Docker engine on another machine (`DOCKER_HOST=ssh://…`) as the `docker` command does.
 * Each HTTP connection is a process of the system's `ssh` that runs `docker system dial-stdio`
 * there, so the user's own SSH configuration and keys apply.
 */
import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { Agent } from 'node:http';
import { Duplex, type Readable, type Writable } from 'node:stream';
import type { EngineEndpoint } from './endpoint.ts';

export type SshEndpoint = Extract<EngineEndpoint, { readonly kind: 'ssh' }>;

/** Each connection is a login, and sshd refuses some if more than ten are pending (MaxStartups). */
const MOST_CONNECTIONS = 4;

/**
 * `ssh` gets no terminal, asks nothing, and never becomes the master connection that others share.
 */
const SSH_OPTIONS = [
  '-T',
  '-o',
  'BatchMode=yes',
  '-o',
  'ConnectTimeout=5',
  '-o',
  'ControlMaster=no',
];

/**
 * The standard input and output of a remote command, as one stream. It fails with the last error
 * line of `ssh`.
 */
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
    // `ssh` gets its own session, so that Ctrl-C does not reach it, and it cannot prompt in the
    // terminal.
    const child = spawn('ssh', [...SSH_OPTIONS, ...options, ...destination, command], {
      detached: true,
      stdio: 'pipe',
    });
    this.#child = child;
    let errorOutput = '';
    child.stderr.on('data', (chunk) => {
      errorOutput += String(chunk);
    });
    child.stdout.on('data', (chunk) => {
      if (!this.push(chunk)) child.stdout.pause();
    });
    child.stdin.on('error', () => {}); // the `close` event has the reason
    child.once('error', (cause) => this.destroy(cause));
    child.once('close', (code) => {
      if (code === 0) this.push(null);
      else
        this.destroy(new Error(errorOutput.trim().split('\n').at(-1) || `ssh ended with ${code}`));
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

  keepProcessAlive(isNeeded: boolean): void {
    const { stdin, stdout, stderr } = this.#child;
    const handles = [this.#child, stdin, stdout, stderr] as unknown as readonly Pick<
      NodeJS.Timeout,
      'ref' | 'unref'
    >[];
    for (const part of handles) {
      if (isNeeded) part.ref();
      else part.unref();
    }
  }
}

/** A `docker` command for the remote shell. */
export const remoteDocker = ({ socket }: SshEndpoint, words: string): string =>
  `docker ${socket === '' ? '' : `--host='unix://${socket.replaceAll("'", '')}' `}${words}`;

/** An HTTP agent for requests to the engine. Connections are reused, since each needs a login. */
export class SshAgent extends Agent {
  readonly #endpoint: SshEndpoint;

  constructor(endpoint: SshEndpoint) {
    super({ keepAlive: true, maxSockets: MOST_CONNECTIONS });
    this.#endpoint = endpoint;
  }

  override createConnection(): Duplex {
    return new SshStream(this.#endpoint, [], remoteDocker(this.#endpoint, 'system dial-stdio'));
  }

  override keepSocketAlive(stream: SshStream): boolean {
    stream.keepProcessAlive(false);
    return true;
  }

  override reuseSocket(stream: SshStream): void {
    stream.keepProcessAlive(true);
  }
}
