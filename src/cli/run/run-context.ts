/** The context that all steps of `run`, `hunt` and `shrink` share. */

import { availableParallelism } from 'node:os';
import type { OnInternalError } from '../../model/errors.ts';
import type { Shard } from '../../model/shard.ts';
import { clockFrom, newOrigin } from '../../model/time.ts';
import type { RunResult } from '../../model/verdict.ts';
import type { Runs, SkippedRun } from '../../report/report.ts';
import { Progress, type ProgressOptions } from '../../report/terminal/progress.ts';
import { TestbedPool } from '../../testbed/testbed-pool.ts';
import type { RunFlags } from '../run-flags.ts';
import { skippedRunOf, type UnfitPair } from '../selection/unfit-pairs.ts';
import { listenForInterrupt } from './interrupt.ts';

export class CommandContext implements AsyncDisposable {
  readonly flags: RunFlags;
  /** Counts from the start of the command. */
  readonly clock = clockFrom(newOrigin());
  readonly progress: Progress;
  readonly say = (line: string): void => this.progress.say(line);
  readonly #interrupt = listenForInterrupt(this.say, { catchesErrors: true });
  /** Aborts when the command must end. */
  readonly signal = this.#interrupt.signal;
  readonly record: RunRecord;
  readonly pool = new TestbedPool(availableParallelism());

  constructor(flags: RunFlags, display: ProgressOptions = {}) {
    this.progress = new Progress(this.clock, display);
    this.flags = flags;
    this.record = new RunRecord(flags.lastFailed !== undefined);
  }

  readonly onInternalError: OnInternalError = ({ sentence, cause }) => {
    if (this.record.internalErrors.has(sentence)) return;
    this.record.internalErrors.add(sentence);
    this.say(`One run met an ${sentence}`);
    if (cause instanceof Error) {
      for (const frame of cause.stack?.match(/^ +at .*/gm) ?? []) this.say(frame);
    }
  };

  async [Symbol.asyncDispose](): Promise<void> {
    using _ = this.progress;
    using __ = this.#interrupt;
    await this.pool[Symbol.asyncDispose]();
  }
}

/** The finished and the skipped runs so far. */
class RunRecord {
  readonly #results: RunResult[] = [];
  readonly #skipped: SkippedRun[] = [];
  readonly #isRepeat: boolean;
  /** In words. Each has spoiled one run or more, and reports name the first. */
  readonly internalErrors = new Set<string>();
  shard: Shard | undefined;
  /** The seed of the command, which each trial extends. */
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

  /** @returns a function that forgets the runs that were planned since */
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
      runs: this.#results.flat(),
      skipped: this.#skipped,
      ...(failure !== undefined && { failure }),
      ...(this.shard && { shard: this.shard }),
      ...(this.#isRepeat && { isRepeat: true }),
    };
  }
}
