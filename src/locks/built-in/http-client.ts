/**
 * The base of the clients with which the built-in locks talk to etcd and Consul. It sends HTTP
 * requests to one server of the cluster, and moves on to the next when that fails. It never throws
 * for a failed request. A lock must know whether the request may have been applied, so each reply
 * says that.
 */

import { text } from 'node:stream/consumers';
import { messageOf } from '../../model/errors.ts';
import { type RequestOptions, sendRequest } from '../../model/http.ts';
import type { LockContext, ReleaseOrExtension } from '../../model/lock.ts';
import type { NodeAnswer } from '../../model/stored/contender-lines.ts';
import type { Millis, Nanos } from '../../model/time.ts';

/** Which server answered, and when. */
type AnswerSource = Omit<NodeAnswer, 'said'>;

/**
 * The parsed body, or a failure. `refused`: the server certainly did not apply the request.
 * `unsent`: the request did not reach it. `unknown`: it may have been applied.
 */
export type HttpReply<T> =
  | {
      readonly source: AnswerSource;
      readonly value: T;
      readonly failure?: never;
      /** When the answered request was sent. */
      readonly sentAt: Nanos;
    }
  | {
      readonly source: AnswerSource;
      readonly failure: 'refused' | 'unsent' | 'unknown';
      /** Another server was asked before, and may have applied the request. */
      readonly uncertain?: true;
    };

export interface HttpRequest extends Pick<RequestOptions, 'method' | 'body'> {
  readonly path: string;
}

/** What an answer with another status than 200 means. */
export interface Refusal {
  readonly detail: string | undefined;
  /** The request was certainly not applied. */
  readonly certain: boolean;
}

export interface HttpClientOptions {
  readonly timeout: Millis;
  /** Whether the servers take turns. Otherwise one server is used until it fails. */
  readonly rotates?: boolean;
  refusalIn(body: string, status: number): Refusal;
}

/**
 * The server's answer as the history records it. `said` applies only if the server has clearly
 * accepted or refused the request. Otherwise the answer is `unsent` or `error`.
 */
export const answerOf = (reply: HttpReply<unknown>, said: NodeAnswer['said']): NodeAnswer => {
  if (reply.failure === undefined || reply.failure === 'refused') return { ...reply.source, said };
  return { ...reply.source, said: reply.failure === 'unsent' ? 'unsent' : 'error' };
};

/** What a reply means for a release or an extension. `until` is the end of the renewed lease. */
export const outcomeOf = (
  reply: HttpReply<unknown>,
  reasonIfRefused: string,
  until?: Nanos,
): ReleaseOrExtension => {
  if (reply.failure === undefined) {
    return {
      outcome: 'done',
      ...(until !== undefined && { until }),
      answers: [answerOf(reply, '1')],
    };
  }
  const answers = [answerOf(reply, '0')];
  // A refusal proves nothing if a server that was asked earlier may have applied the query.
  if (reply.failure === 'refused' && !reply.uncertain) {
    return { outcome: 'refused', reason: reasonIfRefused, answers };
  }
  return { outcome: 'unknown', reason: reply.source.detail ?? 'no answer', answers };
};

export class HttpClient {
  readonly #context: LockContext;
  readonly #options: HttpClientOptions;
  #serverIndex = 0;

  constructor(context: LockContext, options: HttpClientOptions) {
    this.#context = context;
    this.#options = options;
  }

  protected get server(): { readonly name: string; readonly url: string } {
    const { nodes } = this.#context.servers;
    const { name, address } = nodes[this.#serverIndex % nodes.length] as (typeof nodes)[number];
    return { name, url: `http://${address.host}:${address.port}` };
  }

  /** Sends the request once, to the current server. */
  send<T>(request: HttpRequest): Promise<HttpReply<T>> {
    return this.#send(request, this.#options.timeout);
  }

  /**
   * For requests that wait on the server for the lock, for up to `limit`. A timeout is normal for
   * them, so this undoes the move to the next server that `#send` makes after a failure.
   */
  async sendPatiently<T>(request: HttpRequest, limit: Millis): Promise<HttpReply<T>> {
    const indexBefore = this.#serverIndex;
    const reply = await this.#send<T>(request, Math.max(1, limit));
    if (reply.failure === 'unknown' && !this.#options.rotates) this.#serverIndex = indexBefore;
    return reply;
  }

  async #send<T>({ path, ...request }: HttpRequest, limit: Millis): Promise<HttpReply<T>> {
    const { clock } = this.#context;
    const { name, url } = this.server;
    if (this.#options.rotates) this.#serverIndex += 1;
    const source = (detail?: string): AnswerSource => ({
      node: name,
      at: clock.now(),
      ...(detail !== undefined && { detail }),
    });
    const sentAt = clock.now();
    try {
      const response = await sendRequest(`${url}${path}`, {
        ...request,
        signal: AbortSignal.timeout(Math.ceil(limit)),
      });
      const body = await text(response);
      if (response.statusCode === 200) {
        return { source: source(), value: JSON.parse(body) as T, sentAt };
      }
      const { detail, certain } = this.#options.refusalIn(body, response.statusCode ?? 0);
      if (!certain) this.#moveToNextServer(); // the server may have no leader
      return { source: source(detail), failure: certain ? 'refused' : 'unknown' };
    } catch (error) {
      this.#moveToNextServer();
      const unsent = (error as { code?: string }).code === 'ECONNREFUSED';
      return {
        source: source(unsent ? 'no connection' : messageOf(error)),
        failure: unsent ? 'unsent' : 'unknown',
      };
    }
  }

  /** With `rotates`, `#send` has moved on already. */
  #moveToNextServer(): void {
    if (!this.#options.rotates) this.#serverIndex += 1;
  }

  /**
   * Tries one server after the other until one answers. Only for requests that may be applied
   * twice. If one server did not answer and the next refuses, the first may have applied the
   * request.
   */
  async sendToAny<T>(request: HttpRequest): Promise<HttpReply<T>> {
    let reply = await this.send<T>(request);
    let uncertain = false;
    for (
      let remaining = this.#context.servers.nodes.length - 1;
      remaining > 0 && (reply.failure === 'unsent' || reply.failure === 'unknown');
      remaining -= 1
    ) {
      uncertain ||= reply.failure === 'unknown';
      reply = await this.send<T>(request);
    }
    return uncertain && reply.failure !== undefined ? { ...reply, uncertain } : reply;
  }
}
