/** Makes a find of a failed run: repeats it, compares it with our own lock, shrinks its story, and counts how often the smallest one fails. */
import { SOUND_LOCKS } from '../../locks/built-in/catalogue.ts';
import { classOf } from '../../model/failures.ts';
import type { LockDefinition } from '../../model/lock.ts';
import { plural } from '../../model/phrases.ts';
import type { Story } from '../../model/scenario.ts';
import type { Millis } from '../../model/time.ts';
import type { RunResult } from '../../model/verdict.ts';
import { withDeadline } from '../conductor/run-deadline.ts';
import { referenceOf } from '../planning/expected-outcome.ts';
import { causeOf, type HuntCause, type Scope } from './cause.ts';
import { contentionAlone } from './reductions.ts';
import { shrink } from './shrink.ts';
import type { StoryRunner } from './story-runner.ts';
import { onWorkers } from './workers.ts';

export interface InvestigationOptions {
  readonly runner: Pick<StoryRunner, 'subject' | 'canRun' | 'run' | 'discard'>;
  readonly scope: Scope;
  readonly jobs: number;
  /** Aborts when time is over, or the user interrupts. What is known by then is the result. */
  readonly signal: AbortSignal;
  readonly doing: (text: string) => void;
}

export interface Failure {
  readonly story: Story;
  /** A run of this story that shows the cause. */
  readonly result: RunResult;
  readonly cause: HuntCause;
}

export interface Find extends Failure {
  /** The name of its scenario. */
  readonly name: string;
  /** The story failed in `count` of `runs` runs. */
  readonly count: number;
  readonly runs: number;
  readonly isRepeatable: boolean;
  readonly isShrunk: boolean;
  /** Time was over before the investigation was. */
  readonly isCutShort: boolean;
  /** Our own lock, if it was run on this story and did not fail in this way. */
  readonly survivor?: string;
}

export const nameOfFind = ({ breach, name }: HuntCause, seed: string): string =>
  `${breach ? classOf(breach) : name}-${seed.toLowerCase()}`.replace(/[^a-z\d]+/g, '-').replace(/-$/, '');

const REPEATS = 3;
const COUNTED = 10;
export const RELIABLE = 9;
/** A smaller story may wait for an event that no longer comes. Its run is ended when it takes twice as long as the first, and this much more. */
const SLACK: Millis = 5_000;

/** @returns `shared` if our own lock fails in the same way */
export const investigate = async (failure: Failure, options: InvestigationOptions): Promise<Find | 'shared'> => {
  const { runner, jobs, signal, doing } = options;
  const trials = new Trials(failure, options);
  doing(`${failure.cause.name}: running it again`);
  const race = contentionAlone(failure.story);
  const racing = failure.story.steps.length > 0 && runner.canRun(race) && trials.repeat(race, 1, 1);
  // The repeats may need every job.
  if (jobs <= REPEATS) await racing;
  const [mayBeRace, failsEachTime] = await Promise.all([racing, trials.repeat(failure.story, REPEATS, REPEATS)]);
  const isRace = mayBeRace && (await trials.repeat(race, REPEATS - 1, REPEATS - 1));
  const start = isRace ? race : failure.story;
  if (!isRace && !failsEachTime) {
    const find = trials.findOf(start);
    // If no repeat passed, time was over.
    return { ...find, isCutShort: find.count === find.runs };
  }
  if ((await trials.control(start)) === 'fails') return 'shared';
  const smaller = await shrink(start, {
    jobs,
    signal,
    fails: async (story, runs) => runner.canRun(story) && (await trials.repeat(story, runs, runs)),
    onStory: ({ steps, workload }) =>
      doing(`${failure.cause.name}: shrinking ${plural(steps.length, 'step')}, ${plural(workload.contenders, 'contender')}`),
  });
  // Three lucky runs may have made the story too small. Then an earlier one is the find.
  for (const story of [...smaller.toReversed(), start]) {
    const uncounted = { ...trials.findOf(story), isCutShort: true };
    if (signal.aborted) return uncounted;
    doing(`${failure.cause.name}: counting how often it happens with ${plural(story.steps.length, 'step')}`);
    trials.reset(story);
    const isReliable = await trials.repeat(story, COUNTED, story === start ? 0 : RELIABLE);
    if (signal.aborted) return uncounted;
    if (!isReliable) continue;
    const control = await trials.control(story);
    if (control !== 'fails') return { ...trials.findOf(story), isShrunk: true, ...control };
  }
  return 'shared';
};

