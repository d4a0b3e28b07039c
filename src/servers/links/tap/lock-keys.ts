/** Tells the lock's keys from all others. */

export interface LockKeySpec {
  readonly exact: readonly string[];
  /** `*` stands for any text: `order:*`, or `*` for every key. */
  readonly patterns?: readonly string[];
  /** The name that the lock was given. If its key is `lock:orders`, then `lock-signal:orders` is named after the lock too. */
  readonly name?: string;
}

const EVERY_KEY = '*';

const matches = (parts: readonly string[], key: string): boolean => {
  const [first = '', last = ''] = [parts[0], parts.at(-1)];
  if (parts.length === 1) return key === first;
  let at = key.startsWith(first) ? first.length : -1;
  for (const part of parts.slice(1, -1)) {
    const found = at < 0 ? -1 : key.indexOf(part, at);
    at = found < 0 ? -1 : found + part.length;
  }
  return at >= 0 && key.length - last.length >= at && key.endsWith(last);
};

export class LockKeys {
  readonly exact: readonly string[];
  readonly patterns: readonly string[];
  /** The patterns other than `*`, split at their stars. */
  readonly #narrow: readonly (readonly string[])[];
  /** The texts by which a key or channel is named after the lock. */
  readonly #stems: readonly string[];

  constructor({ exact, patterns = [], name }: LockKeySpec) {
    this.exact = exact.filter((key) => key !== '');
    this.patterns = patterns;
    this.#stems = this.exact.map((key) => (name && key.includes(name) ? name : key));
    this.#narrow = patterns.filter((pattern) => pattern !== EVERY_KEY).map((pattern) => pattern.split('*'));
  }

  has(key: string): boolean {
    return this.patterns.includes(EVERY_KEY) || this.showsValueOf(key);
  }

  /** Whether its values may be recorded. A key that only `*` matches may have the user's data. */
  showsValueOf(key: string): boolean {
    return this.exact.includes(key) || this.#narrow.some((parts) => matches(parts, key));
  }

  /** Whether it is a key of the lock, or is named after one, such as `orders:queue`. A match of `*` does not count. */
  isNamedAfterLock(name: string): boolean {
    return this.#stems.some((stem) => name.includes(stem)) || this.showsValueOf(name);
  }

  /** Whether a request that names this key or channel has the topic `lock`. */
  concerns(name: string): boolean {
    return this.has(name) || this.isNamedAfterLock(name);
  }
}
