/**
 * Estimates how early a holder can have been granted its lock, if no server shows the grant. A
 * lease counts from the grant, and that may be much older than the moment at which the holder
 * entered the critical section. For example, the reply with the grant may have been held back by a
 * network fault.
 */
import type { FaultSpan } from '../../../history/fault-spans.ts';
import type { Hold } from '../../../history/hold.ts';
import type { RunState } from '../../../history/run-state.ts';
import { NEVER, type TimeSpan } from '../../../history/time-span.ts';
import { effectsOf } from '../../../model/fault-kinds.ts';
import { processOf } from '../../../model/incarnation.ts';
import type { Nanos } from '../../../model/time.ts';
import { BUSY_DELAY } from '../../../model/tolerances.ts';
import { faultsHoldingUp } from '../hold-ups.ts';

/**
 * An instance may reconnect, or do other work, before it uses a delayed grant. So after a fault of
 * 5 s, the hold may begin up to 5 s after the healing.
 */
const beginsSoonAfter = ({ enterAt }: Hold, { injectAt, healAt, healedAt }: FaultSpan): boolean =>
  healAt <= enterAt && enterAt <= healedAt + (healAt - injectAt);

/**
 * An instance that already held the lock had no further grant on its way, unless one of its queries
 * was still unanswered when the fault began.
 */
const mayHaveAwaitedGrant = (
  hold: Hold,
  { injectAt, provedAt }: FaultSpan,
  run: RunState,
): boolean => {
  const instance = processOf(hold.contender);
  const heldLockAtFault = run.holds.all.some(
    ({ contender, key, enterAt, endAt }) =>
      processOf(contender) === instance &&
      key === hold.key &&
      enterAt < injectAt &&
      provedAt <= endAt,
  );
  return (
    !heldLockAtFault ||
    run.traffic.sentBy(instance, 0, injectAt).some(({ reply }) => (reply?.at ?? NEVER) > injectAt)
  );
};

const faultsDelaying = (hold: Hold, run: RunState): FaultSpan[] =>
  faultsHoldingUp(processOf(hold.contender), run).filter(
    (fault) =>
      effectsOf(fault.kind).stallsHolder &&
      beginsSoonAfter(hold, fault) &&
      mayHaveAwaitedGrant(hold, fault, run),
  );

/** A pause matters if the hold began within its own length after it, and within `BUSY_DELAY`. */
const pausesDelaying = (
  { contender, enterAt }: Hold,
  { pauses, subject }: RunState,
): TimeSpan[] => {
  // The conductor records the calls to the work address, so its pauses make those begin late too.
  const processes = [processOf(contender), ...(subject.holdsAreCalls ? ['conductor'] : [])];
  return processes
    .flatMap((name) => pauses.of(name))
    .filter(({ from, to }) => from < enterAt && enterAt < to + Math.min(to - from, BUSY_DELAY));
};

/**
 * The earliest time at which the lock can have been granted for this hold. Normally the grant came
 * with the last reply to the holder's process. But if a fault or a pause ended just before the hold
 * began, the grant may be as old as the start of that delay. It is never older than the start of
 * the acquire.
 */
export const earliestGrantOf = (hold: Hold, run: RunState): Nanos => {
  const { enterAt, grant } = hold;
  const askedAt = grant?.askedAt ?? Number.NEGATIVE_INFINITY;
  const answeredAt = run.answeredBefore.get(hold) ?? enterAt;
  const earliest = Math.min(
    // A reply from before the acquire cannot have been the grant.
    answeredAt < askedAt ? enterAt : answeredAt,
    ...pausesDelaying(hold, run).map(({ from }) => from),
    ...faultsDelaying(hold, run).map(({ injectAt }) => injectAt),
  );
  return Math.max(earliest, askedAt);
};
