/**
 * The path of a key in Consul's API, or of all keys with a prefix. A key's name may have any
 * character.
 */
export const pathOfKey = (key: string): string =>
  `kv/${key.split('/').map(encodeURIComponent).join('/')}`;
