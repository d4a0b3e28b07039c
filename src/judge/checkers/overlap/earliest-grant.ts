/**
 * Estimates how early a holder can have been granted its lock, if no server shows the grant. A
 * lease counts from the grant, and that may be much older than the moment at which the holder
 * entered the critical section. For example, the reply with the grant may have been held back by a
 * network fault. The classifiers of overlaps use this to decide whether a lease can have ended.
 *
 * A hold is one stay in the critical section, and a copy is one process of the program under test.
 */
import type { FaultSpan } from '../../../history/fault-spans.ts';
import type { Hold } from '../../../history/holds.ts';
import type { RunState } from '../../../history/run-state.ts';
import { NEVER, type TimeSpan } from '../../../history/time-span.ts';
import { effectsOf } from '../../../model/fault-kinds.ts';
import { processOf } from '../../../model/life.ts';
import type { Nanos } from '../../../model/time.ts';
import { BUSY_DELAY } from '../../../model/tolerances.ts';
import { faultsHoldingUp } from '../hold-ups.ts';

/**
 * Whether this fault may have held back the grant of the hold. A copy may reconnect, or do other
 * work, before it uses a delayed grant. It is allowed as long for that as the fault lasted.
 */
const mayHaveDelayedGrant = (
  { kind, injectAt, provedAt, healAt, healedAt }: FaultSpan,
  hold: Hold,
  run: RunState,
): boolean => {
  if (
    !effectsOf(kind).stallsHolder ||
    hold.enterAt < healAt ||
    hold.enterAt > healedAt + (healAt - injectAt)
  ) {
    return false;
  }
  const copy = processOf(hold.contender);
  const hadLock = run.holds.all.some(
    ({ contender, key, enterAt, endAt }) =>
      processOf(contender) === copy && key === hold.key && enterAt < injectAt && provedAt <= endAt,
  );
  // A holder has no next grant on its way, unless a request for it is already waiting in a server.
  return (
    !hadLock ||
    run.traffic.sentBy(copy, 0, injectAt).some(({ reply }) => (reply?.at ?? NEVER) > injectAt)
  );
};

/**
 * The earliest time at which the lock can have been granted for this hold. The grant came with the
 * last reply to the holder's process, or before a delay that ended just before the hold began. Such
 * a delay is a fault, a pause of the process, or a pause of the test itself (the `conductor`), if
 * that records the holds from the application's calls.
 */
export const earliestGrantOf = (hold: Hold, run: RunState): Nanos => {
  const { contender, enterAt, grant } = hold;
  const copy = processOf(contender);
  const precedesEntry = ({ from, to }: TimeSpan): boolean =>
    from < enterAt && enterAt < to + Math.min(to - from, BUSY_DELAY);
  const pauses = [
    ...run.pauses.of(copy),
    ...(run.begin.witness === 'work' ? run.pauses.of('conductor') : []),
  ].filter(precedesEntry);
  const faults = faultsHoldingUp(copy, run).filter((fault) =>
    mayHaveDelayedGrant(fault, hold, run),
  );
  const askedAt = grant?.askedAt ?? -NEVER;
  const answeredAt = run.answeredBefore.get(hold) ?? enterAt;
  const earliest = Math.min(
    // An attempt that got no reply has no grant, however long it took.
    answeredAt < askedAt ? enterAt : answeredAt,
    ...pauses.map(({ from }) => from),
    ...faults.map(({ injectAt }) => injectAt),
  );
  return Math.max(earliest, askedAt);
};
