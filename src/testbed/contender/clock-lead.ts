/**
 * A fault can move the wall clock of one contender, a process that competes for the lock. It writes
 * the offset into a small control file, as a signed 64-bit number of nanoseconds in the first eight
 * bytes. This file decodes that.
 */

import type { Millis } from '../../model/time.ts';

/**
 * How far the contender's clock is ahead of the machine's. `controls` is the content of the file.
 */
export const leadIn = (controls: Buffer): Millis => Number(controls.readBigInt64LE() / 1_000_000n);
