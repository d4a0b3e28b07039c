/** Reads how far a contender's wall clock is ahead of the machine's. A fault writes that into the first eight bytes of its file, in nanoseconds. */
import { readFileSync } from 'node:fs';
import type { Millis } from '../../model/time.ts';

export const leadOfClock = (controls: string): Millis => Number(readFileSync(controls).readBigInt64LE() / 1_000_000n);
