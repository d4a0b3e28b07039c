/**
 * The `slow-disk` fault delays each fdatasync of a Redis server. With `appendfsync everysec`,
 * Redis then postpones writes that it has already acknowledged, so a crash can lose a granted lock.
 * As proof, the test polls the server until it sees one fdatasync last for half of the delay.
 */

import { z } from 'zod';
import { pause, until } from '../model/deadline.ts';
import { UsageError } from '../model/errors.ts';
import { sum } from '../model/sum.ts';
import { type Millis, nanosToMillis } from '../model/time.ts';
import { timeSchema } from '../model/time-schema.ts';
import type { Node } from '../servers/cluster.ts';
import type { Persistence } from '../servers/server.ts';
import { defineFault, type FaultActions, type FaultContext, type Proof } from './fault.ts';
import { aimAtNodes, mustPersist, provedIfItRuns } from './node-fault.ts';
import { selector } from './target.ts';

/** Redis syncs once a second at most. */
const SYNC_INTERVAL: Millis = 1_000;
const SYNC_LIMIT: Millis = 3_000;
const POLL_INTERVAL: Millis = 5;

const parameters = z.strictObject({
  kind: z.literal('slow-disk'),
  nodes: selector,
  delay: timeSchema(z.number().min(200)).describe('How much longer each fdatasync takes.'),
});

const persistenceOf = ({ name, server }: Node): Persistence => {
  if (server.persistence) return server.persistence;
  throw new UsageError(`slow-disk: what ${name} writes to its disk cannot be seen`);
};

/** The delays of several faults add up. */
const slowDiskOf = async (
  node: Node,
  delay: Millis,
  { cluster, clock, activeEffects }: FaultContext,
): Promise<FaultActions> => {
  await mustPersist(node, 'slow-disk');
  const disk = `disk of ${node.name}`;
  const persistence = persistenceOf(node);
  /**
   * Returns the longest fdatasync that it sees within `limit`, and stops early at `enough`. It
   * writes to the server, so that there is something to sync.
   */
  const measureLongestSync = async (enough: Millis, limit: Millis): Promise<Millis> => {
    // A replica takes writes from its primary only.
    const primaryPersistence = persistenceOf(
      cluster.node((await cluster.succession?.primary()) ?? node.name),
    );
    const began = clock.now();
    let longest: Millis = 0;
    let syncingSince: number | undefined;
    // An fdatasync in progress is followed even beyond `limit`.
    while (
      longest < enough &&
      (syncingSince !== undefined || nanosToMillis(clock.now() - began) < limit)
    ) {
      if (syncingSince === undefined) await primaryPersistence.write();
      const now = clock.now();
      syncingSince = (await persistence.isSyncing()) ? (syncingSince ?? now) : undefined;
      if (syncingSince !== undefined) {
        longest = Math.max(longest, nanosToMillis(now - syncingSince));
      }
      await pause(POLL_INTERVAL);
    }
    return longest;
  };
  return {
    ...activeEffects.add(disk, delay, (delays) =>
      cluster.runtime.setProcessControl(node.name, 'fdatasync', sum(delays)),
    ),
    /**
     * The normal duration, for comparison, is measured after the healing. Measuring it before the
     * fault would take more than a second, and the fault would come late.
     */
    async prove(): Promise<Proof> {
      const took = await measureLongestSync(delay / 2, SYNC_LIMIT);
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
        // Watch for a little more than one interval, so that at least one fdatasync happens.
        const took = await measureLongestSync(delay / 2, 1.2 * SYNC_INTERVAL);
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
      (node) => slowDiskOf(node, delay, context),
    ),
});
