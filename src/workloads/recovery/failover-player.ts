/** Plays the failovers of one chain, confirms what they have found, and records their results. */

import { harmsIn, isPlayed } from '../../judge/recovery/failover-harms.ts';
import { isBreakdown, isUnfit } from '../../judge/verdict/exit-code.ts';
import { isInterruption } from '../../model/failovers.ts';
import type { ControlResult, CountLine } from '../../model/stored/recovery-lines.ts';
import type { Millis } from '../../model/time.ts';
import type { RunResult } from '../../model/verdict.ts';
import { failoverInProgress, lateInProgress } from '../../report/answer/failovers.ts';
import type { Chain } from '../../run/conductor/chain/chain.ts';
import { type ExecuteOptions, execute, type RunHandle } from '../../run/conductor/execute.ts';
import type { RunPlan } from '../../run/planning/plan-run.ts';
import { removeRun } from '../../testbed/privacy/private-folders.ts';
import type { RefusalQuestion } from '../data/play/stream/refusal-control.ts';
import {
  type StreamControl,
  type StreamedService,
  type StreamOptions,
  streamWorkload,
} from '../data/search/stages/stream-workload.ts';
import type { FailoverChain } from './chains.ts';
import { FalseInvariants } from './false-invariants.ts';
import { LapProgress } from './lap-progress.ts';
import { countsInChain, troubleInChain } from './later-laps.ts';
import { hasTimeForOutage, keepsPlaceWhileWaiting, whyOutOfTime } from './long-outages.ts';
import type { FailoverPlan, PlannedFailover } from './plan-failovers.ts';
import type { RecoveryHost } from './recovery-host.ts';
import { RefusalControls } from './refusal-controls.ts';

export interface PlayerOptions {
  readonly host: RecoveryHost;
  readonly execution: Omit<ExecuteOptions, 'signal'>;
  /** Undefined unless the program is a web service. */
  readonly service: StreamedService | undefined;
  readonly failoverCount: number;
  readonly playAlone: (failover: PlannedFailover) => void;
  readonly playStandIn: (standIn: FailoverPlan) => void;
  readonly signal: AbortSignal;
}

/** One start of the application. */
interface Attempt {
  /** The failover that it has played last. */
  planned: PlannedFailover;
  isLaterLap: boolean;
  hasFaultBegun: boolean;
  /** That failover has got its result while the run went on. */
  isConcluded?: boolean;
  /** Its stuck instances have worked again without a restart. */
  isCured?: boolean;
  handle?: RunHandle;
  result?: RunResult;
}

/**
 * A fault may find that it does not apply, as when no instance has a subscription. Nor need the work
 * use every server. But the replicas of `--on` are chosen for their failover, so that stays
 * unfinished if unused.
 */
const whyInapplicable = (result: RunResult, hasFaultBegun: boolean): string | undefined => {
  const { failure = '', recovery } = result;
  if (hasFaultBegun && isUnfit(result)) return failure;
  if (!recovery?.isUnused) return undefined;
  return isInterruption(recovery.failover) || recovery.server ? recovery.text : undefined;
};

const whyUntried = ({ result, hasFaultBegun }: Attempt, lackOfTime: string | false | undefined) => {
  const why = result && whyInapplicable(result, hasFaultBegun);
  if (why !== undefined) return { why, reason: 'unsupported' } as const;
  return lackOfTime ? ({ why: lackOfTime, reason: 'out-of-time' } as const) : undefined;
};

const takeTurn = (turns: RecoveryHost['startTurns'], chain: FailoverChain<PlannedFailover>) => {
  const { isTelling, isLong, isRisky } = chain.planned;
  if (isTelling) return turns.take('telling');
  return turns.take(isLong || isRisky ? 'long-wait' : 'rest', chain.isOptional);
};

const hasNoAnswer = (result: RunResult): boolean =>
  isPlayed(result) && harmsIn(result, undefined)[0]?.harm === 'unanswered';

const removeFolder = ({ folder }: RunResult): void => removeRun(folder);

export class FailoverPlayer implements AsyncDisposable {
  /** That of the run which was to show that the program works. */
  firstResult: RunResult | undefined;
  readonly #options: PlayerOptions;
  readonly #falseInvariants: FalseInvariants;
  /** Late work may make them needless, and then the end of the test stops them. */
  readonly #earlyControls: Promise<unknown>[] = [];
  /** The results of the later laps that have not ended well, until their failover is played alone. */
  readonly #troubledLaps = new Map<PlannedFailover, RunResult>();
  readonly #refusalControls = new RefusalControls();
  #chainCount = 0;

  constructor(options: PlayerOptions) {
    this.#options = options;
    this.#falseInvariants = new FalseInvariants(options.signal);
  }

