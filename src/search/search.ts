/**
 * Runs a list of trials, and decides which of their failures are bugs. It retries trials that get
 * no answer, confirms each suspected bug once, applies `--ignore`, and stops at the time limit.
 */

import type { OnInternalError } from '../model/errors.ts';
import type { Millis } from '../model/time.ts';
import type { RunResult } from '../model/verdict.ts';
import type { Batch } from './batch.ts';
import type { PlannedTrial } from './planned-trial.ts';
import { type Admit, runBatches } from './run-batches.ts';
import type { StoryRun } from './story-runner.ts';
import { type TimeEstimates, type TrialProgress, TrialQueue } from './trial-queue.ts';
import { claimUntilFind, type RunFindings } from './until-find.ts';

export interface Suspicion<Trial> {
  /** The name of the bug, such as `data:race`. */
  readonly bug: string;
  /** The same bug in another subject, such as another pair of requests, is another finding. */
  readonly subject?: string;
  /** The trial that caused it. Undefined if the bug showed before the first trial. */
  readonly blamed: Trial | undefined;
}

/** What a finished run says of the trials that it has taken. */
export interface BatchOutcome<Trial, Suspected> {
  /** These have an answer: they passed, or showed a suspected bug. */
  readonly judged: readonly Trial[];
  /** These turned out not to apply, for example because their query never comes. */
  readonly absent: readonly Trial[];
  /**
   * These began and got no answer, so "failed" does not mean a bug. Each has used up one of its
   * tries.
   */
  readonly failed: readonly Trial[];
  /** The run ended before these began, so they keep all their tries. */
  readonly unreached: readonly Trial[];
  /** New trials that the run has discovered. Unlike follow-ups, they go to the end of the queue. */
  readonly discovered?: readonly Trial[] | undefined;
  /** They are confirmed in this order. */
  readonly suspicions: readonly Suspected[];
  /** Why the `failed` trials have no answer, if that is known. */
  readonly whyNoAnswer?: string | undefined;
  /** The program under test could not bear so many runs at once, so fewer should be started. */
  readonly isOverloaded?: boolean;
}

/**
 * What became of a suspicion.
 * - `bug`: it is confirmed, by its own repeat or by an earlier one.
 * - `ignored-bug`: it is confirmed, but the user has chosen to ignore it.
 * - `not-repeated`: it did not show again.
 * - `control-failed`: the control run (see `SearchRules.control`) fails too, so the program under
 *   test is not to blame.
 * - `needless`: another trial of its group (see `SearchRules.groupOf`) has settled the matter.
 * - `undecided`: the time ran out, or the control gave no answer.
 */
export type Decision =
  'bug' | 'ignored-bug' | 'not-repeated' | 'control-failed' | 'needless' | 'undecided';

/** The run of a batch must pass these on to the `StoryRunner`. */
export type BatchHooks = Pick<StoryRun, 'onStep' | 'isWanted'>;

/**
 * What a workload supplies. The search calls `run`, `control` and `confirm` only while it holds a
 * place. So they must not ask for another place, and must make one run at a time.
 *
 * `Run` is what a batch leaves behind. That is the result of a finished run, or else a run whose
 * servers are still up, so that a repeat can use them.
 *
 * For each batch, the search calls `run`, then `outcomeOf`, then `control` and `confirm` for each
 * suspicion that needs them, and last `followUpsOf`.
 */
export interface SearchRules<Trial, Suspected, Run = RunResult> {
  /**
   * Set if a run stays up after its batch, and can play the next one. The remaining trials then
   * wait while it confirms a bug, since starting another run for them would only slow that down.
   */
  readonly keepsRunsUp?: true;
  /** Plays these trials in one run. Resolves to undefined if it was cut short. */
  run(trials: readonly Trial[], hooks: BatchHooks): Promise<Run | undefined>;
  /**
   * The names of the bugs that a run shows while it is still going on. A workload whose `run` stops
   * at a failure by itself needs none.
   */
  bugsSoFar?(findings: RunFindings, trials: readonly Trial[]): readonly string[];
  outcomeOf(result: Run, trials: readonly Trial[]): Promise<BatchOutcome<Trial, Suspected>>;
  /**
   * Repeats a suspicion, and reports the bug to the user if that proves it.
   * @returns whether the bug was reported
   */
  confirm(suspicion: Suspected, firstRun: Run): Promise<boolean>;
  /**
   * Makes a control run, in which a correct and a faulty program would behave alike. If that fails
   * too, the fault alone causes the failure.
   * @returns undefined if that run gave no answer
   */
  control?(suspicion: Suspected, firstRun: Run): Promise<'passes' | 'fails' | undefined>;
  /** Whether the user has accepted what `confirm` has reported. It then counts as ignored. */
  isAccepted?(suspicion: Suspected): boolean;
  /** Whether a bug is only a consequence of some known ones, and needs no report of its own. */
  isExplainedBy?(bug: string, knownBugs: ReadonlySet<string>): boolean;
  /**
   * Trials of one group ask the same question, and share a control that has passed. A bug that is
   * not ignored settles the group, and its remaining trials are dropped. Without this method, every
   * trial is run.
   */
  groupOf?(trial: Trial): string;
  /** The further trials that a batch has shown to be needed. */
  followUpsOf?(result: Run): readonly Trial[];
}

