/**
 * Follows the first bytes of a connection through the proxy or a forwarder, and tells what became
 * of TLS. A client that insists on TLS fails with an error of its own library, if it prints one at
 * all. The bytes that it has exchanged with the server show the cause, whichever library it uses.
 */
import { capabilitiesIn, HEADER, isMysqlGreeting, SSL } from './mysql-greeting.ts';

/**
 * What a connection has shown so far. Only `readable` and `encrypted` are final.
 * - `declined`: PostgreSQL has said no to the client's request for TLS.
 * - `not-offered`: the client has waited for MySQL's greeting, which offers no TLS.
 * - `hello`: the client has begun with a TLS handshake.
 * - `certificate`: the proxy presents its own certificate to the client.
 * - `readable`: the client goes on, and the proxy can read it.
 * - `encrypted`: client and server have agreed on TLS, and the proxy cannot read it.
 */
export type TlsSign =
  'declined' | 'not-offered' | 'hello' | 'certificate' | 'readable' | 'encrypted';

/** The signs of the connections to each server, by its name. */
export type TlsSigns = ReadonlyMap<string, ReadonlySet<TlsSign>>;

/**
 * Matches the start of a TLS record in hex: an alert (15) or a handshake (16), and the version 3.
 */
const TLS_RECORD = /^1[56]03/;
/** The whole messages with which a client of PostgreSQL asks for encryption. */
const POSTGRES_TLS_REQUEST = '0000000804d2162f';
const POSTGRES_GSS_REQUEST = '0000000804d21630';

type Expected = 'first-bytes' | 'mysql-login' | 'postgres-answer' | 'handshake' | 'nothing';

export class TlsWatch {
  readonly #onSign: (sign: TlsSign) => void;
  #expected: Expected = 'first-bytes';

  constructor(onSign: (sign: TlsSign) => void) {
    this.#onSign = onSign;
  }

  fromClient(chunk: Buffer): void {
    if (this.#expected === 'mysql-login') {
      const asksForTls = chunk.length >= HEADER + 2 && (chunk.readUInt16LE(HEADER) & SSL) !== 0;
      if (asksForTls) this.#expected = 'handshake';
      else this.#reportAndExpect('readable', 'nothing');
    } else if (this.#expected === 'first-bytes') {
      // A request for GSS encryption gives no sign, since one for TLS may still follow.
      const start = chunk.toString('hex', 0, 8);
      if (start === POSTGRES_TLS_REQUEST) this.#expected = 'postgres-answer';
      else if (TLS_RECORD.test(start)) this.#reportAndExpect('hello', 'handshake');
      else if (start !== POSTGRES_GSS_REQUEST) this.#reportAndExpect('readable', 'nothing');
    }
  }

  fromServer(chunk: Buffer): void {
    if (this.#expected === 'first-bytes' && isMysqlGreeting(chunk)) {
      if (capabilitiesIn(chunk) & SSL) this.#expected = 'mysql-login';
      else this.#reportAndExpect('not-offered', 'mysql-login');
    } else if (this.#expected === 'postgres-answer') {
      if (chunk.toString('latin1', 0, 1) === 'S') this.#reportAndExpect('encrypted', 'nothing');
      else this.#reportAndExpect('declined', 'first-bytes');
    } else if (this.#expected === 'handshake' && TLS_RECORD.test(chunk.toString('hex', 0, 2))) {
      this.#reportAndExpect('encrypted', 'nothing');
    }
  }

  /**
   * A client that only checks whether the port is open leaves before MySQL's greeting. That
   * greeting must not be reported as `not-offered`.
   */
  onClientEnd(): void {
    this.#expected = 'nothing';
  }

  /** The proxy has terminated the client's TLS, so further chunks are decrypted. */
  onDecrypted(): void {
    this.#reportAndExpect('certificate', 'first-bytes');
  }

  #reportAndExpect(sign: TlsSign, next: Expected): void {
    this.#expected = next;
    this.#onSign(sign);
  }
}
