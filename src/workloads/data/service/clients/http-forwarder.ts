/**
 * A port of `localhost` that stands in for one instance. Its owner gets each HTTP request, and
 * decides when to forward it. WebSockets, and other protocols such as gRPC or TLS, pass unread.
 */

import { createServer, type IncomingMessage, METHODS, type ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { type Duplex, finished, type Readable } from 'node:stream';
import type { Millis } from '../../../../model/time.ts';
import {
  bytesOfHead,
  headOf,
  passReplyHead,
  passUpgrade,
  type RequestHead,
  type Upgrade,
} from '../../../../servers/http-passing.ts';
import { type LocalhostPort, openFixedPort, openFreePort } from './localhost-port.ts';
import { replyOn, withoutFields } from './raw-request.ts';
import type { HttpAnswer } from './reply.ts';
import { answerIn, connectToInstance, LONGEST_HEAD } from './send-http.ts';

/**
 * Recognises the start of an HTTP/1 request whose method Node can parse. It does not look for the
 * version, since the first packet may end within a long path.
 */
const HTTP_1 = new RegExp(`^(?:${METHODS.join('|')}) /`);
const OFFERS_HTTP_2 = /^(?:upgrade|http2-settings)$/i;

/**
 * Java's client offers to switch to HTTP/2 with every request. Such an offer, or one of TLS, is
 * removed, so that the requests stay readable. Any other upgrade, such as a WebSocket, passes
 * unread.
 */
const hasOffer = ({ headers }: IncomingMessage): boolean =>
  /^(?:h2c|TLS)/i.test(headers.upgrade ?? '');

const PARSER_OPTIONS = {
  requireHostHeader: false,
  maxHeaderSize: LONGEST_HEAD,
  keepAliveTimeout: 0,
  shouldUpgradeCallback: (incoming: IncomingMessage) => !hasOffer(incoming),
};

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
  /**
   * Is called when the reply begins, and resolves to its raw headers for the client. With
   * undefined, the client gets no reply.
   */
  readonly headersFor?: (reply: IncomingMessage) => Promise<string[] | undefined>;
}

export class HttpForwarder implements Disposable {
  readonly #options: ForwarderOptions;
  readonly #sockets = new Set<Socket>();
  /** It listens on no port, and only parses the connections that it is handed. */
  readonly #parser = createServer(PARSER_OPTIONS);
  #listener!: LocalhostPort;
  #isClosed = false;

  private constructor(options: ForwarderOptions) {
    this.#options = options;
    this.#parser.on('request', (incoming, response) => {
      if (hasOffer(incoming))
        incoming.rawHeaders = withoutFields(headOf(incoming), OFFERS_HTTP_2).fields.flat();
      options.onRequest(incoming, response);
    });
    this.#parser.on('upgrade', (incoming, client, rest) => {
      client.pause().on('error', () => {});
      void this.#passUnread(client, { incoming, client, rest });
    });
  }

  /** @throws if another server has the port of the options */
  static async open(options: ForwarderOptions): Promise<HttpForwarder> {
    const { port } = options;
    const forwarder = new HttpForwarder(options);
    const accept = (client: Socket): void => forwarder.#accept(client);
    forwarder.#listener = await (port ? openFixedPort(port, accept) : openFreePort(accept));
    return forwarder;
  }

  get port(): number {
    return this.#listener.port;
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
      if (HTTP_1.test(firstBytes?.toString('latin1') ?? '')) {
        this.#parser.emit('connection', client);
        client.resume();
      } else {
        void this.#passUnread(client);
      }
    };
    const silenceTimer = silenceLimit && setTimeout(route, silenceLimit);
    this.#track(client)
      .on('data', route)
      .on('close', () => clearTimeout(silenceTimer));
  }

  async #connect(): Promise<Socket | undefined> {
    const socket = await connectToInstance(this.#options.instancePort).catch(() => undefined);
    if (socket && !this.#isClosed) return this.#track(socket);
    socket?.destroy();
    return undefined;
  }

  async #passUnread(client: Duplex, upgrade?: Upgrade): Promise<void> {
    this.#options.onUnread?.(upgrade && headOf(upgrade.incoming));
    const instance = await this.#connect();
    if (!instance) return void client.destroy();
    if (upgrade) passUpgrade(headOf(upgrade.incoming), upgrade, instance);
    else client.pipe(instance);
    instance.on('error', () => client.destroy()).pipe(client);
    // A client that breaks off within a body must not leave the instance waiting for the rest.
    finished(client, (error) => error && instance.destroy());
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
    // The connection may break while the headers are checked, so the reading begins at once.
    const answer = answerIn(reply);
    reply.pause();
    const rawHeaders = headersFor ? await headersFor(reply) : reply.rawHeaders;
    if (!rawHeaders) return undefined;
    try {
      passReplyHead(reply, response, rawHeaders);
    } catch {
      // Node reads some malformed replies that it refuses to write.
      return undefined;
    }
    reply.on('data', (chunk: Buffer) => response.write(chunk)).resume();
    return answer;
  }

  /**
   * Sends a request to the instance, and its reply to the client.
   * @returns undefined if the reply is malformed, or if a connection broke before its end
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
    this.#isClosed = true;
    this.#listener[Symbol.dispose]();
    for (const socket of this.#sockets) socket.destroy();
  }
}
