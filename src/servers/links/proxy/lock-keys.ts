/**
 * Decides which keys belong to the lock under test. The proxy asks this, so that it records the
 * lock's traffic in full and keeps the user's data out.
 *
 * Keys are given exactly, or by a pattern. A pattern may match the user's data too, as `order:*`
 * matches `order:7:customer`. So a matching key can pass through three levels:
 * 1. It only matches (`has`).
 * 2. A query may have locked it, so its queries and changes are recorded (`follows`).
 * 3. A query has acquired it, so its values are recorded too (`showsValueOf`).
 *
 * An exact key is at level 3 from the start.
 */

import QuickLRU from 'quick-lru';
import { matchesStars } from '../../../model/matches-stars.ts';

/**
 * What the proxy records, by the kind of run.
 * - `lock`: all queries of the lock, and a sample of the others.
 * - `preflight`: a sample of all queries, since the lock has yet to be found.
 * - `data`: every query to every server, including that of `--data`.
 * - `recovery`: all traffic, with its repeats thinned out by `failover-sample.ts`. The sentinels are
 *   proxied too, and an error's text is its code.
 */
export type ProxyMode = 'lock' | 'preflight' | 'data' | 'recovery';

export interface LockKeySpec {
  readonly exact: readonly string[];
  /** `*` stands for any text: `order:*`, or `*` for every key. */
  readonly patterns?: readonly string[];
  /**
   * The shapes of the queries that an earlier run saw acquire the lock. If absent, a write with a
   * condition (such as NX) or a script counts as an acquire when it creates a key that matches a
   * pattern other than `*`.
   */
  readonly acquires?: readonly string[] | undefined;
  /** Default: `lock`. */
  readonly mode?: ProxyMode;
  /**
   * No lock is known, so a query of any key counts as one of the lock, and no value is recorded. By
   * default that is so in the modes `preflight` and `data`. In `recovery` it depends on the workload.
   */
  readonly concernsAllKeys?: boolean;
  /** The server of `--data` is proxied too, as it always is in the mode `data`. */
  readonly includesDataServer?: boolean;
  /** The run sends a web service a stream of requests. */
  readonly isOfStream?: true;
  /** True for an application in which no lock was found. Its keys may then be on any server. */
  readonly isLockUnknown?: boolean;
  /** True if the lock shares its key with the user's data, so that no value may be recorded. */
  readonly hidesValues?: boolean | undefined;
  /**
   * The name that the lock was given. If its key is `lock:orders`, then `lock-signal:orders` is
   * named after the lock too.
   */
  readonly name?: string;
}

export const concernsAllKeys = (spec: Pick<LockKeySpec, 'mode' | 'concernsAllKeys'>): boolean =>
  spec.concernsAllKeys ?? (spec.mode === 'preflight' || spec.mode === 'data');

/** Whether the proxy must read every query, and may not skip those that do not concern the lock. */
export const readsAllQueries = (mode: ProxyMode): boolean => mode === 'data' || mode === 'recovery';

/** The test's own writes use these keys, so no pattern matches them. */
export const WRITE_TEST_PREFIX = 'redlock-chaos:write-test:';

const EVERY_KEY = '*';
/**
 * The most keys that are followed. The history would reach its size limit before more were needed.
 */
const KEYS_REMEMBERED = 200_000;
/** The shapes of writes that have a condition, or may have one because they run a script. */
const CONDITIONAL = /\b(?:F?NX|IFD?(?:EQ|NE))\b|SETNX|^(?:script|function) /;
/** The shapes of deletions. A lock that is set without a condition is recognised by its release. */
const REMOVAL = /^(?:DEL|UNLINK|GETDEL)/;

export class LockKeys {
  readonly exact: readonly string[];
  readonly patterns: readonly string[];
  readonly mode: ProxyMode;
  readonly concernsAllKeys: boolean;
  /** The patterns other than `*`, split at their stars. */
  readonly #narrowPatterns: readonly (readonly string[])[];
  /** For each exact key, the text that another key or channel must contain to be named after it. */
  readonly #stems: readonly string[];
  readonly #acquireShapes: readonly string[] | undefined;
  /**
   * The keys that a query may have locked (level 2), and whether one has acquired them (level 3).
   */
  readonly #followed = new QuickLRU<string, boolean>({ maxSize: KEYS_REMEMBERED });
  readonly #hidesValues: boolean;
  readonly #listeners: ((key: string) => void)[] = [];

