/**
 * Tells whether the application has changed the data on the servers, by comparing fingerprints. The
 * first run uses this to refuse a request that changes nothing, since no check could then fail.
 *
 * Not all data can be read, for example on a MongoDB. Then `--state` must show the change. Without
 * it, the answer is "unknown", and the reason is kept for the user.
 */

import { asStoreError, StoreError } from '../../../../testbed/stores.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';

type HasChanged = () => Promise<boolean | undefined>;

export class DataChanges {
  /** Why the data could not be compared, the first time that this happened. */
  whyNoComparison: string | undefined;
  readonly #bed: Pick<DataBed, 'stores' | 'comparedData' | 'options'>;

  constructor(bed: Pick<DataBed, 'stores' | 'comparedData' | 'options'>) {
    this.#bed = bed;
  }

  /**
   * Remembers the data as it is now.
   * @returns a function that tells whether it has changed since, or undefined if that is unknown
   * @throws StateError
   */
  async watch(): Promise<HasChanged> {
    const { stores, comparedData, options } = this.#bed;
    const readChanges = options.state === undefined ? undefined : await comparedData.watch();
    const before = await stores.fingerprint().catch(asStoreError);
    return async () => {
      const changes = await readChanges?.();
      if (before instanceof StoreError) return changes ? changes.length > 0 : this.#unknown(before);
      const after = await stores.fingerprint().catch(asStoreError);
      return after instanceof StoreError ? this.#unknown(after) : after !== before;
    };
  }

  #unknown({ message }: StoreError): undefined {
    this.whyNoComparison ??= message;
  }
}
