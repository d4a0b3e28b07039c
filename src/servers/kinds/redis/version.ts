/** Reads the version of a Redis or Valkey server from its INFO, for the report of a run. */

/**
 * Returns, for example, `7.4.1` or `valkey 8.0.1`. Valkey's own field is tried first, because
 * Valkey also reports itself as Redis 7.2.4, for compatibility.
 */
export const versionIn = (info: string): string => {
  const [, valkey] = /^valkey_version:(\S+)/m.exec(info) ?? [];
  return valkey === undefined
    ? (/^redis_version:(\S+)/m.exec(info)?.[1] ?? 'unknown')
    : `valkey ${valkey}`;
};
