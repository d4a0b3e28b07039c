/**
 * Finds the contenders that a scenario selects, such as `c1` or `the holder`, and combines the
 * actions on each of them into one fault.
 */

import { InfrastructureError } from '../model/errors.ts';
import { list } from '../model/phrases.ts';
import type { NodeSelector } from '../model/scenario.ts';
import { combineFaults } from './combine-faults.ts';
import type { AimedFault, FaultActions, FaultContext } from './fault.ts';
import { findContenders } from './target.ts';

/**
 * `verb` begins the fault's description, as in `kill c1`.
 * @throws InfrastructureError if one of the contenders is not alive now
 */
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

/**
 * Whether all of the contender's processes are stopped (state `T`, as after SIGSTOP), or it has
 * ended. Some contenders have a supervisor, which starts the user's program. It must have confirmed
 * the stop too, or it could still start a new process.
 */
export const isStopped = ({ contenders }: FaultContext, name: string): boolean => {
  const awaitsSupervisor = contenders.supervisionOf?.(name)?.isSuspended === false;
  return !awaitsSupervisor && contenders.states(name).every((state) => state === 'T');
};

/**
 * A guard for faults whose effect can only be seen in a running contender.
 * @throws InfrastructureError if the contender is stopped
 */
export const mustRun = (context: FaultContext, name: string): void => {
  if (isStopped(context, name)) {
    throw new InfrastructureError(`${name} stands still: another fault has stopped it`);
  }
};
