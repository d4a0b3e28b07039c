/**
 * Tells, while a run is still going, whether its contenders have really competed for the lock. If
 * nobody has asked while another was inside, the run proves nothing. So the run waits a little
 * longer at its end while contention is missing. The final decision is made later, from the
 * recorded events.
 */

import type { RunState } from '../../history/run-state.ts';
import { promptHandoversIn } from '../../judge/checkers/coverage/handovers.ts';
import { contendedPeriodsIn } from '../../judge/checkers/coverage/period-coverage.ts';

/** Whether an attempt has waited, or was refused, while another asker was inside. */
const hasSeenWaiter = ({ turns }: RunState): boolean => {
  const processes = [...new Set(turns.all.map(({ process }) => process))];
  return turns.held.some(({ key, hold }) =>
    processes
      .flatMap((process) => turns.ofProcess(process, hold.enterAt, hold.insideUntil.at))
      .some(
        (turn) => turn.key === key && turn.asked && (turn.entered?.at ?? turn.to) > hold.enterAt,
      ),
  );
};

/**
 * Whether contention has not been seen yet, and is worth waiting for. That is never so for a job
 * queue, which reports no attempts, nor for an optimistic lock, which has no holder.
 */
export const isContentionMissing = (run: RunState): boolean => {
  const { contract, holds, subject, turns } = run;
  const modes = new Set(holds.all.map(({ shared }) => shared === true));
  if (contract.readWrite && modes.size < 2) return true;
  if (holds.periods) return contendedPeriodsIn(holds.periods, run) === 0;
  if (subject.choosesKeys) return promptHandoversIn(run) === 0;
  return turns.all.some(({ asked }) => asked) && holds.all.length > 0 && !hasSeenWaiter(run);
};
