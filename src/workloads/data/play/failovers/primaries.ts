/** Replaces the primary of the server that a run fails over. */

import { checkFault } from '../../../../faults/catalogue.ts';
import { KILL_PRIMARY } from '../../../../faults/server-failures/steps.ts';
import { messageOf, TooLateError } from '../../../../model/errors.ts';
import type { Millis } from '../../../../model/time.ts';
import { catchUp } from '../../../../servers/provider.ts';
import { SUCCESSION_INTERVAL, type Succession } from '../../../../servers/server.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';
import { type Round, UnprovedError } from '../rounds/round.ts';

const CATCH_UP_LIMIT: Millis = 10_000;
/** On a busy machine, a sentinel may do nothing for 30 s (TILT), and an election may be repeated. */
const PROMOTION_LIMIT: Millis = 90_000;

export interface Replacement {
  readonly former: string;
  readonly successor: string;
}

/** On Redis Cluster, those of each shard of these nodes. */
const groupsOf = (nodes: readonly string[], { failingServer: server }: DataBed) => {
  const shards = server.shards?.filter((shard) => shard.nodes.some((one) => nodes.includes(one)));
  return shards?.length
    ? shards
    : [{ nodes: server.lockNodes.map(({ name }) => name), succession: server.succession }];
};

const awaitReplicas = async (primary: string, nodes: readonly string[], bed: DataBed) => {
  const { failingServer: server, signal } = bed;
  for (const replica of nodes.filter((name) => name !== primary)) {
    await catchUp(server.node(replica), server.node(primary), CATCH_UP_LIMIT, signal).catch(
      (cause) => {
        signal.throwIfAborted();
        throw new UnprovedError(messageOf(cause), { cause });
      },
    );
  }
};

const awaitSuccessor = async (former: string, succession: Succession, bed: DataBed) => {
  let successor: string | undefined;
  const isReplaced = async (): Promise<boolean> => {
    successor = await succession.primary(former);
    if (successor === undefined || successor === former) return false;
    return (await succession.isSettledOn?.(successor)) ?? true;
  };
  if (await bed.until(isReplaced, PROMOTION_LIMIT, SUCCESSION_INTERVAL)) return successor as string;
  throw new TooLateError(`no replica took over from ${former}`);
};

/**
 * Kills the primaries that these nodes are or follow, and resolves when their replicas have taken
 * over. The shards go in turn, since an election needs the votes of the other primaries.
 * @throws UnprovedError, TooLateError
 */
export const replacePrimariesOf = async (
  nodes: readonly string[],
  { bed, round, isLossless }: { bed: DataBed; round: Round; isLossless: boolean },
): Promise<Replacement[]> => {
  const replacements: Replacement[] = [];
  for (const { succession, nodes: members } of groupsOf(nodes, bed)) {
    const former = await succession?.primary();
    if (!succession || former === undefined) throw new UnprovedError('the servers had no primary');
    if (isLossless) await awaitReplicas(former, members, bed);
    await round.injectFault(`kill-${former}`, checkFault({ ...KILL_PRIMARY, nodes: former }));
    replacements.push({ former, successor: await awaitSuccessor(former, succession, bed) });
  }
  return replacements;
};
