/** Finds the tables that the option `--count` names. */

import { closest } from 'fastest-levenshtein';
import { plainName } from '../../../../history/queries/sql-names.ts';
import { UsageError } from '../../../../model/errors.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';

/**
 * A name may lack its schema, and may differ in its letter case. An exact match comes first.
 * @param tables all that the data has
 */
const tableNamed = (name: string, tables: readonly string[]): string | undefined => {
  const wanted = name.toLowerCase();
  return (
    tables.find((own) => own.toLowerCase() === wanted) ??
    tables.find((own) => plainName(own) === plainName(wanted))
  );
};

/** @throws UsageError if a name fits none of the tables */
export const namedTablesAmong = (names: readonly string[], tables: readonly string[]): string[] =>
  names.map((name) => {
    const table = tableNamed(name, tables);
    if (table !== undefined) return table;
    throw new UsageError(`--count ${name}: the test has found no such table`, {
      hint:
        tables.length > 0
          ? `The nearest name is ${closest(name.toLowerCase(), [...tables])}.`
          : 'It counts the tables of a database, such as that of --data postgresql.',
    });
  });

/**
 * Undefined without `--count`.
 * @throws UsageError
 */
export const countedTablesOf = async ({ options, comparedData }: DataBed) => {
  if (!options.count) return undefined;
  const tables = (await comparedData.tables()).map(({ table }) => table);
  return namedTablesAmong(options.count, tables);
};
