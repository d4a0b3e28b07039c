/** Reads how the data has changed since the count began, as quantities. */

import type { Millis } from '../../../model/time.ts';
import { StoreError } from '../../../testbed/stores.ts';
import type { DataBed } from '../calls/data-bed.ts';
import { StateError } from '../serial/compared-data.ts';
import { tableOfEffects } from '../serial/work-effects.ts';
import { areEqual, type Quantities, quantitiesOf } from './quantities.ts';

/**
 * The test goes on once the data has not changed for this long. Work that comes later is still
 * counted, as a late gauge or in the wait for missing work.
 */
const QUIET: Millis = 200;
const QUIET_WITH_JOBS: Millis = 1_200;
export const LOOK_INTERVAL: Millis = 100;

/** For `catch`. Data that cannot be read leaves the work uncounted, and fails no run. */
export const whyUnreadable = (error: unknown): string => {
  if (error instanceof StoreError || error instanceof StateError) return error.message;
  throw error;
};

export class DataWatch {
  readonly #bed: DataBed;
  #readQuantities: (withKeys: boolean) => Promise<Quantities> = async () => new Map();
  #isLearning = true;
  #readsKeys = true;
  #hasLateWrites = false;

  constructor(bed: DataBed) {
    this.#bed = bed;
  }

  async begin(): Promise<void> {
    const bed = this.#bed;
    const readChanges = await bed.comparedData.watch();
    const readCalls = bed.workCalls.watch();
    const readKeys = await bed.comparedData.watchKeys();
    this.#readQuantities = async (withKeys) => {
      const tables = [...(await readChanges()), ...tableOfEffects(readCalls())];
      const keys = (withKeys && (await readKeys())) || [];
      return quantitiesOf(tables, keys, bed.wallClock());
    };
  }

  /** A frozen Redis delays each read of the keys, so they are read on only if they count. */
  endLearning({ readsKeys }: { readonly readsKeys: boolean }): void {
    this.#isLearning = false;
    this.#readsKeys = readsKeys;
  }

  /** Whether some work goes on after a reply. */
  get hasJobs(): boolean {
    const bed = this.#bed;
    const listens = (instance: string): boolean =>
      bed.sentBy(instance, 0).some((query) => query.listens);
    return this.#hasLateWrites || bed.workers.length > 0 || bed.instances.some(listens);
  }

  read({ withKeys = false } = {}): Promise<Quantities> {
    return this.#readQuantities(withKeys || this.#readsKeys);
  }

  async awaitRest(): Promise<{ readonly quantities: Quantities; readonly isAtRest: boolean }> {
    const bed = this.#bed;
    const quiet = this.hasJobs ? QUIET_WITH_JOBS : QUIET;
    let quantities = await this.read();
    let changedAt = bed.now;
    const isQuiet = async (): Promise<boolean> => {
      const wasQuiet = bed.since(changedAt) >= quiet;
      const latest = await this.read();
      if (areEqual(quantities, latest)) return wasQuiet;
      this.#hasLateWrites ||= this.#isLearning;
      quantities = latest;
      changedAt = bed.now;
      return false;
    };
    const isAtRest = await bed.until(isQuiet, quiet + bed.invariants.settle, LOOK_INTERVAL);
    return { quantities, isAtRest };
  }
}
