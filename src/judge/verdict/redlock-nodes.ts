/**
 * Counts the independent nodes that a Redlock had in a run. With fewer than three it tolerates the
 * loss of none, so the result says nothing about the algorithm.
 */
import type { RunState } from '../../history/run-state.ts';
import type { RunResult } from '../../model/verdict.ts';

/**
 * The Lua scripts of the libraries that implement only Redlock, by the start of their SHA-1. A
 * script that other locks have too, such as the release in Redis's manual, must not be listed.
 */
const SCRIPTS = {
  // Acquire, in redlock 3, 4.0, 4.1 and 5, and in its fork since 1.3.
  redlock: ['862f31', 'd01fb6', 'e5a322', '96da70', '1b77b9'],
  // Release until 4.11 and after it, and extend.
  redsync: ['005839', 'e95083', 'd75bb8', 'b6b55c'],
  pottery: ['f5f7bd', 'ba015a', 'a4aada'],
  rslock: ['17a49a'],
};
const SHAPES = new Set(
  Object.values(SCRIPTS).flatMap((all) => all.map((hash) => `script ${hash}`)),
);

/** In any other topology, a key is on one primary at a time, however many servers there are. */
const WITH_INDEPENDENT_NODES = ['independent', 'other'];

/** Empty if the run has shown no Redlock. */
export const redlockNodesOf = (run: RunState): Pick<RunResult, 'redlockNodes'> => {
  const { begin, subject, traffic } = run;
  // The preflight has seen such a lock use all its nodes, of which a fault may hide some here.
  if (begin.topology === 'independent' && subject.kind === 'lock') {
    return { redlockNodes: begin.nodes.length };
  }
  const { size } = new Set(
    traffic.all.flatMap(({ shape, node }) => (SHAPES.has(shape) ? node : [])),
  );
  if (size === 0) return {};
  const isReplicaPromoted = begin.failingTopology === 'managed';
  const areIndependent = WITH_INDEPENDENT_NODES.includes(begin.topology) && !isReplicaPromoted;
  return { redlockNodes: areIndependent ? size : 1 };
};
