/**
 * Finds the nodes that a scenario selects, such as `redis-1` or `primary`, and combines the actions
 * on each into one fault.
 */

import { InfrastructureError, UsageError } from '../model/errors.ts';
import { list } from '../model/phrases.ts';
import type { NodeSelector } from '../model/scenario.ts';
import type { Node } from '../servers/cluster.ts';
import { combineFaults } from './combine-faults.ts';
import type { AimedFault, FaultActions, FaultContext, Proof } from './fault.ts';
import { findNodes } from './target.ts';

/** `targets` names what the fault acts on, if that is not the node itself. */
type NodeFaultActions = FaultActions & Partial<Pick<AimedFault, 'targets'>>;

/**
 * `inWords` describes the fault for some node names, as in `kill redis-1 and redis-2`.
 * @throws InfrastructureError if one of the nodes does not run now
 */
export const aimAtNodes = async (
  context: FaultContext,
  wanted: NodeSelector,
  inWords: (names: string) => string,
  actions: (node: Node) => NodeFaultActions | Promise<NodeFaultActions>,
): Promise<AimedFault> => {
  const found = await findNodes(context, wanted);
  const aim = async (node: Node): Promise<AimedFault> => {
    if (!(await node.runs())) throw new InfrastructureError(`${node.name} does not run`);
    return {
      targets: [node.name],
      // The servers whose keys the fault can affect. A sentinel stores none.
      nodes: node.role === 'sentinel' ? [] : [node.name],
      words: inWords(node.name),
      ...(await actions(node)),
    };
  };
  return combineFaults(
    await Promise.all(found.map(aim)),
    inWords(list(found.map(({ name }) => name))),
  );
};

/**
 * A guard for faults that need data on disk. `fault` names the fault in the error.
 * @throws UsageError for a Redis that keeps its data in memory only
 */
export const mustPersist = async ({ name, server }: Node, fault: string): Promise<void> => {
  if (!server.persistence || (await server.persistence.isEnabled())) return;
  throw new UsageError(`${fault}: ${name} keeps no append-only file`, {
    hint: 'Add `servers: { redis: { appendonly: yes } }` to the story.',
  });
};

/**
 * Only a running node can show a healing. If another fault has ended or stopped it, the healing
 * counts as proved.
 */
export const provedIfItRuns = async (node: Node, prove: () => Promise<Proof>): Promise<Proof> =>
  (await node.runs()) ? prove() : { proved: true, detail: `${node.name} does not run` };
