/** The address of a server, as a user writes it and as the kernel reports it. */

import { lookup } from 'node:dns/promises';
import { realpathSync } from 'node:fs';
import { isIP } from 'node:net';
import { networkInterfaces } from 'node:os';
import { basename, dirname, resolve } from 'node:path';
import { orUndefined } from '../../model/or-undefined.ts';
import { DATABASE_PORTS, SIGNS } from '../../servers/product-signs.ts';

/** Without a port, it stands for the usual port of every database. */
export interface HostAddress {
  readonly host: string;
  readonly port?: number | undefined;
  /** It stands for every port of that host instead. */
  readonly isAnyPort?: true;
}

/** `path` is a Unix socket, the folder of one, or a SQLite file. */
export type DatabaseAddress = HostAddress | { readonly path: string };

/** What a process really connects to. `host` is an IP address, unless the client has named it. */
export type Destination =
  { readonly host: string; readonly port: number } | { readonly path: string };

export const REDIS_PORT = SIGNS.redis.port;

export const hasMongoPort = (address: DatabaseAddress): boolean =>
  'port' in address && address.port === SIGNS.mongodb.port;

export const WEB_PORTS = [80, 443];

/** On these ports many hosts share one IP address, so only the client can say which it means. */
export const isWebPort = (destination: Destination): boolean =>
  'port' in destination && WEB_PORTS.includes(destination.port);

const LOCAL_NAMES = ['localhost', '127.0.0.1', '::1', '0.0.0.0', '::'];

export const isLocalhost = (host: string): boolean =>
  LOCAL_NAMES.includes(host.toLowerCase()) || /\.localhost$/i.test(host);

/** @param host an IP address */
export const isOfThisMachine = (host: string): boolean =>
  host.startsWith('127.') ||
  isLocalhost(host) ||
  Object.values(networkInterfaces()).some((addresses) =>
    addresses?.some(({ address }) => address === host),
  );

/** The form that `--allow-database` and `--allow-server` take. */
export const addressInWords = (address: DatabaseAddress): string => {
  if ('path' in address) return address.path;
  const host = address.host.includes(':') ? `[${address.host}]` : address.host;
  return address.port === undefined ? host : `${host}:${address.port}`;
};

/**
 * Resolves links, so that paths can be compared. On many systems `/var/run` is a link to `/run`.
 */
export const realPathOf = (path: string): string => {
  if (path.startsWith('@')) return path; // Linux's abstract sockets have no file
  return orUndefined(() => realpathSync(path)) ?? resolve(path);
};

/** Empty if the host name cannot be resolved. */
const ipAddressesOf = async (host: string): Promise<string[]> => {
  if (isIP(host)) return [host];
  // Browsers and curl resolve these names themselves, whatever the system says.
  if (isLocalhost(host)) return ['127.0.0.1', '::1'];
  return (await lookup(host, { all: true }).catch(() => [])).map(({ address }) => address);
};

/**
 * The TCP port of the server behind this Unix socket, or undefined if the socket's name is not that
 * of a database. A client that is told `localhost` may use either the port or the socket.
 */
export const portOfSocket = (socket: string): number | undefined => {
  const [, port] = /^\.s\.PGSQL\.(\d+)$/.exec(basename(socket)) ?? [];
  if (port !== undefined) return Number(port);
  const isUsualMysql = /^(\/run|\/var|\/tmp)\/([^/]+\/){0,2}mysqld?\.sock$/.test(socket);
  return isUsualMysql ? SIGNS.mysql.port : undefined;
};

const hasPort = ({ port, isAnyPort }: HostAddress, wanted: number | undefined): boolean => {
  if (isAnyPort) return wanted !== undefined;
  return (port === undefined ? DATABASE_PORTS : [port]).some((one) => one === wanted);
};

/** Whether `name` stands for `address`. Unlike `leadsTo`, this asks no name server. */
export const isNameOf = (name: DatabaseAddress, address: DatabaseAddress): boolean => {
  if ('path' in name || 'path' in address) {
    return (
      'path' in name && 'path' in address && realPathOf(name.path) === realPathOf(address.path)
    );
  }
  const isSameHost =
    name.host.toLowerCase() === address.host.toLowerCase() ||
    (isLocalhost(name.host) && isLocalhost(address.host));
  return isSameHost && (name.port === address.port || hasPort(name, address.port));
};

/** Whether a client that is given `address` may connect to `destination`. */
export const leadsTo = async (
  address: DatabaseAddress,
  destination: Destination,
): Promise<boolean> => {
  if ('path' in destination) {
    if ('path' in address) {
      // A socket may also be named by its folder, but a SQLite file only by its own path.
      const isDatabaseSocket = portOfSocket(destination.path) !== undefined;
      const paths = [destination.path, ...(isDatabaseSocket ? [dirname(destination.path)] : [])];
      return paths.includes(realPathOf(address.path));
    }
    return isLocalhost(address.host) && hasPort(address, portOfSocket(destination.path));
  }
  if ('path' in address || !hasPort(address, destination.port)) return false;
  if (isLocalhost(address.host)) return isLocalhost(destination.host);
  if (!isIP(destination.host)) return isNameOf(address, destination);
  return (await ipAddressesOf(address.host)).includes(destination.host);
};

export const anyLeadsTo = async (
  addresses: readonly DatabaseAddress[],
  destination: Destination,
): Promise<boolean> =>
  (await Promise.all(addresses.map((address) => leadsTo(address, destination)))).includes(true);

/** Where a client would connect for this address. Empty if there is no such host or port. */
export const destinationsOf = async (address: DatabaseAddress): Promise<Destination[]> => {
  if ('path' in address) return [{ path: realPathOf(address.path) }];
  const ports = address.port === undefined ? DATABASE_PORTS : [address.port];
  const hosts = ports.every((port) => port < 2 ** 16) ? await ipAddressesOf(address.host) : [];
  return hosts.flatMap((host) => ports.map((port) => ({ host, port })));
};

/** Writes the bytes of an IP address as text. `::ffff:127.0.0.1` becomes `127.0.0.1`. */
export const ipAddressIn = (bytes: Buffer): string => {
  const isMapped =
    bytes.length === 16 && bytes.toString('hex', 0, 12) === '00000000000000000000ffff';
  if (bytes.length === 4 || isMapped) return bytes.subarray(-4).join('.');
  const groups = bytes.toString('hex').match(/..../g) ?? [];
  // A URL writes the address in its shortest form.
  return new URL(`http://[${groups.join(':')}]`).hostname.slice(1, -1);
};

/** @param serviceNames the host names that lead to the test's own services, inside its containers */
export const isOutsideOf =
  (serviceNames: readonly string[]) =>
  (address: DatabaseAddress): boolean =>
    'path' in address || !serviceNames.includes(address.host);
