/**
 * Builds the path of a key, or of a prefix of keys, in Consul's HTTP API. A key may have any
 * character, so all but its slashes are escaped: `jobs/a b` becomes `kv/jobs/a%20b`.
 */
export const pathOfKey = (key: string): string =>
  `kv/${key.split('/').map(encodeURIComponent).join('/')}`;