  /** A run is repeated if its servers have not done their part. */
  async play(chain: FailoverChain<PlannedFailover>): Promise<void> {
    const { host, signal } = this.#options;
    this.#chainCount += 1;
    const isFirstChain = this.#chainCount === 1;
    let attempt = await this.#start(() => chain.begin(), { chain });
    for (let retries = host.retries; retries > 0; retries -= 1) {
      const { result, planned, hasFaultBegun, isLaterLap, isConcluded } = attempt ?? {};
      if (!result || isLaterLap || isConcluded || isUnfit(result) || signal.aborted) break;
      const hasNoRollCall = hasFaultBegun && result.recovery?.instances.length === 0;
      // A later run may have failed to start only because the machine is busy.
      const hasNotStarted = !isFirstChain && isBreakdown(result.exitCode);
      if (!hasNoRollCall && !hasNotStarted) break;
      host.sayDetail(`${result.scenario} runs again: ${result.failure ?? result.recovery?.text}.`);
      attempt = await this.#start(() => planned, { chain });
    }
    chain.onEnd();
    if (isFirstChain) this.firstResult = attempt?.result;
    if (attempt?.isConcluded && attempt.result) removeFolder(attempt.result);
    else if (attempt) await this.#conclude(attempt);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#earlyControls);
    await this.#refusalControls[Symbol.asyncDispose]();
  }

