/**
 * Explains to the user what TLS has done to a run: a program that has failed because it insists on
 * TLS, and queries that the proxy cannot read. The signs come from `links/tls-watch.ts`.
 */
import { BypassError, InfrastructureError, InternalError, UsageError } from '../model/errors.ts';
import type { Node } from './cluster.ts';
import { OtherServer } from './kinds/other/server.ts';
import { RedisServer } from './kinds/redis/server.ts';
import type { TlsSign, TlsSigns } from './links/tls-watch.ts';

/**
 * A sign is what we have seen of TLS on a connection. For each sign after which a client may give
 * up, this has the words of the error and of its hint.
 */
const MISMATCHES: readonly (readonly [
  sign: TlsSign,
  whatItDoes: (server: string) => string,
  advice: string,
])[] = [
  [
    'declined',
    (server) => `requires TLS, which the server "${server}" does not offer`,
    "Turn TLS off for the test, as with sslmode=disable in the database's URL or in your settings.",
  ],
  [
    'not-offered',
    (server) => `seems to require TLS: it hung up when the server "${server}" did not offer it`,
    "Turn TLS off for the test, by leaving out your client's option ssl, or with sslMode=DISABLED.",
  ],
  [
    'hello',
    (server) => `speaks TLS to the server "${server}", which does not`,
    "Turn TLS off for the test, as with redis:// in place of rediss://, or by leaving out your client's option tls or ssl.",
  ],
  [
    'certificate',
    (server) =>
      `refuses the certificate with which the test's proxy reads its queries to the server "${server}"`,
    'Let it use TLS without verifying the certificate in the test, as with sslMode=REQUIRED, or rejectUnauthorized: false.',
  ],
];

/**
 * Names TLS as the cause of a failure, if a server shows a mismatch and no connection to it has
 * worked. The original message stays, since the program may have failed for yet another reason.
 * @param who the subject of the message, such as `--setup`
 */
export const withTlsCause = (error: unknown, who: string, signs: TlsSigns): unknown => {
  const mayBeProgramsFailure =
    (error instanceof InfrastructureError && !(error instanceof InternalError)) ||
    (error instanceof UsageError && !(error instanceof BypassError));
  if (!mayBeProgramsFailure) return error;
  for (const [server, seen] of signs) {
    const mismatch = MISMATCHES.find(([sign]) => seen.has(sign));
    const hasWorkingConnection = seen.has('readable') || seen.has('encrypted');
    if (!mismatch || hasWorkingConnection) continue;
    const [, whatItDoes, advice] = mismatch;
    const hint = `${advice} The result was: ${error.message.replace(/\s+/g, ' ')}`;
    return new UsageError(`${who} ${whatItDoes(server)}`, { hint, cause: error });
  }
  return error;
};

/** A warning for each SQL server whose queries the proxy could not read. */
export const tlsWarningsOf = (signs: TlsSigns): string[] =>
  [...signs]
    // SQL clients negotiate TLS within their protocol. A client that opens with a TLS handshake
    // (`hello`) speaks another protocol, so it is no SQL client, and gets no warning.
    .filter(([, seen]) => seen.has('encrypted') && !seen.has('hello'))
    .map(
      ([server]) =>
        `The test cannot read the queries to the server "${server}", because they are encrypted. It shows only their sizes, and can rarely name the mistake. Turn TLS off in your client for the test, as with sslmode=disable.`,
    );

/**
 * Whether the server is a Redis without TLS. It takes a TLS handshake for the beginning of a
 * command, and waits for the rest. Many clients then wait for ever, so the proxy or forwarder in
 * front of such a server closes the connection.
 * @param product what the user's compose file says that the server is
 */
export const ignoresHandshakes = ({ server }: Node, product: string | undefined): boolean =>
  // A Redis with TLS answers no unencrypted knock, and so counts as silent.
  server instanceof OtherServer
    ? product === 'redis' && !server.isSilent
    : server instanceof RedisServer;
