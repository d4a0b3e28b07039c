/**
 * Runs the stories of a hunt, and removes the folders of all runs that are not kept as evidence.
 */
import { rmSync } from 'node:fs';
import { InternalError, UsageError } from '../model/errors.ts';
import type { LockDefinition } from '../model/lock.ts';
import { SILENT } from '../model/run-progress.ts';
import type { Story } from '../model/scenario.ts';
import type { TopologyKind } from '../model/topology.ts';
import type { RunResult } from '../model/verdict.ts';
import { type ExecuteOptions, execute } from '../run/conductor/execute.ts';
import { mistakesIn } from '../run/planning/scenario-file/check-scenario.ts';
import { planRun, type RunPlan } from '../workloads/plan-run.ts';

/** The lock under test, and its servers. */
export interface Subject {
  readonly lock: LockDefinition;
  readonly topology: TopologyKind;
}

/**
 * The plan that `run` would make from a file with this story.
 * @throws UsageError if the story does not fit
 */
export const planStory = (
  story: Story,
  { lock, topology }: Subject,
  seed: string,
  name = 'hunt',
): RunPlan =>
  planRun(
    { name, sentence: '', story: '', sources: [], locks: [], stories: { [topology]: story } },
    lock,
    { lockOptions: {} },
    seed,
  );

/** The user's options have been checked by now, so a story that does not fit is our own mistake. */
const planOwnStory: typeof planStory = (...args) => {
  try {
    return planStory(...args);
  } catch (cause) {
    throw new InternalError(cause);
  }
};

export interface StoryRun extends Pick<ExecuteOptions, 'isWanted'> {
  readonly story: Story;
  readonly seed: string;
  /** The name of the scenario. */
  readonly name?: string;
  /** Default: the lock under test. */
  readonly lock?: LockDefinition;
  /** Default: the servers of the subject. */
  readonly topology?: TopologyKind;
  readonly signal: AbortSignal;
  /** Called with the name of each step, when its turn has come. */
  readonly onStep?: (step: string) => void;
  /** The result is wanted even if the signal cuts the run short. */
  readonly mayBePartial?: true;
  /** Other runs, or the answer, wait for this one. */
  readonly isUrgent?: true;
}

export class StoryRunner implements Disposable {
  readonly subject: Subject;
  readonly #options: Omit<ExecuteOptions, 'signal'>;
  readonly #folders = new Set<string>();

  constructor(subject: Subject, options: Omit<ExecuteOptions, 'signal'>) {
    this.subject = subject;
    this.#options = options;
  }

  /** Whether a file with this story would be accepted. */
  canRun(story: Story, lock = this.subject.lock): boolean {
    try {
      planStory(story, { ...this.subject, lock }, '');
    } catch (error) {
      if (error instanceof UsageError) return false;
      throw error;
    }
    return mistakesIn({ name: 'hunt', stories: { [this.subject.topology]: story } }).length === 0;
  }

  /** @returns undefined if the signal has cut the run short */
  async run({
    story,
    seed,
    name,
    lock = this.subject.lock,
    topology = this.subject.topology,
    signal,
    onStep,
    mayBePartial,
    isUrgent,
    isWanted,
  }: StoryRun): Promise<RunResult | undefined> {
    using slot = await this.#options.pool?.testbedStarts.take(isUrgent);
    if (signal.aborted) return undefined;
    const result = await execute(planOwnStory(story, { lock, topology }, seed, name), {
      ...this.#options,
      isWanted,
      ...(slot && { slot }),
      progress: { ...SILENT, doing: (_, step) => void (step !== undefined && onStep?.(step)) },
      seed,
      signal,
    });
    this.#folders.add(result.folder);
    if (!signal.aborted || mayBePartial || result.failure === undefined) return result;
    this.discard(result);
    return undefined;
  }

  keep({ folder }: RunResult): void {
    this.#folders.delete(folder);
  }

  /** Folders that were kept, or that another command made, stay. */
  discard({ folder }: Pick<RunResult, 'folder'>): void {
    if (this.#folders.delete(folder)) rmSync(folder, { recursive: true, force: true });
  }

  [Symbol.dispose](): void {
    for (const folder of this.#folders) this.discard({ folder });
  }
}
