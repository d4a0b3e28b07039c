/**
 * Adds a check of the user's invariants to the end of each run of another workload. For example,
 * after the scenario `failover` has tested the lock, this checks that the stock is not negative.
 */

import { isDataApart } from '../../../../model/data.ts';
import { hasTrials } from '../../../../model/scenario.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { Nanos } from '../../../../model/time.ts';
import { BUSY_DELAY } from '../../../../model/tolerances.ts';
import type { Workload, WorkloadContext, WorkloadProgram } from '../../../../run/workload.ts';
import { DataBed } from '../../service/calls/data-bed.ts';
import { failureAmong, type InvariantAnswer } from '../../service/calls/invariants.ts';

/** A run with trials gets no check, because the test of the data has trials of its own. */
export const withInvariants = (
  workload: Workload,
  { source }: WorkloadProgram,
  profile: CallProfile,
): Workload => ({
  ...workload,
  traitsIn: (plan) => ({
    ...workload.traitsIn(plan),
    ...(!hasTrials(plan.story) && {
      data: isDataApart(source.data, plan.topology) ? { isApart: true } : {},
    }),
  }),
  async open(context) {
    const run = await workload.open(context);
    if (hasTrials(context.plan.story)) return run;
    return {
      ...run,
      async afterStory() {
        await run.afterStory?.();
        await checkInvariants(source, profile, context);
      },
    };
  },
});

/**
 * The instances that were working or waiting for the lock at that time, shortly before, or since.
 */
const instancesAtWork = ({ run }: DataBed, at: Nanos): string[] => {
  const shortlyBefore = at - BUSY_DELAY / 4;
  // A turn that is still open counts too.
  const unfinished = run.turns.all.filter(
    ({ exited, died }) => ((exited ?? died)?.at ?? at) >= shortlyBefore,
  );
  return [...new Set(unfinished.map((turn) => turn.process))].sort();
};

/**
 * Repeats the check until it passes, or fails while all instances are at rest. If neither happens
 * within `--settle`, the last answers name the instances that were at work.
 */
const askAtRest = async (bed: DataBed): Promise<InvariantAnswer[]> => {
  let answers: InvariantAnswer[] = [];
  let atWork: string[] = [];
  const isConclusive = async (): Promise<boolean> => {
    const askedAt = bed.now;
    answers = await bed.invariants.ask();
    atWork = instancesAtWork(bed, askedAt);
    return !failureAmong(answers) || atWork.length === 0;
  };
  if (await bed.until(isConclusive, bed.invariants.settle)) return answers;
  return answers.map((answer) => ({ ...answer, atWork }));
};

/**
 * An invariant may be false in the middle of the work. With `--load`, the test stops that work
 * first. Without `--load`, the application works by itself and cannot be stopped, so the test waits
 * for a pause in it.
 */
const checkInvariants = async (
  source: WorkloadProgram['source'],
  profile: CallProfile,
  context: WorkloadContext,
): Promise<void> => {
  await using bed = await DataBed.open({ ...context, source, on: context.plan.topology });
  const { invariants } = bed;
  const hasLoad = !bed.isSelfDriven;
  if (hasLoad) {
    const { contenders } = bed.testbed;
    const instances = bed.run.begin.contenders;
    // While its gate is closed, an instance gets no further load.
    await Promise.all(instances.map((instance) => contenders.gate(instance, 'acquire', 'closed')));
  }
  const answers = await invariants.settled();
  // `isSteady`: in the first run, the invariants held even while the application was working.
  const mayBeMidWork = failureAmong(answers) && !hasLoad && !profile.isSteady;
  invariants.record('end', 'run', mayBeMidWork ? await askAtRest(bed) : answers);
};
