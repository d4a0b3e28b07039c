/**
 * A proxy between one run of a `--load` command and its instance. The command gets the proxy's port
 * as `{listen}`. That shows the status of each HTTP request, which the command's exit code often
 * hides, and lets the test decide in which order the requests of two commands arrive.
 *
 * Traffic in another protocol, such as gRPC or TLS, passes unread.
 */

import { once } from 'node:events';
import {
  type ClientRequest,
  createServer as createHttpServer,
  type IncomingMessage,
  METHODS,
  request,
  type ServerResponse,
} from 'node:http';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { Duplex, Writable } from 'node:stream';
import type { Millis, Nanos } from '../../../model/time.ts';
import type { HttpAnswer, HttpStep } from './reply.ts';
import { ASKS_FOR_UNREADABLE, answerIn, connectToInstance, LONGEST_HEAD } from './send-http.ts';

/** Node parses only the methods that it knows. The first packet may end within a long path. */
const HTTP_1 = new RegExp(`^(?:${METHODS.join('|')}) /`);
const WEBSOCKET = /^upgrade: *websocket/im;
/** A client that sends nothing for this long speaks a protocol in which the server begins. */
const SILENT_CLIENT: Millis = 2_000;
/** These headers have the port to which the client has connected. */
const WITH_PORT = /^(?:host|origin|referer)$/i;

/** Waits for the turn of the next HTTP request. That turn ends when the result is disposed of. */
export type TakeTurn = () => Promise<Disposable>;

interface WitnessOptions {
  /** The port of the instance. */
  readonly port: number;
  readonly now: () => Nanos;
  readonly takeTurn?: TakeTurn | undefined;
}

type Field = readonly [name: string, value: string];

const fieldsOf = (raw: readonly string[]): Field[] =>
  raw.flatMap((name, index) => (index % 2 === 0 ? [[name, raw[index + 1] ?? ''] as const] : []));

const fieldLines = (fields: readonly Field[]): string =>
  `${fields.map(([name, value]) => `${name}: ${value}\r\n`).join('')}\r\n`;

/**
 * Writes the request as its client has framed it. Node's client would choose the version and the
 * framing itself, and servers such as Fastify refuse the chunks that it adds to an empty POST.
 */
const writeRequest = (socket: Socket, incoming: IncomingMessage, headers: Field[]): void => {
  const { method, url, httpVersion } = incoming;
  socket.write(`${method} ${url} HTTP/${httpVersion}\r\n${fieldLines(headers)}`, 'latin1');
  if (incoming.headers['transfer-encoding'] === undefined) {
    incoming.pipe(socket, { end: false });
    return;
  }
  incoming.on('data', (chunk: Buffer) =>
    socket.write(`${chunk.length.toString(16)}\r\n${chunk.toString('latin1')}\r\n`, 'latin1'),
  );
  incoming.on('end', () =>
    socket.write(`0\r\n${fieldLines(fieldsOf(incoming.rawTrailers))}`, 'latin1'),
  );
};

/** Node parses a reply only for a request of its own, so it gets one that is written nowhere. */
const replyParser = (socket: Socket, method: string | undefined): ClientRequest => {
  const nowhere = new Writable({ write: (_, __, done) => done() });
  const createConnection = () => Duplex.from({ readable: socket, writable: nowhere });
  return request({ method, maxHeaderSize: LONGEST_HEAD, createConnection }).end();
};

export class HttpWitness implements Disposable {
  readonly #options: WitnessOptions;
  readonly #steps: Promise<HttpStep>[] = [];
  readonly #sockets = new Set<Socket>();
  readonly #listener = createServer({ allowHalfOpen: true, noDelay: true }, (client) =>
    this.#accept(client),
  );
  /** It listens on no port, and only parses the connections that `#accept` hands to it. */
  readonly #parser = createHttpServer(
    { requireHostHeader: false, maxHeaderSize: LONGEST_HEAD },
    (incoming, response) => {
      this.#steps.push(this.#step(incoming, response));
    },
  );

  private constructor(options: WitnessOptions) {
    this.#options = options;
  }

  static async open(options: WitnessOptions): Promise<HttpWitness> {
    const witness = new HttpWitness(options);
    await once(witness.#listener.listen(0, '127.0.0.1'), 'listening');
    return witness;
  }

  get port(): number {
    return (this.#listener.address() as AddressInfo).port;
  }

  /** The HTTP requests so far. It waits for the answers to which the command has not listened. */
  steps(): Promise<HttpStep[]> {
    return Promise.all(this.#steps);
  }

  #track(socket: Socket): Socket {
    this.#sockets.add(socket);
    return socket.on('error', () => {}).on('close', () => this.#sockets.delete(socket));
  }

  #accept(client: Socket): void {
    const route = (start?: Buffer): void => {
      clearTimeout(silence);
      client.off('data', route).pause();
      if (start) client.unshift(start);
      const text = start?.toString('latin1') ?? '';
      if (!HTTP_1.test(text) || WEBSOCKET.test(text)) {
        void this.#passUnread(client);
        return;
      }
      this.#parser.emit('connection', client);
      client.resume();
    };
    const silence = setTimeout(route, SILENT_CLIENT);
    this.#track(client)
      .on('data', route)
      .on('close', () => clearTimeout(silence));
  }

  async #connect(): Promise<Socket | undefined> {
    const socket = await connectToInstance(this.#options.port).catch(() => undefined);
    if (socket && this.#listener.listening) return this.#track(socket);
    socket?.destroy();
    return undefined;
  }

  async #passUnread(client: Socket): Promise<void> {
    const instance = await this.#connect();
    if (instance) client.pipe(instance).pipe(client);
    else client.destroy();
    instance?.on('error', () => client.destroy());
  }

  async #step(incoming: IncomingMessage, response: ServerResponse): Promise<HttpStep> {
    const { now, takeTurn } = this.#options;
    using _ = await takeTurn?.();
    const from = now();
    const answer = await this.#forward(incoming, response);
    const to = now();
    if (answer) response.end();
    else response.destroy();
    return { from, to, answer };
  }

  /** The instance sees the headers that it would get without the proxy. */
  #headersFor({ rawHeaders }: IncomingMessage): Field[] {
    const ownPort = new RegExp(`:${this.port}\\b`);
    return fieldsOf(rawHeaders)
      .filter(([name]) => !ASKS_FOR_UNREADABLE.test(name))
      .map(([name, value]) => [
        name,
        WITH_PORT.test(name) ? value.replace(ownPort, `:${this.#options.port}`) : value,
      ]);
  }

  async #forward(
    incoming: IncomingMessage,
    response: ServerResponse,
  ): Promise<HttpAnswer | undefined> {
    const socket = await this.#connect();
    if (!socket) return undefined;
    const outgoing = replyParser(socket, incoming.method);
    writeRequest(socket, incoming, this.#headersFor(incoming));
    return new Promise<HttpAnswer | undefined>((resolve) => {
      outgoing.on('error', () => resolve(undefined));
      // A command that has given up, as with `curl --max-time`, hangs up on the instance too.
      response.on('close', () => resolve(undefined));
      outgoing.on('response', (answer) => {
        response.writeHead(answer.statusCode ?? 0, answer.rawHeaders);
        answer.on('data', (chunk: Buffer) => response.write(chunk));
        resolve(answerIn(answer));
      });
    }).finally(() => socket.destroy());
  }

  [Symbol.dispose](): void {
    this.#listener.close();
    for (const socket of this.#sockets) socket.destroy();
  }
}
