/**
 * Finds the injected faults that can keep a lock's holder from renewing its lease or from leaving
 * in time. The judge uses them to tell a holder that the test held up from a holder that outlived
 * its lease by itself.
 */
import type { FaultSpan } from '../../history/fault-spans.ts';
import type { Hold } from '../../history/hold.ts';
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
    // A server that is stopped and keeps its keys is frozen. A server that loses them was killed.
    const { stopsNode, losesKeys } = effectsOf(kind);
    return stopsNode && !losesKeys && servers.nodes.every((node) => nodes.includes(node));
  });

/** Whether a fault hit the contender during its attempt at the lock or during its hold. */
export const metFault = (
  { contender, grant, keylessSince, enterAt, certainAt }: Hold,
  { faults }: RunState,
): boolean => {
  // The holder entered without a running lease. A fault of a link may have delayed the grant's
  // reply until the lease was over.
  if (keylessSince !== undefined) {
    return faults.disturbing(contender, 'links', keylessSince, enterAt).length > 0;
  }
  // A lease survives a fault of the links, so only faults of the `process` count. A lock without a
  // lease needs its connection, so faults of the `links` count too.
  const hasNoLease = grant?.firstLeaseEnd === Number.POSITIVE_INFINITY;
  const reach = hasNoLease ? 'links' : 'process';
  return faults.disturbing(contender, reach, grant?.invokedAt ?? enterAt, certainAt).length > 0;
};
