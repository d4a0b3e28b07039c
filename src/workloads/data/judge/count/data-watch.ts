/** Reads how the data has changed since the count began, as quantities and as new rows. */

import type { TableChanges } from '../../../../model/table-changes.ts';
import type { Millis, Nanos } from '../../../../model/time.ts';
import { StoreError } from '../../../../testbed/stores.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';
import { type ReadKeys, StateError } from '../../service/rows/compared-data.ts';
import { tableOfEffects } from '../../service/rows/work-calls.ts';
import { type Look, type NewRows, RowLog } from './pieces/row-log.ts';
import { areEqual, type Quantities, quantitiesOf } from './quantities.ts';

/**
 * The test goes on once the data has not changed for this long. Work that comes later is still
 * counted, as a late gauge or in the wait for missing work.
 */
const QUIET: Millis = 200;
const QUIET_WITH_JOBS: Millis = 1_200;
export const LOOK_INTERVAL: Millis = 100;
/** A glance is followed by this many times as long a pause, since a large database is slow to read. */
const REST_PER_GLANCE = 9;
const LONGEST_REST: Millis = 3_000;

export interface WatchedData {
  readonly quantities: Quantities;
  readonly tables: readonly NewRows[];
  readonly looks: readonly Look[];
}

/** For `catch`. Data that cannot be read leaves the work uncounted, and fails no run. */
export const whyUnreadable = (error: unknown): string => {
  if (error instanceof StoreError || error instanceof StateError) return error.message;
  throw error;
};

export class DataWatch {
  readonly #bed: DataBed;
  #readRows: (() => Promise<{ changes: TableChanges[]; tables: NewRows[] }>) | undefined;
  #readCalls: () => TableChanges[] = () => [];
  #readKeys: ReadKeys = async () => [];
  readonly #rows = new RowLog();
  #glance: Promise<void> | undefined;
  #rest: { readonly from: Nanos; readonly lasts: Millis } = { from: 0, lasts: 0 };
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
    this.#readCalls = () => tableOfEffects(readCalls());
    this.#readKeys = await bed.comparedData.watchKeys();
    this.#readRows = async () => {
      const began = bed.now;
      const changes = await readChanges();
      return { changes, tables: this.#rows.see(changes, { began, ended: bed.now }) };
    };
  }

  /**
   * Notes which rows are there by now, without making the stream wait. A glance that fails, as
   * while the database is down, only leaves the rows of several requests to the next one.
   */
  glance(): void {
    const bed = this.#bed;
    if (!this.#readRows || this.#glance || bed.since(this.#rest.from) < this.#rest.lasts) return;
    const began = bed.now;
    this.#glance = Promise.allSettled([this.#readRows()]).then(() => {
      const lasts = Math.min(REST_PER_GLANCE * bed.since(began), LONGEST_REST);
      this.#rest = { from: bed.now, lasts };
      this.#glance = undefined;
    });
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

  async readAll({ withKeys = false } = {}): Promise<WatchedData> {
    await this.#glance;
    const { changes = [], tables = [] } = (await this.#readRows?.()) ?? {};
    const keys = ((withKeys || this.#readsKeys) && (await this.#readKeys())) || [];
    const quantities = quantitiesOf(
      [...changes, ...this.#readCalls()],
      keys,
      this.#bed.wallClock(),
    );
    return { quantities, tables, looks: this.#rows.looks };
  }

  async read(options?: { withKeys: boolean }): Promise<Quantities> {
    return (await this.readAll(options)).quantities;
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