  /** A later lap that may suffer from an earlier failover is played again, on fresh processes. */
  async #conclude(attempt: Attempt): Promise<void> {
    const { planned, result, isLaterLap, isCured = false, handle } = attempt;
    const { host, signal, playAlone, playStandIn } = this.#options;
    // After Ctrl-C, the time of `--for` is not to blame.
    const mayLackTime = planned.isOptional && !host.interrupt.aborted;
    const untried = whyUntried(attempt, mayLackTime && whyOutOfTime(result, signal.aborted));
    if (untried) {
      host.record.leaveOutFailover({ failover: planned.id, ...untried });
      if (result) removeFolder(result);
    }
    if (!result || untried) return planned.counted.finish(undefined);
    if (isLaterLap && !countsInChain(result, isCured) && !signal.aborted) {
      this.#troubledLaps.set(planned, result);
      return playAlone(planned);
    }
    const judged = handle ? await this.#confirmed(result, handle, planned) : result;
    this.#compareWithLap(planned, judged);
    host.record.addRecovery(planned.id, judged, signal.aborted);
    planned.counted.finish(judged);
    const line = signal.aborted
      ? undefined
      : failoverInProgress(judged, host.record.failoverCounts);
    if (line !== undefined) host.say(line);
    if (planned.standIn && !signal.aborted && hasNoAnswer(judged)) playStandIn(planned.standIn);
  }

  #compareWithLap(planned: PlannedFailover, alone: RunResult): void {
    const lap = this.#troubledLaps.get(planned);
    const trouble = lap && troubleInChain(lap, alone);
    if (trouble) this.#options.host.record.noteTroubleInChain({ failover: planned.id, ...trouble });
    else if (lap) removeFolder(lap);
  }

  /** The same run with other options for its stream. A program without one stays as it is. */
  #withStream(plan: RunPlan, options: StreamOptions): RunPlan {
    const { service } = this.#options;
    return service ? { ...plan, workload: streamWorkload(service, options) } : plan;
  }

  /** Plays a run whose folder nobody needs. */
  async #playAside(
    planned: PlannedFailover,
    control?: StreamControl,
  ): Promise<RunResult | undefined> {
    const { result } = (await this.#start(() => planned, { control })) ?? {};
    if (result) removeFolder(result);
    return result;
  }

  async #playControl(requests: number, planned: PlannedFailover): Promise<CountLine | undefined> {
    const counts: CountLine[] = [];
    const control = { requests, onCount: (line: CountLine) => counts.push(line) };
    await this.#playAside(planned, control);
    return counts[0];
  }

  /** If an invariant was false and that proves no bug, a copy of the run that says so replaces it. */
  async #confirmed(
    result: RunResult,
    handle: RunHandle,
    planned: PlannedFailover,
  ): Promise<RunResult> {
    const { record } = this.#options.host;
    const { falseInvariant, work } = result.recovery ?? {};
    if (!falseInvariant) return result;
    const playControl = (requests: number) => this.#playControl(requests, planned);
    const playAgain = async () => (await this.#playAside(planned))?.recovery?.falseInvariant;

    const mayBeKnownRace = work?.kind === 'counted' && work.overlapping && record.hasRace;
    const why = mayBeKnownRace
      ? 'the fault made requests overlap, and those have a race without it'
      : await this.#falseInvariants.whyUnconfirmed(falseInvariant, { playControl, playAgain });
    if (why === undefined) return result;
    const isOutOfTime = this.#options.signal.aborted;
    record.leaveUnconfirmed({ failover: planned.id, why, ...(isOutOfTime && { isOutOfTime }) });
    const copy = await handle.saveExcerpt(planned.plan, { isUnconfirmed: true });
    removeFolder(result);
    return copy;
  }

  #startControlFor({ planned, isLaterLap }: Attempt, sent: number): void {
    if (isLaterLap) return;
    const playControl = (requests: number) => this.#playControl(requests, planned);
    // `#confirmed` throws its error, if it needs the control.
    this.#earlyControls.push(this.#falseInvariants.controlFor(sent, playControl).catch(() => {}));
  }

  /** It asks for no place, since the run that waits for it may have the only one. */
  async #playRefusalControl(
    question: RefusalQuestion,
    { plan }: PlannedFailover,
  ): Promise<ControlResult | undefined> {
    const { host, execution, signal } = this.#options;
    // The fault of the waiting run lasts on servers that all runs share.
    if (host.options.infra === 'external' || signal.aborted) return undefined;
    const results: ControlResult[] = [];
    const refusalTrial = { question, onResult: (result: ControlResult) => results.push(result) };
    using turn = await host.startTurns.take('telling');
    const control = this.#withStream(plan, { refusalTrial, onReady: () => turn[Symbol.dispose]() });
    removeFolder(await execute(control, { ...execution, signal }));
    return results[0];
  }

  #lapsOf(attempt: Attempt, chain: FailoverChain<PlannedFailover>, progress: LapProgress): Chain {
    const { say } = this.#options.host;
    const conclude = (lap: Attempt): Promise<void> => this.#conclude(lap);
    return {
      mostLaps: this.#options.failoverCount,
      onReady: chain.onReady,
      onLate: (instances) => say(lateInProgress(attempt.planned.inWords, instances)),
      hasNext: chain.hasNext,
      next() {
        const next = chain.next();
        if (!next) return undefined;
        const lap = { planned: next, isLaterLap: true, hasFaultBegun: false, isConcluded: false };
        Object.assign(attempt, lap);
        progress.turnTo(next);
        return next.plan;
      },
      onLap(result, isCured) {
        attempt.isConcluded = true;
        return conclude({ ...attempt, result, isCured });
      },
    };
  }

  /**
   * @param take is asked once the machine has room for a start
   * @param options has no chain for a run that only confirms another
   */
  async #start(
    take: () => PlannedFailover | undefined,
    {
      chain,
      control,
    }: { chain?: FailoverChain<PlannedFailover>; control?: StreamControl | undefined },
  ): Promise<Attempt | undefined> {
    const { host, execution, signal, service } = this.#options;
    const { options, pool, startTurns } = host;
    using place = await host.admit();
    using turn = await (chain ? takeTurn(startTurns, chain) : startTurns.take('long-wait'));
    using slot = await pool.testbedStarts.take(true);
    const planned = take();
    if (!planned) return undefined;
    const attempt: Attempt = { planned, isLaterLap: false, hasFaultBegun: false };
    const lacksTime =
      chain && planned.isOptional && !hasTimeForOutage(options, host.timeLimit - host.now());
    if (signal.aborted || lacksTime) return attempt;
    using progress = new LapProgress(planned, () => {
      attempt.hasFaultBegun = true;
      // A program without a stream of requests gives no earlier sign that it has started.
      turn[Symbol.dispose]();
      // From its first step on, the run mostly waits.
      if (!keepsPlaceWhileWaiting(options)) place[Symbol.dispose]();
    });
    const onDoubt = (sent: number): void => this.#startControlFor(attempt, sent);
    const onRefusal = (question: RefusalQuestion) =>
      this.#refusalControls.answer(question, attempt.planned.plan.story.recovery.server, () =>
        this.#playRefusalControl(question, attempt.planned),
      );
    const onBegin = (handle: RunHandle): void => {
      attempt.handle = handle;
    };
    const began = host.now();
    const onReady = (busyTime: Millis): void => {
      const time = pool.setupDump.laterStartAfter(host.now() - began);
      startTurns.measured({ time, busyTime });
      // Any other start would delay the demotions, so the last of those keeps its turn until its fault.
      if (!planned.isTelling || startTurns.isAwaitedFor('telling')) turn[Symbol.dispose]();
    };
    const stream = chain ? { onDoubt, onRefusal } : control && { control };
    attempt.result = await execute(this.#withStream(planned.plan, { ...stream, onReady }), {
      ...execution,
      ...(chain && { chain: this.#lapsOf(attempt, chain, progress) }),
      ...(chain && service && { onBegin }),
      slot,
      signal,
      progress,
    });
    return attempt;
  }
}
