/**
 * Sends a `--request` to one instance of the user's service, over a connection of its own. It
 * follows no redirect, since only one request is expected to be atomic.
 */

import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import { connect, type Socket } from 'node:net';
import type { HttpRequest } from '../../../model/app-request.ts';
import type { HttpAnswer } from './reply.ts';

/** A refusal says so near its start, and a download must not fill the memory. */
const KEPT_BODY = 1_000_000;

const connectAt = async (host: string, port: number): Promise<Socket> => {
  const socket = connect({ host, port, noDelay: true, allowHalfOpen: false });
  await once(socket, 'connect');
  // Whoever uses the socket notices its failure by itself.
  return socket.on('error', () => {});
};

/** A service that listens on `localhost` may have taken only its IPv6 address. */
export const connectToInstance = (port: number): Promise<Socket> =>
  connectAt('127.0.0.1', port).catch(() => connectAt('::1', port));

/** Resolves to undefined if the connection breaks before the end of the body. */
export const answerIn = (response: IncomingMessage): Promise<HttpAnswer | undefined> =>
  new Promise((resolve) => {
    const chunks: Buffer[] = [];
    let length = 0;
    response.on('data', (chunk: Buffer) => {
      if (length < KEPT_BODY) chunks.push(chunk);
      length += chunk.length;
    });
    response.on('error', () => resolve(undefined));
    response.on('end', () => {
      const { statusCode: status = 0, headers } = response;
      resolve({ status, location: headers.location, body: Buffer.concat(chunks).toString() });
    });
  });

/** The type that the user has given, or else the one that the body looks like. */
export const contentTypeOf = ({ headers = {}, body = '' }: Partial<HttpRequest>): string =>
  Object.entries(headers).find(([name]) => name.toLowerCase() === 'content-type')?.[1] ??
  (/^\s*[[{]/.test(body) ? 'application/json' : 'application/x-www-form-urlencoded');

/** Escapes what may not stand in a request line, and leaves existing escapes alone. */
const escapedPath = (path: string): string => path.replaceAll(/[^!-~]+/g, encodeURIComponent);

/**
 * @param startsWhen is called once the connection is open, and the request goes out when it
 *   resolves
 * @returns undefined if the connection was refused or broke
 * @throws if a header has a character that HTTP forbids
 */
export const sendHttp = async (
  port: number,
  { method, path, headers, body }: HttpRequest,
  signal: AbortSignal,
  startsWhen?: () => Promise<void>,
): Promise<HttpAnswer | undefined> => {
  const socket = await connectToInstance(port).catch(() => undefined);
  await startsWhen?.();
  if (!socket) return undefined;
  try {
    const outgoing = request({
      method,
      path: escapedPath(path),
      // Of two headers whose names differ only in letter case, the later one wins.
      headers: {
        host: `127.0.0.1:${port}`,
        accept: '*/*',
        'user-agent': 'redlock-chaos',
        ...(body !== undefined && {
          'content-type': contentTypeOf({ body }),
          'content-length': Buffer.byteLength(body),
        }),
        ...headers,
      },
      createConnection: () => socket,
      signal,
    });
    return await new Promise((resolve) => {
      outgoing.on('error', () => resolve(undefined));
      outgoing.on('response', (response) => resolve(answerIn(response)));
      outgoing.end(body);
    });
  } finally {
    socket.destroy();
  }
};