type Score = Pick<Find, 'result' | 'count' | 'runs'>;

/** Repeats stories, and keeps the score of each. */
class Trials {
  readonly #failure: Failure;
  readonly #options: InvestigationOptions;
  readonly #name: string;
  readonly #scores = new Map<Story, Score>();
  #started = 0;

  constructor(failure: Failure, options: InvestigationOptions) {
    this.#failure = failure;
    this.#options = options;
    this.#name = nameOfFind(failure.cause, failure.result.seed);
    this.#scores.set(failure.story, { result: failure.result, count: 1, runs: 1 });
  }

  findOf(story: Story): Find {
    const score = this.#scoreOf(story);
    return {
      story,
      cause: this.#failure.cause,
      name: this.#name,
      ...score,
      isRepeatable: score.count >= REPEATS,
      isShrunk: false,
      isCutShort: false,
    };
  }

  /** Forgets the earlier runs of a story. It was chosen because they failed, so that they would bias its rate. */
  reset(story: Story): void {
    this.#scores.set(story, { ...this.#scoreOf(story), count: 0, runs: 0 });
  }

  /** Whether the story fails in at least `least` of `runs` runs. It stops as soon as that is out of reach. */
  async repeat(story: Story, runs: number, least: number): Promise<boolean> {
    let [left, failed, passed] = [runs, 0, 0];
    await onWorkers(Math.min(this.#options.jobs, runs), this.#options.signal, async (signal, stop) => {
      if (left === 0) return false;
      left -= 1;
      const result = await this.#run(story, signal);
      if (!result && signal.aborted) return false;
      if (this.#record(story, result)) failed += 1;
      else passed += 1;
      if (runs - passed < least) stop();
      return true;
    });
    return failed >= least;
  }

  /** Runs our own lock on the story. It names no survivor if there is no such lock, or its run proves nothing. */
  async control(story: Story): Promise<'fails' | Pick<Find, 'survivor'>> {
    const { runner, scope, signal } = this.#options;
    const { lock, topology } = runner.subject;
    const referenceName = referenceOf(story, topology, lock).lock;
    const reference = SOUND_LOCKS.find(({ name }) => name === referenceName);
    if (scope === 'any' || !reference || reference === lock || !runner.canRun(story, reference)) return {};
    const result = await this.#run(story, signal, reference);
    if (result && causeOf(result, scope) === this.#failure.cause) return 'fails';
    return result?.asExpected ? { survivor: reference.name } : {};
  }

  async #run(story: Story, signal: AbortSignal, lock?: LockDefinition): Promise<RunResult | undefined> {
    const { phases, seed } = this.#failure.result;
    const usual = phases.reduce((sum, { took }) => sum + took, 0);
    using deadline = story === this.#failure.story || usual === 0 ? undefined : withDeadline(2 * usual + SLACK, signal);
    this.#started += 1;
    const run = { story, name: this.#name, seed: `${seed}-${this.#started}`, signal: deadline?.signal ?? signal };
    return await this.#options.runner.run({ ...run, ...(lock && { lock }) });
  }

  /** @returns whether the run shows the cause */
  #record(story: Story, result: RunResult | undefined): boolean {
    const score = this.#scoreOf(story);
    const fails = result !== undefined && causeOf(result, this.#options.scope) === this.#failure.cause;
    this.#scores.set(story, { result: fails ? result : score.result, count: score.count + Number(fails), runs: score.runs + 1 });
    if (result && !fails) this.#options.runner.discard(result);
    return fails;
  }

  #scoreOf(story: Story): Score {
    return this.#scores.get(story) ?? { result: this.#failure.result, count: 0, runs: 0 };
  }
}
