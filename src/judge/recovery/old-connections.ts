/**
 * Says what an instance that works again has left on its old connections. Under the test's light
 * load, a pool simply opens another connection, whereas a busy one could run out of them.
 */

import { hangingWorkOf } from '../../history/failover/hanging-work.ts';
import { laggardsAt } from '../../history/failover/laggards.ts';
import { oldWritersOf } from '../../history/failover/old-connections.ts';
import { commandInWords, sightingOfKey } from '../../history/failover/sightings.ts';
import { isOpen, isSilent, type Laggard } from '../../history/failover/symptom.ts';
import type { RunState } from '../../history/run-state.ts';
import { list, plural, span } from '../../model/phrases.ts';
import { scriptInWords } from '../evidence/exchange-in-words.ts';

const hangingConnectionsOf = (instance: Laggard): number[] => {
  const { name, record, to } = instance;
  return record
    .commandsOf(name, 0, to)
    .filter((command) => isSilent(command, instance) && (!command.reply || command.reply.at > to))
    .filter((command) => isOpen(command, instance))
    .map(({ connection }) => connection);
};

const usesOnlyFormerPrimary = ({ name, record, from, to }: Laggard): boolean => {
  const { formerPrimaries } = record.servers;
  const commands = record.commandsOf(name, from, to);
  return commands.length > 0 && commands.every(({ node }) => formerPrimaries.includes(node));
};

/**
 * The instances that still had a connection to a former primary when the test stopped watching, on
 * which they had written.
 */
export const oldWritersIn = (run: RunState): Record<'inUse' | 'idle', string[]> => {
  const record = run.rollCall.afterFailover;
  const writers = { inUse: [] as string[], idle: [] as string[] };
  if (!record?.watches('routine')) return writers;
  const to = Math.min(record.endedAt, record.lastAt);
  for (const name of record.comebacks.keys()) {
    const lastCommands = oldWritersOf(name, record, to).flatMap(
      (commands) => commands.at(-1) ?? [],
    );
    if (lastCommands.length === 0) continue;
    const isInUse = lastCommands.some(({ at }) => at > (record.readyAt + to) / 2);
    writers[isInUse ? 'inUse' : 'idle'].push(record.shownName(name));
  }
  return writers;
};

const oldWritersInWords = (run: RunState): string[] => {
  const { inUse, idle } = oldWritersIn(run);
  if (inUse.length > 0) {
    return [
      `${list(inUse)} still ${inUse.length > 1 ? 'read' : 'reads'} from the former primary, on a connection that has carried writes before, and the next write there would fail`,
    ];
  }
  return idle.length > 0 ? ['an unused connection to the former primary is still open'] : [];
};

/** The work that still hung when the test stopped watching. */
export const hangingWorkInWords = (run: RunState): string[] => {
  const record = run.rollCall.afterFailover;
  if (!record?.watches('outcome')) return [];
  // After its count, the test stops the instances, which closes their connections before any healing.
  const to = Math.min(record.endedAt, record.count?.at ?? record.lastAt);
  return laggardsAt(to, [...record.comebacks.keys()], run).flatMap((instance) => {
    const [hanging] = hangingWorkOf(instance);
    if (!hanging) return [];
    const { command } = hanging;
    const name = scriptInWords(commandInWords(sightingOfKey(command)));
    return `${record.shownName(instance.name)} still waited for the reply to ${name} after ${span(command.at, to)}, so that work may hang`;
  });
};

export const oldConnectionsInWords = (run: RunState): string[] => {
  const instances = [...(run.rollCall.afterFailover?.comebacks ?? [])].flatMap(
    ([name, { provedAt = 0 }]) => laggardsAt(provedAt, [name], run),
  );
  const writers = oldWritersInWords(run);
  const { size } = new Set(instances.flatMap(hangingConnectionsOf));
  const hanging = hangingWorkInWords(run);
  return [
    ...hanging,
    ...(size > 0 && hanging.length === 0
      ? [`${plural(size, 'old connection')} still waited for a reply, which can use up a busy pool`]
      : []),
    ...(writers.length === 0 && instances.some(usesOnlyFormerPrimary)
      ? ['its work only reads, and still goes to the former primary']
      : writers),
  ];
};
