/**
 * Recognises the client of an SQL server by its first bytes. Each of these protocols begins without
 * encryption, or names itself in the TLS hello. A client of MySQL sends nothing before its server.
 */

export type SqlProduct = 'PostgreSQL' | 'SQL Server' | 'Oracle';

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
const isPostgres = (client: Buffer): boolean => {
  if (offersInTls(client, 'postgresql')) return true;
  if (startsWith(client, POSTGRES_TLS_REQUEST) || startsWith(client, POSTGRES_GSSAPI_REQUEST))
    return true;
  if (client.length < 10 || client.readUInt32BE(0) > 10_000) return false;
  // The name of a parameter, such as `user`, must follow the version. That rules out Kafka, whose
  // messages begin alike.
  return client.readUInt16BE(4) === 3 && /^[a-z_]{2}/i.test(client.toString('latin1', 8, 10));
};

/**
 * A PRELOGIN packet (`12`) that is complete (`01`). Its first option, in byte 8, is the version
 * (0).
 */
const isSqlServer = (client: Buffer): boolean =>
  offersInTls(client, 'tds/8.0') || (startsWith(client, '1201') && client[8] === 0);

/**
 * From byte 2 come an empty checksum (`0000`) and the type CONNECT (`01`). From byte 6 come another
 * empty checksum and the high byte of the version (`01`).
 */
const isOracle = (client: Buffer): boolean =>
  startsWith(client.subarray(2), '000001') && startsWith(client.subarray(6), '000001');

export const sqlProductOf = (client: Buffer): SqlProduct | undefined => {
  if (isPostgres(client)) return 'PostgreSQL';
  if (isSqlServer(client)) return 'SQL Server';
  return isOracle(client) ? 'Oracle' : undefined;
};
