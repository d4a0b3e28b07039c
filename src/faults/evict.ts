/**
 * The `evict` fault brings a Redis over its memory limit for a moment, so that it evicts its keys
 * with an expiry. The limit is back before the fault is proved, as after a burst of writes to a
 * cache, so there is nothing to heal.
 */

import { z } from 'zod';
import { UsageError } from '../model/errors.ts';
import { plural } from '../model/phrases.ts';
import type { Node } from '../servers/cluster.ts';
import { defineFault, type FaultActions } from './fault.ts';
import { aimAtNodes } from './node-fault.ts';
import { selector } from './target.ts';

const evictionOn = ({ name, server: { eviction } }: Node): FaultActions => {
  if (!eviction) throw new UsageError(`evict: ${name} is no Redis that the test has started`);
  let evictedKeys = 0;
  return {
    async inject() {
      evictedKeys = await eviction.evictExpiringKeys();
    },
    prove: async () => ({
      proved: evictedKeys > 0,
      detail: `${name} has evicted ${plural(evictedKeys, 'key')}`,
    }),
    async heal() {},
    proveHealed: async () => ({ proved: true, detail: `${name} has its usual memory limit` }),
  };
};

export const evict = defineFault({
  kind: 'evict',
  sentence:
    'Bring Redis nodes over maxmemory for a moment, so that they evict every key that has an expiry.',
  parameters: z.strictObject({ kind: z.literal('evict'), nodes: selector }),
  // `processes` keeps the fault away from servers that the test has not started.
  needs: () => ({ processes: true, keyServers: true, abilities: ['redis'] }),
  aim: ({ nodes }, context) =>
    aimAtNodes(context, nodes, (names) => `fill the memory of ${names}`, evictionOn),
});
