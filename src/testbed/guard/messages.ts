/**
 * The messages between native/guard.c and the test. Each has a fixed size. Numbers are
 * little-endian, as on both architectures for which the guard is built.
 */

import type { Socket } from 'node:net';
import { type Destination, ipAddressIn } from './address.ts';

/** In the order of the enum in guard.c. */
const KINDS = [
  // From the guard. `data` is the name of its command, such as `--setup`.
  'hello',
  // `data` is the socket address to which a process wants to connect.
  'connect',
  // The same for a socket that sends datagrams, as with UDP.
  'connect-datagrams',
  // `data` is the socket address to which a process wants to send one datagram.
  'send',
  // `data` is the path in /proc of a file that may be a journal of SQLite.
  'journal',
  // `data` is the path in /proc of a SQLite file that is about to be removed, moved or emptied.
  'destroy',
  // `data` is the path of a program that needs privileges, which the guard has taken away.
  'privileged',
  // The guard may not look into the process.
  'unreadable',
  // A signal has interrupted the call, so a `redirect` came too late.
  'withdrawn',
  // To the guard. The call goes on.
  'allow',
  // The call goes on, and the guard does not ask about this address again.
  'trust',
  // The call fails with `number` as its errno.
  'fail',
  // The socket is connected to the address in `data` instead.
  'redirect',
  // The call returns `number` as if it had sent its datagram.
  'drop',
] as const;

export interface Message {
  readonly kind: (typeof KINDS)[number];
  /** Identifies the system call, which waits for the answer. */
  readonly id: bigint;
  /** The thread that makes the call. */
  readonly pid: number;
  /** The descriptor of the socket. For `send`, the result of a success, and for `fail` the errno. */
  readonly number: number;
  readonly data: Buffer;
}

const SIZE = 1_024;
const HEAD_SIZE = 24;

export const send = (socket: Socket, { kind, id, pid, number, data }: Message): void => {
  const bytes = Buffer.alloc(SIZE);
  bytes.writeBigUInt64LE(id, 0);
  bytes.writeUInt32LE(KINDS.indexOf(kind), 8);
  bytes.writeUInt32LE(pid, 12);
  bytes.writeInt32LE(number, 16);
  bytes.writeUInt32LE(data.copy(bytes, HEAD_SIZE), 20);
  socket.write(bytes);
};

export const onMessages = (socket: Socket, listener: (message: Message) => void): void => {
  let unread = Buffer.alloc(0);
  socket.on('data', (chunk: Buffer) => {
    unread = Buffer.concat([unread, chunk]);
    for (; unread.length >= SIZE; unread = unread.subarray(SIZE)) {
      listener({
        id: unread.readBigUInt64LE(0),
        kind: KINDS[unread.readUInt32LE(8)] as Message['kind'],
        pid: unread.readUInt32LE(12),
        number: unread.readInt32LE(16),
        data: unread.subarray(HEAD_SIZE, HEAD_SIZE + unread.readUInt32LE(20)),
      });
    }
  });
};

const AF_UNIX = 1;
const AF_INET = 2;
const AF_INET6 = 10;

/**
 * Decodes a `struct sockaddr`. The name of an abstract Unix socket begins with `@`, and a path may
 * be relative. Undefined if the address is too short.
 */
export const destinationIn = (address: Buffer): Destination | undefined => {
  const family = address.readUInt16LE(0);
  if (family === AF_UNIX) {
    const [path = ''] = address.toString('utf8', 2).replace(/^\0/, '@').split('\0');
    return { path };
  }
  const [from, to] = family === AF_INET ? [4, 8] : [8, 24];
  if (address.length < to) return undefined;
  return { host: ipAddressIn(address.subarray(from, to)), port: address.readUInt16BE(2) };
};

/**
 * Encodes a Unix socket or a loopback port, for a socket that was about to connect to `original`.
 * An IPv6 socket needs an IPv6 address, even for 127.0.0.1.
 */
export const encodedLike = (original: Buffer, destination: Destination): Buffer => {
  const family = original.subarray(0, 2);
  if ('path' in destination) return Buffer.concat([family, Buffer.from(`${destination.path}\0`)]);
  const isIpv6 = family.readUInt16LE(0) === AF_INET6;
  const address = Buffer.concat([family], isIpv6 ? 28 : 16);
  address.writeUInt16BE(destination.port, 2);
  if (!isIpv6) address.set([127, 0, 0, 1], 4);
  else if (destination.host === '::1') address[23] = 1;
  else address.set([255, 255, 127, 0, 0, 1], 18);
  return address;
};
