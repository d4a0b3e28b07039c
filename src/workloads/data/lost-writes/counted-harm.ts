/** Applies the option `--count`, with which the user says that the work in some tables must be whole. */

import { tableNamed } from '../stream/named-tables.ts';
import type { Harm } from './harm.ts';

export interface CountedTables {
  /** As the user has written them. */
  readonly names: readonly string[];
  /** All that the data has. */
  readonly tables: readonly string[];
}

/** Which harm breaks that promise. Undefined if none does, or if the user has named no table. */
export const countedHarmIn = (
  { shortfall, surplus }: Harm,
  counted: CountedTables | undefined,
): keyof Harm | undefined => {
  const named = counted?.names.map((name) => tableNamed(name, counted.tables)) ?? [];
  const isCounted = (table: string): boolean => named.includes(table);
  // The other doubts say that the follow-up was no repeat of its request.
  const isRepeat =
    surplus?.kind === 'repeated' &&
    (surplus.doubt === 'stopped' || surplus.doubt === 'no-new-request');
  if (isRepeat && surplus.tables.some(isCounted)) return 'surplus';
  return shortfall?.tables.some(isCounted) ? 'shortfall' : undefined;
};
