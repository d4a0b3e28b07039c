/**
 * Converts a duration in Go's format, such as `15s` or `1m30s`, to milliseconds. Consul writes the
 * time to live of its sessions that way. An empty text gives 0.
 */
import type { Millis } from '../../../model/time.ts';

const UNITS: Readonly<Record<string, Millis>> = { h: 3_600_000, m: 60_000, s: 1_000, ms: 1 };

export const millisOf = (duration: string): Millis =>
  [...duration.matchAll(/([\d.]+)(h|ms|m|s)/g)].reduce(
    (sum, [, count, unit = '']) => sum + Number(count) * (UNITS[unit] ?? 0),
    0,
  );