export interface SearchOptions<Trial, Suspected, Run = RunResult> {
  readonly admit: Admit;
  /** Aborts at the time limit, and when the command ends. */
  readonly signal: AbortSignal;
  /**
   * The bugs of `--ignore`. Each is confirmed and reported once, but it explains no other failure
   * and settles no group, since a second bug could hide behind it.
   */
  readonly ignored: readonly string[];
  /** The bugs that were reported before this search, as when a hunt is resumed. */
  readonly reported?: readonly string[] | undefined;
  /** The bugs that other runs of the command have proved. The set may grow during the search. */
  readonly provedElsewhere?: ReadonlySet<string> | undefined;
  /** Is called when a batch needs its run no more, for example to remove the run's folder. */
  readonly discard: (result: Run) => void | Promise<void>;
  readonly onInternalError: OnInternalError;
  /**
   * Is called after each try of a trial that got no answer, with the run's reason if it has one.
   */
  readonly onNoAnswer: (trial: Trial, reason: string | undefined) => void;
  readonly onDecision?: (suspicion: Suspected, decision: Decision) => void;
}

export interface RoundOptions<Trial> extends TimeEstimates<Trial> {
  /** Is called at each step of a run. `waiting` counts the trials that no run has taken yet. */
  readonly onProgress?: (progress: { readonly waiting: number; readonly timeLeft: Millis }) => void;
  /** Gets the trials of a batch that need no further run, once its suspicions are decided. */
  readonly onDone?: (trials: {
    readonly tried: readonly Trial[];
    readonly absent: readonly Trial[];
  }) => void;
}

/** Identifies the finding that a suspicion becomes once it is confirmed. */
export const findingOf = ({ bug, subject }: Suspicion<unknown>): string =>
  subject === undefined ? bug : `${bug} of ${subject}`;

export class Search<
  Trial extends PlannedTrial,
  Suspected extends Suspicion<Trial>,
  Run = RunResult,
