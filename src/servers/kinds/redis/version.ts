/** The version of a Redis server. */

/** Reads the version from INFO. Valkey also reports itself as Redis 7.2.4, for compatibility. */
export const versionIn = (info: string): string => {
  const [, valkey] = /^valkey_version:(\S+)/m.exec(info) ?? [];
  return valkey === undefined
    ? (/^redis_version:(\S+)/m.exec(info)?.[1] ?? 'unknown')
    : `valkey ${valkey}`;
};
