/** The faults that can keep a holder from renewing its lease or from leaving in time. */
import type { FaultSpan } from '../../history/fault-spans.ts';
import type { Hold } from '../../history/holds.ts';
import type { RunState } from '../../history/run-state.ts';
import { effectsOf } from '../../model/fault-kinds.ts';

/**
 * Faults of the contender and its links. A kill ends the hold, so it does not delay the restarted
 * contender.
 */
export const faultsHoldingUp = (contender: string, { faults }: RunState): readonly FaultSpan[] =>
  faults.disturbing(contender, 'links').filter(({ kind }) => !effectsOf(kind).killsContender);

/** Faults that froze all servers, so no holder could renew its lease. */
export const serverFreezes = ({ faults, servers }: RunState): readonly FaultSpan[] =>
  faults.all.filter(({ kind, nodes }) => {
    const { stopsNode, losesKeys } = effectsOf(kind);
    return stopsNode && !losesKeys && servers.nodes.every((node) => nodes.includes(node));
  });

/** Whether a fault hit the contender during its attempt or its hold. */
export const metFault = (
  { contender, grant, keylessSince, enterAt, certainAt }: Hold,
  { faults }: RunState,
): boolean => {
  // A fault of a link may have delayed the answer that granted the lock.
  if (keylessSince !== undefined) {
    return faults.disturbing(contender, 'links', keylessSince, enterAt).length > 0;
  }
  // A lock without a lease needs its connection.
  const reach = grant?.firstLeaseEnd === Number.POSITIVE_INFINITY ? 'links' : 'process';
  return faults.disturbing(contender, reach, grant?.invokedAt ?? enterAt, certainAt).length > 0;
};
