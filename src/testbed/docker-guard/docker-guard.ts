/**
 * Keeps the Docker commands in the user's commands, such as `--setup` and `--verify`, away from the
 * user's own containers and volumes. The user writes them as usual:
 *
 *     docker compose exec db psql -c 'select count(*) from orders'
 *
 * A stand-in, which is first on their PATH, passes its arguments to this class, and so that command
 * runs in the test's copy of `db`. Whatever goes to the real `docker`, or around the stand-in,
 * passes the engine proxy. A refusal ends the test, since the user's script might ignore the failed
 * command.
 */

import { once } from 'node:events';
import { readFileSync, realpathSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createServer, type Socket } from 'node:net';
import { basename, delimiter, join } from 'node:path';
import { Readable } from 'node:stream';
import type { InstanceAssignment } from '../../model/custom-lock.ts';
import { BypassError, messageOf, RedlockChaosError, UsageError } from '../../model/errors.ts';
import { shellWords } from '../../model/shell-words.ts';
import type {
  InstanceContainer,
  StackServices,
  Variables,
} from '../../servers/runtime/application.ts';
import { findEndpoint } from '../../servers/runtime/docker/endpoint.ts';
import { programOf } from '../../servers/runtime/package-root.ts';
import { lookForProgram } from '../../servers/runtime/programs.ts';
import { makeShortPath, removeShortPath } from '../../servers/runtime/short-path.ts';
import { makeTempFolder } from '../../servers/runtime/temp-folder.ts';
import { commandInCopyFor } from './command-line.ts';
import { EngineProxy } from './engine-proxy.ts';
import { NOT_RUN, type StandInAnswer, type StandInCall } from './stand-in-protocol.ts';

/**
 * This variable names the instance whose network a new container shares. `guarded` sets it, and the
 * stand-in sends it back with its environment.
 */
const BESIDE_VARIABLE = 'REDLOCK_CHAOS_BESIDE';
const DOCKER = ['docker', 'docker-compose'];
const CLIENTS = [...DOCKER, 'podman', 'podman-compose', 'nerdctl'];
/**
 * These variables describe the real engine, and would keep a client from reaching the engine proxy.
 */
const ENGINE_VARIABLE = /^DOCKER_(?:CONTEXT|TLS|TLS_VERIFY|CERT_PATH)$/;
/** Bytes. A larger `docker` is no shell script. */
const LARGEST_WRAPPER = 4_096;

export interface DockerGuardOptions {
  /** The name of the run. */
  readonly project: string;
  /** The variables of `--env`. */
  readonly environment: Variables;
  /** Undefined without `--stack`. */
  readonly services: StackServices | undefined;
  readonly mayStartContainers: boolean;
  readonly instanceNamed: (name: string) => InstanceContainer | undefined;
  /** Is called before the refused command ends, so that its exit code is never judged. */
  readonly onRefusal: (error: BypassError) => void;
}

/** Podman can be installed as `docker`, by a link or a script, and it ignores DOCKER_HOST. */
const isPodman = (program: string): boolean => {
  const path = lookForProgram(program);
  if (path === undefined) return false;
  const isWrapper = statSync(path).size <= LARGEST_WRAPPER;
  return (isWrapper ? readFileSync(path, 'utf8') : basename(realpathSync(path))).includes('podman');
};

/**
 * A program that is not installed gets no stand-in, since a script may ask `command -v docker`.
 * With a stack, Docker always gets one, since we run its commands in the copy ourselves.
 */
const writeStandIns = (folder: string, socket: string, hasStack: boolean): void => {
  const file = programOf('src/testbed/docker-guard/stand-in');
  const standInFor = (name: string): string =>
    `exec ${shellWords([process.execPath, file, socket, name])} "$@"`;
  const write = (name: string, script: string): void =>
    writeFileSync(join(folder, name), `#!/bin/sh\n${script}\n`, { mode: 0o700 });
  for (const name of CLIENTS) {
    if ((hasStack && DOCKER.includes(name)) || lookForProgram(name)) write(name, standInFor(name));
  }
  // sudo has a PATH of its own, so `sudo docker` would miss the stand-in. So sudo gets one too.
  const sudo = lookForProgram('sudo');
  if (sudo === undefined) return;
  const clients = CLIENTS.flatMap((name) => [name, `*/${name}`]).join('|');
  // The first word that is neither an option nor the value of one is the program. After `-u` or
  // `-g`, `prefix` makes the value look like an option, so that it is skipped.
  const script = `prefix=
for word; do
  case $prefix$word in
    -u | -g | --user | --group) prefix=- ;;
    -*) prefix= ;;
    ${clients}) ${standInFor('sudo')} ;;
    *) break ;;
  esac
done
exec ${shellWords([sudo])} "$@"`;
  write('sudo', script);
};

/** Reads the first line. The stand-in sends no more before it is asked to. */
const readCall = (socket: Socket): Promise<StandInCall> =>
  new Promise<Buffer>((resolve, reject) => {
    let received = Buffer.alloc(0);
    const take = (chunk: Buffer): void => {
      received = Buffer.concat([received, chunk]);
      if (!chunk.includes('\n')) return;
      socket.off('data', take).pause();
      resolve(received);
    };
    socket.on('data', take).once('end', reject);
  }).then((line) => JSON.parse(String(line)) as StandInCall);

