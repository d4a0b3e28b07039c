/**
 * Says what an instance that works again has left on its old connections. Under the test's light
 * load, a pool simply opens another connection, whereas a busy one could run out of them.
 */

import { laggardsAt } from '../../history/failover/laggards.ts';
import { isOpen, isSilent, type Laggard } from '../../history/failover/symptom.ts';
import type { RunState } from '../../history/run-state.ts';
import { plural } from '../../model/phrases.ts';
import { STEADY_WORK } from '../../model/tolerances.ts';

const hangingConnectionsOf = (instance: Laggard): number[] => {
  const { name, record, to } = instance;
  return record
    .commandsOf(name, 0, to)
    .filter((command) => isSilent(command, instance) && (!command.reply || command.reply.at > to))
    .filter((command) => isOpen(command, instance))
    .map(({ connection }) => connection);
};

const usesOnlyFormerPrimary = ({ name, record, from, to }: Laggard): boolean => {
  const { formerPrimaries } = record;
  const commands = record.commandsOf(name, from, to);
  return commands.length > 0 && commands.every(({ node }) => formerPrimaries.includes(node));
};

export const oldConnectionsInWords = (run: RunState): string[] => {
  const instances = [...(run.rollCall.afterFailover?.comebacks ?? [])].flatMap(
    ([name, { workedAt = 0 }]) => laggardsAt(workedAt + STEADY_WORK, [name], run),
  );
  const { size } = new Set(instances.flatMap(hangingConnectionsOf));
  return [
    ...(size > 0
      ? [`${plural(size, 'old connection')} still waited for a reply, which can use up a busy pool`]
      : []),
    ...(instances.some(usesOnlyFormerPrimary)
      ? ['its work only reads, and still goes to the former primary']
      : []),
  ];
};
