/**
 * Answers the questions of one run's guards. Each command of the user runs under a guard of its own
 * (native/guard.c), which stops a process at `connect` or at a datagram until the answer has come.
 * It also asks before a SQLite file is changed.
 *
 * A connection to a server of the test, or to an allowed one, goes ahead. Any other is redirected
 * to a watched connection, and a datagram is dropped.
 */

import { createSocket, type Socket as DatagramSocket } from 'node:dgram';
import { once } from 'node:events';
import { readFileSync, readlinkSync } from 'node:fs';
import { createServer, type Socket } from 'node:net';
import { constants } from 'node:os';
import { join, resolve } from 'node:path';
import {
  addressInWords,
  type Destination,
  isOfThisMachine,
  isWebPort,
  realPathOf,
} from './address.ts';
import { unguardableError } from './guard-program.ts';
import { mayExist, ownerOf, type Transport } from './listeners.ts';
import { destinationIn, encodedLike, type Message, onMessages, send } from './messages.ts';
import type { Opening } from './opening.ts';
import { isPackageManager } from './package-downloads.ts';
import type { StartOverError } from './start-over.ts';
import { isSystemService } from './system-services.ts';
import { WatchedConnection } from './watched-connection.ts';

/**
 * What a process was about to do to a SQLite file. In WAL mode even opening it counts, since a
 * write looks like a read there.
 */
export type FileAction = 'change' | 'remove or replace' | 'open';

/** An attempt to reach a server that is not the test's. */
export interface Attempt extends Opening {
  /** The command, such as `--setup`. */
  readonly by: string;
  readonly destination: Destination;
  readonly transport: Transport;
}

export interface GuardServerOptions {
  /** The name of the run. */
  readonly project: string;
  /** The folder for the sockets. Only this user may enter it, and its path is short. */
  readonly folder: string;
  /** Whether the command `by` may use it for anything, as it may use a server of the test. */
  readonly isAllowed: (destination: Destination, by: string) => Promise<boolean>;
  /** The port of this machine that the command `by` must reach in place of this destination. */
  readonly detourOf?: (destination: Destination, by: string) => number | undefined;
  /**
   * Resolves to whether the process may go on. A refused process learns of its failure only then.
   * The same holds for `onFile`, and for `onUnguardable`, which always refuses.
   */
  readonly onAttempt: (attempt: Attempt) => Promise<boolean>;
  readonly onFile: (path: string, action: FileAction, by: string) => Promise<boolean>;
  readonly onUnguardable: (error: StartOverError) => Promise<void>;
}

type Owner = ReturnType<typeof ownerOf>;
type Answer = Pick<Message, 'kind'> & Partial<Pick<Message, 'number' | 'data'>>;

/** One guard, with the connections that its processes have to other servers. */
interface Guard {
  name: string;
  readonly connections: Map<bigint, WatchedConnection>;
}

const ALLOW_ONCE: Answer = { kind: 'allow' };
const ALLOW_ALWAYS: Answer = { kind: 'trust' };
const DENY: Answer = { kind: 'fail', number: constants.errno.EACCES };
const REFUSE: Answer = { kind: 'fail', number: constants.errno.ECONNREFUSED };
const DROP: Answer = { kind: 'drop' };

/**
 * A sandboxed process may have its own network namespace. Addresses mean something else there, so
 * its connections are not watched.
 */
const sharesNetwork = (pid: number): boolean =>
  readlinkSync(`/proc/${pid}/ns/net`) === readlinkSync('/proc/self/ns/net');

const isRelative = (destination: Destination): destination is { path: string } =>
  'path' in destination && !/^[/@]/.test(destination.path);

const asSeenBy = (pid: number, requested: Destination): Destination => {
  if (!('path' in requested)) return requested;
  const { path } = requested;
  const whole = isRelative(requested) ? resolve(readlinkSync(`/proc/${pid}/cwd`), path) : path;
  return { path: realPathOf(whole) };
};

export class GuardServer implements Disposable {
  readonly socketPath: string;
  readonly #options: GuardServerOptions;
  readonly #server = createServer((socket) => this.#serve(socket));
  readonly #sockets = new Set<Socket>();
  readonly #connections = new Set<WatchedConnection>();
  /** The addresses that were refused whatever the client may say, so it need not be heard again. */
  readonly #refused = new Set<string>();
  /** For each command and address, the socket that gets the datagrams in its place. */
  readonly #sinks = new Map<string, { socket: DatagramSocket; isBound: Promise<unknown> }>();
  #connectionCount = 0;

  private constructor(options: GuardServerOptions) {
    this.#options = options;
    this.socketPath = join(options.folder, 'guards');
  }

  static async open(options: GuardServerOptions): Promise<GuardServer> {
    const server = new GuardServer(options);
    await once(server.#server.listen(server.socketPath), 'listening');
    return server;
  }

  #serve(socket: Socket): void {
    const guard: Guard = { name: '', connections: new Map() };
    this.#sockets.add(socket);
    socket.on('error', () => {}); // a fault has killed the guard
    socket.once('close', () => {
      this.#sockets.delete(socket);
      for (const connection of guard.connections.values()) {
        if (!connection.isInUse) connection[Symbol.dispose]();
      }
    });
    onMessages(socket, async (question) => {
      // Reading /proc fails if the process has just been killed.
      const answer = await this.#answerTo(question, guard).catch(() => DENY);
      if (answer && !socket.destroyed) send(socket, { ...question, ...answer });
      else if (answer) guard.connections.get(question.id)?.[Symbol.dispose]();
    });
  }

