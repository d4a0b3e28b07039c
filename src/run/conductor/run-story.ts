/**
 * Plays a story, which is what a scenario does on one kind of servers, while the contenders compete
 * for the lock. The nemesis goes through the story's steps and injects their faults. Then every
 * fault is healed, even after an error, and the lock must be seen to work again. That last part is
 * called the recovery.
 */

import { MUTEX } from '../../model/contract.ts';
import type { BypassError } from '../../model/errors.ts';
import { plural } from '../../model/phrases.ts';
import { randomFrom } from '../../model/random.ts';
import type { RunProgress } from '../../model/run-progress.ts';
import type { Step, Story } from '../../model/scenario.ts';
import { type Clock, type Millis, type Nanos, nanos } from '../../model/time.ts';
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

const REST_LIMIT: Millis = 1_000;

export interface StoryContext {
  readonly story: Story;
  /** The lock's key. */
  readonly key: string;
  readonly cluster: Cluster;
  readonly contenders: Contenders;
  readonly tap: TapControl;
  readonly history: RunHistory;
  /** The workload's view of the run. Where it has a key or contenders, they replace those above. */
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
  /** Must end the run. */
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
  const { permits } = begin.contract ?? MUTEX;
  const contention = new LiveContention(begin);
  watch.onEvent((event) => contention.observe(event, watch.run.turns));
  // A trial that is stuck for a proved reason makes the wait for a recovery needless.
  const isStuckByBug = async (): Promise<boolean> => {
    const since = history.schedule.entries.find(({ at }) => 'stuck' in at)?.at['triggered'];
    if (since === undefined) return false;
    await context.observationsWritten();
    return hasProvedStandstill(history.file, nanos(since));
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
    await stage.settle?.();
    if (!hasRecovered || !permits) return;
    progress(`waiting for ${permits} holders at once`);
    await fillPermits({
      story,
      contenders: begin.work ? undefined : contenders,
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
  let healed = false;
  try {
    const isComplete = await nemesis.run(start);
    if (isComplete && story.recovery.unhealed) {
      await recover();
      // Attempts after the healing say nothing about the lock during the fault.
      await contenders.stopAttempts(REST_LIMIT);
    }
  } finally {
    progress('healing');
    // False if a healing failed (`failure` then has the error) or could not be proved. The run then
    // proves nothing, and needs no recovery.
    healed = await injectedFaults.heal();
  }
  if (injectedFaults.failure !== undefined) throw injectedFaults.failure;
  if (healed && !story.recovery.unhealed && !(await isStuckByBug())) await recover();
  return start;
};
