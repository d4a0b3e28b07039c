/**
 * Collects the results of `test` as they come in, and announces each bug when it first shows. Every
 * run of a scenario is recorded, while the sweep and the test of the data pass on only their finds.
 * At the end, `conclude` hands everything to the report.
 */

import { relative } from 'node:path';
import { isUnfit } from '../../judge/verdict/exit-code.ts';
import { mistakesOf } from '../../judge/verdict/mistakes.ts';
import { askedByTrial } from '../../model/asked-by.ts';
import { InterruptedError } from '../../model/errors.ts';
import type { FailoverName } from '../../model/failovers.ts';
import { checkOf } from '../../model/failures.ts';
import { duration } from '../../model/phrases.ts';
import { type Baseline, DEFAULT_BASELINE } from '../../model/problem.ts';
import { isOnlyFailovers, type QuestionId } from '../../model/question.ts';
import { RECOVERY_PREFIX } from '../../model/recovery.ts';
import { whyLeftOut } from '../../model/situation-names.ts';
import type { DataFacts } from '../../model/stored/data-facts.ts';
import type { Occurrence } from '../../model/stored/occurrence.ts';
import type {
  RecoveryFacts,
  StreamedRoutes,
  TroubleInChain,
  UnconfirmedFailover,
  UntriedFailover,
} from '../../model/stored/recovery-facts.ts';
import type { TestFacts, TimeNeeded, TimeSpent } from '../../model/stored/test-facts.ts';
import { ALL_SCENARIOS, DATA_PREFIX, SWEEP_PREFIX } from '../../model/test-facts.ts';
import { type Millis, nanosToMillis } from '../../model/time.ts';
import type { RunResult } from '../../model/verdict.ts';
import { bugsWithoutFault } from '../../report/answer/blame.ts';
import { isOnlyOverlap } from '../../report/answer/data-trials.ts';
import { failoverCountOf } from '../../report/answer/failovers.ts';
import { classOf } from '../../report/outcome/verdict-in-words.ts';
import type { CommandRuns } from '../../report/report.ts';
import { writeResult } from '../../run/conductor/execute.ts';
import { FIRST_ACQUIRE } from '../../testbed/drivers/connect.ts';
import type { Find } from '../../workloads/lock/hunt/investigate.ts';
import type { HuntTally } from '../../workloads/lock/hunt/tally.ts';
import type { CommandContext } from '../run/run-context.ts';
import type { RunFlags } from '../run-flags.ts';
import { type Cell, occasionalAmong } from '../selection/selection.ts';
import { skippedRunOf, unfitPairOf } from '../selection/unfit-pairs.ts';

/** Whether the run broke off (`failure`) before it showed a bug, so that it says nothing. */
const brokeOffWithoutBug = (result: RunResult): boolean =>
  result.failure !== undefined && classOf(result) !== 'bug';

const bugsOf = (result: RunResult) => (classOf(result) === 'bug' ? mistakesOf(result) : []);

const HANGS_AT_START = 'an instance hung in its first attempt, before any fault';

export class TestRecord {
  /** The options that decide what passes. */
  readonly rules: Pick<
    TestFacts,
    | 'required'
    | 'ignored'
    | 'only'
    | 'namedKinds'
    | 'skippedSituations'
    | 'isRacesOnly'
    | 'failsOnWarnings'
    | 'recheck'
  >;
  readonly baseline: Baseline;
  /** The bugs that `--ignore` or the baseline names. The test goes on after them. */
  readonly knownBugs: readonly string[];
  readonly #context: Pick<CommandContext, 'record' | 'clock' | 'say' | 'signal' | 'commandGuard'>;
  readonly #timeLimit: Millis;
  refusedCommands: TestFacts['refusedCommands'];
  changedFiles: TestFacts['changedFiles'];
  /** The planned scenarios. Undefined until the preflight is over. */
  #cells: readonly Cell[] | undefined;
  readonly #finished = new Map<Cell, RunResult>();
  readonly #seenAtEnd: string[] = [];
  readonly #earlyEnd = new AbortController();
  /** Aborts if the preflight has shown a failure. */
  readonly signal = this.#earlyEnd.signal;
  /** The run that ended the test early, if any. */
  #endingRun: RunResult | undefined;
  /** The runs of the finds. They are keyed by folder, since one run may show several bugs. */
  readonly #finds = new Map<string, RunResult>();
  /** The names of the bugs so far. */
  readonly bugs = new Set<string>();
  /**
   * The bugs that are not ignored. They are kept apart, because an ignored bug must not explain
   * further failures, which could be another bug.
   */
  readonly failingBugs = new Set<string>();
  readonly #findingIds = new Set<string>();
  /**
   * The number of finds that the end of the command has cut short. Their trials count as not tried.
   */
  #cutShortFindCount = 0;
  /** Undefined unless the user's data is tested. */
  #data: DataFacts | undefined;
  /** Returns what the trials of the data have shown so far, once they have begun. */
  #readTrials: (() => DataFacts) | undefined;
  /** Undefined unless the test asks for the recovery from failovers. */
  #recovery: RecoveryFacts | undefined;
  #times: Pick<TestFacts, 'timeSpent' | 'timeNeeded'> = {};
  #sweep: TestFacts['sweep'] = { requests: 0, trials: 0, tried: 0 };

