/**
 * Writes an HTTP message that Node has parsed as it came, for a proxy that passes it on. Node gives
 * each byte of a header as one character, so headers are always written in Latin-1.
 */

import type { IncomingMessage, ServerResponse } from 'node:http';
import { type Duplex, type Readable, Transform, type Writable } from 'node:stream';

export type Field = readonly [name: string, value: string];

export interface RequestHead {
  readonly method: string;
  readonly url: string;
  readonly httpVersion: string;
  readonly fields: readonly Field[];
}

/** In bytes. This much of a body is read ahead, while its request waits for its turn. */
const READ_AHEAD = 1_000_000;

export const fieldsOf = (raw: readonly string[]): Field[] =>
  raw.flatMap((name, index) => (index % 2 === 0 ? [[name, raw[index + 1] ?? ''] as const] : []));

const fieldLines = (fields: readonly Field[]): string =>
  `${fields.map(([name, value]) => `${name}: ${value}\r\n`).join('')}\r\n`;

export const headOf = ({
  method = '',
  url = '',
  httpVersion,
  rawHeaders,
}: IncomingMessage): RequestHead => ({
  method,
  url,
  httpVersion,
  fields: fieldsOf(rawHeaders),
});

export const bytesOfHead = ({ method, url, httpVersion, fields }: RequestHead): Buffer =>
  Buffer.from(`${method} ${url} HTTP/${httpVersion}\r\n${fieldLines(fields)}`, 'latin1');

/** Node removes the framing of chunks, and this puts it back. */
export const framedBodyOf = (
  incoming: IncomingMessage,
  onBytes?: (bytes: Buffer) => void,
): Readable => {
  const isChunked = incoming.headers['transfer-encoding'] !== undefined;
  const push = (...parts: (string | Buffer)[]): void => {
    const bytes = Buffer.concat(
      parts.map((part) => (typeof part === 'string' ? Buffer.from(part, 'latin1') : part)),
    );
    onBytes?.(bytes);
    framed.push(bytes);
  };
  const framed = new Transform({
    highWaterMark: READ_AHEAD,
    transform(chunk: Buffer, _, done) {
      if (isChunked) push(`${chunk.length.toString(16)}\r\n`, chunk, '\r\n');
      else push(chunk);
      done();
    },
    flush(done) {
      if (isChunked) push(`0\r\n${fieldLines(fieldsOf(incoming.rawTrailers))}`);
      done();
    },
  });
  return incoming.pipe(framed);
};

/** The arguments of an HTTP server's event `upgrade`. */
export interface Upgrade {
  readonly incoming: IncomingMessage;
  readonly client: Duplex;
  /** The bytes that Node has read from the client, but has not parsed. */
  readonly rest: Buffer;
}

/**
 * Older versions leave the body in the client's stream. The request itself cannot show which has
 * happened, since an empty chunked body looks like an unparsed one.
 */
const PARSES_UPGRADE_BODY = Number.parseInt(process.versions.node, 10) >= 26;

/** Sends the head, the request's body, and then all that the client sends in the new protocol. */
export const passUpgrade = (
  head: RequestHead,
  { incoming, client, rest }: Upgrade,
  server: Writable,
): void => {
  const passUnparsed = (): void => {
    server.write(rest);
    client.pipe(server);
  };
  server.write(bytesOfHead(head));
  if (PARSES_UPGRADE_BODY) {
    framedBodyOf(incoming).once('end', passUnparsed).pipe(server, { end: false });
  } else {
    passUnparsed();
  }
};

/**
 * Sends the head of a reply at once, since its body may come much later.
 * @throws if Node refuses to send it, as it does for a status below 100
 */
export const passReplyHead = (
  reply: IncomingMessage,
  response: ServerResponse,
  rawHeaders = reply.rawHeaders,
): void => {
  // Once Node knows the length, it decodes Content-Disposition as UTF-8, and then changes or
  // refuses a raw file name. So the length goes last.
  const rank = ([name]: Field): number => (/^content-length$/i.test(name) ? 1 : 0);
  const fields = fieldsOf(rawHeaders).sort((one, other) => rank(one) - rank(other));
  response.writeHead(reply.statusCode ?? 0, reply.statusMessage, fields.flat());
  // `flushHeaders` would write the head in UTF-8.
  response.write('', 'latin1');
};
