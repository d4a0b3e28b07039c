/**
 * Delays a node's fdatasync. With `appendfsync everysec` Redis then postpones writes that it has
 * acknowledged.
 */
import { z } from 'zod';
import { pause, until } from '../model/deadline.ts';
import { UsageError } from '../model/errors.ts';
import { type Millis, millis } from '../model/time.ts';
import type { Node } from '../servers/cluster.ts';
import type { Persistence } from '../servers/server.ts';
import { sum } from './active-effects.ts';
import { defineFault, type FaultActions, type FaultContext, type Proof } from './fault.ts';
import { aimAtNodes, mustPersist, provedIfItRuns } from './node-fault.ts';
import { selector } from './target.ts';

/** Redis syncs once a second at most. */
const SYNC_EVERY: Millis = 1_000;
const SYNC_LIMIT: Millis = 3_000;
const LOOK_EVERY: Millis = 5;

const parameters = z.strictObject({
  kind: z.literal('slow-disk'),
  nodes: selector,
  delay: z.number().min(200).describe('Milliseconds that each fdatasync takes longer.'),
});

const persistenceOf = ({ name, server }: Node): Persistence => {
  if (server.persistence) return server.persistence;
  throw new UsageError(`slow-disk: what ${name} writes to its disk cannot be seen`);
};

/** Delays of several faults add up. */
const slow = async (
  node: Node,
  delay: Millis,
  { cluster, clock, activeEffects }: FaultContext,
): Promise<FaultActions> => {
  await mustPersist(node, 'slow-disk');
  const disk = `disk of ${node.name}`;
  const persistence = persistenceOf(node);
  /**
   * The longest fdatasync seen so far; stops at `enough`. Writes, so that Redis has something to
   * sync.
   */
  const longest = async (enough: Millis, limit: Millis): Promise<Millis> => {
    // A replica takes writes from its primary only.
    const writes = persistenceOf(cluster.node((await cluster.succession?.primary()) ?? node.name));
    const began = clock.now();
    let [most, since]: [Millis, number | undefined] = [0, undefined];
    while (most < enough && (since !== undefined || millis(clock.now() - began) < limit)) {
      if (since === undefined) await writes.write();
      const now = clock.now();
      since = (await persistence.isSyncing()) ? (since ?? now) : undefined;
      if (since !== undefined) most = Math.max(most, millis(now - since));
      await pause(LOOK_EVERY);
    }
    return most;
  };
  return {
    ...activeEffects.add(disk, delay, (all) =>
      cluster.runtime.setProcessControl(node.name, 'fdatasync', sum(all)),
    ),
    /**
     * The usual duration is measured after the healing. Before the fault that would take more than
     * a second, and the step would come late.
     */
    async prove(): Promise<Proof> {
      const took = await longest(delay / 2, SYNC_LIMIT);
      return {
        proved: took >= delay / 2,
        detail: `an fdatasync of ${node.name} was seen under way for ${took.toFixed(0)} ms`,
      };
    },
    async proveHealed(): Promise<Proof> {
      if (activeEffects.valuesFor(disk).length > 0) {
        return { proved: true, detail: `other faults still slow the disk of ${node.name}` };
      }
      return provedIfItRuns(node, async () => {
        await until(delay + SYNC_LIMIT, `no fdatasync of ${node.name} under way`, async () =>
          (await persistence.isSyncing()) ? undefined : true,
        );
        const took = await longest(delay / 2, 1.2 * SYNC_EVERY);
        return {
          proved: took < delay / 2,
          detail:
            took < delay / 2
              ? `without it an fdatasync of ${node.name} takes ${took.toFixed(0)} ms at most`
              : `without it an fdatasync of ${node.name} takes as long, ${took.toFixed(0)} ms`,
        };
      });
    },
  };
};

export const slowDisk = defineFault({
  kind: 'slow-disk',
  sentence: 'Make the fdatasync of nodes slow.',
  parameters,
  needs: () => ({ keyServers: true, processControls: true, abilities: ['redis'] }),
  aim: ({ nodes, delay }, context) =>
    aimAtNodes(
      context,
      nodes,
      (names) => `slow the disk of ${names} by ${delay} ms`,
      (node) => slow(node, delay, context),
    ),
});