  async #answerTo(question: Message, guard: Guard): Promise<Answer | undefined> {
    const { kind, id, pid, data } = question;
    switch (kind) {
      case 'connect':
      case 'connect-datagrams':
      case 'send':
        return await this.#onAddress(question, guard);
      case 'journal': {
        // SQLite opens the journal before it changes the database beside it.
        const path = String(data).replace(/-(journal|wal)$/, '');
        return await this.#onFile(path, String(data).endsWith('-wal') ? 'open' : 'change', guard);
      }
      case 'destroy':
        return await this.#onFile(String(data), 'remove or replace', guard);
      case 'privileged':
        return await this.#giveUp(`${guard.name} runs ${data}, which needs privileges`);
      case 'unreadable': {
        const program = readFileSync(`/proc/${pid}/comm`, 'utf8').trim();
        return await this.#giveUp(`${guard.name} runs ${program}, which the test may not inspect`);
      }
      case 'withdrawn':
        // A signal has interrupted the `connect`, so nobody will use its redirect.
        guard.connections.get(id)?.[Symbol.dispose]();
        return undefined;
      default:
        // The only other message of a guard is `hello`, which names its command, such as `--setup`.
        guard.name = String(data);
        return undefined;
    }
  }

  async #giveUp(reason: string): Promise<Answer> {
    await this.#options.onUnguardable(unguardableError(reason));
    return DENY;
  }

  async #onFile(path: string, action: FileAction, { name }: Guard): Promise<Answer> {
    return (await this.#options.onFile(realPathOf(path), action, name)) ? ALLOW_ONCE : DENY;
  }

  async #onAddress(question: Message, guard: Guard): Promise<Answer> {
    const { kind, pid, data } = question;
    const { isAllowed, detourOf } = this.#options;
    const requested = destinationIn(data);
    if (!requested) return ALLOW_ONCE;
    const destination = asSeenBy(pid, requested);
    const transport = kind === 'connect' ? 'tcp' : 'udp';
    const port = transport === 'tcp' && detourOf?.(destination, guard.name);
    if (port) return { kind: 'redirect', data: encodedLike(data, { ...requested, port }) };
    // A relative path may mean another socket the next time.
    const permission = isRelative(requested) ? ALLOW_ONCE : ALLOW_ALWAYS;
    if (isSystemService(destination) || (await isAllowed(destination, guard.name)))
      return permission;
    const owner = await this.#ownerOf(destination, transport);
    if (owner === 'test') return permission;
    if ('host' in destination && (isPackageManager(pid) || !sharesNetwork(pid))) return ALLOW_ONCE;
    // The process gets the answer that it would get without the guard, and nothing is reported.
    if (owner === 'nobody') return transport === 'tcp' ? REFUSE : ALLOW_ONCE;
    const attempt: Attempt = { by: guard.name, destination, transport };
    return transport === 'tcp'
      ? await this.#watch(attempt, question, guard)
      : await this.#dropDatagrams(attempt, question);
  }

  async #ownerOf(destination: Destination, transport: Transport): Promise<Owner> {
    if ('host' in destination && !isOfThisMachine(destination.host)) return 'other';
    const look = (): Owner => ownerOf(destination, this.#options.project, transport);
    const owner = look();
    if (owner !== 'nobody' || transport === 'udp' || !(await mayExist(destination))) return owner;
    // The kernel passes this port on to a container, or a server has only just begun to listen.
    return look() === 'test' ? 'test' : 'other';
  }

  async #watch(attempt: Attempt, { id, data }: Message, guard: Guard): Promise<Answer> {
    const { folder, onAttempt } = this.#options;
    const { by, destination } = attempt;
    const key = `${by} ${addressInWords(destination)}`;
    if (this.#refused.has(key)) return REFUSE;
    // An abstract socket's name may have any bytes. Its text loses some, so we cannot connect to it.
    if ('path' in destination && destination.path.startsWith('@')) {
      return (await onAttempt(attempt)) ? ALLOW_ONCE : REFUSE;
    }
    this.#connectionCount += 1;
    const connection = new WatchedConnection({
      destination,
      socketPath: join(folder, String(this.#connectionCount)),
      mayGoOn: async (opening) => {
        const mayGoOn = await onAttempt({ ...attempt, ...opening });
        const dependsOnClient = opening.host !== undefined || isWebPort(destination);
        if (!mayGoOn && !dependsOnClient) this.#refused.add(key);
        return mayGoOn;
      },
      onClose: () => {
        this.#connections.delete(connection);
        guard.connections.delete(id);
      },
    });
    this.#connections.add(connection);
    guard.connections.set(id, connection);
    return { kind: 'redirect', data: encodedLike(data, await connection.open()) };
  }

  /**
   * A sender of datagrams expects no answer, and may crash on an error. Many programs also connect
   * such a socket only to learn their own address, so nothing is reported before a datagram.
   */
  async #dropDatagrams(attempt: Attempt, { kind, data }: Message): Promise<Answer> {
    const { onAttempt } = this.#options;
    const { by, destination } = attempt;
    if (kind === 'send') return (await onAttempt(attempt)) ? ALLOW_ONCE : DROP;
    if ('path' in destination) return (await onAttempt(attempt)) ? ALLOW_ONCE : REFUSE;
    const key = `${by} ${addressInWords(destination)}`;
    let sink = this.#sinks.get(key);
    if (!sink) {
      const socket = createSocket('udp4').once('message', () => void onAttempt(attempt));
      sink = { socket, isBound: once(socket.bind(0, '127.0.0.1'), 'listening') };
      this.#sinks.set(key, sink);
    }
    await sink.isBound;
    const { port } = sink.socket.address();
    return { kind: 'redirect', data: encodedLike(data, { host: '127.0.0.1', port }) };
  }

  [Symbol.dispose](): void {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
    for (const connection of this.#connections) connection[Symbol.dispose]();
    for (const { socket } of this.#sinks.values()) socket.close();
  }
}
