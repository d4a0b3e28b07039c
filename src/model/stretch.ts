/**
 * The one rule for a slow machine: the test stretches the times that it is free to choose. A stall
 * of 300 ms ends a lease of 1 s, and does no harm to one of 4 s.
 */

import type { Millis } from './time.ts';

/** A run takes about as much longer as its times are stretched, so the factor has a limit. */
const MOST_STRETCH = 4;

/** A lock may renew only in the last quarter of its lease, so a longer stall can end that. */
const STALLS_IN_LEASE = 4;

/**
 * The factor for a run with this lease.
 * @param stall the longest stall that the preflight has met
 * @param spoiledTries how many earlier tries have proved nothing beside a stall
 */
export const stretchOf = (lease: Millis, stall: Millis, spoiledTries = 0): number => {
  const doublings = Math.max(0, Math.ceil(Math.log2((STALLS_IN_LEASE * stall) / lease)));
  return Math.min(MOST_STRETCH, 2 ** (doublings + spoiledTries));
};
