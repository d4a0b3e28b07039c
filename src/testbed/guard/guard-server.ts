/**
 * Answers the questions of one run's guards. Each command of the user runs under a guard of its own
 * (native/guard.c), which stops a process at `connect` until the answer has come. It also asks
 * before a SQLite file is changed.
 *
 * A connection to a server of the test, or to an allowed one, goes ahead. Any other is redirected
 * to a watched connection, whose first bytes show what kind of server that is.
 */

import { once } from 'node:events';
import { readFileSync, readlinkSync } from 'node:fs';
import { createServer, type Socket } from 'node:net';
import { constants } from 'node:os';
import { join, resolve } from 'node:path';
import { addressInWords, type Destination, realPathOf } from './database-address.ts';
import { unguardableError } from './guard-program.ts';
import { ownerOf } from './listeners.ts';
import { destinationIn, encodedLike, type Message, onMessages, send } from './messages.ts';
import type { Protocol } from './protocol-reader.ts';
import type { SqlProduct } from './sql-greeting.ts';
import type { StartOverError } from './start-over.ts';
import { WatchedConnection } from './watched-connection.ts';

/**
 * What a process was about to do to a SQLite file. In WAL mode even opening it counts, since a
 * write looks like a read there.
 */
type FileAction = 'change' | 'remove or replace' | 'open';

/** An attempt to use a server or a SQLite file that is not the test's. */
export interface Trespass {
  /** The command, such as `--setup`. */
  readonly by: string;
  readonly protocol: Protocol | 'SQLite';
  readonly destination: Destination;
  /** Only for SQLite. */
  readonly action?: FileAction;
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
  /** Whether this SQLite file may hold data of the user. */
  readonly isUsersFile: (path: string) => boolean;
  /**
   * Resolves to whether the process may go on. A refused process learns of its failure only then.
   * The same holds for `onUnguardable`, which always refuses.
   */
  readonly onTrespass: (trespass: Trespass) => Promise<boolean>;
  readonly onUnguardable: (error: StartOverError) => Promise<void>;
}

type Answer = Pick<Message, 'kind'> & Partial<Pick<Message, 'number' | 'data'>>;

/** One guard, with the connections that its processes have to other servers. */
interface Guard {
  name: string;
  readonly connections: Map<bigint, WatchedConnection>;
}

const ALLOW_ONCE: Answer = { kind: 'allow' };
const ALLOW_ALWAYS: Answer = { kind: 'trust' };
const DENY: Answer = { kind: 'fail', number: constants.errno.EACCES };

/**
 * Guesses the product from the name of an abstract Unix socket. Its first bytes cannot be watched,
 * since Node.js 20 cannot connect to such a socket.
 */
const productOfAbstract = (name: string): SqlProduct | undefined => {
  if (name.includes('.s.PGSQL.')) return 'PostgreSQL';
  return /mysql|mariadb/.test(name) ? 'MySQL' : undefined;
};

/**
 * A sandboxed process may have its own network namespace. Addresses mean something else there, so
 * its connections are not watched.
 */
const sharesNetwork = (pid: number): boolean =>
  readlinkSync(`/proc/${pid}/ns/net`) === readlinkSync('/proc/self/ns/net');

const pathAsSeenBy = (pid: number, path: string): string =>
  realPathOf(resolve(path.startsWith('/') ? '/' : readlinkSync(`/proc/${pid}/cwd`), path));

export class GuardServer implements Disposable {
  readonly socketPath: string;
  readonly #options: GuardServerOptions;
  readonly #server = createServer((socket) => this.#serve(socket));
  readonly #sockets = new Set<Socket>();
  readonly #connections = new Set<WatchedConnection>();
  /**
   * Who listens at each address: the test, or somebody else. It is cached, since a search of /proc
   * takes milliseconds.
   */
  readonly #owners = new Map<string, ReturnType<typeof ownerOf>>();
  /** The real destination for each address to which a process has been redirected. */
  readonly #redirects = new Map<string, string>();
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

