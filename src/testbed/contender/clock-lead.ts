/**
 * Reads how far a contender's wall clock is ahead of the machine's. A fault writes that into the
 * first eight bytes of its file, in nanoseconds.
 */
import type { Millis } from '../../model/time.ts';

export const leadIn = (controls: Buffer): Millis => Number(controls.readBigInt64LE() / 1_000_000n);
