/**
 * A port of 127.0.0.1 that stands in for one instance. Its owner gets each HTTP request, and
 * decides when to forward it. WebSockets, and other protocols such as gRPC or TLS, pass unread.
 */

import { once } from 'node:events';
import {
  createServer as createHttpServer,
  type IncomingMessage,
  METHODS,
  type ServerResponse,
} from 'node:http';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import type { Readable } from 'node:stream';
import type { Millis } from '../../../model/time.ts';
import { bytesOfHead, headOf, type RequestHead, replyOn, withoutFields } from './raw-request.ts';
import type { HttpAnswer } from './reply.ts';
import { answerIn, connectToInstance, LONGEST_HEAD } from './send-http.ts';

/**
 * Recognises the start of an HTTP/1 request whose method Node can parse. It does not look for the
 * version, since the first packet may end within a long path.
 */
const HTTP_1 = new RegExp(`^(?:${METHODS.join('|')}) /`);
const OFFERS_HTTP_2 = /^(?:upgrade|http2-settings)$/i;

interface ForwarderOptions {
  readonly instancePort: number;
  /** Default: a free port. */
  readonly port?: number | undefined;
  readonly onRequest: (incoming: IncomingMessage, response: ServerResponse) => void;
  /** Is called for each connection that passes unread, with its upgrade request if it has one. */
  readonly onUnread?: (upgrade: RequestHead | undefined) => void;
  /**
   * If a client sends nothing for this long, it is assumed to wait for the server to speak first,
   * and its connection passes unread.
   */
  readonly silenceLimit?: Millis;
}

interface Forwarding {
  readonly head: RequestHead;
  readonly body: Readable;
  readonly response: ServerResponse;
  /** Whether a request goes on after its client has hung up. By default it is cut off too. */
  readonly outlivesClient?: () => boolean;
  /** Is called when the reply begins, and returns its raw headers for the client. */
  readonly headersFor?: (reply: IncomingMessage) => string[];
}

export class HttpForwarder implements Disposable {
  readonly #options: ForwarderOptions;
  readonly #sockets = new Set<Socket>();
  readonly #listener = createServer({ allowHalfOpen: true, noDelay: true }, (client) =>
    this.#accept(client),
  );
  /** It listens on no port, and only parses the connections that it is handed. */
  readonly #parser = createHttpServer({
    requireHostHeader: false,
    maxHeaderSize: LONGEST_HEAD,
    keepAliveTimeout: 0,
  });
  port = 0;

  private constructor(options: ForwarderOptions) {
    this.#options = options;
    this.#parser.on('request', options.onRequest);
    this.#parser.on('upgrade', (incoming, _, rest) => this.#upgrade(incoming, rest));
  }

  static async open(options: ForwarderOptions): Promise<HttpForwarder> {
    const forwarder = new HttpForwarder(options);
    await once(forwarder.#listener.listen(options.port ?? 0, '127.0.0.1'), 'listening');
    forwarder.port = (forwarder.#listener.address() as AddressInfo).port;
    return forwarder;
  }

  #track(socket: Socket): Socket {
    this.#sockets.add(socket);
    return socket.on('error', () => {}).on('close', () => this.#sockets.delete(socket));
  }

  #accept(client: Socket): void {
    const { silenceLimit } = this.#options;
    const route = (firstBytes?: Buffer): void => {
      clearTimeout(silenceTimer);
      client.off('data', route).pause();
      if (firstBytes) client.unshift(firstBytes);
      if (HTTP_1.test(firstBytes?.toString('latin1') ?? '')) this.#parse(client);
      else void this.#passUnread(client);
    };
    const silenceTimer = silenceLimit && setTimeout(route, silenceLimit);
    this.#track(client)
      .on('data', route)
      .on('close', () => clearTimeout(silenceTimer));
  }

  #parse(client: Socket): void {
    this.#parser.emit('connection', client);
    client.resume();
  }

  /**
   * Java's client offers to switch to HTTP/2 with every request. Such an offer, or one of TLS, is
   * removed, so that the requests stay readable. Any other upgrade, such as a WebSocket, passes
   * unread.
   */
  #upgrade(incoming: IncomingMessage, rest: Buffer): void {
    const client = incoming.socket.pause();
    const isOffer = /^(?:h2c|TLS)/i.test(incoming.headers.upgrade ?? '');
    const head = isOffer ? withoutFields(headOf(incoming), OFFERS_HTTP_2) : headOf(incoming);
    client.unshift(Buffer.concat([bytesOfHead(head), rest]));
    if (isOffer) this.#parse(client);
    else void this.#passUnread(client, head);
  }

  async #connect(): Promise<Socket | undefined> {
    const socket = await connectToInstance(this.#options.instancePort).catch(() => undefined);
    if (socket && this.#listener.listening) return this.#track(socket);
    socket?.destroy();
    return undefined;
  }

  async #passUnread(client: Socket, upgrade?: RequestHead): Promise<void> {
    this.#options.onUnread?.(upgrade);
    const instance = await this.#connect();
    if (instance) client.pipe(instance).pipe(client);
    else client.destroy();
    instance?.on('error', () => client.destroy());
  }

  async #exchange(socket: Socket, forwarding: Forwarding): Promise<HttpAnswer | undefined> {
    const { head, body, response, outlivesClient, headersFor } = forwarding;
    const replied = replyOn(socket, head.method);
    socket.write(bytesOfHead(head));
    body.pipe(socket, { end: false });
    const onHangUp = (): void => void (outlivesClient?.() || socket.destroy());
    if (response.destroyed) onHangUp();
    response.on('close', onHangUp);
    const reply = await replied;
    if (!reply) return undefined;
    response.writeHead(
      reply.statusCode ?? 0,
      reply.statusMessage,
      headersFor?.(reply) ?? reply.rawHeaders,
    );
    // An event stream may send its first event much later than its headers.
    if (reply.headers['content-length'] === undefined) response.flushHeaders();
    reply.on('data', (chunk: Buffer) => response.write(chunk));
    return answerIn(reply);
  }

  /**
   * Sends a request to the instance, and its reply to the client.
   * @returns undefined if a connection broke before the end of the reply
   */
  async forward(forwarding: Forwarding): Promise<HttpAnswer | undefined> {
    const socket = await this.#connect();
    const answer =
      socket && (await this.#exchange(socket, forwarding).finally(() => socket.destroy()));
    // The instance may have answered without reading the whole body.
    forwarding.body.unpipe().resume();
    if (answer) forwarding.response.end();
    else forwarding.response.destroy();
    return answer;
  }

  [Symbol.dispose](): void {
    this.#listener.close();
    for (const socket of this.#sockets) socket.destroy();
  }
}
