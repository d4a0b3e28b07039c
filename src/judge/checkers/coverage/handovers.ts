/**
 * Finds contention among programs that report only when they enter and leave the critical section,
 * and not when they ask for the lock. Two things show that an instance was kept out:
 * - It took a key right after another had left it, so it must have been waiting. An instance that
 *   comes much later proves nothing, because it would have behaved the same with a broken lock.
 * - It took a new job. A queue hands out a job whose lock is free before it hands out a new one. So
 *   if c2 takes the new job 8 while c1 is doing job 7, it would have got job 7 if that lock had
 *   failed.
 */
import type { Hold } from '../../../history/hold.ts';
import type { RunState } from '../../../history/run-state.ts';
import { countBefore } from '../../../history/span-index.ts';
import { grouped } from '../../../model/grouped.ts';
import { processOf } from '../../../model/incarnation.ts';

export const instanceOf = ({ contender }: Hold): string => processOf(contender);

/** Whether the next holder came within half the length of the previous hold. */
export const isPrompt = ({ enterAt, endAt }: Hold, next: Hold): boolean =>
  next.enterAt - endAt < (endAt - enterAt) / 2;

/** Whether another instance promptly took the place that this hold had left. */
export const isFollowedPromptly = (hold: Hold): boolean => {
  let { next } = hold;
  // Holders of a semaphore also enter beside each other.
  while (next && next.enterLine < hold.endLine) ({ next } = next);
  return next !== undefined && instanceOf(next) !== instanceOf(hold) && isPrompt(hold, next);
};

const isHandedOver = (hold: Hold): hold is Hold & { next: Hold } =>
  hold.next !== undefined && instanceOf(hold.next) !== instanceOf(hold);

/** An instance that enters although the holder has written no `exit` has also wanted the key. */
const wasWaitedFor = (hold: Hold): boolean =>
  isHandedOver(hold) && (hold.end !== 'exit' || isPrompt(hold, hold.next));

/**
 * The number of holds that another instance waited for. If no instance has held a key twice, the
 * instances may run on timers that follow each other by chance. Then at least half of the handovers
 * must be prompt for any to count.
 */
export const promptHandoversIn = ({ holds: { all } }: RunState): number => {
  const prompt = all.filter(wasWaitedFor).length;
  const reusesKey = new Set(all.map((hold) => `${instanceOf(hold)} ${hold.key}`)).size < all.length;
  return reusesKey || 2 * prompt >= all.filter(isHandedOver).length ? prompt : 0;
};

/** The first hold of each key. A new key shows contention only if a queue has handed it out. */
export const newJobsIn = ({ holds, subject }: RunState): Hold[] => {
  const repeats = new Set(holds.all.map(({ next }) => next));
  return subject.choosesKeys ? [] : holds.all.filter((hold) => !repeats.has(hold));
};

/** @returns whether another instance began one of these holds during a given hold */
export const beganBeside = (holds: readonly Hold[]): ((hold: Hold) => boolean) => {
  const starts = holds.map((hold) => ({ hold, from: hold.enterLine, to: hold.enterLine }));
  const byInstance = [...grouped(starts, ({ hold }) => instanceOf(hold))];
  return (hold) =>
    byInstance.some(
      ([instance, own]) =>
        instance !== instanceOf(hold) &&
        countBefore(own, hold.endLine) > countBefore(own, hold.enterLine),
    );
};
