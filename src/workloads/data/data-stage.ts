/**
 * Prepares one run of a test of the data, and returns its *stage*: the part of a run that starts
 * the work and plays the trials. A *trial* holds back one request of a call while another instance
 * makes the same call.
 *
 * The first run has no profile of the service's calls yet, so it gets a single trial that learns
 * one. Later runs get the real trials.
 */

import { openTogether } from '../../model/open-together.ts';
import type { TrialRunner } from '../../run/nemesis/trial-runner.ts';
import type { Stage } from '../../run/stage.ts';
import type { WorkloadContext } from '../../run/workload.ts';
import { type Caller, loadCaller, loopCaller } from './callers.ts';
import { Calls } from './calls.ts';
import { COPIES, DataBed } from './data-bed.ts';
import type { DataService } from './data-service.ts';
import { DataTrials } from './data-trials.ts';
import { learnCalls } from './learn-calls.ts';
import { learnLoop } from './learn-loop.ts';

/** The first run has one trial, which learns what a call does, and writes that into the history. */
const learner = (bed: DataBed, caller: Caller | undefined): TrialRunner => ({
  async run(step) {
    const profile = await (caller ? learnCalls(bed, caller, step) : learnLoop(bed, step));
    if (profile) bed.write({ type: 'call-profile', profile });
    return true;
  },
});

/**
 * A caller makes an instance do one call: one run of `--load`, or else one round of the service's
 * own loop.
 * @returns undefined if there is no `--load`, and the loop is not known yet
 */
const openCaller = async (bed: DataBed, { calls }: DataService): Promise<Caller | undefined> => {
  const { load } = bed.options;
  if (load !== undefined) return loadCaller(bed, load);
  return calls?.loop && loopCaller(bed, calls.loop);
};

/**
 * Call this once the contenders, the test's processes that keep the instances running, know which
 * command to start.
 */
export const openDataStage = (
  service: DataService,
  context: WorkloadContext,
): Promise<Stage & AsyncDisposable> =>
  openTogether(async (open, close) => {
    const { source, on, calls: profile } = service;
    const { contenders, work } = context.bed;
    // The bed gives access to the servers' data, the user's invariants and the recorded requests.
    const bed = open(await DataBed.open({ ...context, source, on }));
    const caller = await openCaller(bed, service);
    if (caller) open(caller);
    const calls = caller && profile && new Calls(bed, caller, profile);
    // The service's own calls to the test's HTTP server, `WORK_URL`, are answered at once.
    work.onCall = (call) => call.answer(bed.options.callAnswer ?? '{}');
    return {
      // The nemesis injects the faults. `calls` is undefined in the first run, which has no
      // profile.
      trialsOf: (nemesis) =>
        calls ? new DataTrials(bed, calls, profile, nemesis) : learner(bed, caller),
      async go() {
        // Opening its gate starts an instance. Without a caller, the loop has yet to be learned,
        // and `learnLoop` starts one instance alone for that.
        if (!caller) return;
        await Promise.all(COPIES.map((copy) => contenders.gate(copy, 'acquire', 'open')));
      },
      async [Symbol.asyncDispose]() {
        calls?.[Symbol.dispose]();
        await close();
      },
    };
  });