const lineOf = (answer: StandInAnswer): string => `${JSON.stringify(answer)}\n`;

export class DockerGuard implements Disposable {
  readonly #options: DockerGuardOptions;
  /** It has the stand-ins and both sockets. Other users of this machine cannot enter it. */
  readonly #folder: string;
  readonly #dockerHost: string;
  readonly #proxy: EngineProxy;
  readonly #ended = new AbortController();
  readonly #server = createServer({ allowHalfOpen: true }, (socket) => {
    socket.on('error', () => {});
    this.#serve(socket).catch(() => socket.destroy());
  });

  private constructor(options: DockerGuardOptions, folder: string, proxySocket: string) {
    this.#options = options;
    this.#folder = folder;
    this.#dockerHost = `unix://${proxySocket}`;
    this.#proxy = new EngineProxy({
      ...options,
      // The copy of a stack is on the test's engine. Without a stack, `--env` may choose another
      // engine.
      endpoint: () =>
        findEndpoint({ ...process.env, ...(!options.services && options.environment) }),
    });
  }

  static async open(options: DockerGuardOptions): Promise<DockerGuard> {
    const folder = makeTempFolder(options.project);
    const shortPath = makeShortPath(folder);
    const proxySocket = join(shortPath, 'engine.sock');
    const standInSocket = join(shortPath, 'stand-in.sock');
    const guard = new DockerGuard(options, folder, proxySocket);
    try {
      writeStandIns(folder, standInSocket, options.services !== undefined);
      await once(guard.#proxy.server.listen(proxySocket), 'listening');
      await once(guard.#server.listen(standInSocket), 'listening');
      return guard;
    } catch (error) {
      guard[Symbol.dispose]();
      throw error;
    }
  }

  /**
   * Adds the variables that lead a process to the stand-ins and to the engine proxy. They replace
   * those of `--env`.
   * @param beside the instance whose network a new container shares. Without it, that container
   *   reaches the servers directly.
   */
  guarded(resources: InstanceAssignment, beside?: string): InstanceAssignment {
    const { environment } = this.#options;
    const cleared = Object.keys(environment).filter((name) => ENGINE_VARIABLE.test(name));
    const variables = {
      ...resources.variables,
      ...Object.fromEntries(cleared.map((name) => [name, ''])),
      PATH: `${this.#folder}${delimiter}${environment['PATH'] ?? process.env['PATH'] ?? ''}`,
      DOCKER_HOST: this.#dockerHost,
      ...(beside !== undefined && this.#options.services && { [BESIDE_VARIABLE]: beside }),
    };
    return { ...resources, variables };
  }

  async #serve(socket: Socket): Promise<void> {
    const call = await readCall(socket);
    const lastAnswer = await this.#carryOut(call, socket).catch((error: unknown) => {
      if (error instanceof UsageError) {
        const { message, hint } = error;
        this.#options.onRefusal(new BypassError(message, hint === undefined ? {} : { hint }));
      }
      const text = error instanceof RedlockChaosError ? error.sentence : messageOf(error);
      socket.write(
        lineOf({ stream: 'stderr', base64: Buffer.from(`${text}\n`).toString('base64') }),
      );
      return { exitCode: NOT_RUN };
    });
    // Input that nobody has read would keep the connection open.
    socket.unpipe().resume().end(lineOf(lastAnswer));
  }

  async #carryOut(call: StandInCall, socket: Socket): Promise<StandInAnswer> {
    const { services, instanceNamed } = this.#options;
    const { PATH = '', DOCKER_HOST, [BESIDE_VARIABLE]: beside = '' } = call.environment;
    const usesProxy = (program: string): boolean =>
      DOCKER_HOST === this.#dockerHost && DOCKER.includes(program) && !isPodman(program);
    const command = commandInCopyFor(call, { ...this.#options, usesProxy });
    if (!command || !services) {
      // The stand-in runs the real program, from a PATH without our folder, or it would call itself
      // for ever. Only the folder's name is compared, since a script may have respelled its path.
      const ours = basename(this.#folder);
      const folders = PATH.split(delimiter).filter((folder) => basename(folder) !== ours);
      return { realPath: folders.join(delimiter) };
    }
    const hungUp = new AbortController();
    socket.once('close', () => hungUp.abort());
    if (command.readsInput) socket.write(lineOf({ wantsInput: true }));
    const exitCode = await services.runCommand(command, {
      beside: instanceNamed(beside),
      stdin: command.readsInput ? socket : Readable.from([]),
      onOutput: (stream, chunk) =>
        void socket.write(lineOf({ stream, base64: chunk.toString('base64') })),
      signal: AbortSignal.any([hungUp.signal, this.#ended.signal]),
    });
    return { exitCode };
  }

  [Symbol.dispose](): void {
    this.#ended.abort();
    this.#server.close();
    this.#proxy[Symbol.dispose]();
    removeShortPath(this.#folder);
    rmSync(this.#folder, { recursive: true, force: true });
  }
}
