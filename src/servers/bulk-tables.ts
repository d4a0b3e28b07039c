/**
 * Lets the test work on a database that is too large for its memory, if the application only reads
 * the large tables, as it does with a catalogue or an archive. Such a *bulk* table is neither saved
 * nor compared.
 */

import { plainName } from '../history/queries/sql-names.ts';
import { sum } from '../model/sum.ts';
import { checkSize, MOST_SAVED_ROWS } from './store.ts';

const SMALLEST_BULK = 20_000;

export class BulkTables {
  /** Without it, no table is bulk. It gets a name in lower case, without schema and quotes. */
  isWritten: ((table: string) => boolean) | undefined;
  #names: ReadonlySet<string> | undefined;

  get names(): ReadonlySet<string> {
    return this.#names ?? new Set();
  }

  has(table: string): boolean {
    return this.names.has(plainName(table));
  }

  /**
   * Only the first call chooses, so that all readings have the same tables.
   * @returns whether it has left any table out
   */
  choose(sizes: readonly (readonly [table: string, rows: number])[]): boolean {
    if (this.#names) return false;
    const isTooLarge = this.isWritten && sum(sizes.map(([, rows]) => rows)) > MOST_SAVED_ROWS;
    const large = isTooLarge ? sizes.filter(([, rows]) => rows >= SMALLEST_BULK) : [];
    this.#names = new Set(large.map(([table]) => plainName(table)));
    return large.length > 0;
  }

  /** @throws UnrestorableData if the application has written to a table that was left out */
  checkUnwritten(): void {
    if ([...this.names].some((name) => this.isWritten?.(name)))
      checkSize(Number.POSITIVE_INFINITY, 'rows');
  }
}
