/** Reads the bytes of one connection, and tells what its client is about to do. */

import { isMongoGreeting } from '../../servers/links/mongodb-greeting.ts';
import { OPENING_SIZE, type Opening, type SqlProduct, sqlProductOf } from './sql-greeting.ts';

/** An `HTTP write` is a request whose method may change data, such as POST. */
export type Protocol = SqlProduct | 'MongoDB' | 'Redis' | 'TLS' | 'HTTP read' | 'HTTP write';

/** Every client library sends a command as an array of strings, as in `*1\r\n$4\r\nPING\r\n`. */
const REDIS_COMMAND = /^(?:PING\r?\n)?\*\d+\r\n\$/;
/**
 * A script may also send a plain line, as with `echo FLUSHALL | nc`. Memcached has some of the same
 * words, but takes them only in lower case.
 */
const INLINE_REDIS_COMMANDS = [
  /^(?:flushall|flushdb|auth|select|del|unlink|eval|[hm]set|[lr]push|[sxz]add)\s/i,
  /^(?:SET|INCR|DECR)\w* /,
];
const HTTP_READ = /^(?:GET|HEAD|OPTIONS) (?:[/*]|http:)/;
/**
 * A read has no body, so a later request follows the empty line after its headers. `PRI` begins
 * HTTP/2, whose methods cannot be read here.
 */
const HTTP_WRITE = /(?:^|\r\n\r\n)(?:POST|PUT|PATCH|DELETE|PRI) /;
/** These many characters of a chunk are kept, since it may end inside a match of HTTP_WRITE. */
const OVERLAP = 16;

const protocolOf = (opening: Opening): Protocol | undefined => {
  const product = sqlProductOf(opening);
  if (product) return product;
  if (isMongoGreeting(opening.client)) return 'MongoDB';
  const text = opening.client.toString('latin1');
  if (text.startsWith('\x16\x03')) return 'TLS';
  if (REDIS_COMMAND.test(text)) return 'Redis';
  if (HTTP_WRITE.test(text)) return 'HTTP write';
  if (HTTP_READ.test(text)) return 'HTTP read';
  // Redis never speaks first, unlike a mail server, which also knows AUTH.
  const firstLine = text.slice(0, text.indexOf('\n') + 1);
  const isInline = INLINE_REDIS_COMMANDS.some((command) => command.test(firstLine));
  return isInline && opening.server.length === 0 ? 'Redis' : undefined;
};

export class ProtocolReader {
  readonly #opening = { client: Buffer.alloc(0), server: Buffer.alloc(0) };
  #protocol: Protocol | undefined;
  #tail = '';

  readServer(chunk: Buffer): void {
    const { server } = this.#opening;
    if (server.length < OPENING_SIZE) this.#opening.server = Buffer.concat([server, chunk]);
  }

  /** @returns the protocol, if it is this chunk that has shown it */
  readClient(chunk: Buffer): Protocol | undefined {
    const before = this.#protocol;
    const { client } = this.#opening;
    if (before === 'HTTP read') {
      if (HTTP_WRITE.test(this.#tail + chunk.toString('latin1'))) this.#protocol = 'HTTP write';
    } else if ((before === undefined || before === 'TLS') && client.length < OPENING_SIZE) {
      // The rest of a TLS hello may still name an SQL protocol.
      this.#opening.client = Buffer.concat([client, chunk]);
      this.#protocol = protocolOf(this.#opening);
    }
    this.#tail = (this.#tail + chunk.subarray(-OVERLAP).toString('latin1')).slice(-OVERLAP);
    return this.#protocol === before ? undefined : this.#protocol;
  }
}
