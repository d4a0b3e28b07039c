/**
 * Finds out whether a server listens at an address, and from /proc whether it belongs to the test.
 * It does if any of the test's processes has started it, such as a connection pooler that an
 * instance brings along.
 */

import { once } from 'node:events';
import { readdirSync, readlinkSync, statSync } from 'node:fs';
import { connect } from 'node:net';
import { basename } from 'node:path';
import { abortedAfter } from '../../model/deadline.ts';
import { orEmpty } from '../../model/or-undefined.ts';
import type { Millis } from '../../model/time.ts';
import { linesOf } from '../../servers/runtime/connections.ts';
import { processTable } from '../../servers/runtime/process-table.ts';
import {
  addressInWords,
  type Destination,
  ipAddressIn,
  isOfThisMachine,
  realPathOf,
} from './address.ts';

/**
 * Captures the address, the port and the inode of a listening socket (state 0A) in /proc/net/tcp.
 */
const TCP_LISTENER = /^ *\d+: (\w+):(\w+) \S+ 0A(?: +\S+){5} +(\d+)/gm;
/** The same for /proc/net/udp, where a socket that takes datagrams from anywhere has the state 07. */
const UDP_LISTENER = /^ *\d+: (\w+):(\w+) \S+ 07(?: +\S+){5} +(\d+)/gm;
/**
 * Captures the inode and the path of a socket in /proc/net/unix that listens (flags 00010000), or
 * takes datagrams (type 0002).
 */
const UNIX_LISTENER = /^\S+ \S+ \S+ (?:00010000 \S+|\S+ 0002) \S+ +(\d+) (.+)/gm;
const WILDCARD_ADDRESSES = ['0.0.0.0', '::'];
const CONNECT_LIMIT: Millis = 2_000;

/** For a Unix socket, `udp` stands for datagrams. */
export type Transport = 'tcp' | 'udp';

/**
 * Only a server on this machine is probed, and it gets no byte. One on another machine is assumed
 * to exist.
 */
export const mayExist = async (destination: Destination): Promise<boolean> => {
  if ('path' in destination) {
    const stats = statSync(destination.path, { throwIfNoEntry: false });
    if (!stats?.isSocket()) return stats !== undefined;
  } else if (!isOfThisMachine(destination.host)) {
    return true;
  }
  const socket = connect(destination);
  const connected = once(socket, 'connect', { signal: abortedAfter(CONNECT_LIMIT) });
  return await connected.then(Boolean, () => false).finally(() => socket.destroy());
};

/** The inodes of the sockets that would accept a connection to the destination. */
const listenersAt = (destination: Destination, transport: Transport): string[] => {
  if ('path' in destination) {
    const isThere = (path: string): boolean =>
      basename(path) === basename(destination.path) &&
      (!path.startsWith('/') || realPathOf(path) === destination.path);
    return linesOf('unix', UNIX_LISTENER).flatMap(([, inode = '', path = '']) =>
      isThere(path) ? inode : [],
    );
  }
  if (!isOfThisMachine(destination.host)) return [];
  const accepted = [...WILDCARD_ADDRESSES, destination.host];
  // The tables are in hexadecimal, and each four bytes of an address are in reverse order.
  return [transport, `${transport}6`]
    .flatMap((table) => linesOf(table, transport === 'tcp' ? TCP_LISTENER : UDP_LISTENER))
    .filter(([, , port = '']) => Number.parseInt(port, 16) === destination.port)
    .filter(([, host = '']) => accepted.includes(ipAddressIn(Buffer.from(host, 'hex').swap32())))
    .map(([, , , inode = '']) => inode);
};

/** The working folder of a process, and the files and sockets that it has open. */
const openFilesOf = (pid: number): string[] =>
  ['cwd', ...orEmpty(() => readdirSync(`/proc/${pid}/fd`)).map((fd) => `fd/${fd}`)].flatMap(
    (link) => orEmpty(() => [readlinkSync(`/proc/${pid}/${link}`)]),
  );

/**
 * The processes of the test that have had a listener. They are asked first, since a Toxiproxy or a
 * supervisor has many, and reading the open files of all processes can take a tenth of a second.
 */
const earlierOwners = new Set<number>();
/** Who has each listening socket. Its address may later belong to somebody else. */
const knownSockets = new Map<string, 'test' | 'other'>();
/**
 * The addresses at which somebody else has just been found. Reading the kernel's tables blocks this
 * process for tens of milliseconds, and telemetry may connect once for each request. An outdated
 * entry can only refuse too much.
 */
const recentlyOfOthers = new Set<string>();
const MEMORY_OF_OTHERS: Millis = 1_000;

/**
 * Tells who listens at the destination.
 * @param project The name of the run. A server of `--server` that has gone into the background no
 * longer descends from us, but its open files have this name in their paths.
 * @returns `nobody` also for another machine, and for a port that the kernel passes on to a
 * container
 */
export const ownerOf = (
  destination: Destination,
  project: string,
  transport: Transport = 'tcp',
): 'test' | 'other' | 'nobody' => {
  const address = `${transport} ${addressInWords(destination)}`;
  if (recentlyOfOthers.has(address)) return 'other';
  const sockets = listenersAt(destination, transport).map((inode) => `socket:[${inode}]`);
  if (sockets.length === 0) return 'nobody';
  const key = sockets.join();
  const owner = knownSockets.get(key) ?? (isOfTest(sockets, project) ? 'test' : 'other');
  // A process of the test has no files either if a fault has killed it during the search.
  if (owner === 'other' && listenersAt(destination, transport).length === 0) return 'nobody';
  knownSockets.set(key, owner);
  if (owner === 'other') {
    recentlyOfOthers.add(address);
    setTimeout(() => recentlyOfOthers.delete(address), MEMORY_OF_OTHERS).unref();
  }
  return owner;
};

const isOfTest = (sockets: readonly string[], project: string): boolean => {
  const hasListener = (files: string[]): boolean =>
    sockets.some((socket) => files.includes(socket));
  if (hasListener(openFilesOf(process.pid))) return true;
  const processes = new Map(processTable.relations().map((entry) => [entry.pid, entry]));
  const descendsFromUs = (pid: number | undefined): boolean =>
    pid !== undefined && (pid === process.pid || descendsFromUs(processes.get(pid)?.parent));
  const ownStart = processes.get(process.pid)?.startedAt ?? 0;
  const likelyOwners = [...earlierOwners].flatMap((pid) => processes.get(pid) ?? []);
  const owner = [...likelyOwners, ...processes.values()].find(({ pid, startedAt }) => {
    // A process that is older than this one cannot belong to the test.
    const files = startedAt >= ownStart ? openFilesOf(pid) : [];
    if (!hasListener(files)) return false;
    if (!descendsFromUs(pid) && !files.some((file) => file.includes(project))) return false;
    // The program is likely to connect to its other listeners next.
    for (const file of files) if (file.startsWith('socket:')) knownSockets.set(file, 'test');
    return true;
  });
  if (owner) earlierOwners.add(owner.pid);
  return owner !== undefined;
};
