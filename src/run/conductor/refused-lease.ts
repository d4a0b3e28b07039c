/**
 * Notices a program that rejects the scenario's lease. For example, node-redlock throws if the
 * lease is shorter than its threshold for renewals. Nobody then gets the lock, which would look like
 * a bug of that lock.
 */

import { PREFLIGHT_TTL } from '../../model/custom-lock.ts';
import { ProgramError } from '../../model/errors.ts';
import { fixedLease } from '../../model/lease.ts';
import { duration } from '../../model/phrases.ts';
import type { Millis } from '../../model/time.ts';
import type { Watch } from '../../testbed/watch.ts';
import type { RunPlan } from '../planning/plan-run.ts';

/** At most two errors of an instance are recorded in a second, so a late query has time to show. */
const ERRORS_NEEDED = 4;

export const refusedLeaseError = (lease: Millis, printed: string): ProgramError =>
  new ProgramError(
    `your program took its lock with a lease of ${duration(PREFLIGHT_TTL)}, but asks no server for one of ${duration(lease)}. It prints: ${printed}`,
    { hint: `Choose a longer lease, such as --ttl ${PREFLIGHT_TTL / 1_000}s.` },
  );

export const watchForRefusedLease = (
  { workload: { program }, story }: RunPlan,
  watch: Watch,
  onRefusal: (error: ProgramError) => void,
): Disposable | undefined => {
  // A program that chooses its own moments may not have wanted the lock yet.
  if (!program || watch.run.subject.isSelfDriven || watch.run.lock.isHolderUnseen) return undefined;
  const { ttl: lease } = story.workload;
  const isChosenByTest = (fixedLease(program.traits) ?? program.traits.askedTtl) === undefined;
  if (!isChosenByTest || lease >= PREFLIGHT_TTL) return undefined;
  const errorCounts = new Map<string, number>();
  const stop = watch.onEvent((event) => {
    // A client whose handshakes time out on a slow machine sends no query of the lock either.
    if (event.type === 'connection') errorCounts.delete(event.by);
    if (event.type !== 'printed') return;
    const count = (errorCounts.get(event.instance) ?? 0) + 1;
    errorCounts.set(event.instance, count);
    if (count !== ERRORS_NEEDED) return;
    const { faults, holds, traffic } = watch.run;
    const hasAsked = holds.all.length > 0 || traffic.all.some(({ topic }) => topic === 'lock');
    if (hasAsked || faults.all.length > 0) return;
    onRefusal(refusedLeaseError(lease, event.text));
  });
  return { [Symbol.dispose]: stop };
};
