/**
 * Keeps a run of `recovery` going while two leaders work side by side. That is a limit if the former
 * leader steps down in time, and a bug if it does not, so the run must see which it is.
 */

import {
  deposedLeadersIn,
  hasDiedSince,
  instanceOf,
  stepDownDeadline,
} from '../../../history/deposed-leaders.ts';
import type { RunState } from '../../../history/run-state.ts';
import { pause } from '../../../model/deadline.ts';
import { type Millis, millisToNanos, type Nanos, nanosToMillis } from '../../../model/time.ts';
import { BUSY_DELAY } from '../../../model/tolerances.ts';
import type { LiveHistory } from '../../../testbed/live-history.ts';
import { unlessLate } from '../../../testbed/unless-late.ts';
import type { ServiceWitness } from '../witness/witnesses.ts';

const LOOK_INTERVAL: Millis = 250;

const untilNextWork = ({ subject }: RunState): Millis =>
  (subject.timing?.interval ?? 0) + nanosToMillis(BUSY_DELAY);

/**
 * The deadlines of the former leaders that still work beside their successors. There is none while a
 * server stays frozen, or a connection silent.
 */
const deadlinesAt = (now: Nanos, run: RunState): Nanos[] => {
  const since = now - millisToNanos(untilNextWork(run));
  const worksNow = (instance: string): boolean =>
    run.holds.all.some(
      (hold) =>
        instanceOf(hold) === instance &&
        (hold.end === 'open' || hold.endAt > since) &&
        !hasDiedSince(hold, now, run),
    );
  return deposedLeadersIn(run)
    .filter(({ instance, takeover }) => [instance, instanceOf(takeover)].every(worksNow))
    .map((deposed) => stepDownDeadline(deposed, now, run))
    .filter(Number.isFinite);
};

/**
 * Returns at once unless a former leader is still at work beside its successor.
 * @returns false if it has worked on beyond its deadline
 */
export const awaitStepDown = async (
  { watch, clock }: Pick<LiveHistory, 'watch' | 'clock'>,
  witness: Pick<ServiceWitness, 'prolong'>,
  signal: AbortSignal,
): Promise<boolean> => {
  const { run } = watch;
  for (;;) {
    watch.look();
    const deadlines = deadlinesAt(clock.now(), run);
    if (deadlines.length === 0) return true;
    if (clock.now() > Math.max(...deadlines)) break;
    await pause(LOOK_INTERVAL, signal);
  }
  // Short pieces of work overlap too briefly for a proof, so the next one is drawn out.
  const time = untilNextWork(run);
  watch.mark();
  const nextWork = watch.next(({ type }) => type === 'enter', time, signal);
  const enter = await unlessLate(nextWork, undefined, signal);
  if (!enter) return true;
  witness.prolong(enter, time);
  await pause(time + LOOK_INTERVAL, signal);
  return false;
};
