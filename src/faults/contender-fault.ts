/** What all faults on contenders share: how they find their targets. */
import { InfrastructureError } from '../model/errors.ts';
import { list } from '../model/phrases.ts';
import type { NodeSelector } from '../model/scenario.ts';
import { combineFaults } from './combine-faults.ts';
import type { AimedFault, FaultActions, FaultContext } from './fault.ts';
import { findContenders } from './target.ts';

/** @throws InfrastructureError if one of the contenders is not alive now */
export const aimAtContenders = (
  context: FaultContext,
  wanted: NodeSelector,
  verb: string,
  actions: (contender: string) => FaultActions,
): AimedFault => {
  const names = findContenders(context, wanted);
  const faults = names.map(
    (name): AimedFault => ({
      targets: [name],
      nodes: [],
      words: `${verb} ${name}`,
      ...actions(name),
    }),
  );
  return combineFaults(faults, `${verb} ${list(names)}`);
};

/** Whether all its processes are stopped, or it has ended. */
export const isStopped = ({ contenders }: FaultContext, name: string): boolean =>
  contenders.supervisionOf?.(name)?.isSuspended !== false &&
  contenders.states(name).every((state) => state === 'T');

/**
 * For faults that only a running contender can show.
 * @throws InfrastructureError
 */
export const mustRun = (context: FaultContext, name: string): void => {
  if (isStopped(context, name)) {
    throw new InfrastructureError(`${name} stands still: another fault has stopped it`);
  }
};
