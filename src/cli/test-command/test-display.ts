/**
 * Drives the live display of `test`. Each part of the test registers a function with `follow` that
 * returns its progress. The display reads all parts whenever it is redrawn, so no trial has to
 * report to it.
 */

import { askedBy } from '../../model/asked-by.ts';
import { duration } from '../../model/phrases.ts';
import type { PlannedWork } from '../../model/planned-work.ts';
import { isOnlyFailovers } from '../../model/question.ts';
import { runSubjectOf } from '../../model/run-subject.ts';
import { type Subject, subjectOfHistory, subjectOfRuns } from '../../model/subject.ts';
import type { Millis } from '../../model/time.ts';
import { type Answer, answerOf } from '../../report/answer/answer.ts';
import { CAUSE_NAMES } from '../../report/answer/problem.ts';
import { shortTitleOf } from '../../report/outcome/run-in-words.ts';
import { classOf, verdictWord } from '../../report/outcome/verdict-in-words.ts';
import type { CommandRuns } from '../../report/report.ts';
import type { CountedRun } from '../../report/terminal/batch-progress.ts';
import {
  drawTestProgress,
  type TestView,
  testProgressInWords,
} from '../../report/terminal/draw-test-progress.ts';
import { liveSituationsOf } from '../../report/terminal/live-situations.ts';
import {
  type PartName,
  progressOf,
  type TestPart,
  type TestProgress,
  type TestState,
  type TestWork,
} from '../../report/terminal/test-progress.ts';
import type { RunPlan } from '../../run/planning/plan-run.ts';
import { terminalOptions } from '../output/terminal.ts';
import type { CommandContext } from '../run/run-context.ts';
import type { TestPhases } from './test-phases.ts';
import type { TestRecord } from './test-record.ts';

type PartReader = () => Omit<TestPart, 'name'>;

interface DisplaySettings {
  /** The time of `--for`. */
  readonly limit: Millis;
  /** Aborts at the time limit, and when the user interrupts the command. */
  readonly signal: AbortSignal;
  readonly phases: TestPhases;
}

const NOT_PLANNED: PartReader = () => ({ work: [], isPlanned: false });

const stageOf = (parts: readonly TestPart[]): string => {
  if (parts.every(({ isPlanned }) => !isPlanned)) return 'Watching a first run without faults';
  const unfinishedPart = parts.find(({ work }) => work.some(({ state }) => state !== 'done'));
  if (unfinishedPart)
    return unfinishedPart.name === 'races'
      ? 'Sending requests at the same time'
      : 'Injecting faults';
  return parts.every(({ isPlanned }) => isPlanned) ? 'Finishing' : 'Planning further faults';
};

