/**
 * An HTTP proxy in front of the Docker engine, to which DOCKER_HOST leads the user's commands. It
 * sees what no stand-in on the PATH can: `/usr/bin/docker`, a script with its own PATH, and the
 * SDKs. request-rules.ts decides what it passes on.
 */

import { once } from 'node:events';
import {
  type ClientRequest,
  createServer,
  type IncomingHttpHeaders,
  type IncomingMessage,
  request,
  type ServerResponse,
} from 'node:http';
import { connect, isIP } from 'node:net';
import { type Duplex, pipeline } from 'node:stream';
import { json, text } from 'node:stream/consumers';
import { connect as connectWithTls } from 'node:tls';
import { BypassError, messageOf } from '../../model/errors.ts';
import { headOf, passReplyHead, passUpgrade, type Upgrade } from '../../servers/http-passing.ts';
import type { StackServices } from '../../servers/runtime/application.ts';
import type { EngineEndpoint } from '../../servers/runtime/docker/endpoint.ts';
import { remoteDocker, SshStream } from '../../servers/runtime/docker/ssh.ts';
import { type Engine, type EngineRequest, RequestRules } from './request-rules.ts';

export interface EngineProxyOptions {
  /** It is called only when a command uses Docker, since most machines need no engine. */
  readonly endpoint: () => EngineEndpoint;
  readonly services: StackServices | undefined;
  /** The user accepts containers that are no part of the stack's copy, and so are not guarded. */
  readonly mayStartContainers: boolean;
  readonly onRefusal: (error: BypassError) => void;
}

/**
 * The connection may be half-open, since `docker run -i` ends its input and still reads the output.
 */
const dial = (endpoint: EngineEndpoint): Duplex => {
  if (endpoint.kind === 'socket') return connect({ path: endpoint.path, allowHalfOpen: true });
  if (endpoint.kind === 'ssh') {
    return new SshStream(endpoint, [], remoteDocker(endpoint, 'system dial-stdio'));
  }
  const { host, port, tls } = endpoint;
  const address = { host, port, allowHalfOpen: true };
  return tls
    ? connectWithTls({ ...address, ...tls, ...(!isIP(host) && { servername: host }) })
    : connect(address);
};

const requestOf = (incoming: IncomingMessage): EngineRequest => ({
  method: incoming.method ?? 'GET',
  path: incoming.url ?? '/',
  readBody: () => json(incoming),
});

export class EngineProxy implements Disposable {
  readonly #options: EngineProxyOptions;
  readonly #rules: RequestRules;
  /** The connections to the engine, which end with the run. */
  readonly #connections = new Set<Duplex>();
  /** Requests have no timeout, since a build may take any time to send its files. */
  readonly server = createServer({ requestTimeout: 0 }, (incoming, response) => {
    this.#forward(incoming, response).catch((error: unknown) => {
      const { status, body } = this.#reportFailure(error);
      if (response.headersSent) response.destroy();
      else response.writeHead(status, 'Failed', { 'content-type': 'application/json' }).end(body);
    });
  }).on('upgrade', (incoming, client: Duplex, rest: Buffer) => {
    client.on('error', () => {});
    this.#upgrade({ incoming, client, rest }).catch((error: unknown) => {
      const { status, body } = this.#reportFailure(error);
      client.end(`HTTP/1.1 ${status} Failed\r\nConnection: close\r\n\r\n${body}`);
    });
  });

  constructor(options: EngineProxyOptions) {
    this.#options = options;
    this.#rules = new RequestRules(
      this.#sendOwnRequest,
      options.services,
      options.mayStartContainers,
    );
  }

  #dial(): Duplex {
    const connection = dial(this.#options.endpoint());
    this.#connections.add(connection);
    return connection.once('close', () => this.#connections.delete(connection));
  }

  #request(method: string, path: string, headers: IncomingHttpHeaders): ClientRequest {
    const connection = this.#dial();
    const outgoing = request({
      method,
      path,
      // The engine may answer before it has read all of an archive, and must not hang up on us
      // then.
      headers: { ...headers, connection: 'keep-alive' },
      createConnection: () => connection,
    });
    outgoing.once('response', (answer) => answer.once('close', () => connection.destroy()));
    // This listener only prevents a crash. The caller sees an early error while it waits for the
    // response, and a later one on the response's stream.
    return outgoing.on('error', () => {});
  }

  readonly #sendOwnRequest: Engine = async (method, path, body) => {
    const outgoing = this.#request(method, path, { 'content-type': 'application/json' });
    const [answer] = await once(outgoing.end(body && JSON.stringify(body)), 'response');
    const content = await text(answer);
    if (answer.statusCode === 404) return undefined;
    if (answer.statusCode >= 300) throw new Error(content);
    return JSON.parse(content);
  };

  async #forward(incoming: IncomingMessage, response: ServerResponse): Promise<void> {
    const clientRequest = requestOf(incoming);
    const { path, body } = await this.#rules.admit(clientRequest);
    // A body that the rules have replaced may have another length.
    const {
      'content-length': _,
      'transfer-encoding': __,
      ...headersWithoutLength
    } = incoming.headers;
    const outgoing = this.#request(
      clientRequest.method,
      path,
      body ? headersWithoutLength : incoming.headers,
    );
    response.once('close', () => outgoing.destroy());
    if (body) outgoing.end(JSON.stringify(body));
    else incoming.pipe(outgoing);
    const [answer] = (await once(outgoing, 'response')) as [IncomingMessage];
    // The headers go out at once, since `docker run` starts its container only when it has the
    // headers of the answer to its `wait` request.
    passReplyHead(answer, response);
    pipeline(answer, response, () => incoming.unpipe().resume());
  }

  /** `attach`, `exec` and builds take the connection over for their own streams. */
  async #upgrade(upgrade: Upgrade): Promise<void> {
    const { incoming, client } = upgrade;
    const { path } = await this.#rules.admit({
      ...requestOf(incoming),
      // This body passes unread, so a request whose body the rules must check cannot go this way.
      readBody: () => Promise.reject(new Error('send this request without the header Upgrade')),
    });
    const engine = this.#dial();
    passUpgrade({ ...headOf(incoming), url: path }, upgrade, engine);
    // The engine may have ended while the client still sends input. Its output must not get lost.
    engine.on('error', () => client.end());
    client.once('close', () => engine.destroy());
    engine.pipe(client);
  }

  #reportFailure(error: unknown): { status: number; body: string } {
    const isRefusal = error instanceof BypassError;
    if (isRefusal) this.#options.onRefusal(error);
    const message = isRefusal ? error.sentence : `the Docker engine: ${messageOf(error)}`;
    return { status: isRefusal ? 403 : 502, body: JSON.stringify({ message }) };
  }

  [Symbol.dispose](): void {
    this.server.close().closeAllConnections();
    for (const connection of this.#connections) connection.destroy(new Error('the run is over'));
  }
}
