/**
 * Runs the steps of a scenario (its `story` for these servers) while the contenders compete for the
 * lock. The fault injector, `Nemesis`, goes through the steps and injects their faults. Then every
 * fault is healed, even after an error, and the lock must be seen to work again. That last part is
 * called the recovery.
 */

import { MUTEX } from '../../model/contract.ts';
import type { BypassError } from '../../model/errors.ts';
import { plural } from '../../model/phrases.ts';
import { randomFrom } from '../../model/random.ts';
import type { RunProgress } from '../../model/run-progress.ts';
import type { Step, Story } from '../../model/scenario.ts';
import { type Clock, type Millis, millisToNanos, type Nanos } from '../../model/time.ts';
import type { TapControl } from '../../model/trap.ts';
import { progressOfStep } from '../../report/scenarios/step-in-words.ts';
import type { Cluster } from '../../servers/cluster.ts';
import type { Contenders } from '../../testbed/contenders.ts';
import { BypassDetector } from '../nemesis/bypass-detector.ts';
import { InjectedFaults } from '../nemesis/injected-faults.ts';
import { Nemesis } from '../nemesis/nemesis.ts';
import { NemesisLog } from '../nemesis/nemesis-log.ts';
import type { Stage } from '../stage.ts';
import { fillPermits } from './fill-permits.ts';
import { LiveContention } from './live-contention.ts';
import { hasProvedStandstill } from './proved-standstill.ts';
import { awaitRecovery } from './recovery.ts';
import type { RunHistory } from './run-history.ts';

const STOP_ATTEMPTS_LIMIT: Millis = 1_000;

export interface StoryContext {
  readonly story: Story;
  /** The lock's key. */
  readonly key: string;
  readonly cluster: Cluster;
  readonly contenders: Contenders;
  /** Controls the proxy that records the contenders' requests, and can hold one back. */
  readonly tap: TapControl;
  readonly history: RunHistory;
  /**
   * Overrides and hooks for the kind of program under test, such as a whole application. If it has
   * a key or contenders, they replace those above.
   */
  readonly stage: Stage;
  readonly clock: Clock;
  readonly seed: string;
  readonly signal: AbortSignal;
  /** Reports what the story is waiting for. */
  readonly progress: RunProgress['doing'];
  /** Resolves when all pending observations of the servers have been written to the history. */
  readonly observationsWritten: () => Promise<void>;
  /** Asked before each step. If it says no, that step is skipped. */
  readonly isWanted?: ((step: string) => Promise<boolean>) | undefined;
  /**
   * Called if a contender connects directly to a server, and so escapes a fault. Must end the run.
   */
  readonly onBypass: (error: BypassError) => void;
}

/**
 * Resolves to the time at which the contenders began.
 * @throws the error of a fault that could not be healed
 */
export const runStory = async ({
  history,
  stage,
  seed,
  onBypass,
  ...context
}: StoryContext): Promise<Nanos> => {
  const { story, contenders, clock, signal, progress } = context;
  const { watch } = history;
  // `watch` follows the history file, and is told to read each line that is written.
  const log = new NemesisLog(history.nemesisWriter, clock, () => watch.look());
  const injectedFaults = new InjectedFaults(log);
  const onWait = (step: Step): void => progress(progressOfStep(step), step.name);
  const nemesis = new Nemesis({
    ...context,
    begin: history.begin,
    onWait,
    watch,
    log,
    injectedFaults,
    random: randomFrom(seed, 'nemesis'),
    ...stage,
  });
  const { begin } = history;
  const { permits } = begin.contract ?? MUTEX; // set only for a semaphore
  const contention = new LiveContention(begin);
  watch.onEvent((event) => contention.observe(event, watch.run.turns));
  // A step that is `stuck` has already waited for the lock in vain. If the history since that step
  // began proves a bug that blocks the lock, waiting for a recovery would show nothing new.
  const isStuckByBug = async (): Promise<boolean> => {
    const stuckStep = history.schedule.entries.find(({ at }) => 'stuck' in at);
    const since = stuckStep?.at['triggered'];
    if (since === undefined) return false;
    await context.observationsWritten();
    return hasProvedStandstill(history.file, millisToNanos(since));
  };
  const recover = async (): Promise<void> => {
    progress(`waiting for ${plural(story.recovery.grants, 'more grant')}`);
    const hasRecovered = await awaitRecovery({
      recovery: story.recovery,
      begin: history.begin,
      contenders: stage.contenders ?? contenders,
      contention,
      watch,
      log,
      signal,
    });
    await stage.settle?.(); // waits for work that the faults have delayed
    if (!hasRecovered || !permits) return;
    // A semaphore must also show that it has lost no permit.
    const takesLocksByItself = begin.work; // then we cannot keep its holders waiting
    progress(`waiting for ${permits} holders at once`);
    await fillPermits({
      story,
      contenders: takesLocksByItself ? undefined : contenders,
      watch,
      log,
      signal,
    });
  };
  using _bypassDetector = new BypassDetector({
    cluster: context.cluster,
    connections: () => contenders.connections(),
    injectedFaults,
    log,
    onBypass,
  });
  await nemesis.prepare();
  const start = clock.now();
  contenders.go();
  await stage.go?.();
  const mustRecoverDuringFaults = story.recovery.unhealed;
  let healed = false;
  try {
    const isComplete = await nemesis.run(start);
    if (isComplete && mustRecoverDuringFaults) {
      await recover();
      // Attempts after the healing say nothing about the lock during the fault.
      await contenders.stopAttempts(STOP_ATTEMPTS_LIMIT);
    }
  } finally {
    progress('healing');
    // False if a healing failed (`failure` then has the error) or could not be proved. The run then
    // proves nothing, and needs no recovery.
    healed = await injectedFaults.heal();
  }
  if (injectedFaults.failure !== undefined) throw injectedFaults.failure;
  if (healed && !mustRecoverDuringFaults && !(await isStuckByBug())) await recover();
  return start;
};