export class TestDisplay {
  readonly #context: Pick<CommandContext, 'progress'>;
  readonly #record: Pick<TestRecord, 'conclude' | 'failoverCounts' | 'signal'>;
  readonly #settings: DisplaySettings;
  /** In the order in which the parts begin. */
  readonly #readers = new Map<PartName, PartReader>([
    ['races', NOT_PLANNED],
    ['faults', NOT_PLANNED],
    ['scenarios', NOT_PLANNED],
    ['queries', NOT_PLANNED],
  ]);
  #progress: TestProgress | undefined;
  /** The latest answer, and a text that identifies the results from which it was made. */
  #latest: { readonly key: string; readonly answer: Answer } | undefined;
  /**
   * The kind of thing that the scenarios test. The wording of the situations depends on it. Once a
   * run has a result, that is used instead.
   */
  #plannedSubject: Subject = 'application';

  constructor(
    context: Pick<CommandContext, 'progress'>,
    record: Pick<TestRecord, 'conclude' | 'failoverCounts' | 'signal'>,
    settings: DisplaySettings,
  ) {
    this.#context = context;
    this.#record = record;
    this.#settings = settings;
  }

  /** Shows the display until the result is disposed of, which erases it. */
  show(): Disposable {
    const { color, unicode } = terminalOptions(process.stderr);
    return this.#context.progress.showOverall(
      () => testProgressInWords(this.#view([])),
      (room, steps) => drawTestProgress(this.#view(steps), { ...room, color, unicode }),
    );
  }

  follow(name: PartName, read: PartReader): void {
    this.#readers.set(name, read);
  }

  /** These parts do not apply to what is tested. */
  leaveOut(...names: readonly PartName[]): void {
    for (const name of names) this.#readers.delete(name);
  }

  /**
   * Begins a plan of scenarios, which replaces any earlier one.
   * @param signal aborts if the plan is given up, so that its dropped runs count as no progress
   * @returns a function that adds a scenario, and returns the handle through which its run reports
   */
  planScenarios(signal: AbortSignal): (plan: RunPlan, usual: Millis) => CountedRun {
    this.#settings.phases.begin('faults');
    return this.#planRuns('scenarios', () => !this.isGivenUp(signal));
  }

  /** Like `planScenarios`, for the failovers. A test without any never shows this part. */
  planRecovery(): (plan: RunPlan, usual: Millis) => CountedRun {
    if (this.#readers.size === 0) this.#settings.phases.begin('faults');
    return this.#planRuns('recovery', () => true);
  }

  #planRuns(
    part: PartName,
    isPlanned: () => boolean,
  ): (plan: RunPlan, usual: Millis) => CountedRun {
    const { progress } = this.#context;
    const work: (TestWork & { state: PlannedWork['state'] })[] = [];
    let partBegan: Millis | undefined;
    this.follow(part, () => ({ work, isPlanned: isPlanned(), began: partBegan }));
    return (plan, usual) => {
      const { scenario, story, topology, workload } = plan;
      this.#plannedSubject = subjectOfHistory(runSubjectOf(workload.traitsIn(plan)), undefined);
      const asked = askedBy(scenario.stories[topology] ?? story, topology);
      const situations = asked ? [asked.question] : [];
      const scenarioWork: (typeof work)[number] = { usual, situations, state: 'waiting' };
      work.push(scenarioWork);
      let began: Millis | undefined;
      return {
        start: (title) => {
          scenarioWork.state = 'running';
          began ??= this.#elapsed;
          partBegan ??= began;
          return progress.ofRun(title);
        },
        finish: (result) => {
          scenarioWork.state = result ? 'done' : 'dropped';
          if (!result) return;
          const took = duration(this.#elapsed - (began ?? this.#elapsed));
          const cause = classOf(result);
          const label = cause ? CAUSE_NAMES[cause] : verdictWord(result).toLowerCase();
          progress.log(`${shortTitleOf(result)}: ${label} in ${took}`);
        },
      };
    };
  }

  /**
   * Whether the plan with this signal was given up, as after a wrong forecast. A plan that the end
   * of the whole test cuts short does not count as given up.
   */
  isGivenUp(planSignal: AbortSignal): boolean {
    return planSignal.aborted && !this.#settings.signal.aborted;
  }

  get state(): TestState {
    const parts = [...this.#readers].map(([name, read]): TestPart => {
      const { work, ...part } = read();
      return { ...part, name, work: work.filter(({ state }) => state !== 'dropped') };
    });
    return { parts, phase: this.#settings.phases.current, elapsed: this.#elapsed };
  }

  get #elapsed(): Millis {
    return this.#settings.phases.now();
  }

  /**
   * An answer takes far longer to make than the rest of a frame, so it is reused until the
   * results change.
   */
  #answerOf(results: CommandRuns): Answer {
    const key = JSON.stringify([
      results.runs.map(({ folder }) => folder),
      results.skipped.length,
      results.test?.data,
    ]);
    if (this.#latest?.key !== key) this.#latest = { key, answer: answerOf(results) };
    return this.#latest.answer;
  }

  #view(steps: readonly string[]): TestView {
    const { limit, signal } = this.#settings;
    const { state } = this;
    const { parts } = state;
    const isStopping = signal.aborted || this.#record.signal.aborted;
    const progress = progressOf(state, limit, this.#progress);
    // Work that is dropped because the test stops must not look like progress.
    const share = isStopping ? (this.#progress?.share ?? 0) : progress.share;
    this.#progress = { ...progress, share };
    const results = this.#record.conclude(false);
    const subject = results.runs.length > 0 ? subjectOfRuns(results.runs) : this.#plannedSubject;
    return {
      progress: this.#progress,
      stage: isStopping ? 'Stopping, and removing what the test has started' : stageOf(parts),
      isStopping,
      situations: isStopping ? [] : liveSituationsOf(parts, this.#answerOf(results), subject),
      ...(isOnlyFailovers(results.test.only) &&
        this.#record.failoverCounts.total > 0 && { failovers: this.#record.failoverCounts }),
      steps,
    };
  }
}
