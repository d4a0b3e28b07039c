/**
 * Opens the server side of a forwarder to a Redis that may require AUTH or TLS, and logs in. The
 * program under test connects to the forwarder, and so needs neither a password nor a certificate.
 */
import { connect } from 'node:net';
import { connect as connectTls } from 'node:tls';
import type { Endpoint } from '../../../../model/topology.ts';
import type { ServerConnection } from '../../../forwarder.ts';

const encodeCommand = (words: readonly string[]): string =>
  `*${words.length}\r\n${words.map((word) => `$${Buffer.byteLength(word)}\r\n${word}\r\n`).join('')}`;

/** The AUTH and SELECT commands that this endpoint needs, encoded. */
const loginCommandsOf = ({ username, password, db }: Endpoint): readonly string[] => {
  const commands: string[][] = [];
  if (password !== undefined) {
    commands.push(username === undefined ? ['AUTH', password] : ['AUTH', username, password]);
  }
  if (db !== undefined) commands.push(['SELECT', String(db)]);
  return commands.map(encodeCommand);
};

/** Whether the endpoint has more than a host and a port: a login, a database number, or TLS. */
export const needsAuthentication = ({ host: _, port: __, ...access }: Endpoint): boolean =>
  Object.keys(access).length > 0;

/**
 * Connects, and sends AUTH and SELECT ahead of the client's data. The returned `answers` is a
 * filter for the server's data. It removes the replies to these commands, which are one line each,
 * and closes the connection if one of them is an error.
 */
export const connectAuthenticated = (endpoint: Endpoint): ServerConnection => {
  const { host, port, tls } = endpoint;
  const socket = tls ? connectTls({ host, port, ...tls }) : connect(port, host);
  const loginCommands = loginCommandsOf(endpoint);
  for (const command of loginCommands) socket.write(command);
  let missingReplies = loginCommands.length;
  let rest = Buffer.alloc(0);
  const answers = (chunk: Buffer): Buffer => {
    if (missingReplies === 0) return chunk;
    rest = Buffer.concat([rest, chunk]);
    for (
      let end = rest.indexOf('\r\n');
      missingReplies > 0 && end >= 0;
      end = rest.indexOf('\r\n')
    ) {
      if (rest[0] === '-'.charCodeAt(0)) socket.destroy();
      rest = rest.subarray(end + 2);
      missingReplies -= 1;
    }
    return missingReplies === 0 ? rest : Buffer.alloc(0);
  };
  return { socket, answers };
};