  constructor(spec: LockKeySpec) {
    const { exact, patterns = [], acquires, mode = 'lock', name } = spec;
    this.mode = mode;
    this.concernsAllKeys = concernsAllKeys(spec);
    this.#hidesValues = spec.hidesValues ?? this.concernsAllKeys;
    this.#acquireShapes = acquires;
    this.exact = exact.filter((key) => key !== '');
    this.patterns = patterns;
    this.#stems = this.exact.map((key) => (name && key.includes(name) ? name : key));
    this.#narrowPatterns = patterns
      .filter((pattern) => pattern !== EVERY_KEY)
      .map((pattern) => pattern.split('*'));
  }

  /** Whether it may be a key of the lock. */
  has(key: string): boolean {
    if (key.startsWith(WRITE_TEST_PREFIX)) return false;
    return (
      this.patterns.includes(EVERY_KEY) || this.exact.includes(key) || this.#matchesNarrowly(key)
    );
  }

  #matchesNarrowly(key: string): boolean {
    return this.#narrowPatterns.some((parts) => matchesStars(parts, key));
  }

  follows(key: string): boolean {
    // The preflight looks for the shapes that acquire, and later runs get them as `acquires`. A run
    // with neither follows every matching key.
    const followsEveryMatch = !this.concernsAllKeys && !this.#acquireShapes;
    if (followsEveryMatch) return this.has(key);
    // `patterns.includes` is for a query that names the pattern itself, such as `order:*`.
    return this.#followed.has(key) || this.exact.includes(key) || this.patterns.includes(key);
  }

  showsValueOf(key: string): boolean {
    return !this.#hidesValues && (this.exact.includes(key) || this.#followed.get(key) === true);
  }

  /**
   * Whether it is a key of the lock, or is named after one, such as `orders:queue`. Merely matching
   * `*` is not enough.
   */
  isNamedAfterLock(name: string): boolean {
    return (
      this.#stems.some((stem) => name.includes(stem)) ||
      // An acquired key is the lock's even if it matches only `*`.
      this.showsValueOf(name) ||
      (this.follows(name) && this.#matchesNarrowly(name))
    );
  }

  /**
   * Whether a query that names this key or channel counts as a query of the lock. While no lock
   * is known, all do.
   */
  concerns(name: string): boolean {
    return this.concernsAllKeys || this.follows(name) || this.isNamedAfterLock(name);
  }

  /** Whether queries of this shape were seen to acquire. */
  isAcquire(shape: string): boolean {
    return this.#acquireShapes?.includes(shape) ?? false;
  }

  /** Whether a query of this shape makes its keys followed. */
  mayLock(shape: string): boolean {
    return (
      CONDITIONAL.test(shape) ||
      this.isAcquire(shape) ||
      (this.concernsAllKeys && REMOVAL.test(shape))
    );
  }

  /**
   * Notes that a query names these keys, and begins to follow those that it may lock. If it names
   * several, only its effects show which of them it acquires.
   */
  noteQuery(shape: string, keys: readonly string[]): void {
    const matching = this.mayLock(shape) ? keys.filter((key) => this.has(key)) : [];
    for (const key of matching) this.#follow(key, { isAcquired: false });
    if (matching.length === 1 && this.isAcquire(shape)) {
      this.#follow(matching[0] as string, { isAcquired: true });
    }
  }

  /** Notes that a query has created this key, which it may not have named. */
  created(shape: string, key: string): void {
    const isAcquire = this.#acquireShapes
      ? this.isAcquire(shape)
      : CONDITIONAL.test(shape) && this.#matchesNarrowly(key);
    if (this.mayLock(shape)) this.#follow(key, { isAcquired: isAcquire });
  }

  #follow(key: string, { isAcquired }: { readonly isAcquired: boolean }): void {
    const isNew = !this.follows(key);
    this.#followed.set(key, isAcquired || this.#followed.get(key) === true);
    if (isNew) {
      for (const listener of this.#listeners) listener(key);
    }
  }

  onFollow(listener: (key: string) => void): void {
    this.#listeners.push(listener);
  }
}
