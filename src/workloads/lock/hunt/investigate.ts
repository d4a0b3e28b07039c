/**
 * Turns a failed run into a find. It takes four steps:
 *
 * 1. Run the story again. Also try it without any fault.
 * 2. Run the built-in lock of the same kind as a control. That must not fail.
 * 3. Shrink the story, for as long as it still fails for the same cause.
 * 4. Count how often the smallest story fails.
 */

import { SOUND_LOCKS } from '../../../locks/built-in/catalogue.ts';
import { breachClassOf } from '../../../model/failures.ts';
import { plural } from '../../../model/phrases.ts';
import type { Story } from '../../../model/scenario.ts';
import type { Millis } from '../../../model/time.ts';
import type { RunResult } from '../../../model/verdict.ts';
import { withDeadline } from '../../../run/conductor/run-deadline.ts';
import type { Workload } from '../../../run/workload.ts';
import { Repeats, type Score } from '../../../search/repeats.ts';
import type { StoryRunner } from '../../../search/story-runner.ts';
import { lockWorkload } from '../lock-workload.ts';
import { referenceOf } from '../planning/expected-outcome.ts';
import { type HuntCause, huntCauseOf, type Scope } from './cause.ts';
import { contentionAlone } from './reductions.ts';
import { shrink } from './shrink.ts';

export interface InvestigationOptions {
  readonly runner: Pick<StoryRunner, 'subject' | 'canRun' | 'run' | 'discard'>;
  readonly scope: Scope;
  /** How many runs may go on at once. */
  readonly jobs: number;
  /** Aborts when time is over, or the user interrupts. What is known by then is the result. */
  readonly signal: AbortSignal;
  /** Shows a line of progress. */
  readonly doing: (text: string) => void;
}

export interface Failure {
  readonly story: Story;
  /** A run of this story that shows the cause. */
  readonly result: RunResult;
  readonly cause: HuntCause;
}

/** As a `Score`, it says that the story has failed in `count` of `runs` runs. */
export interface Find extends Failure, Score {
  /** The name of its scenario. */
  readonly name: string;
  /** It has failed often enough to rule out chance. */
  readonly isRepeatable: boolean;
  /** Its story has been reduced to the steps that it needs. */
  readonly isShrunk: boolean;
  /** The time ran out before the investigation was finished. */
  readonly isCutShort: boolean;
  /** The step that caused it, if the story has several that may have. */
  readonly blamed?: string | undefined;
  /** The built-in lock, if it was run on this story and did not fail in this way. */
  readonly survivor?: string;
}

/** For example `foreign-delete-k3x9`: the broken rule if one was proved, or else the symptom. */
export const nameOfFind = ({ breach, name }: HuntCause, seed: string): string =>
  `${breach ? breachClassOf(breach) : name}-${seed.toLowerCase()}`
    .replace(/[^a-z\d]+/g, '-')
    .replace(/-$/, '');

/** A story must fail this many times in a row before it is shrunk. */
const REPEATS = 3;
/**
 * The smallest story is run this many times, and is reliable if it fails in at least `RELIABLE` of
 * those runs.
 */
const COUNTED_RUNS = 10;
export const RELIABLE = 9;
/**
 * A smaller story may wait for an event that no longer comes. Its run is ended when it takes twice
 * as long as the first, and this much more.
 */
const SLACK: Millis = 5_000;

