/**
 * What all steps of one command share. `run`, `test`, `hunt` and `shrink` each open one context.
 */

import { availableParallelism } from 'node:os';
import type { OnInternalError } from '../../model/errors.ts';
import type { Shard } from '../../model/shard.ts';
import { clockFrom, newOrigin } from '../../model/time.ts';
import type { RunResult } from '../../model/verdict.ts';
import type { Runs, SkippedRun } from '../../report/report.ts';
import { Progress, type ProgressOptions } from '../../report/terminal/progress.ts';
import { CommandGuard } from '../../testbed/guard/command-guard.ts';
import { SetupDump } from '../../testbed/setup-dump.ts';
import { TestbedPool } from '../../testbed/testbed-pool.ts';
import { askYesOrNo } from '../ask-yes-or-no.ts';
import type { RunFlags } from '../run-flags.ts';
import { skippedRunOf, type UnfitPair } from '../selection/unfit-pairs.ts';
import { listenForInterrupt } from './interrupt.ts';
import { isUnchangedExample } from './unchanged-example.ts';

export class CommandContext implements AsyncDisposable {
  /** Why a server of the compose file can have no replica, by the name of its service. */
  readonly replicaObstacles = new Map<string, string>();
  readonly flags: RunFlags;
  /** Counts from the start of the command. */
  readonly clock = clockFrom(newOrigin());
  readonly progress: Progress;
  readonly say = (line: string): void => this.progress.say(line);
  readonly #interrupt = listenForInterrupt(this.say, { catchesErrors: true });
  readonly commandGuard: CommandGuard;
  readonly #holdOnCopy: AsyncDisposable;
  /** Aborts when the command must end. */
  readonly signal: AbortSignal;
  readonly record: RunRecord;
  readonly pool: TestbedPool;

  constructor(flags: RunFlags, display: ProgressOptions = {}) {
    this.progress = new Progress(this.clock, display);
    this.flags = flags;
    this.record = new RunRecord(flags.lastFailed !== undefined);
    this.commandGuard = new CommandGuard({
      say: this.say,
      ask: (question) => this.progress.suspendedFor(() => askYesOrNo(question, this.signal)),
      isExample: isUnchangedExample,
    });
    this.#holdOnCopy = this.commandGuard.holdCopy();
    this.signal = AbortSignal.any([this.#interrupt.signal, this.commandGuard.signal]);
    this.pool = new TestbedPool(availableParallelism(), this.commandGuard, new SetupDump(this.say));
  }

  /** Prints an error in redlock-chaos itself, once. It spoils one run, and the command goes on. */
  readonly onInternalError: OnInternalError = ({ sentence, frames }) => {
    if (this.record.internalErrors.has(sentence)) return;
    this.record.internalErrors.add(sentence);
    this.say(`One run met an ${sentence}`);
    for (const frame of frames) this.say(frame);
  };

  async [Symbol.asyncDispose](): Promise<void> {
    // These three end after the pool, even if that throws.
    using _progress = this.progress;
    using _interrupt = this.#interrupt;
    await using _copy = this.#holdOnCopy;
    await this.pool[Symbol.asyncDispose]();
    // This signal aborts if the application uses a database that is not the test's. Some steps
    // swallow the errors of their runs, so its error is thrown here, where the user is sure to see
    // it.
    this.commandGuard.signal.throwIfAborted();
  }
}

/** The finished and the skipped runs so far. */
class RunRecord {
  readonly #results: RunResult[] = [];
  readonly #skipped: SkippedRun[] = [];
  /** The command repeats the failed runs of an earlier one (`--last-failed`). */
  readonly #isRepeat: boolean;
  /**
   * The messages of internal errors. Each has spoiled one run or more, and reports name the first.
   */
  readonly internalErrors = new Set<string>();
  /** With `--shard`: this machine's part, and how all runs are divided. */
  shard: Shard | undefined;
  /** The random seed of the command. With `--trials`, each repetition appends its number. */
  seed: string | undefined;

  constructor(isRepeat: boolean) {
    this.#isRepeat = isRepeat;
  }

  /** `index`: its place in the requested order, which reports keep. */
  add(result: RunResult, index: number): void {
    this.#results[index] = result;
  }

  skip(pairs: Iterable<UnfitPair>): void {
    this.#skipped.push(...[...pairs].map(skippedRunOf));
  }

  /**
   * Call this before planning runs on a forecast, which may turn out wrong.
   * @returns a function that restores the seed, the shard and the skipped runs
   */
  beforePlan(): () => void {
    const { seed, shard } = this;
    const skipped = this.#skipped.length;
    return () => {
      Object.assign(this, { seed, shard });
      this.#skipped.length = skipped;
    };
  }

  get runs(): Omit<Runs, 'version'> {
    const [failure] = this.internalErrors;
    return {
      // `flat` drops the gaps that runs without a result have left in the array.
      runs: this.#results.flat(),
      skipped: this.#skipped,
      ...(failure !== undefined && { failure }),
      ...(this.shard && { shard: this.shard }),
      ...(this.#isRepeat && { isRepeat: true }),
    };
  }
}
