/**
 * Tells whether the application has changed the data on the servers, by comparing fingerprints. The
 * first run uses this to refuse a `--load` that changes nothing, since no invariant could then
 * fail.
 *
 * Not all data can be read, for example on a MongoDB. The answer is then "unknown", and the reason
 * is kept for the user.
 */

import { asStoreError, StoreError, type Stores } from '../../../testbed/stores.ts';

export class DataChanges {
  /** Why the first comparison that had no answer failed. */
  whyNoComparison: string | undefined;
  readonly #stores: Stores;

  constructor(stores: Stores) {
    this.#stores = stores;
  }

  /**
   * Remembers the data as it is now.
   * @returns a function that tells whether it has changed since, or undefined if that is unknown
   */
  async watch(): Promise<() => Promise<boolean | undefined>> {
    const before = await this.#fingerprint();
    return async () => {
      if (before === undefined) return undefined;
      const after = await this.#fingerprint();
      return after === undefined ? undefined : after !== before;
    };
  }

  async #fingerprint(): Promise<string | undefined> {
    const fingerprint = await this.#stores.fingerprint().catch(asStoreError);
    if (!(fingerprint instanceof StoreError)) return fingerprint;
    this.whyNoComparison ??= fingerprint.message;
    return undefined;
  }
}
