/**
 * The workload of an application. It plans each scenario with a story that is written for
 * applications, or else adapts the usual story. For each run it then supplies a stage.
 */

import type { CustomLock } from '../../model/custom-lock.ts';
import { TooLateError } from '../../model/errors.ts';
import type { LockDefinition } from '../../model/lock.ts';
import type { Millis } from '../../model/time.ts';
import type { Stage } from '../../run/stage.ts';
import type { Workload, WorkloadContext, WorkloadRun } from '../../run/workload.ts';
import { keysOfLock } from '../lock/lock-keys.ts';
import { assignmentOf } from '../lock/lock-workload.ts';
import { isReplay, planLockRun } from '../lock/planning/plan-lock-run.ts';
import { Trials } from '../lock/trials/trials.ts';
import { traitsOfApplication } from './application-traits.ts';
import { watchOwnPauses } from './stage/own-pauses.ts';
import { openServiceRun } from './stage/service-run.ts';
import type { ServiceStage } from './stage/service-stage.ts';
import { planOwnStory } from './stories/for-application.ts';
import { forSteering } from './stories/for-steering.ts';
import { ApplicationMoves } from './trials/application-moves.ts';
import { selfDrivenMoves } from './trials/self-driven-moves.ts';

/** At the end of a run, work in progress gets three times its usual length, and this on top. */
const FINISH_MARGIN: Millis = 5_000;

export const applicationWorkload = (lock: LockDefinition, customLock: CustomLock): Workload => ({
  name: lock.name,
  program: customLock,
  lock,
  plan(scenario, overrides, seed) {
    // A replay brings its stored story, which has been fitted to the application already.
    const ownPlan = isReplay(overrides) ? undefined : planOwnStory(scenario, lock, overrides);
    return ownPlan ?? planLockRun(lock, { scenario, overrides, seed, adaptSteps: forSteering });
  },
  keysIn: (plan, names) => keysOfLock(lock, plan, names),
  traitsIn: (plan) => traitsOfApplication(lock, customLock.traits, plan),
  open: (context) => openRun(customLock, context),
});

const openRun = async (customLock: CustomLock, context: WorkloadContext): Promise<WorkloadRun> => {
  const { history, signal } = context;
  const service = await openServiceRun(customLock, context);
  // This process answers and records the calls to the work address. If this process stalls, the
  // times of those calls are wrong, so such pauses go into the history.
  const callsWork = history.watch.run.subject.holdsAreCalls;
  const ownPauses = callsWork
    ? watchOwnPauses(history.clock, (gap) => history.writer.append(gap, gap.to))
    : undefined;
  const takesTurns = customLock.traits.service?.application?.takesTurns === true;
  let hasStoryBegun = false;
  return {
    assignment: assignmentOf(customLock, context),
    async stage(onStarted) {
      try {
        const stage = await service?.stage(onStarted);
        hasStoryBegun = true;
        return withTrials(stage ?? {}, { callsWork, takesTurns });
      } catch (error) {
        // An application that stops working without any fault may never get ready for its story. If
        // `noteStandstill` confirms and records that, the story is left out and the judge reports
        // it.
        if (error instanceof TooLateError && (await service?.noteStandstill?.())) return undefined;
        throw error;
      }
    },
    async afterStory() {
      if (hasStoryBegun) await service?.noteStandstill?.();
    },
    finishWork() {
      const { jobDuration = 0 } = customLock.traits;
      return history.workDone(3 * jobDuration + FINISH_MARGIN, signal);
    },
    async [Symbol.asyncDispose]() {
      service?.[Symbol.dispose]();
      ownPauses?.[Symbol.dispose]();
    },
  };
};

/**
 * If the application calls the work address, a trial can detain a holder. Otherwise the trial just
 * waits for the application to take its lock.
 */
const withTrials = (
  stage: ServiceStage,
  { callsWork, takesTurns }: { readonly callsWork: boolean; readonly takesTurns: boolean },
): Stage => ({
  ...stage,
  trialsOf: (options) =>
    new Trials(options, (trialStage) => {
      const { detainer } = stage;
      const { proxy, watch } = options;
      return detainer && callsWork
        ? new ApplicationMoves({ ...trialStage, detainer, proxy, watch, takesTurns })
        : selfDrivenMoves(trialStage);
    }),
});
