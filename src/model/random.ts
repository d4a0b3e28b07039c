/**
 * Seeded random numbers. Every random choice of a run comes from its seed, so that the same seed
 * repeats the same schedule of faults.
 */

import { createHash, randomBytes } from 'node:crypto';
import type { Range } from './scenario.ts';
import type { Millis } from './time.ts';

/** Four hexadecimal digits: short enough to read aloud. */
export const newSeed = (): string => randomBytes(2).toString('hex');

/**
 * Returns a generator of numbers in [0, 1), which gives the same series for the same `words`. The
 * algorithm is mulberry32, seeded from SHA-256.
 */
export const randomFrom = (...words: readonly (string | number)[]): (() => number) => {
  let state = createHash('sha256').update(words.join('\0')).digest().readUInt32LE();
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  };
};

/** A random item, each with the same probability. The list must not be empty. */
export const drawOne = <T>(random: () => number, items: readonly T[]): T =>
  items[Math.floor(random() * items.length)] as T;

export const draw = (random: () => number, [min, max]: Range): Millis =>
  min + random() * (max - min);

/** A copy of the items in random order. */
export const shuffled = <T>(random: () => number, items: readonly T[]): T[] =>
  items
    .map((item) => ({ item, rank: random() }))
    .sort((a, b) => a.rank - b.rank)
    .map(({ item }) => item);
