/** Reports what the clients do on connections whose packets are dropped. Only the kernel knows. */

import { readFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import { orUndefined } from '../../../model/or-undefined.ts';

const POLL_INTERVAL = 250;
/** The local port, the last four bytes of the peer's address with its port, and the queued bytes. */
const ESTABLISHED = /^ *\d+: \w+:(\w{4}) \w*(\w{8}:\w{4}) 01 (\w{8}):/gm;

/** `socket` is our end of the connection. Each method is called at most once for it. */
export interface ClientObserver {
  onLostData(socket: Socket, byteCount: number): void;
  onGivenUp(socket: Socket): void;
}

interface WatchedClient {
  readonly key: string;
  readonly observer: ClientObserver;
  hasSent: boolean;
  wasMissing: boolean;
}

const clients = new Map<Socket, WatchedClient>();
let timer: NodeJS.Timeout | undefined;

/** The kernel's tables of the TCP sockets in this network namespace. IPv6 may be missing. */
export const readTcpTables = (): string =>
  ['tcp', 'tcp6']
    .map((name) => orUndefined(() => readFileSync(`/proc/net/${name}`, 'latin1')) ?? '')
    .join('\n');

const hex = (value: number, digits: number): string =>
  value.toString(16).toUpperCase().padStart(digits, '0');

/** Names the other end of this socket as those tables do. */
const keyOfClient = ({ remotePort = 0, localAddress = '', localPort = 0 }: Socket): string => {
  const bytes = localAddress.split('.').map((byte) => hex(Number(byte), 2));
  return `${hex(remotePort, 4)} ${bytes.reverse().join('')}:${hex(localPort, 4)}`;
};

const look = (): void => {
  const queuedBytes = new Map(
    [...readTcpTables().matchAll(ESTABLISHED)].map(([, port, peer, queued = '']) => [
      `${port} ${peer}`,
      Number.parseInt(queued, 16),
    ]),
  );
  for (const [socket, client] of clients) {
    const queued = queuedBytes.get(client.key);
    if (queued && !client.hasSent) {
      client.hasSent = true;
      client.observer.onLostData(socket, queued);
    }
    // The kernel can skip a line of a table that changes while it is read.
    if (queued === undefined && client.wasMissing) {
      clients.delete(socket);
      client.observer.onGivenUp(socket);
    }
    client.wasMissing = queued === undefined;
  }
  if (clients.size > 0) timer?.refresh();
  else timer = undefined;
};

export const watchClientOf = (socket: Socket, observer: ClientObserver): void => {
  clients.set(socket, { key: keyOfClient(socket), observer, hasSent: false, wasMissing: false });
  socket.once('close', () => clients.delete(socket));
  timer ??= setTimeout(look, POLL_INTERVAL).unref();
};
