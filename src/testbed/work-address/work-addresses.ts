/**
 * Serves the work address. While a call is open, the test knows that the caller is at work, and it
 * can keep it there by delaying the answer.
 *
 * Each instance gets a server of its own on loopback, which tells the callers apart. This class
 * hands each call to `onCall`, and stores none of its values.
 */

import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { WORK_URL } from '../../model/application.ts';
import type { ClientTraffic } from '../../model/client-traffic.ts';
import type { Address } from '../../model/topology.ts';
import { partsOfTarget } from '../../model/work-route.ts';
import { type ApiRequest, type SeenCall, seenCallOf } from './call-route.ts';

/** A longer body is cut off, so its fields cannot be read. */
const LONGEST_BODY = 1 << 20;
const ROUTES_KEPT = 6;
/** A request line whose target has a space, or a byte that is no printable ASCII. */
const UNENCODED_TARGET = /^[A-Z]+ \/[!-~]*[^!-~\r\n].* HTTP\/1\.[01]\r\n/;

export interface Call extends ApiRequest {
  readonly instance: string;
  answer(body: string, status?: number): void;
  /** Breaks the connection. */
  reset(): void;
  /** The listener is called if the caller closes the connection before the answer. */
  onHangUp(listener: () => void): void;
}

const callOf = (
  instance: string,
  { method = '', url = '', headers }: IncomingMessage,
  body: string,
  response: ServerResponse,
): Call => {
  return {
    instance,
    method,
    ...partsOfTarget(url),
    headers,
    body,
    reset: () => void response.socket?.resetAndDestroy(),
    answer(text, status = 200) {
      const type = /^\s*[[{]/.test(text) ? 'application/json' : 'text/plain';
      response
        .writeHead(status, { 'content-type': type, 'content-length': Buffer.byteLength(text) })
        .end(text);
    },
    onHangUp(listener) {
      response.once('close', () => response.writableEnded || listener());
    },
  };
};

export class WorkAddresses implements Disposable {
  readonly #servers = new Map<string, Server>();
  readonly #traffic = new Map<string, ClientTraffic>();
  /** Where each instance sends its calls: to its server, or to the proxy in front of that. */
  readonly #addresses = new Map<string, Address>();
  /**
   * If this is set before `open`, the instances call through a proxy. It gets the address of an
   * instance's server, and returns that of the proxy.
   */
  proxyFor: ((instance: string, server: Address) => Promise<Address>) | undefined;
  /** Gets every call, and must answer it. Code that watches the calls replaces this default. */
  onCall = (call: Call): void => call.answer('{}');
  /** The first routes that were called, for hints to the user. */
  readonly seen = new Map<string, SeenCall>();
  /** A client has spoken something other than HTTP/1, such as TLS. */
  hasForeignClient = false;
  /** A client has put a value, such as its lock's key, into the URL without percent-encoding it. */
  hasUnencodedKey = false;
  /**
   * What is wrong with the first header that could not be read. The code that has replaced `onCall`
   * reads the headers, and sets this.
   */
  wrongHeader: string | undefined;

  async open(instances: readonly string[]): Promise<void> {
    await Promise.all(instances.map((instance) => this.#listen(instance)));
  }

  async #listen(instance: string): Promise<void> {
    const server = this.#serve(instance).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const { address: host, port } = server.address() as AddressInfo;
    this.#addresses.set(
      instance,
      (await this.proxyFor?.(instance, { host, port })) ?? { host, port },
    );
  }

  #serve(instance: string): Server {
    // Idle connections stay open, so that a client never sends a call into one that is being
    // closed.
    const server = createServer({ keepAliveTimeout: 0 }, (request, response) => {
      let body = '';
      request.setEncoding('utf8');
      request.on('data', (chunk: string) => {
        if (body.length < LONGEST_BODY) body += chunk;
      });
      request.once('end', () => this.#called(callOf(instance, request, body, response)));
    });
    // Codes that begin with HPE_ come from Node's HTTP parser. HPE_INVALID_EOF_STATE only means
    // that the connection ended in the middle of a request.
    server.on('clientError', (error: NodeJS.ErrnoException & { rawPacket?: Buffer }, socket) => {
      if (UNENCODED_TARGET.test(error.rawPacket?.toString('latin1') ?? '')) {
        this.hasUnencodedKey = true;
      } else {
        this.hasForeignClient ||=
          error.code?.startsWith('HPE_') === true && error.code !== 'HPE_INVALID_EOF_STATE';
      }
      socket.destroy();
    });
    const traffic = { openConnections: 0, sent: 0 };
    server.on('request', () => traffic.sent++);
    server.on('connection', (socket) => {
      traffic.openConnections++;
      socket.once('close', () => traffic.openConnections--);
    });
    this.#traffic.set(instance, traffic);
    this.#servers.set(instance, server);
    return server;
  }

  #called(call: Call): void {
    const seen = this.seen.size < ROUTES_KEPT ? seenCallOf(call) : undefined;
    if (seen) this.seen.set(seen.route, seen);
    this.onCall(call);
  }

  /**
   * Zero if the instance calls through a proxy. The proxy counts that traffic itself, and may keep
   * its connection to us open after the caller has ended.
   */
  trafficOf(instance: string): ClientTraffic {
    return { openConnections: 0, sent: 0, ...(!this.proxyFor && this.#traffic.get(instance)) };
  }

  variablesOf(instance: string): Readonly<Record<string, string>> {
    const address = this.#addresses.get(instance);
    return address ? { [WORK_URL]: `http://${address.host}:${address.port}` } : {};
  }

  [Symbol.dispose](): void {
    for (const server of this.#servers.values()) server.close().closeAllConnections();
  }
}
