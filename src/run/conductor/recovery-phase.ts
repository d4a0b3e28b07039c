/**
 * The last phase of a run, in which the code under test must work again. A run of the situation
 * `recovery` has that of failover-recovery.ts, and any other run that of lock-recovery.ts.
 */

import { millisToNanos } from '../../model/time.ts';
import type { NemesisOptions } from '../nemesis/nemesis.ts';
import type { NemesisLog } from '../nemesis/nemesis-log.ts';
import { Overtime } from '../nemesis/overtime.ts';
import { hasProvedStandstill } from './proved-standstill.ts';
import type { StoryContext } from './story-context.ts';

/**
 * It must be created before the story begins. `observe` and `examineIdle` are apart, because the
 * workload makes its last observations between them.
 */
export interface RecoveryPhase {
  /** The story's steps share it with the recovery, so that a run waits in vain only once. */
  readonly overtime: Overtime;
  /** Called before the workload begins. */
  prepare?(): Promise<void>;
  /** @returns whether the steps are worth playing */
  beforeSteps?(): Promise<boolean>;
  readonly meet?: NemesisOptions['meet'];
  observe(): Promise<void>;
  /** May kill instances to find out why one is still idle. Nothing can be observed afterwards. */
  examineIdle?(): Promise<void>;
  [Symbol.dispose]?(): void;
}

/**
 * Whether the history since the latest step began proves a bug that blocks the lock. A key
 * without an expiry proves one only with `hasWaitedLong`, since until then another contender may
 * still take it over.
 */
export const isStallProved = async (
  { history, observationsWritten }: StoryContext,
  { hasWaitedLong }: { readonly hasWaitedLong: boolean },
): Promise<boolean> => {
  const latestStep = history.schedule.entries.findLast(({ at }) => 'triggered' in at);
  const since = millisToNanos(latestStep?.at['triggered'] ?? 0);
  await observationsWritten();
  return hasProvedStandstill(history.file, since, hasWaitedLong);
};

export const overtimeOf = (context: StoryContext, log: NemesisLog): Overtime =>
  new Overtime({
    begin: context.history.begin,
    isStallProved: () => isStallProved(context, { hasWaitedLong: false }),
    log,
    progress: context.progress,
  });