  /**
   * The real destination of a connection to `peer` (`host:port`), if it was redirected. Otherwise
   * `peer` itself.
   */
  destinationOf(peer: string): string {
    return this.#redirects.get(peer) ?? peer;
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
        return await this.#onConnect(question, guard);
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
    const { isUsersFile, isAllowed, onTrespass } = this.#options;
    const destination = { path: realPathOf(path) };
    if (!isUsersFile(destination.path) || (await isAllowed(destination, name))) return ALLOW_ONCE;
    const mayGoOn = await onTrespass({ by: name, protocol: 'SQLite', destination, action });
    return mayGoOn ? ALLOW_ONCE : DENY;
  }

  async #onConnect(question: Message, guard: Guard): Promise<Answer> {
    const { pid, data } = question;
    const requested = destinationIn(data);
    if (!requested) return ALLOW_ONCE;
    if (!('path' in requested)) {
      const port = this.#options.detourOf?.(requested, guard.name);
      if (port) return { kind: 'redirect', data: encodedLike(data, { ...requested, port }) };
      if (await this.#mayReachDirectly(requested, guard)) return ALLOW_ALWAYS;
      return sharesNetwork(pid) ? await this.#watch(requested, question, guard) : ALLOW_ONCE;
    }
    if (requested.path.startsWith('@')) return await this.#onAbstractSocket(requested, guard);
    const destination = { path: pathAsSeenBy(pid, requested.path) };
    // A relative path may mean another socket the next time.
    const permission = requested.path.startsWith('/') ? ALLOW_ALWAYS : ALLOW_ONCE;
    if (await this.#mayReachDirectly(destination, guard)) return permission;
    return await this.#watch(destination, question, guard);
  }

  async #onAbstractSocket(destination: { path: string }, { name }: Guard): Promise<Answer> {
    const { isAllowed, onTrespass } = this.#options;
    const protocol = productOfAbstract(destination.path);
    if (!protocol || (await isAllowed(destination, name))) return ALLOW_ALWAYS;
    return (await onTrespass({ by: name, protocol, destination })) ? ALLOW_ONCE : DENY;
  }

  async #mayReachDirectly(destination: Destination, { name }: Guard): Promise<boolean> {
    const { isAllowed, project } = this.#options;
    if (await isAllowed(destination, name)) return true;
    const address = addressInWords(destination);
    const owner = this.#owners.get(address) ?? ownerOf(destination, project);
    // `nobody` is not kept, since a server may begin to listen there later.
    if (owner !== 'nobody') this.#owners.set(address, owner);
    return owner === 'test';
  }

  async #watch(destination: Destination, { id, data }: Message, guard: Guard): Promise<Answer> {
    const { folder, onTrespass } = this.#options;
    let redirect = '';
    this.#connectionCount += 1;
    const connection = new WatchedConnection({
      destination,
      socketPath: join(folder, String(this.#connectionCount)),
      mayGoOn: (protocol) => onTrespass({ by: guard.name, protocol, destination }),
      onClose: () => {
        this.#connections.delete(connection);
        this.#redirects.delete(redirect);
        guard.connections.delete(id);
      },
    });
    this.#connections.add(connection);
    guard.connections.set(id, connection);
    try {
      const entrance = await connection.open();
      redirect = addressInWords(entrance);
      this.#redirects.set(redirect, addressInWords(destination));
      return { kind: 'redirect', data: encodedLike(data, entrance) };
    } catch (error) {
      connection[Symbol.dispose]();
      // Node.js reports an errno as a negative number, and the guard needs the positive one.
      const { errno = -constants.errno.ECONNREFUSED } = error as NodeJS.ErrnoException;
      return { kind: 'fail', number: -errno };
    }
  }

  [Symbol.dispose](): void {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
    for (const connection of this.#connections) connection[Symbol.dispose]();
  }
}
