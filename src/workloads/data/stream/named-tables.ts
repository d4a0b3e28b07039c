/** Finds the tables that the option `--count` names. */

import { closest } from 'fastest-levenshtein';
import { plainName } from '../../../history/queries/sql-names.ts';
import { UsageError } from '../../../model/errors.ts';

/**
 * A name may lack its schema, and may differ in its letter case.
 * @param tables all that the data has
 * @throws UsageError if a name fits none of them
 */
export const namedTablesAmong = (names: readonly string[], tables: readonly string[]): string[] =>
  names.map((name) => {
    const wanted = name.toLowerCase();
    const table =
      tables.find((own) => own.toLowerCase() === wanted) ??
      tables.find((own) => plainName(own) === plainName(wanted));
    if (table !== undefined) return table;
    throw new UsageError(`--count ${name}: the test has found no such table`, {
      hint:
        tables.length > 0
          ? `The nearest name is ${closest(wanted, [...tables])}.`
          : 'It counts the tables of a database, such as that of --data postgresql.',
    });
  });
