/**
 * Tests with knocks whether a server responds, without knowing its protocol. That shows that a
 * user's server is up, and that a network fault blocks it.
 */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { abortedAfter, pause } from '../../../model/deadline.ts';
import type { Millis } from '../../../model/time.ts';
import type { Address } from '../../../model/topology.ts';
import { PROBE_TIMEOUT } from '../../until-answered.ts';

export interface KnockStyle {
  /** True if the server speaks first. The knock then waits for that greeting before its query. */
  readonly greets: boolean;
  readonly bytes: Buffer;
}

/**
 * The knock for servers that speak first. They talk in lines or packets, and close the connection
 * at once if no command of theirs begins with the first letter.
 */
export const AFTER_GREETING: KnockStyle = { greets: true, bytes: Buffer.from('PING\r\n') };

/** An OP_MSG with `{ hello: 1, $db: "admin" }`: header, flags and section kind, BSON document. */
const MONGODB_HELLO = [
  '340000000100000000000000dd070000',
  '0000000000',
  '1f0000001068656c6c6f000100000002246462000600000061646d696e0000',
];

/** An SSLRequest: length and code. The answer is one letter. */
const POSTGRESQL_SSL_REQUEST = '0000000804d2162f';

/** The usual knock. Its path distinguishes it from the query of a real client. */
export const HTTP_KNOCK: KnockStyle = {
  greets: false,
  bytes: Buffer.from('GET /redlock-chaos HTTP/1.0\r\n\r\n'),
};

/**
 * The knocks for servers that do not speak first, in the order in which they are tried. Nearly
 * every server answers HTTP somehow, but MongoDB 8.3 and PostgreSQL close the connection without a
 * byte.
 */
export const WITHOUT_GREETING: readonly KnockStyle[] = [
  HTTP_KNOCK,
  { greets: false, bytes: Buffer.from(MONGODB_HELLO.join(''), 'hex') },
  { greets: false, bytes: Buffer.from(POSTGRESQL_SSL_REQUEST, 'hex') },
];

/** A server that speaks first does so within this time. */
const GREETING_LIMIT: Millis = 300;

export class Knock implements Disposable {
  readonly #socket: Socket;
  readonly #greets: boolean;
  #unsent: Buffer;

  private constructor(socket: Socket, { greets, bytes }: KnockStyle) {
    this.#socket = socket;
    this.#greets = greets;
    this.#unsent = bytes;
    socket.on('error', () => {}); // every wait gets the error as well
  }

  /**
   * Connects, and waits for the greeting if the style has one.
   * @throws the error of the connection, or the signal's reason
   */
  static async open(
    { host, port }: Address,
    style: KnockStyle,
    signal: AbortSignal,
  ): Promise<Knock> {
    const socket = connect({ host, port });
    const knock = new Knock(socket, style);
    try {
      await once(socket, style.greets ? 'data' : 'connect', { signal });
      return knock;
    } catch (error) {
      knock[Symbol.dispose]();
      throw error;
    }
  }

  get isOpen(): boolean {
    return !this.#socket.destroyed;
  }

  /**
   * Sends the first byte ahead of the rest. When a fault takes a link down, only connections that
   * have sent something survive.
   */
  begin(): void {
    this.#socket.write(this.#unsent.subarray(0, 1));
    this.#unsent = this.#unsent.subarray(1);
  }

  /**
   * Sends the query, and resolves with whether it is answered before the signal aborts. A server
   * that has sent its greeting may answer by closing the connection. From any other server a close
   * is no answer, because Toxiproxy closes connections to a server that is gone.
   */
  async isAnswered(signal: AbortSignal): Promise<boolean> {
    const settled = new AbortController();
    const options = { signal: AbortSignal.any([signal, settled.signal]) };
    const answer = once(this.#socket, 'data', options).then(() => true);
    const end = once(this.#socket, 'end', options).then(() => this.#greets);
    this.#socket.write(this.#unsent);
    try {
      return await Promise.race([answer, end]);
    } catch {
      return false;
    } finally {
      for (const wait of [answer, end]) wait.catch(() => {});
      settled.abort();
    }
  }

  [Symbol.dispose](): void {
    this.#socket.destroy();
  }
}

/** The first of these styles that the server answers within the limit, each on a new connection. */
export const answeredStyle = async (
  address: Address,
  styles: readonly KnockStyle[],
  limit: Millis,
  signal?: AbortSignal,
): Promise<KnockStyle | undefined> => {
  const deadline = abortedAfter(limit, signal);
  for (const style of styles) {
    using knock = await Knock.open(address, style, deadline).catch(() => undefined);
    if (!knock) break;
    if (await knock.isAnswered(deadline)) return style;
    if (deadline.aborted) break;
  }
  return undefined;
};

/**
 * Whether the server sends a greeting first, as MariaDB and NATS do. One connection waits for a
 * greeting. A busy server greets late, so the deadline starts only after a knock on a second
 * connection, which shows that the server has got round to new connections.
 */
export const speaksFirst = async (address: Address): Promise<boolean> => {
  const deadline = new AbortController();
  const greeted = Knock.open(address, AFTER_GREETING, deadline.signal).catch(() => undefined);
  await answeredStyle(address, WITHOUT_GREETING, PROBE_TIMEOUT);
  const timer = setTimeout(() => deadline.abort(), GREETING_LIMIT);
  using knock = await greeted;
  clearTimeout(timer);
  return knock !== undefined;
};

/**
 * Toxiproxy, like Docker's port proxy, accepts connections to a server that is gone, and closes
 * them within this time.
 */
const CLOSE_LIMIT: Millis = 50;

/** Whether the server accepts a connection and keeps it open. Nothing is sent. */
export const acceptsConnections = async (
  address: Address,
  signal: AbortSignal,
): Promise<boolean> => {
  using knock = await Knock.open(address, HTTP_KNOCK, signal).catch(() => undefined);
  if (knock) await pause(CLOSE_LIMIT);
  return knock?.isOpen === true;
};
