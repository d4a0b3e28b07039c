/** Gathers what each connection of an instance has revealed about its client. */

import type { Exchange } from '../../history/traffic.ts';
import type { ClientClue } from '../../model/stored/conversation.ts';

/** By connection. */
export const cluesIn = (
  commands: readonly Pick<Exchange, 'connection' | 'client'>[],
): Map<number, ClientClue> => {
  const layers = new Set(commands.map(({ client }) => client?.layer));
  // Only some commands tell Bull from BullMQ, and these may come on another connection.
  const [bull, otherBull] = (['bull', 'bullmq'] as const).filter((layer) => layers.has(layer));
  const clues = new Map<number, ClientClue>();
  for (const { connection, client } of commands) {
    if (!client) continue;
    const earlier = clues.get(connection);
    const own = client.layer;
    const isVague = own === 'bull-or-bullmq';
    const layer = isVague ? (earlier?.layer ?? (otherBull ? own : (bull ?? own))) : own;
    clues.set(connection, { ...earlier, ...client, ...(layer && { layer }) });
  }
  return clues;
};
