/**
 * The test's own HTTP client for a server with an HTTP API (etcd, Consul, Kubernetes). It keeps its
 * connections alive and numbers them, so that a probe can tell whether a fault has closed one.
 */

import { Agent, request } from 'node:http';
import { Agent as TlsAgent } from 'node:https';
import type { Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { namedWithin, succeeds, within } from '../model/deadline.ts';
import type { Millis } from '../model/time.ts';
import type { Address } from '../model/topology.ts';
import type { Connection } from './server.ts';
import { PROBE_TIMEOUT, untilAnswered } from './until-answered.ts';

const REQUEST_LIMIT: Millis = 2_000;

export interface AdminRequest {
  readonly method: 'GET' | 'POST' | 'PUT';
  readonly path: string;
  readonly body?: string;
  /** The body to assume for status 404, if that means an empty result. */
  readonly notFoundBody?: string;
}

export interface AdminResponse {
  readonly body: string;
  /** The `Date` header, or empty without one. */
  readonly date: string;
}

export interface HttpApi {
  /** A request that is answered as long as the server runs. */
  readonly healthRequest: AdminRequest;
  /** The server speaks only TLS, with a certificate that it makes when we start it. */
  readonly selfSigned?: true;
  /** Sent with every request. */
  readonly headers?: Readonly<Record<string, string>>;
}

/** The reason in an error response. etcd reports errors in JSON, and Consul in plain text. */
const errorMessageIn = (answer: string, status: number | undefined): string =>
  /"message":"([^"]+)"/.exec(answer)?.[1] ?? (answer.trim() || `it answered ${status}`);

export class HttpConnection implements Connection {
  readonly #name: string;
  readonly #address: Address;
  readonly #api: HttpApi;
  readonly #agent: Agent;
  #socket: Socket | undefined;
  #socketCount = 0;

  /** With a `maxSockets` of 1, a request waits for the answers to earlier ones. */
  constructor(name: string, address: Address, api: HttpApi, maxSockets = Number.POSITIVE_INFINITY) {
    this.#name = name;
    this.#address = address;
    this.#api = api;
    const options = { keepAlive: true, maxSockets };
    this.#agent = api.selfSigned
      ? new TlsAgent({ ...options, rejectUnauthorized: false })
      : new Agent(options);
  }

  /** The number of the current connection, from 1; undefined without one. */
  get connection(): number | undefined {
    return this.#socket?.destroyed === false ? this.#socketCount : undefined;
  }

  #noteSocket(socket: Socket): void {
    if (socket === this.#socket) return;
    this.#socket = socket;
    this.#socketCount += 1;
  }

  /**
   * Sends a request without a deadline. A caller that stops waiting does not close the connection,
   * because probes judge a fault by what happens to that connection.
   * @throws if the connection fails, or the server responds with an error
   */
  protected async send({
    method,
    path,
    body = '',
    notFoundBody,
  }: AdminRequest): Promise<AdminResponse> {
    const { host, port } = this.#address;
    const { selfSigned, headers = {} } = this.#api;
    const protocol = selfSigned ? 'https:' : 'http:';
    return new Promise((resolve, reject) => {
      const pendingRequest = request(
        { protocol, host, port, path, method, headers, agent: this.#agent },
        (response) => {
          text(response).then((answer) => {
            const { date = '' } = response.headers;
            if (response.statusCode === 200) {
              resolve({ body: answer, date });
            } else if (response.statusCode === 404 && notFoundBody !== undefined) {
              resolve({ body: notFoundBody, date });
            } else {
              reject(new Error(errorMessageIn(answer, response.statusCode)));
            }
          }, reject);
        },
      );
      pendingRequest.on('socket', (socket) => this.#noteSocket(socket));
      pendingRequest.on('error', reject);
      pendingRequest.end(body);
    });
  }

  /**
   * Sends a request with a deadline, which is 2 s by default.
   * @throws InfrastructureError that names the server and the request
   */
  async ask(adminRequest: AdminRequest, limit = REQUEST_LIMIT): Promise<AdminResponse> {
    return namedWithin(limit, `${this.#name} ${adminRequest.path}`, this.send(adminRequest));
  }

  async answers(limit: Millis = PROBE_TIMEOUT, signal?: AbortSignal): Promise<boolean> {
    const { healthRequest } = this.#api;
    return succeeds(
      within(limit, `${this.#name} ${healthRequest.path}`, this.send(healthRequest), signal),
    );
  }

  async answered(limit: Millis, signal?: AbortSignal): Promise<void> {
    await untilAnswered(this.#name, this, limit, signal);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#agent.destroy();
  }
}
