/**
 * A name server that knows no name. Docker asks it for whatever is no service of the stack, which
 * shows what the instance has tried to reach outside. The format is that of RFC 1035, section 4.1.
 */

import { createSocket } from 'node:dgram';

const HEADER_SIZE = 12;
/** The flags of a reply that says that the name does not exist. */
const NO_SUCH_NAME = 0x81_83;

/** Each label has its length in front of it, and the last is empty. */
export const nameInQuery = (query: Buffer): string => {
  const labels: string[] = [];
  for (let at = HEADER_SIZE; query[at]; at += 1 + (query[at] as number)) {
    labels.push(query.toString('latin1', at + 1, at + 1 + (query[at] as number)));
  }
  return labels.join('.').toLowerCase();
};

export const refuseNames = (onName: (name: string) => void): void => {
  const socket = createSocket('udp4', (query, { port, address }) => {
    if (query.length <= HEADER_SIZE) return;
    onName(nameInQuery(query));
    query.writeUInt16BE(NO_SUCH_NAME, 2);
    socket.send(query, port, address);
  });
  socket.bind(53, '127.0.0.1');
};