/** @returns `shared` if the built-in lock fails in the same way */
export const investigate = async (
  failure: Failure,
  options: InvestigationOptions,
): Promise<Find | 'shared'> => {
  const { runner, scope, jobs, signal, doing } = options;
  const { cause } = failure;
  const name = nameOfFind(cause, failure.result.seed);
  const run = runsFor(failure, name, runner);
  const shows = (result: RunResult): boolean => huntCauseOf(result, scope) === cause;
  const repeats = new Repeats(failure.result, [failure.story], { ...options, run, shows });
  const findOf = (story: Story): Find => {
    const score = repeats.scoreOf(story);
    return {
      ...score,
      cause,
      name,
      isRepeatable: score.count >= REPEATS,
      isShrunk: false,
      isCutShort: false,
    };
  };
  /**
   * Runs the built-in lock on the story. It names no survivor if there is no such lock, or its run
   * proves nothing.
   */
  const controlOf = async (story: Story): Promise<'fails' | Pick<Find, 'survivor'>> => {
    const reference = scope === 'own' ? referenceFor(story, runner) : undefined;
    const result = reference && (await run(story, signal, reference));
    if (result && shows(result)) return 'fails';
    return reference && result?.asExpected ? { survivor: reference.name } : {};
  };
  doing(`${cause.name}: running it again`);
  const startingStory = await repeatableStoryOf(failure.story, repeats, options);
  if (!startingStory) {
    const find = findOf(failure.story);
    // If every run so far has failed, the story was rejected only because the time ran out.
    return { ...find, isCutShort: find.count === find.runs };
  }
  if ((await controlOf(startingStory)) === 'fails') return 'shared';
  const smallerStories = await shrink(startingStory, {
    jobs,
    signal,
    fails: async (story, runs) => runner.canRun(story) && (await repeats.fails(story, runs)),
    onStory: ({ steps, workload }) =>
      doing(
        `${cause.name}: shrinking ${plural(steps.length, 'step')}, ${plural(workload.contenders, 'instance')}`,
      ),
  });
  // A story that failed three times while shrinking may have done so by luck. So we go from the
  // smallest story back to the start, and take the first that fails reliably.
  for (const story of [...smallerStories.toReversed(), startingStory]) {
    const findIfCutShort = { ...findOf(story), isCutShort: true };
    if (signal.aborted) return findIfCutShort;
    doing(
      `${cause.name}: counting how often it happens with ${plural(story.steps.length, 'step')}`,
    );
    repeats.reset(story);
    // The starting story is the last resort, and is accepted at any rate of failure.
    const minFailures = story === startingStory ? 0 : RELIABLE;
    const isAccepted = await repeats.fails(story, COUNTED_RUNS, minFailures);
    if (signal.aborted) return findIfCutShort;
    if (!isAccepted) continue;
    const control = await controlOf(story);
    if (control !== 'fails') return { ...findOf(story), isShrunk: true, ...control };
  }
  return 'shared';
};

/**
 * The story from which shrinking starts: contention without any fault if that fails each time, or
 * else the original story if that does. Undefined if neither does.
 */
const repeatableStoryOf = async (
  story: Story,
  repeats: Repeats,
  { runner, jobs }: InvestigationOptions,
): Promise<Story | undefined> => {
  const faultlessStory = contentionAlone(story);
  // A single run screens the story without faults. It gets its other runs only if that one fails.
  const screening =
    story.steps.length > 0 && runner.canRun(faultlessStory) && repeats.fails(faultlessStory, 1);
  // The screening runs beside the repeats only if `--jobs` allows one more run.
  if (jobs <= REPEATS) await screening;
  const [hasFailedWithoutFaults, failsEachTime] = await Promise.all([
    screening,
    repeats.fails(story, REPEATS),
  ]);
  if (hasFailedWithoutFaults && (await repeats.fails(faultlessStory, REPEATS - 1)))
    return faultlessStory;
  return failsEachTime ? story : undefined;
};

/**
 * The built-in lock of the same kind, if it is not itself the lock under test, and can run the
 * story.
 */
const referenceFor = (
  story: Story,
  runner: InvestigationOptions['runner'],
): Workload | undefined => {
  const {
    workload: { lock },
    topology,
  } = runner.subject;
  if (!lock) return undefined;
  const { lock: name } = referenceOf(story, topology, lock);
  return SOUND_LOCKS.filter((builtIn) => builtIn.name === name && builtIn !== lock)
    .map(lockWorkload)
    .find((reference) => runner.canRun(story, reference));
};

/**
 * Returns the function that runs stories for a failure, each with a seed of its own. A changed
 * story also gets a deadline, if the duration of the first run is known.
 */
const runsFor = (failure: Failure, name: string, runner: InvestigationOptions['runner']) => {
  const { phases, seed } = failure.result;
  const firstRunTime = phases.reduce((sum, { took }) => sum + took, 0);
  let started = 0;
  return async (
    story: Story,
    signal: AbortSignal,
    workload?: Workload,
  ): Promise<RunResult | undefined> => {
    using deadline =
      story === failure.story || firstRunTime === 0
        ? undefined
        : withDeadline(2 * firstRunTime + SLACK, signal);
    started += 1;
    return await runner.run({
      story,
      name,
      seed: `${seed}-${started}`,
      signal: deadline?.signal ?? signal,
      ...(workload && { workload }),
    });
  };
};
