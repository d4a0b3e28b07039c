/**
 * What the conductor needs for the data: the stage of its trials, and the invariants after a
 * scenario.
 */

import type { CustomLock } from '../../model/custom-lock.ts';
import { openTogether } from '../../model/open-together.ts';
import { BUSY_DELAY } from '../../model/tolerances.ts';
import type { Stage } from '../../run/stage.ts';
import type { TrialRunner } from '../lock/trials/trials.ts';
import { type Caller, loadCaller, loopCaller } from './callers.ts';
import { Calls } from './calls.ts';
import { COPIES, DataBed, type DataBedOptions } from './data-bed.ts';
import { DataTrials } from './data-trials.ts';
import { failureAmong } from './invariants.ts';
import { learnCalls } from './learn-calls.ts';
import { learnLoop } from './learn-loop.ts';

/**
 * The stage makes every call, so a contender only keeps its copy running. The copy starts when its
 * acquire gate opens.
 */
export const asSupervised = ({ source, on, traits }: CustomLock): CustomLock => ({
  on,
  source: source.kind === 'program' ? { ...source, service: {} } : source,
  traits: {
    ...traits,
    service: { hasOwnWork: true, application: { interval: 0, runsOnce: true } },
  },
});

const learner = (bed: DataBed, caller: Caller | undefined): TrialRunner => ({
  async run(step) {
    const profile = await (caller ? learnCalls(bed, caller, step) : learnLoop(bed, step));
    if (profile) bed.write({ type: 'call-profile', profile });
    return true;
  },
});

export const openDataStage = (options: DataBedOptions): Promise<Stage & AsyncDisposable> =>
  openTogether(async (open, close) => {
    const bed = open(await DataBed.open(options));
    const { load, callAnswer = '{}' } = bed.options;
    const { contenders, work } = options.bed;
    const profile = options.customLock.traits.calls;
    const caller =
      load !== undefined
        ? open(await loadCaller(bed, load))
        : profile?.loop && open(await loopCaller(bed, profile.loop));
    const calls = caller && profile && new Calls(bed, caller, profile);
    work.onCall = (call) => call.answer(callAnswer);
    return {
      key: '',
      contenders,
      watch: options.history.watch,
      trialsOf: (nemesis) =>
        calls ? new DataTrials(bed, calls, profile, nemesis) : learner(bed, caller),
      go: async () =>
        void (await Promise.all(
          (caller ? COPIES : []).map((copy) => contenders.gate(copy, 'acquire', 'open')),
        )),
      async [Symbol.asyncDispose]() {
        calls?.[Symbol.dispose]();
        await close();
      },
    };
  });

/**
 * Call it when all faults are healed. An invariant that is false during the work counts only if it
 * is false while no copy works.
 */
export const verifyRun = async (options: DataBedOptions): Promise<void> => {
  await using bed = await DataBed.open(options);
  const {
    invariants,
    testbed: { contenders },
  } = bed;
  const isDriven = bed.options.load !== undefined;
  if (isDriven) {
    await Promise.all(
      bed.run.begin.contenders.map((copy) => contenders.gate(copy, 'acquire', 'closed')),
    );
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
    isDriven ||
    options.customLock.traits.calls?.isSteady ||
    (await bed.until(isAtRest, invariants.settle));
  if (isCertain) invariants.record('end', 'run', answers);
};
