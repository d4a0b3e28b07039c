/**
 * Numbers the families of keys in a run of `recovery`. That tells the `INCR hits:*` of a rate
 * limiter from the `INCR views:*` of a cache, and reveals no key that the history may not show.
 */

import { patternOfKey } from '../../../../model/key-pattern.ts';
import { type Command, keysOf, SUBSCRIPTIONS, setOf, shortened } from './describe-command.ts';

/** If its ids look like words, each key is a family. Further ones of that command all get 0. */
const MOST_FAMILIES_OF_COMMAND = 60;
const MOST_CHANNELS = 100;
/** `keysOf` does not know the keys of these, since no lock uses them. */
const KEY_COMES_FIRST = setOf('XAUTOCLAIM XCLAIM XPENDING XRANGE XREVRANGE ZREVRANGE PFADD SETBIT');

/** A worker with several queues changes their order, for fairness or with each start. */
const TAKES_FROM_ANY = setOf('BLPOP BRPOP BZPOPMIN BZPOPMAX BLMPOP BZMPOP LMPOP ZMPOP');

const keysIn = (name: string, words: readonly string[]): readonly string[] => {
  const keys = keysOf(name, words);
  if (keys && TAKES_FROM_ANY.has(name)) return keys.toSorted().slice(0, 1);
  if (keys) return keys.slice(0, SUBSCRIPTIONS.has(name) ? MOST_CHANNELS : 1);
  if (KEY_COMES_FIRST.has(name)) return words.slice(1, 2);
  if (!name.startsWith('XREAD')) return [];
  const streams = words.findIndex((word) => word.toUpperCase() === 'STREAMS');
  return streams > 0 ? words.slice(streams + 1, streams + 2) : [];
};

export class KeyFamilies {
  readonly #numbers = new Map<string, number>();
  readonly #patternsByShape = new Map<string, Set<string>>();

  /** The family of the command's first key, or that of each channel of a subscription. */
  of({ name, shape }: Pick<Command, 'name' | 'shape'>, words: readonly string[]): number[] {
    return keysIn(name, words).map((key) => this.#numberOf(key, shape));
  }

  #numberOf(key: string, shape: string): number {
    const pattern = patternOfKey(shortened(key)).text;
    const patterns = this.#patternsByShape.get(shape) ?? new Set();
    if (!patterns.has(pattern) && patterns.size >= MOST_FAMILIES_OF_COMMAND) return 0;
    this.#patternsByShape.set(shape, patterns.add(pattern));
    return this.#numbers.getOrInsert(pattern, this.#numbers.size + 1);
  }
}