  constructor(
    {
      require: required = [],
      ignore: ignored = [],
      only,
      namedKinds,
      skippedSituations,
      racesOnly,
      recoverWithin,
      failOnWarnings,
      rechecked,
    }: RunFlags,
    context: Pick<CommandContext, 'record' | 'clock' | 'say' | 'signal' | 'commandGuard'>,
    timeLimit: Millis,
    baseline: Baseline = { file: DEFAULT_BASELINE, entries: [] },
  ) {
    this.baseline = baseline;
    this.knownBugs = [...ignored, ...baseline.entries.flatMap(({ problem }) => problem ?? [])];
    this.#timeLimit = timeLimit;
    this.rules = {
      required,
      ignored,
      ...(only && { only }),
      ...(namedKinds && { namedKinds }),
      ...(skippedSituations && { skippedSituations }),
      ...(racesOnly && { isRacesOnly: true }),
      ...(recoverWithin && { recoverWithin }),
      ...(failOnWarnings && { failsOnWarnings: true }),
      ...(rechecked && { recheck: rechecked }),
    };
    this.#context = context;
    if (!whyLeftOut('recovery', this.rules) && !racesOnly)
      this.#recovery = { planned: [], untried: [] };
  }

  /** Notes the scenarios that are to run, so that the report can name any unfinished ones. */
  expect(cells: readonly Cell[]): void {
    this.#cells = cells;
  }

