/**
 * Sends a `--request` to one instance of the user's service, over a connection of its own. It
 * follows no redirect, since only one request is expected to be atomic.
 */

import { once } from 'node:events';
import { type IncomingMessage, type OutgoingHttpHeaders, request } from 'node:http';
import { connect, type Socket } from 'node:net';
import { finished } from 'node:stream';
import type { HttpRequest } from '../../../../model/app-request.ts';
import type { HttpAnswer } from './reply.ts';
import { KEPT_BODY, replyTextOf } from './reply-text.ts';

/**
 * Headers that ask for a reply which the test might not be able to read: one in another protocol,
 * or compressed in a way that Node lacks.
 */
export const ASKS_FOR_UNREADABLE = /^(?:accept-encoding|upgrade|http2-settings)$/i;
/**
 * These headers are dropped, since a user may have copied them from a request with another body.
 */
const ABOUT_SENT_BODY = /^(?:content-length|expect|trailer)$/i;
/**
 * A GET or a HEAD goes without these headers, since a 304 has no body for `--refused-if` to match.
 * Other methods keep them, because there they guard a write.
 */
const ABOUT_CACHE = /^(?:if-none-match|if-modified-since)$/i;
/** In bytes. Node's own limit of 16 kB is lower than that of many servers. */
export const LONGEST_HEAD = 1_000_000;

/** A request with its body at hand, and not in a file. */
export interface HttpMessage extends Pick<HttpRequest, 'method' | 'path' | 'headers'> {
  readonly body?: string | Buffer;
}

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
    // Unlike a listener, `finished` also reports a body that broke in the packet of its head.
    finished(response, (error) => error && resolve(undefined));
    response.on('end', () => {
      const { statusCode: status = 0, headers } = response;
      const text = replyTextOf(Buffer.concat(chunks), headers);
      const cookies = headers['set-cookie']?.map((cookie) => cookie.replace(/=.*/, ''));
      resolve(
        text.then((body) => ({
          status,
          location: headers.location,
          ...(cookies && { cookies }),
          ...body,
        })),
      );
    });
  });

export const headerIn = (headers: HttpMessage['headers'], name: string): string | undefined =>
  Object.entries(headers ?? {}).find(([written]) => written.toLowerCase() === name)?.[1];

/** The type that a body looks like. */
export const contentTypeOf = (body: string | Buffer): string => {
  if (typeof body !== 'string') return 'application/octet-stream';
  return /^\s*[[{]/.test(body) ? 'application/json' : 'application/x-www-form-urlencoded';
};

const headersOf = (port: number, { method, headers, body }: HttpMessage): OutgoingHttpHeaders => {
  const isRead = method === 'GET' || method === 'HEAD';
  const leftOut = [ASKS_FOR_UNREADABLE, ABOUT_SENT_BODY, ...(isRead ? [ABOUT_CACHE] : [])];
  const hasLength = body !== undefined && headerIn(headers, 'transfer-encoding') === undefined;
  // Of two headers whose names differ only in letter case, the later one wins.
  return {
    host: `127.0.0.1:${port}`,
    accept: '*/*',
    'user-agent': 'redlock-chaos',
    ...(body !== undefined && { 'content-type': contentTypeOf(body) }),
    ...Object.fromEntries(
      Object.entries(headers ?? {}).filter(([name]) => !leftOut.some((names) => names.test(name))),
    ),
    // Once Node knows the length, it changes a raw file name in Content-Disposition.
    ...(hasLength && { 'content-length': Buffer.byteLength(body) }),
  };
};

/** Escapes what may not stand in a request line, and leaves existing escapes alone. */
const escapedPath = (path: string): string => path.replaceAll(/[^!-~]+/g, encodeURIComponent);

/**
 * @param startsWhen is called once the connection is open, and the request goes out when it
 * resolves
 * @returns undefined if the connection was refused or broke
 * @throws if a header has a character that HTTP forbids
 */
export const sendHttp = async (
  port: number,
  message: HttpMessage,
  signal: AbortSignal,
  startsWhen?: () => Promise<void>,
): Promise<HttpAnswer | undefined> => {
  const socket = await connectToInstance(port).catch(() => undefined);
  await startsWhen?.();
  if (!socket) return undefined;
  try {
    const outgoing = request({
      method: message.method,
      path: escapedPath(message.path),
      headers: headersOf(port, message),
      maxHeaderSize: LONGEST_HEAD,
      createConnection: () => socket,
      signal,
    });
    return await new Promise((resolve) => {
      outgoing.on('error', () => resolve(undefined));
      outgoing.on('response', (response) => resolve(answerIn(response)));
      // A reply that switches the protocol closes the request without an error.
      outgoing.on('close', () => resolve(undefined));
      // With a string, Node would write the headers in UTF-8 too, and `end(body)` would tell it the
      // length too early.
      if (message.body !== undefined) outgoing.write(Buffer.from(message.body));
      outgoing.end();
    });
  } finally {
    socket.destroy();
  }
};
