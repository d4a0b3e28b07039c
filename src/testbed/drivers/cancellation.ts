/**
 * Lets a scenario cancel an acquire or a release of the user's lock while it is under way, as a
 * request timeout would. That shows whether the lock leaves its key behind. Each operation of one
 * thread gets an AbortSignal from `run`, and `cancel` aborts it.
 */

import type { Cancellable } from '../../model/stored/contender-lines.ts';

type OnCancel = (operation: Cancellable) => void;

export class Cancellation {
  #pending: { readonly operation: Cancellable; readonly controller: AbortController } | undefined;
  /** Set if the next release is cancelled from its start. */
  #onNextRelease: OnCancel | undefined;

  async run<T>(operation: Cancellable, perform: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const pending = { operation, controller: new AbortController() };
    this.#pending = pending;
    // Carries out `cancelNextRelease`. If this operation is an acquire, that order is dropped.
    if (this.#onNextRelease) this.cancel('release', this.#onNextRelease);
    this.#onNextRelease = undefined;
    try {
      return await perform(pending.controller.signal);
    } finally {
      if (this.#pending === pending) this.#pending = undefined;
    }
  }

  /**
   * Cancels the pending operation, if it is of this kind or no kind is given. `onCancel` is called
   * just before.
   * @returns whether there was one
   */
  cancel(operation: Cancellable | undefined, onCancel: OnCancel): boolean {
    const pending = this.#pending;
    if (!pending || pending.controller.signal.aborted) return false;
    if (operation !== undefined && operation !== pending.operation) return false;
    onCancel(pending.operation);
    pending.controller.abort();
    return true;
  }

  /** Has the coming release begin with an aborted signal. Call this while the lock is held. */
  cancelNextRelease(onCancel: OnCancel): void {
    this.#onNextRelease = onCancel;
  }
}
