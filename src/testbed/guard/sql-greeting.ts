/**
 * Recognises a connection to an SQL server by its first bytes. Every such protocol begins without
 * encryption, or names itself in the TLS hello.
 */

export type SqlProduct = 'PostgreSQL' | 'MySQL' | 'SQL Server' | 'Oracle';

/** The first bytes of each side. They may end in the middle of a message. */
export interface Opening {
  readonly client: Buffer;
  readonly server: Buffer;
}

/** No protocol needs more bytes to be recognised. */
export const OPENING_SIZE = 4_096;

const startsWith = (bytes: Buffer, hex: string): boolean =>
  bytes.toString('hex', 0, hex.length / 2) === hex;

/**
 * Whether the client's TLS hello (`16 03`) offers this protocol. Its ALPN extension lists each
 * protocol with its length before it.
 */
const offersInTls = (client: Buffer, protocol: string): boolean =>
  startsWith(client, '1603') && client.includes(String.fromCharCode(protocol.length) + protocol);

const POSTGRES_TLS_REQUEST = '0000000804d2162f';
const POSTGRES_GSSAPI_REQUEST = '0000000804d21630';

/**
 * The client asks for TLS or GSSAPI, or sends a startup message of version 3. The server accepts no
 * such message of more than 10,000 bytes.
 */
const isPostgres = ({ client }: Opening): boolean => {
  if (offersInTls(client, 'postgresql')) return true;
  if (startsWith(client, POSTGRES_TLS_REQUEST) || startsWith(client, POSTGRES_GSSAPI_REQUEST))
    return true;
  if (client.length < 10 || client.readUInt32BE(0) > 10_000) return false;
  // The name of a parameter, such as `user`, must follow the version. That rules out Kafka, whose
  // messages begin alike.
  return client.readUInt16BE(4) === 3 && /^[a-z_]{2}/i.test(client.toString('latin1', 8, 10));
};

/**
 * The server speaks first. Its greeting has a length of three bytes whose last is `00`, the packet
 * number `00`, the protocol `0a`, and a version such as `8.4`. The second pattern is the hello of
 * MySQL's X Protocol.
 */
const isMysql = ({ server }: Opening): boolean =>
  (startsWith(server.subarray(2), '00000a') && /^\d+\./.test(server.toString('latin1', 5, 9))) ||
  startsWith(server, '050000000b08051a00');

/**
 * A PRELOGIN packet (`12`) that is complete (`01`). Its first option, in byte 8, is the version
 * (0).
 */
const isSqlServer = ({ client }: Opening): boolean =>
  offersInTls(client, 'tds/8.0') || (startsWith(client, '1201') && client[8] === 0);

/**
 * From byte 2 come an empty checksum (`0000`) and the type CONNECT (`01`). From byte 6 come another
 * empty checksum and the high byte of the version (`01`).
 */
const isOracle = ({ client }: Opening): boolean =>
  startsWith(client.subarray(2), '000001') && startsWith(client.subarray(6), '000001');

/**
 * Undefined until the client has spoken. So a script that only waits for an open port is left
 * alone.
 */
export const sqlProductOf = (opening: Opening): SqlProduct | undefined => {
  if (opening.client.length === 0) return undefined;
  if (isMysql(opening)) return 'MySQL';
  if (isPostgres(opening)) return 'PostgreSQL';
  if (isSqlServer(opening)) return 'SQL Server';
  return isOracle(opening) ? 'Oracle' : undefined;
};
