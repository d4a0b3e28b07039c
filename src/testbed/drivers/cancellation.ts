/** Gives each acquire and release of one asker a signal, and aborts that signal on request. */
import type { Cancellable } from '../../model/event.ts';

type OnCancel = (operation: Cancellable) => void;

export class Cancellation {
  #pending: { readonly operation: Cancellable; readonly controller: AbortController } | undefined;
  /** Set if the next release is cancelled from its start. */
  #onNextRelease: OnCancel | undefined;

  async run<T>(operation: Cancellable, perform: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const pending = { operation, controller: new AbortController() };
    this.#pending = pending;
    if (this.#onNextRelease) this.cancel('release', this.#onNextRelease);
    this.#onNextRelease = undefined;
    try {
      return await perform(pending.controller.signal);
    } finally {
      if (this.#pending === pending) this.#pending = undefined;
    }
  }

  /**
   * Cancels the pending operation, if it is of this kind. `onCancel` is called just before.
   * @returns whether there was one
   */
  cancel(operation: Cancellable | undefined, onCancel: OnCancel): boolean {
    const pending = this.#pending;
    if (
      !pending ||
      pending.controller.signal.aborted ||
      (operation ?? pending.operation) !== pending.operation
    ) {
      return false;
    }
    onCancel(pending.operation);
    pending.controller.abort();
    return true;
  }

  /** Must be called during a hold. */
  cancelNextRelease(onCancel: OnCancel): void {
    this.#onNextRelease = onCancel;
  }
}
