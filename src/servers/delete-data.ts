/** Simulates the loss of a disk. */
import type { Runtime } from './runtime/runtime.ts';

/**
 * Only while the node is dead.
 * @returns what was lost, in words
 */
export const deleteData = async (runtime: Runtime, node: string): Promise<string> => {
  await runtime.emptyDisk(node);
  return 'and nothing of what it had written';
};
