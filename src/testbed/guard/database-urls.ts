/** Finds the URLs of databases in a text, in the forms that drivers and frameworks take. */

import { unescape as unescapeText } from 'node:querystring';
import { productOfScheme, SIGNS } from '../../servers/product-signs.ts';
import { type DatabaseAddress, REDIS_PORT } from './address.ts';

/** The scheme, the hosts behind any credentials, and the rest. */
const URL_PARTS = /\b([a-z][\w+]*):\/\/(?:[^\s/"'`]*@)?([^\s/?;"'`]*)([^\s"'`]*)/gi;
const HOST_AND_PORT = /^(?:\[([\da-f:]+)\]|([\w.%-]*))(?::(\d+))?$/i;
const HOST_PARAMETERS = ['unix_socket', 'socketPath', 'socket', 'host'];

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

/** Undefined unless the text is a host, with or without a port. */
export const hostAddressIn = (text: string, usualPort?: number): DatabaseAddress | undefined => {
  const [whole, ipv6, name, port] = HOST_AND_PORT.exec(text) ?? [];
  if (whole === undefined) return undefined;
  const host = ipv6 ?? (unescapeText(name ?? '') || 'localhost');
  return addressAt(host, port === undefined ? usualPort : Number(port));
};

/** A URL with a placeholder or a variable for its host or its port is left out. */
const urlsIn = (text: string, portOfScheme: typeof usualPortOf): DatabaseAddress[] =>
  [...text.matchAll(URL_PARTS)].flatMap(([, scheme = '', hosts = '', rest = '']) => {
    const usualPort = portOfScheme(scheme);
    // A bare scheme is no address, as in `replace('postgres://', 'postgresql://')`.
    if (usualPort === undefined || `${hosts}${rest}` === '') return [];
    // Parameters override the host, as in `postgresql:///shop?host=/tmp`.
    const query = new URLSearchParams(rest.split('?')[1]);
    const port = Number(query.get('port') ?? usualPort);
    const [host] = HOST_PARAMETERS.flatMap((name) => query.get(name) ?? []);
    if (host !== undefined) return /[{$]/.test(host) || !port ? [] : [addressAt(host, port)];
    return hosts.split(',').flatMap((hostAndPort) => hostAddressIn(hostAndPort, port) ?? []);
  });

export const databaseUrlsIn = (text: string): DatabaseAddress[] => urlsIn(text, usualPortOf);

export const redisUrlsIn = (text: string): DatabaseAddress[] =>
  urlsIn(text, (scheme) =>
    SIGNS.redis.scheme.test(scheme.toLowerCase()) ? REDIS_PORT : undefined,
  );
