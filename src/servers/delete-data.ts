/** Simulates the loss of a server's disk, for faults that restart a server without its data. */
import type { Runtime } from './runtime/runtime.ts';

/**
 * Deletes everything that the node has written. The node must be dead.
 * @returns what was lost, as the end of a sentence in the fault's report
 */
export const deleteData = async (runtime: Runtime, node: string): Promise<string> => {
  await runtime.emptyDisk(node);
  return 'and nothing of what it had written';
};
