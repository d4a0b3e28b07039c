/**
 * A minimal HTTP client on `node:http`, for the APIs of Toxiproxy, etcd and Consul. It avoids
 * `fetch`, which needs a quarter of a second of CPU time in each process before its first answer.
 */

import { Agent, type IncomingMessage, request } from 'node:http';

export interface RequestOptions {
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE';
  /** An object is sent as JSON. */
  readonly body?: object | string;
  /** Aborting it closes the connection. */
  readonly signal?: AbortSignal;
}

/**
 * Closes idle connections after five seconds. Toxiproxy itself closes them after a minute, and a
 * request at that very moment would fail. The timeout does not affect requests in progress.
 */
const agent = new Agent({ keepAlive: true, timeout: 5_000 });

/** Resolves when the headers of the response have arrived. The caller must read its body. */
export const sendRequest = (
  url: string,
  { method, body, signal }: RequestOptions,
): Promise<IncomingMessage> =>
  new Promise((resolve, reject) => {
    request(url, { method, agent, ...(signal && { signal }) }, resolve)
      .on('error', reject)
      .end(typeof body === 'object' ? JSON.stringify(body) : body);
  });
