/**
 * Lists the TCP connections of processes on this machine, from /proc or, if there is none (macOS),
 * from `lsof`. A run uses this to see which servers the programs under test are really connected
 * to.
 *
 * In /proc, a process lists its sockets by inode, and the tables /proc/net/tcp and tcp6 give the
 * addresses for each inode.
 *
 * Each program runs in a process group whose leader is a process of ours. So the leader's own
 * connections are left out.
 */

import { execFile } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { setImmediate } from 'node:timers/promises';
import { orEmpty } from '../../model/or-undefined.ts';
import { clockFrom, type Millis, millisToNanos } from '../../model/time.ts';
import { membersOf } from './group-members.ts';

const ESTABLISHED_STATE = '01';
const CONNECTING_STATE = '02';
const LISTENING_STATE = '0A';
const STANDARD_STREAM_COUNT = 3;

/**
 * Decodes an address of /proc/net/tcp: `0100007F:1F90` is `127.0.0.1:8080`. Of an IPv6 address,
 * only the last four bytes are read, which is right only if it wraps an IPv4 one.
 */
const decodeAddress = (address: string): string => {
  const [host = '', port = ''] = address.split(':');
  const bytes = host.slice(-8).match(/../g) ?? [];
  return `${bytes
    .reverse()
    .map((byte) => Number.parseInt(byte, 16))
    .join('.')}:${Number.parseInt(port, 16)}`;
};

/**
 * The inodes of a process's sockets. Its standard streams are skipped: they are sockets too, but
 * lead to our process that started it.
 */
const socketsOf = (pid: number): readonly string[] =>
  orEmpty(() => readdirSync(`/proc/${pid}/fd`))
    .filter((fd) => Number(fd) >= STANDARD_STREAM_COUNT)
    .flatMap((fd) =>
      orEmpty(
        () => /^socket:\[(\d+)\]$/.exec(readlinkSync(`/proc/${pid}/fd/${fd}`))?.slice(1) ?? [],
      ),
    );

const TABLES = ['tcp', 'tcp6'] as const;

/** The matching lines of a table of sockets in /proc/net, such as `tcp` or `unix`. */
export const linesOf = (table: string, line: RegExp): readonly RegExpMatchArray[] =>
  orEmpty(() => [...readFileSync(`/proc/self/net/${table}`, 'utf8').matchAll(line)]);

/** A line of /proc/net/tcp or udp: local address, remote address, state and inode. */
const SOCKET = /^ *\d+: (\S+) (\S+) (\S+)(?: +\S+){5} +(\d+)/gm;

/** A line of /proc/net/unix: the inode. */
const UNIX_SOCKET = /^\S+:(?: +\S+){5} +(\d+)/gm;

/** An inode, with the remote address (peer) if it is an established TCP connection. */
type KnownSocket = [inode: string, peer: string | undefined];

/** A TCP socket that has yet to connect is left out, since it may get a peer at any moment. */
const knownSocketsIn = (table: string): KnownSocket[] => {
  if (table === 'unix') {
    return linesOf(table, UNIX_SOCKET).map(([, inode = '']) => [inode, undefined]);
  }
  return linesOf(table, SOCKET).flatMap(([, , remote, state, inode = '']): KnownSocket[] => {
    const isConnection = table.startsWith('tcp') && state === ESTABLISHED_STATE;
    return state === CONNECTING_STATE ? [] : [[inode, isConnection ? remote : undefined]];
  });
};

/** After this time, a connection that its server has closed no longer counts. */
const CACHE_TIME: Millis = 2_000;
const { now } = clockFrom('0');
let cache = { peers: new Map<string, string | undefined>(), until: 0 };
const peerOf = (socket: string): string | undefined => cache.peers.get(socket);

/**
 * Brings the cache up to date for these sockets. The kernel takes 5 ms or more for a table of TCP,
 * and a socket never changes its peer, so tables are read only while a socket is unknown.
 */
const refreshPeers = (sockets: readonly string[]): void => {
  if (now() >= cache.until) cache = { peers: new Map(), until: now() + millisToNanos(CACHE_TIME) };
  for (const table of [...TABLES, 'unix', 'udp', 'udp6']) {
    if (sockets.every((socket) => cache.peers.has(socket))) return;
    for (const [inode, peer] of knownSocketsIn(table)) cache.peers.set(inode, peer);
  }
};

/**
 * The outgoing connections of all processes, including connections closed in the last minute
 * (TIME_WAIT). Empty without /proc.
 */
