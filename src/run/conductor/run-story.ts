/**
 * Lets the nemesis play a story while the contenders compete for the lock. Then every fault is
 * healed, even after an error, and the recovery follows.
 */

import { randomFrom } from '../../model/random.ts';
import type { Step } from '../../model/scenario.ts';
import type { Millis, Nanos } from '../../model/time.ts';
import { progressOfStep } from '../../report/scenarios/step-in-words.ts';
import { BypassDetector } from '../nemesis/bypass-detector.ts';
import { InjectedFaults } from '../nemesis/injected-faults.ts';
import { Nemesis } from '../nemesis/nemesis.ts';
import { NemesisLog } from '../nemesis/nemesis-log.ts';
import { FailoverRecovery } from './failover-recovery.ts';
import { LockRecovery } from './lock-recovery.ts';
import type { RecoveryPhase } from './recovery-phase.ts';
import type { StoryContext } from './story-context.ts';

const STOP_ATTEMPTS_LIMIT: Millis = 1_000;

/**
 * Resolves to the time at which the contenders began.
 * @throws the error of a fault that could not be healed
 */
export const runStory = async (ofRun: StoryContext): Promise<Nanos> => {
  const context = { ...ofRun, cluster: ofRun.cluster.server(ofRun.story.recovery.server) };
  const { story, stage, history, contenders, clock, seed, progress, afterStory } = context;
  const { begin, watch } = history;
  const log = new NemesisLog(history.nemesisWriter, clock, () => watch.look());
  const injectedFaults = new InjectedFaults(log);
  const recovery: RecoveryPhase = story.recovery.failover
    ? new FailoverRecovery(context, log, injectedFaults)
    : new LockRecovery(context, log, injectedFaults);
  using _recovery = { [Symbol.dispose]: () => recovery[Symbol.dispose]?.() };
  const nemesis = new Nemesis({
    ...context,
    begin,
    overtime: recovery.overtime,
    meet: recovery.meet,
    onWait: (step: Step) => progress(progressOfStep(step), step.name),
    watch,
    log,
    injectedFaults,
    random: randomFrom(seed, 'nemesis'),
    ...stage,
  });
  using _bypassDetector = new BypassDetector({
    cluster: context.cluster,
    connections: () => contenders.connections(),
    injectedFaults,
    log,
    onBypass: context.onBypass,
  });
  await recovery.prepare?.();
  await nemesis.prepare();
  const start = clock.now();
  contenders.go();
  await stage.go?.();
  const mustRecoverDuringFaults = story.recovery.unhealed;
  let healed = false;
  try {
    const isWorthPlaying = (await recovery.beforeSteps?.()) ?? true;
    const isComplete = isWorthPlaying && (await nemesis.run(start));
    if (isComplete && mustRecoverDuringFaults) {
      await recovery.observe();
      // The experiment kills instances. No kill may come before the user's invariants are checked,
      // which happens only after the healing.
      if (watch.run.subject.checkedData === 'none') await recovery.examineIdle?.();
      // Attempts after the healing say nothing about the lock during the fault.
      if (!context.lap?.goesOn()) await contenders.stopAttempts(STOP_ATTEMPTS_LIMIT);
    }
  } finally {
    progress('healing');
    // False if a healing failed (`failure` then has the error) or could not be proved. The run then
    // proves nothing, and needs no recovery.
    healed = await injectedFaults.heal();
  }
  if (injectedFaults.failure !== undefined) throw injectedFaults.failure;
  const recoversNow = healed && !mustRecoverDuringFaults;
  if (recoversNow) await recovery.observe();
  await afterStory();
  if (recoversNow) await recovery.examineIdle?.();
  return start;
};
