/**
 * Checks that a run has exercised its lock's contract: a semaphore must have been full at some
 * time, and a read-write lock must have had both readers and writers.
 */
import type { Hold } from '../../../history/hold.ts';
import type { RunState } from '../../../history/run-state.ts';

export class ContractUse {
  readonly #run: RunState;
  #wasFull = false;
  #hadReader = false;
  #hadWriter = false;

  constructor(run: RunState) {
    this.#run = run;
  }

  opened({ key, shared, enterAt }: Hold): void {
    this.#wasFull ||= !this.#run.holds.isFree(key, enterAt);
    if (shared) this.#hadReader = true;
    else this.#hadWriter = true;
  }

  /** What the run has not tested, as sentences for the report. Empty if nobody entered at all. */
  get missing(): string[] {
    const { permits, readWrite } = this.#run.contract;
    if (!this.#hadReader && !this.#hadWriter) return [];
    if (permits && !this.#wasFull) {
      return [
        `The ${permits} permits were never all taken, so their limit was not tested. Check --permits.`,
      ];
    }
    if (!readWrite || (this.#hadReader && this.#hadWriter)) return [];
    return this.#hadReader
      ? ['Only readers entered, so nothing was tested. A program writes unless LOCK_SHARED is set.']
      : [
          'No reader entered, so only the write lock was tested. A program reads if LOCK_SHARED is set, and reports `shared`.',
        ];
  }
}
