/** Warns that a user's Redlock had too few nodes for the result to be one of the algorithm. */
import type { RunResult } from '../../model/verdict.ts';
import { isCustomLock } from './limits.ts';

const FEWEST_NODES = 3;

/**
 * `warning` is a sentence without its full stop, and `gap` an item of what was not tested.
 * Undefined if any of the runs gave the Redlock enough nodes, or if none has seen one.
 */
export const fewRedlockNodesIn = (runs: readonly RunResult[]) => {
  const counts = runs.filter(isCustomLock).flatMap(({ redlockNodes }) => redlockNodes ?? []);
  if (counts.length === 0 || counts.some((count) => count >= FEWEST_NODES)) return undefined;
  const nodes = counts.includes(2) ? 'two independent Redis nodes' : 'one independent Redis node';
  return {
    warning: `Your Redlock had only ${nodes} in this test, and the algorithm needs at least three`,
    gap: 'Redlock on three or more independent nodes (if your production has those, add --on independent, and connect to each address in REDIS_URLS)',
  };
};
