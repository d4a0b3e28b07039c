/**
 * Keeps a run going after a fault has taken the lead from a living leader, until that leader must
 * have stepped down. This file only makes things happen, and judge/duties/step-down.ts decides what
 * they prove.
 */

import {
  deposedLeadersIn,
  hasDiedSince,
  needsNoHealing,
  stepDownDeadline,
} from '../../history/deposed-leaders.ts';
import { pause } from '../../model/deadline.ts';
import { list } from '../../model/phrases.ts';
import { type Millis, nanosToMillis } from '../../model/time.ts';
import { BACKOFF, BUSY_DELAY } from '../../model/tolerances.ts';
import { unlessLate } from '../../testbed/unless-late.ts';
import type { InjectedFaults } from '../nemesis/injected-faults.ts';
import type { StoryContext } from './story-context.ts';

/**
 * Gives the old and the new leader a chance to overlap. With short work they may never do so by
 * themselves. So the first to begin is kept inside, where the stage allows it, until the next work
 * of the other one is due.
 */
const letLeadersMeet = async ({ history, stage, signal }: StoryContext): Promise<void> => {
  const { watch } = history;
  const { interval = nanosToMillis(BACKOFF) } = watch.run.subject.timing ?? {};
  const untilNextWork: Millis = interval + nanosToMillis(BUSY_DELAY);
  watch.mark();
  const nextWork = watch.next(({ type }) => type === 'enter', untilNextWork, signal);
  const enter = await unlessLate(nextWork, undefined, signal);
  if (!enter) return;
  stage.prolong?.(enter, untilNextWork);
  await pause(untilNextWork, signal);
};

/** Does nothing unless a living leader has been deposed. */
export const watchDeposedLeaders = async (
  context: StoryContext,
  faults: Pick<InjectedFaults, 'heal'>,
): Promise<void> => {
  const { history, clock, progress, signal } = context;
  const { run } = history.watch;
  history.watch.look();
  const deposed = deposedLeadersIn(run).filter(
    ({ lastHold }) => !hasDiedSince(lastHold, clock.now(), run),
  );
  if (deposed.length === 0) return;
  // The old leader's time to step down counts only once the election is back to normal.
  const toHeal = run.faults.lasting.filter((fault) => !needsNoHealing(fault, run));
  await faults.heal(toHeal.map(({ step }) => step));
  const names = new Set(deposed.map(({ instance }) => instance));
  progress(`watching whether ${list([...names])} will step down`);
  const timeLeft = (): Millis => {
    const now = clock.now();
    return nanosToMillis(
      Math.max(...deposed.map((leader) => stepDownDeadline(leader, now, run))) - now,
    );
  };
  // A fault that could not be healed leaves no deadline, and the run proves nothing anyway.
  if (!Number.isFinite(timeLeft())) return;
  // The deadline moves if a busy machine holds the old leader up meanwhile.
  while (timeLeft() > 0) await pause(Math.ceil(timeLeft()), signal);
  await letLeadersMeet(context);
};
