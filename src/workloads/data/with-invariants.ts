/**
 * Checks the user's invariants at the end of the runs of another workload. For example, after the
 * scenario `failover` has tested a service's lock, this checks that the stock is not negative.
 */

import type { CallProfile } from '../../model/data.ts';
import { hasTrials } from '../../model/scenario.ts';
import { BUSY_DELAY } from '../../model/tolerances.ts';
import type { Workload, WorkloadContext, WorkloadProgram } from '../../run/workload.ts';
import { DataBed } from './data-bed.ts';
import { failureAmong } from './invariants.ts';

/** Runs with trials are left alone, since the data has trials of its own for single requests. */
export const withInvariants = <Inner extends Workload>(
  workload: Inner,
  { source }: WorkloadProgram,
  calls: CallProfile,
): Inner => {
  const additions: Pick<Workload, 'traitsIn' | 'open'> = {
    traitsIn: (plan) => ({
      ...workload.traitsIn(plan),
      ...(!hasTrials(plan.story) && { data: source.data ? { isApart: true } : {} }),
    }),
    async open(context) {
      const run = await workload.open(context);
      if (hasTrials(context.plan.story)) return run;
      return {
        ...run,
        async afterStory() {
          await run.afterStory?.();
          await checkInvariants(source, calls, context);
        },
      };
    },
  };
  return { ...workload, ...additions };
};

/** An invariant may be false in the middle of the work. So a failure counts only at rest. */
const checkInvariants = async (
  source: WorkloadProgram['source'],
  calls: CallProfile,
  context: WorkloadContext,
): Promise<void> => {
  await using bed = await DataBed.open({ ...context, source, on: context.plan.topology });
  const { invariants } = bed;
  const hasLoad = bed.options.load !== undefined;
  if (hasLoad) {
    const { contenders } = bed.testbed;
    const instances = bed.run.begin.contenders;
    await Promise.all(instances.map((instance) => contenders.gate(instance, 'acquire', 'closed')));
  }
  let answers = await invariants.settled();
  const isAtRest = async (): Promise<boolean> => {
    const from = bed.now;
    answers = await invariants.ask();
    return (
      !failureAmong(answers) ||
      bed.run.turns.all.every(
        ({ exited, died }) => ((exited ?? died)?.at ?? from) < from - BUSY_DELAY / 4,
      )
    );
  };
  const isCertain =
    !failureAmong(answers) ||
    hasLoad ||
    calls.isSteady ||
    (await bed.until(isAtRest, invariants.settle));
  if (isCertain) invariants.record('end', 'run', answers);
};
