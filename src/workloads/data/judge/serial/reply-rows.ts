/** Turns the JSON bodies of replies into new rows, with one table for each request. */

import type { Pair } from '../../../../model/app-request.ts';
import type { RowChange } from '../../learn/facts/row-changes.ts';
import type { ObservedCall } from '../../service/rows/observation.ts';

/** No table of a database can have such a name. */
const PREFIX = '\0reply ';

export const isReplyTable = (table: string): boolean => table.startsWith(PREFIX);

/** A refusal may rightly give another reason when requests overlap, so its body is left out. */
export const rowsOfReplies = (calls: readonly ObservedCall[], pair: Pair): RowChange[] =>
  calls.flatMap(({ side, outcome, json }) =>
    outcome === 'accepted' && json !== undefined
      ? { table: PREFIX + pair[side - 1], kind: 'new', id: { side: `${side}` }, values: { json } }
      : [],
  );
