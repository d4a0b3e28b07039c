/**
 * Lets the proxy read a MySQL connection that uses TLS. MySQL 8 and MariaDB 11.4 offer that by
 * default, and most clients take it. The proxy cannot simply hide that the server offers TLS: some
 * clients require it, and others need it to send the password at an account's first login. So the
 * proxy terminates the client's TLS, and opens a TLS connection of its own to the server. Both
 * sides exchange the same packets as they would without the proxy.
 *
 * It does so only if the server has generated its certificate by itself. No client can know such a
 * certificate in advance, so the proxy's serves as well. A certificate that the user has configured
 * may be verified, and that connection stays encrypted.
 */
import type { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { connect as connectTls, createSecureContext, TLSSocket } from 'node:tls';
import { abortedAfter } from '../../../model/deadline.ts';
import type { Millis } from '../../../model/time.ts';
import type { Address } from '../../../model/topology.ts';
import { newCertificate } from '../../links/proxy/certificate.ts';
import type { Sockets } from '../../links/proxy/protocol.ts';

const GENERATED_SUBJECT = /^CN=(?:\S+_Auto_Generated_Server_Certificate|MariaDB Server)$/;
/**
 * The time for fetching the server's certificate. The client's login waits meanwhile, and MySQL
 * gives up on it after this long.
 */
const CERTIFICATE_LIMIT: Millis = 10_000;
/** MySQL 5.7 and its clients may speak only old versions of TLS, so the proxy accepts those too. */
const ANY_VERSION = { minVersion: 'TLSv1', ciphers: 'DEFAULT:@SECLEVEL=0' } as const;

const newIdentity = async () => {
  const { certificate, key } = await newCertificate();
  const cert = certificate.toString();
  return { certificate, secureContext: createSecureContext({ ...ANY_VERSION, cert, key }) };
};

let identity: ReturnType<typeof newIdentity> | undefined;

/** `sslPacket` is the packet with which a client asks for TLS. */
const startTls = async (socket: Socket, sslPacket: Buffer): Promise<TLSSocket> => {
  await new Promise((resolve) => socket.write(sslPacket, resolve));
  // Whoever waits for this socket gets its error too.
  return connectTls({ ...ANY_VERSION, socket, rejectUnauthorized: false }).on('error', () => {});
};

/**
 * Opens a separate connection. After a handshake on the client's connection, the proxy could no
 * longer leave that connection encrypted.
 */
const hasGeneratedCertificate = async (
  { host, port }: Address,
  sslPacket: Buffer,
): Promise<boolean> => {
  const signal = abortedAfter(CERTIFICATE_LIMIT);
  const socket = connect({ host, port }).on('error', () => {}); // each wait gets the error too
  try {
    await once(socket, 'data', { signal });
    const secure = await startTls(socket, sslPacket);
    await once(secure, 'secureConnect', { signal });
    return GENERATED_SUBJECT.test(secure.getPeerX509Certificate()?.subject ?? '');
  } finally {
    socket.destroy();
  }
};

/** A connection whose TLS the proxy terminates. */
export interface Decrypted {
  readonly sockets: Sockets<TLSSocket>;
  /** The certificate that the client sees. */
  readonly certificate: X509Certificate;
}

/** Serves all connections of one run, and looks at each server's certificate once. */
export class MysqlTls {
  readonly #isGenerated = new Map<string, Promise<boolean>>();

  /**
   * Answers a client's request for TLS, and repeats it to the server.
   * @returns undefined if the connection must stay encrypted. Its sockets are then untouched.
   */
  async decrypt(
    node: string,
    link: Address,
    { client, server }: Sockets,
    sslPacket: Buffer,
  ): Promise<Decrypted | undefined> {
    const isGenerated = this.#isGenerated.getOrInsertComputed(node, () =>
      hasGeneratedCertificate(link, sslPacket).catch(() => {
        // A fault may have been in the way, so the next connection looks again.
        this.#isGenerated.delete(node);
        return false;
      }),
    );
    identity ??= newIdentity();
    const [mayDecrypt, { certificate, secureContext }] = await Promise.all([isGenerated, identity]);
    if (!mayDecrypt || !client.readable || !server.readable) return undefined;
    const sockets = {
      server: await startTls(server, sslPacket),
      client: new TLSSocket(client, { isServer: true, secureContext }),
    };
    return { sockets, certificate };
  }
}
