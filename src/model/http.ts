/**
 * Sends HTTP requests with `node:http`. `fetch` needs a quarter of a second of processor time
 * before its first answer, in each process.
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
 * Toxiproxy closes a connection that is idle for a minute, and a request at that moment would fail.
 * The timeout ends only idle ones.
 */
const agent = new Agent({ keepAlive: true, timeout: 5_000 });

/** Resolves when the answer begins. */
export const sendRequest = (
  url: string,
  { method, body, signal }: RequestOptions,
): Promise<IncomingMessage> =>
  new Promise((resolve, reject) => {
    request(url, { method, agent, ...(signal && { signal }) }, resolve)
      .on('error', reject)
      .end(typeof body === 'object' ? JSON.stringify(body) : body);
  });
