/** Reads the first bytes of a client, and tells what it is about to do, and with which host. */

import { isMongoGreeting } from '../../servers/links/mongodb-greeting.ts';
import { type SqlProduct, sqlProductOf } from './sql-greeting.ts';

/** An `HTTP write` is a request whose method may change data, such as POST. */
export type Protocol = SqlProduct | 'MongoDB' | 'Redis' | 'TLS' | 'HTTP read' | 'HTTP write';

/** Both are absent if the client waits for the server to speak, as with SMTP and MySQL. */
export interface Opening {
  readonly protocol?: Protocol | undefined;
  /** The name by which the client knows the server. Many hosts can share one IP address. */
  readonly host?: string | undefined;
}

/** Every client library sends a command as an array of strings, as in `*1\r\n$4\r\nPING\r\n`. */
const REDIS_COMMAND = /^(?:PING\r?\n)?\*\d+\r\n\$/;
const HTTP_READ = /^(?:GET|HEAD|OPTIONS) (?:[/*]|http:)/;
/**
 * A read has no body, so a later request follows the empty line after its headers. `PRI` begins
 * HTTP/2, whose methods cannot be read here.
 */
export const HTTP_WRITE = /(?:^|\r\n\r\n)(?:POST|PUT|PATCH|DELETE|PRI|CONNECT) /;
const HTTP_HOST = /^CONNECT ([\w.-]+)|\r\nhost: *([\w.-]+)/i;
const TLS_HEAD_SIZE = 5;
const LONGEST_OPENING = 16_384;

const isTls = (bytes: Buffer): boolean => bytes[0] === 0x16 && bytes[1] === 0x03;

const protocolOf = (bytes: Buffer): Protocol | undefined => {
  const product = sqlProductOf(bytes);
  if (product) return product;
  if (isMongoGreeting(bytes)) return 'MongoDB';
  if (isTls(bytes)) return 'TLS';
  const text = bytes.toString('latin1');
  if (REDIS_COMMAND.test(text)) return 'Redis';
  if (HTTP_WRITE.test(text)) return 'HTTP write';
  return HTTP_READ.test(text) ? 'HTTP read' : undefined;
};

/** The extension `server_name` of a ClientHello (RFC 8446, section 4.1.2, and RFC 6066). */
const serverNameIn = (hello: Buffer): string | undefined => {
  const sizeAt = (at: number, width: number): number =>
    at + width <= hello.length ? hello.readUIntBE(at, width) : hello.length;
  const after = (at: number, width: number): number => at + width + sizeAt(at, width);
  // The session id, the cipher suites and the compression methods follow 43 bytes of fixed size.
  const extensions = after(after(after(43, 1), 2), 1) + 2;
  for (let at = extensions; at < hello.length; at = after(at + 2, 2)) {
    if (sizeAt(at, 2) === 0) return hello.toString('latin1', at + 9, after(at + 7, 2));
  }
  return undefined;
};

/** False while more bytes are on their way that may name the host. */
export const isWholeOpening = (bytes: Buffer): boolean => {
  if (bytes.length >= LONGEST_OPENING) return true;
  if (!isTls(bytes)) return !protocolOf(bytes)?.startsWith('HTTP') || bytes.includes('\r\n\r\n');
  return bytes.length >= TLS_HEAD_SIZE && bytes.length >= TLS_HEAD_SIZE + bytes.readUInt16BE(3);
};

export const openingOf = (bytes: Buffer): Opening => {
  const protocol = protocolOf(bytes);
  const [, tunnelled, asked] = HTTP_HOST.exec(bytes.toString('latin1')) ?? [];
  const host = isTls(bytes) ? serverNameIn(bytes) : (tunnelled ?? asked);
  return { protocol, host: /^[\w.-]+$/.test(host ?? '') ? host?.toLowerCase() : undefined };
};