export const recentConnections = (): { readonly local: string; readonly remote: string }[] => {
  const sockets = TABLES.flatMap((table) => linesOf(table, SOCKET)).map(
    ([, local = '', remote = '', state]) => ({ local, remote, state }),
  );
  const portOf = (address: string): string => address.slice(-4);
  const listening = new Set(
    sockets.filter(({ state }) => state === LISTENING_STATE).map(({ local }) => portOf(local)),
  );
  // A socket on a port where something listens is the listener, or an incoming connection.
  return sockets
    .filter(({ local }) => !listening.has(portOf(local)))
    .map(({ local, remote }) => ({ local: decodeAddress(local), remote: decodeAddress(remote) }));
};

/**
 * For each leader of a process group, the servers (`host:port`) to which other processes of the
 * group are connected.
 */
export type GroupConnections = ReadonlyMap<number, ReadonlySet<string>>;

export const connectionsFromProc = (leaders: readonly number[]): GroupConnections => {
  const sockets = new Map(leaders.map((leader): [number, string[]] => [leader, []]));
  for (const [pid, { group }] of membersOf(leaders)) {
    if (pid !== group) sockets.get(group)?.push(...socketsOf(pid));
  }
  refreshPeers([...sockets.values()].flat());
  return new Map(
    [...sockets].map(([leader, groupSockets]) => [
      leader,
      new Set(groupSockets.flatMap((socket) => peerOf(socket) ?? []).map(decodeAddress)),
    ]),
  );
};

/**
 * The remote host and port in a line of `lsof`, such as `n127.0.0.1:50000->127.0.0.1:6379` or
 * `n[::1]:50000->[::1]:6379`.
 */
const REMOTE = /->\[?(?:::ffff:)?(.*?)\]?(:\d+)$/;

/** Asks `lsof` where there is no /proc. Undefined if `lsof` is not installed. */
export const fromLsof = async (
  leaders: readonly number[],
): Promise<GroupConnections | undefined> => {
  const connected = new Map(leaders.map((leader) => [leader, new Set<string>()]));
  if (leaders.length === 0) return connected;
  // With `-Fpgn`, each line begins with a letter: `p` for a process, `g` for its group, and `n` for
  // each of its connections.
  const words = ['-nP', '-a', '-g', leaders.join(), '-iTCP', '-sTCP:ESTABLISHED', '-Fpgn'];
  const lines = await new Promise<string[] | undefined>((resolve) => {
    // `lsof` also fails if there is no connection, so only its absence counts as an error.
    execFile('lsof', words, (error, stdout) =>
      resolve(error?.code === 'ENOENT' ? undefined : stdout.split('\n')),
    );
  });
  if (!lines) return undefined;
  let pid = '';
  let group = '';
  for (const line of lines) {
    if (line.startsWith('p')) pid = line.slice(1);
    if (line.startsWith('g')) group = line.slice(1);
    const [, host, port] = (line.startsWith('n') && REMOTE.exec(line)) || [];
    if (host !== undefined && pid !== group) connected.get(Number(group))?.add(`${host}${port}`);
  }
  return connected;
};

/** The groups that were asked for in this turn of the event loop. */
let batch:
  | { readonly leaders: number[]; readonly found: Promise<GroupConnections | undefined> }
  | undefined;

const listBatch = async (): Promise<GroupConnections | undefined> => {
  await setImmediate();
  const leaders = batch?.leaders ?? [];
  batch = undefined;
  return existsSync('/proc/self/net/tcp') ? connectionsFromProc(leaders) : fromLsof(leaders);
};

/**
 * The connections of the process groups with these leaders. Runs that ask at the same time share
 * one listing. Undefined if this machine has neither /proc nor `lsof`.
 */
export const connectionsOfGroups = async (
  leaders: readonly number[],
): Promise<GroupConnections | undefined> => {
  batch ??= { leaders: [], found: listBatch() };
  batch.leaders.push(...leaders);
  const found = await batch.found;
  return found && new Map([...found].filter(([leader]) => leaders.includes(leader)));
};

/** The TCP ports on which the processes of a group listen, in ascending order. Empty without /proc. */
export const portsOfGroup = (leader: number): number[] => {
  const sockets = new Set(orEmpty(() => [...membersOf([leader]).keys()]).flatMap(socketsOf));
  const ports = TABLES.flatMap((table) => linesOf(table, SOCKET))
    .filter(([, , , state, inode = '']) => state === LISTENING_STATE && sockets.has(inode))
    .map(([, local = '']) => Number.parseInt(local.slice(-4), 16));
  return [...new Set(ports)].sort((one, other) => one - other);
};
