/**
 * Decodes the file into which a fault writes the offset of a contender's wall clock. Its first
 * eight bytes are a signed 64-bit number of nanoseconds.
 */

import type { Millis } from '../../model/time.ts';

/**
 * How far the contender's clock is ahead of the machine's. `controls` is the content of the file.
 */
export const leadIn = (controls: Buffer): Millis => Number(controls.readBigInt64LE() / 1_000_000n);
