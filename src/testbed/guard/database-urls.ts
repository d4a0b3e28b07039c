/** Turns the hosts that a user has written for a database into the addresses that a client would use. */

import { type Host, hostOf, urlsIn } from '../../servers/addresses.ts';
import { productOfScheme, SIGNS } from '../../servers/product-signs.ts';
import { type DatabaseAddress, REDIS_PORT } from './address.ts';

/** The usual port of the product that a word names, such as the scheme `mysql+pymysql`. */
export const usualPortOf = (word: string): number | undefined => {
  const known = productOfScheme(word.toLowerCase());
  return known?.category === 'database' && known.scheme.test(word.toLowerCase())
    ? known.port
    : undefined;
};

/**
 * A host that begins with `/` or `@` stands for a Unix socket. As in libpq, it may name only the
 * socket's folder: `/tmp` with the port 5432 means `/tmp/.s.PGSQL.5432`. A client of MySQL always
 * names the socket itself.
 */
export const addressAt = (host: string, port: number | undefined): DatabaseAddress => {
  // As in `HOST = db:5433`.
  const [, name = host, ownPort] = /^([\w.-]+):(\d+)$/.exec(host) ?? [];
  if (!/^[/@]/.test(host)) return { host: name, port: ownPort ? Number(ownPort) : port };
  const mayBePostgresql = port !== undefined && port !== SIGNS.mysql.port;
  const isFolder = mayBePostgresql && !/\.sock$|\.s\.PGSQL\./.test(host);
  return { path: isFolder ? `${host.replace(/\/$/, '')}/.s.PGSQL.${port}` : host };
};

/** @param usualPort undefined if the product is unknown */
export const addressOfHost = ({ name, port }: Host, usualPort?: number): DatabaseAddress =>
  addressAt(name || 'localhost', typeof port === 'number' ? port : usualPort);

/** Undefined unless the text is a host, with or without a port. */
export const hostAddressIn = (text: string, usualPort?: number): DatabaseAddress | undefined => {
  const host = hostOf(text);
  return host && addressOfHost(host, usualPort);
};

/** A URL with a placeholder or a variable for its host or its port is left out. */
const addressesInUrls = (text: string, portOfScheme: typeof usualPortOf): DatabaseAddress[] =>
  urlsIn(text).flatMap(({ scheme, hosts }) => {
    const usualPort = portOfScheme(scheme);
    if (usualPort === undefined) return [];
    return hosts.flatMap((host) => (host.port === 'unknown' ? [] : addressOfHost(host, usualPort)));
  });

export const databaseUrlsIn = (text: string): DatabaseAddress[] =>
  addressesInUrls(text, usualPortOf);

export const redisUrlsIn = (text: string): DatabaseAddress[] =>
  addressesInUrls(text, (scheme) => (SIGNS.redis.scheme.test(scheme) ? REDIS_PORT : undefined));
