/**
 * Recognises an advisory lock that PgBouncer has defeated. In transaction mode, it lends a session
 * of PostgreSQL to any client between two transactions. That session keeps the lock, and gets it
 * again when the next client asks.
 */

import { doneAt } from '../../history/call-effects.ts';
import type { LockUse } from '../../history/lock-uses.ts';
import { arrangementOf } from '../../model/topology.ts';
import type { Diagnosis, Remark } from './call-mistake.ts';
import type { Interleaving } from './interleaving.ts';
import { sessionLocksIn, USE_TRANSACTION_LOCK } from './lock-remedies.ts';
import { staleWriteIn } from './stale-write.ts';

const ADVICE = `This advisory lock belongs to a session of PostgreSQL. In transaction mode, PgBouncer lends that session to other clients between transactions, so they get the lock too. ${USE_TRANSACTION_LOCK}`;

const isGrantedDuring = ({ acquire }: LockUse, earlier: LockUse): boolean =>
  acquire.shape === earlier.acquire.shape &&
  doneAt(earlier.acquire) < doneAt(acquire) &&
  doneAt(acquire) < (earlier.release ? doneAt(earlier.release) : Number.POSITIVE_INFINITY);

/**
 * Undefined unless one call got such a lock behind PgBouncer while the other one had it.
 * @param harm the invariant that has failed, and the columns and tables that differ
 */
export const sharedSession = (
  calls: Interleaving,
  topology: string,
  harm: readonly string[],
): Omit<Diagnosis, 'name' | 'happened'> | undefined => {
  if (!arrangementOf(topology)?.roles.includes('pooler')) return undefined;
  const [overlap] = sessionLocksIn(calls.first).flatMap((own) =>
    sessionLocksIn(calls.rival).flatMap((other) => {
      if (isGrantedDuring(other, own)) return { earlier: own, later: other };
      return isGrantedDuring(own, other) ? { earlier: other, later: own } : [];
    }),
  );
  if (!overlap) return undefined;
  const stale = staleWriteIn(calls, harm);
  const marks: Remark[] = stale
    ? [...stale.remarks, [stale.write, 'the conflicting write', 'write']]
    : [];
  return {
    title: 'Both requests get the lock, because PgBouncer shares its session',
    advice: ADVICE,
    remarks: [
      [overlap.earlier.acquire, 'gets the lock'],
      [overlap.later.acquire, 'gets the lock too, before it is released'],
      ...marks,
    ],
    ...(stale && { isWholeProof: true }),
    staleRead: stale?.read,
  };
};
