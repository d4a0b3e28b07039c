/** Finds the connections whose client has kept an instance from working, or will do so next. */

import { wasServed } from '../../history/failover/commands.ts';
import { isOpen, isSilent } from '../../history/failover/symptom.ts';
import type { Exchange } from '../../history/traffic.ts';
import type { ClientNeed } from '../../model/clients/client-needs.ts';
import { grouped } from '../../model/grouped.ts';
import { isSubscription, type NeedyInstance } from './client-need.ts';
import { troubleOf } from './command-trouble.ts';

/** The connections that still fail or hang at the end, or that have stayed open since they did. */
export const stuckConnectionsOf = (instance: NeedyInstance): number[] => {
  const { name, record, need, from, latelyFrom, to } = instance;
  if (need === 'stay-up') return [];
  if (need === 'watch-subscription') {
    return record
      .commandsOf(name, 0, to)
      .filter((command) => isSubscription(command) && isSilent(command, instance))
      .filter((command) => isOpen(command, instance))
      .map(({ connection }) => connection);
  }
  const lately = Math.max(latelyFrom, (from + to) / 2);
  return troubleOf(instance)
    .filter(({ command, ...trouble }) => {
      const staysBehind =
        record.servers.formerPrimaries.includes(command.node) && isOpen(command, instance);
      return trouble.from <= to && (trouble.to >= lately || staysBehind);
    })
    .map(({ command }) => command.connection);
};

/** The connections on which the new primary has served the instance. */
export const workingConnectionsOf = (instance: NeedyInstance): number[] => {
  const { name, record, from, to } = instance;
  return record
    .commandsOf(name, from, to)
    .filter((command) => record.servers.workingNodes.includes(command.node) && wasServed(command))
    .map(({ connection }) => connection);
};

export interface UntriedConnection {
  readonly connection: number;
  readonly need: ClientNeed;
}

const needOf = (commands: readonly Exchange[], instance: NeedyInstance): ClientNeed | undefined => {
  const last = commands.at(-1);
  if (!last || last.at > instance.from || !isOpen(last, instance)) return undefined;
  if (isSilent(last, instance)) return isSubscription(last) ? 'watch-subscription' : 'time-out';
  const isDemoted = instance.record.servers.formerPrimaries.includes(last.node);
  return isDemoted && commands.some(({ traits }) => traits.use === 'write')
    ? 'leave-read-only'
    : undefined;
};

/**
 * The connections that are still open to the failed server, and unused since. A request that fails
 * at the cache never reaches the queue, so a remedy for the cache alone would only move the failure.
 */
export const untriedConnectionsOf = (instance: NeedyInstance): UntriedConnection[] => {
  const commands = instance.record.commandsOf(instance.name, 0, instance.to);
  return [...grouped(commands, ({ connection }) => connection)].flatMap(([connection, own]) => {
    const need = needOf(own, instance);
    return need ? { connection, need } : [];
  });
};
