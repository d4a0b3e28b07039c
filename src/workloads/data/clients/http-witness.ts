/**
 * A proxy between one run of a `--load` command and its instance. The command gets the proxy's port
 * as `{listen}`. That shows the status of each HTTP request, which the command's exit code often
 * hides, and lets the test decide in which order the requests of two commands arrive.
 *
 * Traffic in another protocol, such as gRPC or TLS, passes unread.
 */

import { once } from 'node:events';
import {
  createServer as createHttpServer,
  type IncomingMessage,
  request,
  type ServerResponse,
} from 'node:http';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import type { Millis, Nanos } from '../../../model/time.ts';
import type { HttpAnswer, HttpStep } from './reply.ts';
import { answerIn, connectToInstance } from './send-http.ts';

/** `PRI` begins HTTP/2. The first packet may end within a long path. */
const HTTP_1 = /^(?!PRI )[A-Z]{3,10} \//;
const WEBSOCKET = /^upgrade: *websocket/im;
/** A client that sends nothing for this long speaks a protocol in which the server begins. */
const SILENT_CLIENT: Millis = 2_000;
/** These headers have the port to which the client has connected. */
const WITH_PORT = /^(?:host|origin|referer)$/i;
/** A compressed body could not be compared with `--refused-if`, and HTTP/2 could not be read. */
const DROPPED = /^(?:accept-encoding|upgrade|http2-settings|expect)$/i;

/** Waits for the turn of the next HTTP request. That turn ends when the result is disposed of. */
export type TakeTurn = () => Promise<Disposable>;

interface WitnessOptions {
  /** The port of the instance. */
  readonly port: number;
  readonly now: () => Nanos;
  readonly takeTurn?: TakeTurn | undefined;
}

export class HttpWitness implements Disposable {
  readonly #options: WitnessOptions;
  readonly #steps: Promise<HttpStep>[] = [];
  readonly #sockets = new Set<Socket>();
  readonly #listener = createServer({ allowHalfOpen: true, noDelay: true }, (client) =>
    this.#accept(client),
  );
  /** It listens on no port, and only parses the connections that `#accept` hands to it. */
  readonly #parser = createHttpServer({ requireHostHeader: false }, (incoming, response) => {
    this.#steps.push(this.#step(incoming, response));
  });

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
  #headersFor({ rawHeaders }: IncomingMessage): string[] {
    const ownPort = new RegExp(`:${this.port}\\b`);
    return rawHeaders.flatMap((name, index) => {
      if (index % 2 === 1 || DROPPED.test(name)) return [];
      const value = rawHeaders[index + 1] ?? '';
      return [
        name,
        WITH_PORT.test(name) ? value.replace(ownPort, `:${this.#options.port}`) : value,
      ];
    });
  }

  async #forward(
    incoming: IncomingMessage,
    response: ServerResponse,
  ): Promise<HttpAnswer | undefined> {
    const socket = await this.#connect();
    if (!socket) return undefined;
    const { method, url: path } = incoming;
    const headers = this.#headersFor(incoming);
    const outgoing = request({ method, path, headers, createConnection: () => socket });
    incoming.pipe(outgoing);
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
