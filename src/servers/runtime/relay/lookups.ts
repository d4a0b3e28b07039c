/**
 * Passes the instance's name lookups on to the engine's name server. On the closed network that
 * knows only the services of the stack, so a failed lookup shows what the instance has tried to
 * reach outside. The format is that of RFC 1035, section 4.1.
 */

import { createSocket } from 'node:dgram';
import { readFileSync, writeFileSync } from 'node:fs';

/** The instance shares this file with its relay. */
const SETTINGS = '/etc/resolv.conf';
const NAME_SERVER = /^nameserver +(\S+)/gm;
const HEADER_SIZE = 12;
const PORT = 53;
/** The instance may have a name server of its own on 127.0.0.1. */
const HOST = '127.0.0.12';

/** Each label has its length in front of it, and the last is empty. */
const nameIn = (message: Buffer): string => {
  const labels: string[] = [];
  for (let at = HEADER_SIZE, size = message[at]; size; at += 1 + size, size = message[at]) {
    labels.push(message.toString('latin1', at + 1, at + 1 + size));
  }
  return labels.join('.').toLowerCase();
};

const hasFailed = (reply: Buffer): boolean => ((reply[3] ?? 0) & 0x0f) !== 0;

export const watchLookups = (onFailure: (name: string) => void): void => {
  const settings = readFileSync(SETTINGS, 'utf8');
  const [[, engine] = []] = settings.matchAll(NAME_SERVER);
  writeFileSync(SETTINGS, settings.replace(NAME_SERVER, `nameserver ${HOST}`));
  const server = createSocket('udp4', (query, client) => {
    const socket = createSocket('udp4', (reply) => {
      if (hasFailed(reply)) onFailure(nameIn(query));
      server.send(reply, client.port, client.address);
      socket.close();
    });
    socket.send(query, PORT, engine, (error) => error && socket.close());
  });
  server.bind(PORT, HOST);
};
