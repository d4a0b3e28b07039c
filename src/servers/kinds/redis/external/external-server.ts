/**
 * Parses the URLs of `--own-redis`, such as `rediss://user:password@host:6380/2`. No error message
 * repeats a URL, because it may contain a password.
 */

import { isIP } from 'node:net';
import { UsageError } from '../../../../model/errors.ts';
import type { Endpoint } from '../../../../model/topology.ts';
import { redisSigns } from '../signs.ts';

export interface ExternalServer {
  /** `host:port` as the user wrote it, for messages. */
  readonly label: string;
  readonly endpoint: Endpoint;
  /**
   * The servers of `--server` share this type, although they are not parsed here and need not be
   * Redis. Only they have this field, with their name in the run.
   */
  readonly other?: { readonly name: string };
}

const FORMAT_HINT =
  'Write redis://user:password@host:port/db, or rediss:// for TLS; in a password, %40 for an @ and %2C for a comma.';

const PROTOCOLS: readonly string[] = ['redis:', 'rediss:'];
/** The number of independent servers for which docker-compose.yml has links. */
const MAX_SERVERS = 5;

/** @throws UsageError that names the address by its position in the list */
const readAddress = (text: string, index: number): ExternalServer => {
  const throwUsageError = (what: string, hint = FORMAT_HINT): never => {
    throw new UsageError(`--own-redis, address ${index + 1}: ${what}`, { hint });
  };
  const url = URL.canParse(text) ? new URL(text) : throwUsageError('not a valid URL');
  if (/sentinel/.test(url.protocol)) {
    throwUsageError(
      'Sentinel is not supported on servers of your own',
      'Give the address of the primary, to test a lock on one Redis.',
    );
  }
  if (!PROTOCOLS.includes(url.protocol) || url.hostname === '') {
    throwUsageError('not the address of a Redis');
  }
  const db =
    /^\/?(\d*)$/.exec(url.pathname)?.[1] ??
    throwUsageError('the path is not the number of a database');
  if (url.search !== '' || url.hash !== '') throwUsageError('a query or fragment is not supported');
  // An IPv6 address loses its brackets.
  const host = url.hostname.replace(/^\[|\]$/g, '');
  const tls = url.protocol === 'rediss:';
  if (tls && isIP(host) !== 0) {
    throwUsageError(
      'TLS needs a name in place of an IP address',
      'Certificates are checked by name, since the connection leads through a proxy.',
    );
  }
  const port = Number(url.port || redisSigns.port);
  try {
    const username = decodeURIComponent(url.username);
    const password = decodeURIComponent(url.password);
    return {
      label: `${url.hostname}:${port}`,
      endpoint: {
        host,
        port,
        ...(username !== '' && { username }),
        ...(password !== '' && { password }),
        ...(db !== '' && { db: Number(db) }),
        ...(tls && { tls: { servername: host } }),
      },
    };
  } catch {
    return throwUsageError('a % in user or password is not followed by two digits');
  }
};

/** @throws UsageError */
export const readExternalServers = (addresses: readonly string[]): ExternalServer[] => {
  if (addresses.length > MAX_SERVERS) {
    throw new UsageError(
      `--own-redis names ${addresses.length} servers, and a run has ${MAX_SERVERS} at most`,
    );
  }
  return addresses.map(readAddress);
};
