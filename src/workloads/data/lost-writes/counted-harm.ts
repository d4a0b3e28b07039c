/** Applies the option `--count`, with which the user says that the work in some tables must be whole. */

import { plainName } from '../../../history/queries/sql-names.ts';
import type { Harm } from './harm.ts';

/** Which harm breaks that promise. Undefined if none does, or if the user has named no table. */
export const countedHarmIn = (
  { shortfall, surplus }: Harm,
  counted: readonly string[] = [],
): keyof Harm | undefined => {
  const names = counted.map((name) => plainName(name.toLowerCase()));
  const isCounted = (table: string): boolean => names.includes(plainName(table));
  // The other doubts say that the follow-up was no repeat of its request.
  const isRepeat =
    surplus?.kind === 'repeated' &&
    (surplus.doubt === 'stopped' || surplus.doubt === 'no-new-request');
  if (isRepeat && surplus.tables.some(isCounted)) return 'surplus';
  return shortfall?.tables.some(isCounted) ? 'shortfall' : undefined;
};