  /**
   * A run that broke off while the command was ending (`isStopping`) is dropped, unless it has
   * shown a bug.
   */
  addRun(cell: Cell, result: RunResult, isStopping: boolean): void {
    const { record } = this.#context;
    if (isStopping && brokeOffWithoutBug(result)) {
      const { scenario, seenAtEnd } = result;
      if (seenAtEnd) this.#seenAtEnd.push(`In the unfinished scenario ${scenario}, ${seenAtEnd}.`);
      return;
    }
    this.#finished.set(cell, result);
    if (isUnfit(result)) {
      record.skip([unfitPairOf(cell, result)]);
      return;
    }
    const positionInReport = this.#cells?.indexOf(cell) ?? 0;
    record.add(result, positionInReport);
    // Two holders may overlap although the lock broke no rule, as when a lease runs out. If the
    // data is tested, its invariant decides whether that is a bug.
    if (this.#data && isOnlyOverlap(result)) return;
    this.#announce(result);
  }

  /** The preflight has shown a failure, so no run follows. */
  endWithPreflight(result: RunResult): void {
    this.#context.record.add(result, 0);
    this.#endingRun = result;
    this.#earlyEnd.abort(new Error('the test ended early, since its preflight has failed'));
  }

  /**
   * A find of the lock's sweep becomes a run like the others. It is named after the step that
   * caused the bug (`blamed`, or else the last one).
   */
  addFind({ story, result, blamed, isCutShort }: Find): void {
    if (isCutShort && brokeOffWithoutBug(result)) {
      this.#cutShortFindCount += 1;
      return;
    }
    const step = story.steps.find(({ name }) => name === blamed) ?? story.steps.at(-1);
    const asked = step && 'trial' in step && askedByTrial(step.trial);
    this.#storeFind({
      ...result,
      scenario: `${SWEEP_PREFIX}${step?.name}`,
      ...(asked && { asked }),
    });
  }

  /**
   * Whether a proof of this bug would change the answer for the situation. It would not if a bug
   * fails the situation already, or if this one needs no fault at all.
   */
  needsProof(bug: string, situation: QuestionId): boolean {
    const runs = [...this.#context.record.runs.runs, ...this.#finds.values()];
    // A long wait or long work provokes a bug too, although it is no fault.
    const faultless = runs.filter(({ phases }) => !phases.some(({ name }) => name === 'faults'));
    const needsNoFault = faultless.flatMap(bugsOf).some(({ name }) => name === bug);
    if (needsNoFault || bugsWithoutFault(runs).includes(bug)) return false;
    const isAnswered = runs
      .filter(({ asked }) => asked?.question === situation)
      .flatMap(bugsOf)
      .some(({ name }) => name === bug || this.failingBugs.has(name));
    return !isAnswered && !whyLeftOut(situation, this.rules);
  }

  #storeFind(run: RunResult, isAccepted = false): void {
    writeResult(run);
    this.#finds.set(run.folder, run);
    if (!isAccepted) this.#announce(run);
  }

  planRecovery(facts: RecoveryFacts): void {
    this.#recovery = facts;
  }

  addFailover(failover: FailoverName): void {
    this.#recovery &&= { ...this.#recovery, planned: [...this.#recovery.planned, failover] };
  }

  get #isInterrupted(): boolean {
    return this.#context.signal.reason instanceof InterruptedError;
  }

  /** After Ctrl-C it stays planned and without a result, since more time would not have helped. */
  leaveOutFailover(left: UntriedFailover): void {
    if (this.#isInterrupted) return;
    const { planned = [], untried = [] } = this.#recovery ?? {};
    this.#recovery = {
      ...this.#recovery,
      planned: planned.filter((id) => id !== left.failover),
      untried: [...untried, left],
    };
  }

  /** As the answer will count them. */
  get failoverCounts(): { readonly done: number; readonly total: number } {
    const { runs } = this.conclude(false);
    const done = runs.filter(({ recovery }) => recovery).length;
    return { done, total: Math.max(done, failoverCountOf(runs, this.#recovery)) };
  }

  leaveUnconfirmed(failover: UnconfirmedFailover): void {
    const { unconfirmed = [] } = this.#recovery ?? {};
    this.#recovery &&= { ...this.#recovery, unconfirmed: [...unconfirmed, failover] };
  }

  noteStreamedRoutes(recorded: StreamedRoutes): void {
    this.#recovery &&= { ...this.#recovery, recorded };
  }

  noteTroubleInChain(trouble: TroubleInChain): void {
    const { troubleInChains = [] } = this.#recovery ?? {};
    this.#recovery &&= { ...this.#recovery, troubleInChains: [...troubleInChains, trouble] };
  }

  /** Whether two requests at once are known to break the data, even if the user accepts that. */
  get hasRace(): boolean {
    return this.#readTrials?.().faults['race']?.isBroken === true;
  }

  /**
   * A run that `--for` has cut short is kept if it can say how long it waited. After Ctrl-C that
   * time says nothing about the service, so the run must have reached a verdict.
   */
  addRecovery(failover: FailoverName, result: RunResult, isStopping: boolean): void {
    const { instances = [] } = result.recovery ?? {};
    if (isStopping && instances.length === 0) return;
    if (this.#isInterrupted && brokeOffWithoutBug(result)) return;
    this.#storeFind({ ...result, scenario: `${RECOVERY_PREFIX}${failover}` });
  }

  /** @param serialRun the first run, in which the invariants held for one call after the other */
  beginData(serialRun: RunResult): void {
    this.#context.record.seed = serialRun.seed;
    // It proves no bug, but is kept with the finds so that the report lists it.
    this.#finds.set(serialRun.folder, serialRun);
    this.#data = { requests: 0, faults: {} };
  }

  announceWarning({ id, breach }: Occurrence, { folder }: RunResult): void {
    if (this.#findingIds.has(id)) return;
    this.#findingIds.add(id);
    const level = breach.label?.harm ? 'Problem' : 'Warning';
    // The answer about a failover leaves such a warning out too.
    if (level === 'Warning' && isOnlyFailovers(this.rules.only)) return;
    this.#sayFinding(level, `${breach.label?.title} (${id})`, folder);
  }

  addDataFind(result: RunResult, trial: string, isAccepted?: boolean): void {
    this.#storeFind({ ...result, scenario: `${DATA_PREFIX}${trial}` }, isAccepted);
  }

  followData(readTrials: () => DataFacts): void {
    this.#readTrials = readTrials;
  }

  get hasScenarios(): boolean {
    return this.#cells !== undefined;
  }

  /** Notes why only the data is tested. */
  skipLock(reason: string, lockError?: string): void {
    this.expect([]);
    this.skipSweep(reason);
    this.#data &&= {
      ...this.#data,
      withoutLock: reason,
      ...(lockError !== undefined && { lockError }),
    };
  }

  /** Stores the sweep's counts. `doubt` says why it did not begin, or why a trial has no result. */
  setSweep({ sweep, doubt }: HuntTally): void {
    // `single` counts the trials with one fault each, the only ones that `test` makes.
    const { trials = 0, tried = 0 } = sweep?.single ?? {};
    const isIncomplete = !sweep || tried < trials;
    this.#sweep = {
      requests: sweep?.requests ?? 0,
      ...(sweep?.leftOut && { leftOut: sweep.leftOut }),
      trials,
      tried,
      ...(sweep?.slowest && { slowest: sweep.slowest }),
      ...(doubt !== undefined && isIncomplete && { doubt }),
    };
  }

  /** The times reach the report only if the time of `--for` has run out. */
  setTimes(timeSpent: TimeSpent, timeNeeded: TimeNeeded | undefined): void {
    this.#times = { timeSpent, ...(timeNeeded && { timeNeeded }) };
  }

  skipSweep(reason: string): void {
    this.#sweep = { ...this.#sweep, skipped: reason };
  }

  /**
   * Everything that the report needs, as far as it is known. It changes nothing, so the live
   * display calls it too.
   */
  conclude(isOutOfTime: boolean): CommandRuns & { readonly test: TestFacts } {
    const { runs, skipped, ...rest } = this.#context.record.runs;
    const allRuns = [...runs, ...this.#finds.values()];
    // Once the lock is known to hang, a hang in the warm-up is no reason to blame the machine.
    const canHang = [...this.failingBugs].some((name) => checkOf(name) === 'liveness');
    const hungAtStart = ({ recovery, failure }: RunResult): boolean =>
      canHang && !recovery && failure?.includes(FIRST_ACQUIRE) === true;
    const unanswered = [...this.#finished].flatMap(([cell, run]) =>
      hungAtStart(run) ? skippedRunOf(unfitPairOf(cell, { ...run, failure: HANGS_AT_START })) : [],
    );
    const unfinished = this.#cells?.filter((cell) => !this.#finished.has(cell));
    const refusedAddresses = this.#context.commandGuard.refusals.all;
    const test = {
      ...this.rules,
      ...(isOutOfTime && { timeLimit: this.#timeLimit, ...this.#times }),
      unfinished: unfinished?.map(({ plan }) => plan.scenario.name) ?? [ALL_SCENARIOS],
      isOutOfTime,
      ...(this.#seenAtEnd.length > 0 && { seenAtEnd: this.#seenAtEnd }),
      ...(this.refusedCommands !== undefined && { refusedCommands: this.refusedCommands }),
      ...(refusedAddresses.length > 0 && { refusedAddresses }),
      ...(this.changedFiles && { changedFiles: this.changedFiles }),
      ...(this.#data && { data: { ...this.#data, ...this.#readTrials?.() } }),
      ...(this.#recovery && { recovery: this.#recovery }),
      ...(this.#endingRun && { endedBy: this.#endingRun.scenario }),
      sweep: { ...this.#sweep, tried: Math.max(0, this.#sweep.tried - this.#cutShortFindCount) },
    };
    return {
      ...rest,
      runs: allRuns.filter((run) => !hungAtStart(run)),
      skipped: [...skipped, ...unanswered],
      baseline: this.baseline,
      occasional: occasionalAmong(this.#cells ?? []),
      test,
    };
  }

  #sayFinding(level: 'Bug' | 'Problem' | 'Warning', what: string, folder: string): void {
    const { clock, say } = this.#context;
    const time = duration(nanosToMillis(clock.now()));
    say(
      `${level} after ${time}: ${what}. Its proof: npx redlock-chaos report ${relative('.', folder)}`,
    );
  }

  #announce(result: RunResult): void {
    for (const { name, title, breach } of bugsOf(result)) {
      // Many findings about the data have the same name, so only the id identifies such a finding.
      const isKnown = breach?.label ? this.#findingIds.has(breach.label.id) : this.bugs.has(name);
      if (isKnown) continue;
      this.bugs.add(name);
      if (breach?.label) this.#findingIds.add(breach.label.id);
      if (this.knownBugs.includes(name)) continue;
      this.failingBugs.add(name);
      this.#sayFinding('Bug', `${title} (${name})`, result.folder);
    }
  }
}
