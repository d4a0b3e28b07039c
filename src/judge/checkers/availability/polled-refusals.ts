/**
 * Infers when a semaphore has refused a program that reports only when it enters and leaves the
 * critical section. The inference compares the queries of each instance by their shape:
 * 1. The acquire is the query that most often comes last before an instance enters.
 * 2. An instance that holds nothing and keeps repeating that query is waiting.
 * 3. It waits for a permit, and not for work, if most holds begin right after another has ended.
 */
import type { Hold } from '../../../history/hold.ts';
import type { RunState } from '../../../history/run-state.ts';
import type { EventOf } from '../../../model/event.ts';
import { processOf } from '../../../model/incarnation.ts';
import type { Nanos } from '../../../model/time.ts';

/**
 * More than this share of the holds must begin right after an exit. Idle workers that poll for work
 * rarely enter then, and waiters for a permit nearly always do.
 */
const PROMPT_SHARE_OF_WAITERS = 0.75;

export class PolledRefusals {
  readonly #run: RunState;
  #firstKey: string | undefined;
  /** With several keys nothing is inferred, because a query need not show its key. */
  #hasSeveralKeys = false;
  /** By instance: the shape of its latest query. */
  readonly #latestShapes = new Map<string, string>();
  /** By shape: how often it came last before an `enter`. */
  readonly #holdsAfterShape = new Map<string, number>();
  #acquireShape: string | undefined;
  /** By instance: its acquires since it last entered. */
  readonly #attempts = new Map<string, number>();
  /** A hold that begins before this time is prompt. */
  #promptUntil: Nanos = Number.NEGATIVE_INFINITY;
  #holdCount = 0;
  #promptHoldCount = 0;

  constructor(run: RunState) {
    this.#run = run;
  }

  opened({ contender, key, enterAt }: Hold): void {
    const instance = processOf(contender);
    this.#firstKey ??= key;
    if (key !== this.#firstKey) this.#hasSeveralKeys = true;
    this.#attempts.delete(instance);
    this.#holdCount += 1;
    if (enterAt < this.#promptUntil) this.#promptHoldCount += 1;
    const shape = this.#latestShapes.get(instance);
    if (shape === undefined) return;
    const holdsAfterShape = (this.#holdsAfterShape.get(shape) ?? 0) + 1;
    if (holdsAfterShape > (this.#holdsAfterShape.get(this.#acquireShape ?? '') ?? 0)) {
      this.#acquireShape = shape;
    }
    this.#holdsAfterShape.set(shape, holdsAfterShape);
  }

  /** A hold is prompt if it follows a regular exit within a quarter of the ended hold's length. */
  closed({ end, enterAt, endAt }: Hold): void {
    if (end === 'exit') this.#promptUntil = endAt + (endAt - enterAt) / 4;
  }

  /** @returns the key, if this query shows that the instance was refused it */
  queried({ by: instance, shape }: EventOf<'request'>): string | undefined {
    const { holds, contract } = this.#run;
    const key = this.#firstKey;
    if (instance === undefined) return undefined;
    this.#latestShapes.set(instance, shape);
    if (
      !key ||
      this.#hasSeveralKeys ||
      shape !== this.#acquireShape ||
      holds.open(key).some(({ contender }) => processOf(contender) === instance)
    ) {
      return undefined;
    }
    const attempts = (this.#attempts.get(instance) ?? 0) + 1;
    this.#attempts.set(instance, attempts);
    // A few acquires without a hold need not have been refused. The test reads a program's reports
    // late, and meanwhile the threads of one instance may release and take every permit.
    const isWaiting = attempts > 2 * (contract.permits ?? 1);
    const waitsAreForPermits = this.#promptHoldCount > PROMPT_SHARE_OF_WAITERS * this.#holdCount;
    return isWaiting && waitsAreForPermits ? key : undefined;
  }
}
