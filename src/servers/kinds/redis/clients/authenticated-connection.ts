/**
 * Connects to a Redis that requires AUTH or TLS, and authenticates. Clients of the relay then need
 * neither password nor certificate.
 */
import { connect } from 'node:net';
import { connect as connectSafely } from 'node:tls';
import type { Endpoint } from '../../../../model/topology.ts';
import type { ServerConnection } from '../../../relay.ts';

/** Encodes a command in the protocol of Redis. */
const inBytes = (words: readonly string[]): string =>
  `*${words.length}\r\n${words.map((word) => `$${Buffer.byteLength(word)}\r\n${word}\r\n`).join('')}`;

const greetingsOf = ({ username, password, db }: Endpoint): readonly string[] => [
  ...(password === undefined
    ? []
    : [inBytes(['AUTH', ...(username === undefined ? [] : [username]), password])]),
  ...(db === undefined ? [] : [inBytes(['SELECT', String(db)])]),
];

export const needsAuthentication = ({ host: _, port: __, ...access }: Endpoint): boolean =>
  Object.keys(access).length > 0;

/**
 * The client's data follows AUTH and SELECT, whose replies are filtered out. The connection closes
 * if one of them fails.
 */
export const connectAuthenticated = (endpoint: Endpoint): ServerConnection => {
  const { host, port, tls } = endpoint;
  const socket = tls ? connectSafely({ host, port, ...tls }) : connect(port, host);
  const greetings = greetingsOf(endpoint);
  for (const greeting of greetings) socket.write(greeting);
  let awaited = greetings.length;
  let rest = Buffer.alloc(0);
  const answers = (chunk: Buffer): Buffer => {
    if (awaited === 0) return chunk;
    rest = Buffer.concat([rest, chunk]);
    for (let end = rest.indexOf('\r\n'); awaited > 0 && end >= 0; end = rest.indexOf('\r\n')) {
      if (rest[0] === '-'.charCodeAt(0)) socket.destroy();
      rest = rest.subarray(end + 2);
      awaited -= 1;
    }
    return awaited === 0 ? rest : Buffer.alloc(0);
  };
  return { socket, answers };
};
