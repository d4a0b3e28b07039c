/**
 * Runs the stories that a search makes up as it goes. Every run leaves a folder with its history. A
 * search makes hundreds of runs, so the runner removes those folders unless they are kept as the
 * evidence of a bug.
 */

import { InternalError, UsageError } from '../model/errors.ts';
import { SILENT } from '../model/run-progress.ts';
import type { Scenario, Story } from '../model/scenario.ts';
import type { TopologyKind } from '../model/topology.ts';
import type { RunResult } from '../model/verdict.ts';
import { type ExecuteOptions, execute } from '../run/conductor/execute.ts';
import type { RunPlan } from '../run/planning/plan-run.ts';
import { planRun } from '../run/planning/plan-run.ts';
import { mistakesIn } from '../run/planning/scenario-file/check-scenario.ts';
import type { Workload } from '../run/workload.ts';
import { removeRun } from '../testbed/privacy/private-folders.ts';

/** What is under test, and the servers on which its stories usually run. */
export interface Subject {
  readonly workload: Workload;
  readonly topology: TopologyKind;
}

const scenarioOf = (story: Story, topology: TopologyKind, name = 'hunt'): Scenario => ({
  name,
  sentence: '',
  story: '',
  sources: [],
  locks: [],
  stories: { [topology]: story },
});

/**
 * The plan that `redlock-chaos run` would make from a scenario file with this story.
 * @throws UsageError if the story does not fit the workload
 */
export const planStory = (
  story: Story,
  { workload, topology }: Subject,
  seed: string,
  name?: string,
): RunPlan => planRun(scenarioOf(story, topology, name), workload, { lockOptions: {} }, seed);

/** The user's options have been checked by now, so a story that does not fit is our own mistake. */
const planOwnStory = (run: StoryRun, subject: Subject): RunPlan => {
  const { story, seed, name, workload = subject.workload, topology = subject.topology } = run;
  // A run may ask for other servers than the workload's usual ones, which must then be allowed.
  const overrides = { lockOptions: {}, extraTopology: run.topology };
  try {
    return planRun(scenarioOf(story, topology, name), workload, overrides, seed);
  } catch (cause) {
    throw new InternalError(cause);
  }
};

export interface StoryRun extends Pick<ExecuteOptions, 'isWanted' | 'onBegin' | 'knownBugs'> {
  readonly story: Story;
  readonly seed: string;
  /** The name of the scenario. */
  readonly name?: string;
  /** Default: the workload of the subject. */
  readonly workload?: Workload;
  /** Default: the servers of the subject. */
  readonly topology?: TopologyKind;
  readonly signal: AbortSignal;
  /** Called with the name of each step, when its turn has come. */
  readonly onStep?: (step: string) => void;
  /** Gets what the run is doing, in words. */
  readonly onDoing?: ((text: string) => void) | undefined;
  /** Gets a line that the user should read at once. */
  readonly say?: ((line: string) => void) | undefined;
  /** The result is wanted even if the signal cuts the run short. */
  readonly mayBePartial?: true;
  /** Other runs, or the command's answer, wait for this run, so it starts before them. */
  readonly isUrgent?: true;
}

export class StoryRunner implements Disposable {
  readonly subject: Subject;
  readonly #options: Omit<ExecuteOptions, 'signal'>;
  /** The folders of this runner's runs that are still to be removed. */
  readonly #folders = new Set<string>();

  constructor(subject: Subject, options: Omit<ExecuteOptions, 'signal'>) {
    this.subject = subject;
    this.#options = options;
  }

  /** Whether a scenario file with this story would be accepted. */
  canRun(story: Story, workload: Workload = this.subject.workload): boolean {
    try {
      planStory(story, { ...this.subject, workload }, '');
    } catch (error) {
      if (error instanceof UsageError) return false;
      throw error;
    }
    return mistakesIn({ name: 'hunt', stories: { [this.subject.topology]: story } }).length === 0;
  }

  /** @returns undefined if the signal has cut the run short, unless it `mayBePartial` */
  async run(run: StoryRun): Promise<RunResult | undefined> {
    const { seed, signal, onStep, onDoing, mayBePartial, isUrgent, isWanted, onBegin } = run;
    // Only a few runs may start their servers at once. `execute` frees the slot after the start.
    using slot = await this.#options.pool?.testbedStarts.take(isUrgent);
    if (signal.aborted) return undefined;
    const result = await execute(planOwnStory(run, this.subject), {
      ...this.#options,
      isWanted,
      onBegin,
      ...(run.knownBugs && { knownBugs: run.knownBugs }),
      ...(slot && { slot }),
      progress: {
        ...SILENT,
        say: run.say ?? SILENT.say,
        doing(text, step) {
          onDoing?.(text);
          if (step !== undefined) onStep?.(step);
        },
      },
      seed,
      signal,
    });
    this.#folders.add(result.folder);
    // A run that finished before the abort reached it has no `failure`, and is complete.
    const wasCutShort = signal.aborted && result.failure !== undefined;
    if (!wasCutShort || mayBePartial) return result;
    this.discard(result);
    return undefined;
  }

  /** Lets the folder of this run outlive the runner. */
  keep({ folder }: RunResult): void {
    this.#folders.delete(folder);
  }

  /** Removes the folder of a run, unless it was kept or another command made it. */
  discard({ folder }: Pick<RunResult, 'folder'>): void {
    if (this.#folders.delete(folder)) removeRun(folder);
  }

  [Symbol.dispose](): void {
    for (const folder of this.#folders) this.discard({ folder });
  }
}
