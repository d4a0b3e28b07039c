/**
 * Records one hold as the lines `enter` and `exit` of the run's history. Two holds that overlap are
 * the failure that the test looks for, so `exit` must say how the hold really ended.
 *
 * With a built-in lock, the test's own loop is the holder, and leaves when its time is up. A user's
 * lock may also report that it is lost, and a user's program may leave by itself.
 */

import type { HolderStatus } from '../../model/lock.ts';
import type { Nanos } from '../../model/time.ts';
import type { Recorder } from './recorder.ts';

/**
 * The field of the `exit` line that says what was unusual about it. `left`: the program left by
 * itself. `lost`: it reported a lost lock. `leaseEnd`: the hold outlasted the ttl, and its lease
 * ended by this time.
 */
const causeOfExit = (left: boolean, lost: boolean, leaseEnd: Nanos) => {
  if (left) return { left };
  if (lost) return { lost };
  return Number.isFinite(leaseEnd) ? { leaseEnd } : {};
};

export class ActiveHold {
  readonly #recorder: Recorder;
  readonly #line: { readonly op: number; readonly key: string };
  readonly #holder: HolderStatus | undefined;
  #isOpen = true;

  /**
   * Writes `enter`. `op` is the acquire's operation number in the history. `holder` is undefined if
   * the lock reports nothing about its holder. `shared` marks a reader of a read-write lock.
   */
  constructor(
    recorder: Recorder,
    op: number,
    key: string,
    holder: HolderStatus | undefined,
    shared?: true,
  ) {
    this.#recorder = recorder;
    this.#line = { op, key };
    this.#holder = holder;
    recorder.record({
      type: 'enter',
      op,
      key,
      ...(holder?.program && { program: true }),
      ...(shared && { shared }),
    });
    // The program may still say `lost` or `renewed` after its release.
    holder?.onLateReport?.((said) => recorder.record({ type: 'late-report', key, said }));
    if (holder?.program) recorder.watchHold(this);
  }

  /**
   * A program may leave by itself, so an open hold does not prove that it is inside. This looks at
   * the program, and writes that proof. The recorder calls it after each gap, and before a kill.
   */
  async recordIfInside(): Promise<void> {
    const hasLeft = await this.#hasLeft();
    if (!hasLeft && this.#isOpen) this.#recorder.record({ type: 'inside', ...this.#line });
  }

  /**
   * Aborts `stay`, the caller's wait in the critical section, as soon as the holder leaves or
   * reports a lost lock. Disposing of the result stops listening.
   */
  endEarly(stay: AbortController): Disposable {
    const signal = this.#holder?.leaveSignal;
    const end = (): void => {
      // A program that reports a lost lock waits for our answer, so it can be recorded as still in
      // the critical section. But if this process has just been paused (`standsStill`), the report
      // may be old, and proves nothing.
      if (this.#holder?.program && !this.#recorder.standsStill) void this.recordIfInside();
      stay.abort();
    };
    signal?.addEventListener('abort', end, { once: true });
    if (signal?.aborted) end();
    return { [Symbol.dispose]: () => signal?.removeEventListener('abort', end) };
  }

  /** Calls `listener` for each renewal that the holder reports before its `exit`. */
  onRenewal(listener: () => void): void {
    this.#holder?.onRenewal?.(() => {
      if (this.#isOpen) listener();
    });
  }

  /** A holder that has left, or knows that it has lost the lock, must not write. */
  async mayWrite(): Promise<boolean> {
    return !(await this.#hasLeft()) && !this.#holder?.leaveSignal.aborted;
  }

  /**
   * Writes `exit`. `leaseEnd` is given for a holder that has outlasted its lease.
   * @returns whether a program has left by itself
   */
  async exit(leaseEnd: Nanos = Number.POSITIVE_INFINITY): Promise<boolean> {
    const lost = this.#holder?.leaveSignal.aborted === true;
    const left = await this.#hasLeft();
    this.#isOpen = false;
    this.#recorder.stopWatchingHold();
    this.#recorder.record({ type: 'exit', ...this.#line, ...causeOfExit(left, lost, leaseEnd) });
    return left;
  }

  async #hasLeft(): Promise<boolean> {
    return (await this.#holder?.hasLeft()) === true;
  }
}