> {
  readonly #rules: SearchRules<Trial, Suspected, Run>;
  readonly #options: SearchOptions<Trial, Suspected, Run>;
  /** The findings (see `findingOf`) that are reported, or are being confirmed right now. */
  readonly #knownFindings: Set<string>;
  /** For each finding, the decision on its latest suspicion, for which the next one waits. */
  readonly #latestDecisions = new Map<string, Promise<unknown>>();
  /**
   * Groups whose remaining trials are needless. This set and the next never contain `undefined`.
   * Their type allows it so that a trial without a group can be looked up.
   */
  readonly #settledGroups = new Set<string | undefined>();
  readonly #groupsWithPassedControl = new Set<string | undefined>();
  /** One for each round. */
  readonly #queues: TrialQueue<Trial>[] = [];

  constructor(
    rules: SearchRules<Trial, Suspected, Run>,
    options: SearchOptions<Trial, Suspected, Run>,
  ) {
    this.#rules = rules;
    this.#options = options;
    this.#knownFindings = new Set(options.reported);
  }

  get progress(): TrialProgress<Trial>[] {
    return this.#queues.flatMap((queue) => queue.progress);
  }

  get knowsAnyBug(): boolean {
    return this.#knownFindings.size > 0;
  }

  /**
   * Runs one round of trials, until each has an answer or no tries left, or the signal aborts. What
   * the search has learned about bugs carries over to the next round.
   * @throws the first error that is not internal, once all runs have cleaned up
   */
  async tryAll(trials: readonly Trial[], round: RoundOptions<Trial>): Promise<void> {
    const { admit, signal, onInternalError } = this.#options;
    const queue = new TrialQueue(trials, round);
    this.#queues.push(queue);
    this.#dropNeedless(queue);
    await runBatches(queue, {
      admit,
      signal,
      onInternalError,
      run: (batch, runsAtOnce) => this.#tryBatch(batch, queue, round, runsAtOnce),
    });
  }

  /**
   * Decides on a suspicion. The caller must hold a place of the scheduler, which the repeats use. A
   * second sighting of a bug waits for the first, and gets its own chance if that does not repeat.
   */
  decide(suspicion: Suspected, firstRun: Run): Promise<Decision> {
    const earlierDecision = this.#latestDecisions.get(findingOf(suspicion));
    const decided = Promise.resolve(earlierDecision).then(async () => {
      const decision = await this.#examine(suspicion, firstRun);
      const group = this.#groupOf(suspicion.blamed);
      if (group !== undefined && decision === 'bug') {
        this.#settledGroups.add(group);
      }
      this.#options.onDecision?.(suspicion, decision);
      return decision;
    });
    this.#latestDecisions.set(
      findingOf(suspicion),
      decided.catch(() => {}),
    );
    return decided;
  }

  #dropNeedless(queue: TrialQueue<Trial>): void {
    queue.drop((trial) => this.isNeedless(trial));
  }

  async #tryBatch(
    batch: Batch<Trial>,
    queue: TrialQueue<Trial>,
    round: RoundOptions<Trial>,
    runsAtOnce: () => number,
  ): Promise<'done' | 'overloaded'> {
    const { onProgress, onDone } = round;
    const { signal, discard, onNoAnswer } = this.#options;
    const result = await this.#rules.run(batch.planned, {
      onStep: () => onProgress?.({ waiting: queue.size, timeLeft: queue.timeLeft(runsAtOnce()) }),
      isWanted: this.#stepFilterOf(batch),
    });
    if (!this.#rules.keepsRunsUp) batch.close();
    if (!result) return 'done';
    await using _ = { [Symbol.asyncDispose]: async () => discard(result) };

    const { judged, absent, failed, unreached, discovered, suspicions, whyNoAnswer, isOverloaded } =
      await this.#rules.outcomeOf(result, batch.taken);
    const dropNeedlessTrials = (): void => this.#dropNeedless(queue);
    queue.giveBack(unreached, failed);
    if (discovered) queue.addLast(discovered);
    dropNeedlessTrials();
    if (!signal.aborted) {
      for (const trial of failed) onNoAnswer(trial, whyNoAnswer);
    }

    const undecided = new Set<Trial | undefined>();
    for (const suspicion of suspicions) {
      if ((await this.decide(suspicion, result)) === 'undecided') undecided.add(suspicion.blamed);
      dropNeedlessTrials();
    }
    queue.addFirst(this.#rules.followUpsOf?.(result) ?? []);
    dropNeedlessTrials();
    onDone?.({ tried: judged.filter((trial) => !undecided.has(trial)), absent });
    return isOverloaded ? 'overloaded' : 'done';
  }

  /**
   * Tells a run, before each step, whether to execute it. The run stops taking trials once it shows
   * a new bug, so that the bug is confirmed soon.
   */
  #stepFilterOf(batch: Batch<Trial>): BatchHooks['isWanted'] {
    const { bugsSoFar } = this.#rules;
    if (!bugsSoFar) return async (step) => batch.claim(step);
    return claimUntilFind(batch, (findings) =>
      bugsSoFar(findings, batch.taken).some((bug) => this.#isNew(bug)),
    );
  }

  async #examine(suspicion: Suspected, firstRun: Run): Promise<Decision> {
    const { bug, blamed } = suspicion;
    if (this.isNeedless(blamed)) return 'needless';

    const control = await this.#control(suspicion, firstRun);
    if (control === undefined) return 'undecided';
    if (control === 'fails') return 'control-failed';

    if (this.#isNew(findingOf(suspicion)) && !(await this.#confirm(suspicion, firstRun))) {
      return this.#options.signal.aborted ? 'undecided' : 'not-repeated';
    }
    return this.#isIgnored(bug) || this.#rules.isAccepted?.(suspicion) ? 'ignored-bug' : 'bug';
  }

  /** The bug counts as known meanwhile, so that no other batch is ended for it. */
  async #confirm(suspicion: Suspected, firstRun: Run): Promise<boolean> {
    const finding = findingOf(suspicion);
    let isConfirmed = false;
    this.#knownFindings.add(finding);
    try {
      isConfirmed = await this.#rules.confirm(suspicion, firstRun);
      return isConfirmed;
    } finally {
      if (!isConfirmed) this.#knownFindings.delete(finding);
    }
  }

  async #control(suspicion: Suspected, firstRun: Run): Promise<'passes' | 'fails' | undefined> {
    const group = this.#groupOf(suspicion.blamed);
    if (!this.#rules.control || this.#groupsWithPassedControl.has(group)) return 'passes';
    const outcome = await this.#rules.control(suspicion, firstRun);
    if (outcome === 'passes' && group !== undefined) this.#groupsWithPassedControl.add(group);
    return outcome;
  }

  #isNew(bug: string): boolean {
    const known = [...this.#knownFindings, ...(this.#options.provedElsewhere ?? [])];
    if (known.includes(bug)) return false;
    const explanations = new Set(known.filter((name) => !this.#isIgnored(name)));
    return !this.#rules.isExplainedBy?.(bug, explanations);
  }

  #isIgnored(bug: string): boolean {
    return this.#options.ignored.includes(bug);
  }

  isNeedless(trial: Trial | undefined): boolean {
    return this.#settledGroups.has(this.#groupOf(trial));
  }

  #groupOf(trial: Trial | undefined): string | undefined {
    return trial && this.#rules.groupOf?.(trial);
  }
}
