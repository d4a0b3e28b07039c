/**
 * Lets the user's commands, such as `--setup` and `--verify`, run inside the services of the test.
 * They are written as the team knows them:
 *
 *     docker compose exec db psql -c 'select count(*) from orders'
 *
 * The real Compose would run that in the user's own containers. So these commands find a stand-in
 * first on their PATH, which passes its arguments to this class. That also holds for a script that
 * they call.
 */

import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { delimiter, join } from 'node:path';
import { EXIT, messageOf, RedlockChaosError } from '../../model/errors.ts';
import { shellWords } from '../../model/shell-words.ts';
import type {
  Application,
  InstanceContainer,
  Variables,
} from '../../servers/runtime/application.ts';
import { programOf } from '../../servers/runtime/package-root.ts';
import { lookForProgram } from '../../servers/runtime/programs.ts';
import { makeTempFolder } from '../../servers/runtime/temp-folder.ts';
import { serviceCommandIn } from './compose-arguments.ts';
import { COMPOSE_VARIABLE, type ComposeAnswer, type ComposeCall } from './compose-protocol.ts';

const writeStandIns = (folder: string): void => {
  const { file, options } = programOf('src/testbed/containers/compose-stand-in');
  const standIn = `exec ${shellWords([process.execPath, ...options, file])} "$@"`;
  const docker = lookForProgram('docker');
  const otherCommands = docker ? `exec ${shellWords([docker])} "$@"` : 'exit 127';
  const scripts = {
    'docker-compose': standIn,
    docker: `if [ "$1" = compose ]; then shift; ${standIn}; fi\n${otherCommands}`,
  };
  for (const [name, script] of Object.entries(scripts)) {
    writeFileSync(join(folder, name), `#!/bin/sh\n${script}\n`, { mode: 0o700 });
  }
};

/** Reads the first line, and leaves the rest for the command's standard input. */
const readCall = (socket: Socket): Promise<ComposeCall> =>
  new Promise<Buffer>((resolve, reject) => {
    let received = Buffer.alloc(0);
    const take = (chunk: Buffer): void => {
      received = Buffer.concat([received, chunk]);
      const end = received.indexOf('\n');
      if (end === -1) return;
      socket.off('data', take).pause();
      socket.unshift(received.subarray(end + 1));
      resolve(received.subarray(0, end));
    };
    socket.on('data', take).once('end', reject);
  }).then((line) => JSON.parse(String(line)) as ComposeCall);

export class ComposeCommands implements Disposable {
  readonly #application: Application;
  readonly #instanceNamed: (name: string) => InstanceContainer | undefined;
  readonly #folder: string;
  /** Other users of this machine can reach the port, and must not run commands through it. */
  readonly #secret = randomUUID();
  readonly #ended = new AbortController();
  readonly #server = createServer({ allowHalfOpen: true }, (socket) => {
    socket.on('error', () => {});
    this.#serve(socket).catch(() => socket.destroy());
  });

  private constructor(
    application: Application,
    project: string,
    instanceNamed: (name: string) => InstanceContainer | undefined,
  ) {
    this.#application = application;
    this.#instanceNamed = instanceNamed;
    this.#folder = makeTempFolder(project);
    writeStandIns(this.#folder);
  }

  static async open(
    application: Application,
    project: string,
    instanceNamed: (name: string) => InstanceContainer | undefined,
  ): Promise<ComposeCommands> {
    const commands = new ComposeCommands(application, project, instanceNamed);
    await once(commands.#server.listen(0, '127.0.0.1'), 'listening');
    return commands;
  }

  /**
   * The variables that make a command use the stand-in.
   * @param beside the instance whose network a new container shares. Without it, that container
   *   reaches the servers directly.
   */
  variables(path = process.env['PATH'] ?? '', beside = ''): Variables {
    const { port } = this.#server.address() as AddressInfo;
    return {
      PATH: `${this.#folder}${delimiter}${path}`,
      [COMPOSE_VARIABLE]: `${port} ${this.#secret} ${beside}`,
    };
  }

  async #serve(socket: Socket): Promise<void> {
    const { words, environment } = await readCall(socket);
    const [, secret, instance = ''] = environment[COMPOSE_VARIABLE]?.split(' ') ?? [];
    if (secret !== this.#secret) throw new Error('it is no command of this run');
    const hungUp = new AbortController();
    socket.once('close', () => hungUp.abort());
    const lineOf = (answer: ComposeAnswer): string => `${JSON.stringify(answer)}\n`;
    const onOutput = (stream: 'stdout' | 'stderr', chunk: Buffer): void =>
      void socket.write(lineOf({ stream, base64: chunk.toString('base64') }));
    const run = async (): Promise<number> =>
      this.#application.runCommand(serviceCommandIn(words, environment), {
        beside: this.#instanceNamed(instance),
        stdin: socket,
        onOutput,
        signal: AbortSignal.any([hungUp.signal, this.#ended.signal]),
      });
    const exitCode = await run().catch((error: unknown) => {
      const isOurs = error instanceof RedlockChaosError;
      onOutput('stderr', Buffer.from(`${isOurs ? error.sentence : messageOf(error)}\n`));
      return isOurs ? error.exitCode : EXIT.infrastructure;
    });
    // Input that nobody has read would keep the connection open.
    socket.unpipe().resume().end(lineOf({ exitCode }));
  }

  [Symbol.dispose](): void {
    this.#ended.abort();
    this.#server.close();
    rmSync(this.#folder, { recursive: true, force: true });
  }
}
