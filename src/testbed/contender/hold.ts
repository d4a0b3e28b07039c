/**
 * Records one hold, from `enter` to `exit`, and knows how it ends. The holder of a built-in lock is
 * the contender, which leaves when its time is up. A lock may also report that it is lost, and a
 * program may leave by itself.
 */
import type { HolderStatus } from '../../model/lock.ts';
import type { Nanos } from '../../model/time.ts';
import type { Recorder } from './recorder.ts';

export class ActiveHold {
  readonly #recorder: Recorder;
  readonly #line: { readonly op: number; readonly key: string };
  readonly #holder: HolderStatus | undefined;
  #isOpen = true;

  /** Writes `enter`. `op`: that of the acquire. */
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
    holder?.onLateReport?.((said) => recorder.record({ type: 'late-report', key, said }));
    if (holder?.program) {
      recorder.recordIfInside = async () => {
        if (!(await this.#hasLeft()) && this.#isOpen) recorder.record({ type: 'inside', op, key });
      };
    }
  }

  /** Aborts `stay` as soon as the holder leaves or reports a lost lock. */
  endEarly(stay: AbortController): Disposable {
    const signal = this.#holder?.leaveSignal;
    const end = (): void => {
      // A program that reports a lost lock waits for our answer, so it is still in the critical
      // section. If this process was just stopped, the report may be old.
      if (!this.#recorder.standsStill) void this.#recorder.recordIfInside?.();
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
   * Writes `exit`. `leaseEnd`: of a holder that has outlasted its lease.
   * @returns whether a program has left by itself
   */
  async exit(leaseEnd: Nanos = Number.POSITIVE_INFINITY): Promise<boolean> {
    const lost = this.#holder?.leaveSignal.aborted === true;
    const left = await this.#hasLeft();
    this.#isOpen = false;
    this.#recorder.recordIfInside = undefined;
    const how = left ? { left } : lost ? { lost } : Number.isFinite(leaseEnd) && { leaseEnd };
    this.#recorder.record({ type: 'exit', ...this.#line, ...how });
    return left;
  }

  async #hasLeft(): Promise<boolean> {
    return (await this.#holder?.hasLeft()) === true;
  }
}
