/**
 * A client for etcd's JSON API, which the built-in etcd locks share. The `ask` methods send a POST
 * to `/v3/PATH`. In that JSON, 64-bit numbers such as revisions are strings.
 */

import { sendRequest } from '../../../model/http.ts';
import type { LockContext } from '../../../model/lock.ts';
import type { Millis } from '../../../model/time.ts';
import {
  HttpClient,
  type HttpClientOptions,
  type HttpReply,
  type HttpRequest,
  type Refusal,
} from '../http-client.ts';

/**
 * The gRPC codes that mean "not applied": an invalid query, an unknown lease, or a lease that
 * exists already.
 */
const NOT_APPLIED_CODES = [3, 5, 9];

const refusalIn = (body: string): Refusal => {
  const { message, code = 0 } = JSON.parse(body) as {
    readonly message?: string;
    readonly code?: number;
  };
  return { detail: message, certain: NOT_APPLIED_CODES.includes(code) };
};

const post = (path: string, body: object): HttpRequest => ({
  method: 'POST',
  path: `/v3/${path}`,
  body,
});

export class EtcdClient extends HttpClient {
  constructor(context: LockContext, options: Omit<HttpClientOptions, 'refusalIn'>) {
    super(context, { ...options, refusalIn });
  }

  /** Sends the query once, to the current member of the cluster. */
  ask<T>(path: string, body: object): Promise<HttpReply<T>> {
    return this.send(post(path, body));
  }

  /** For a query that waits on the server, for up to `limit`. */
  askPatiently<T>(path: string, body: object, limit: Millis): Promise<HttpReply<T>> {
    return this.sendPatiently(post(path, body), limit);
  }

  /** Tries the other members if one does not answer. Only for queries that may be applied twice. */
  askAny<T>(path: string, body: object): Promise<HttpReply<T>> {
    return this.sendToAny(post(path, body));
  }

  /**
   * Resolves when the key (in base64) has been deleted after the revision `since`. It also resolves
   * after `limit`, or if the member does not answer, so the caller must check again.
   */
  async waitUntilDeleted(key: string, since: string, limit: Millis): Promise<void> {
    const timeout = AbortSignal.timeout(Math.max(1, Math.ceil(limit)));
    // `NOPUT` filters out writes, so any event of this watch is a deletion.
    const body = {
      create_request: { key, start_revision: String(BigInt(since) + 1n), filters: ['NOPUT'] },
    };
    try {
      const response = await sendRequest(`${this.server.url}/v3/watch`, {
        method: 'POST',
        body,
        signal: timeout,
      });
      for await (const chunk of response) {
        if ((chunk as Buffer).includes('"events"')) return;
      }
    } catch {
      // The time is up, or the member is gone. The caller checks the queue again.
    }
  }
}
