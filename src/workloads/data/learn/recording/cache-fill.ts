/**
 * Tells a request that has only filled a cache from one that is silently refused in its replay.
 * Both get their usual answer and write nothing, because the instance remembers them.
 *
 * The second instance remembers nothing, so it shows what a second request would write. If that is
 * the very same new rows, with the same primary keys, then two requests leave what one leaves. A
 * counter, or a row with a new id or time, does not pass this check.
 */

import { lastingWrites } from '../../../../history/call-effects.ts';
import { usesRows } from '../../../../history/call-queries.ts';
import { type TableChanges, textOfRow } from '../../../../model/table-changes.ts';
import { isSafeMethod } from '../../service/clients/raw-request.ts';
import { haveSameItems } from './race-plan.ts';
import type { RecordedRequest } from './recording.ts';
import { hasUsualAnswer, type Replay } from './replay.ts';

export const onlyAddsKeyedRows = (changes: readonly TableChanges[]): boolean =>
  changes.length > 0 && changes.every(({ key, removed }) => key.length > 0 && removed.length === 0);

const addedRowsOf = (changes: readonly TableChanges[]): string[] =>
  changes.flatMap(({ table, added }) => added.map((row) => `${table} ${textOfRow(row)}`));

/** @param replay a replay on the instance that served the client */
export const mayHaveFilledCache = (request: RecordedRequest, { reply, queries }: Replay): boolean =>
  isSafeMethod(request.message.head.method) &&
  hasUsualAnswer(reply, request) &&
  lastingWrites(queries).length === 0;

/**
 * Whether a replay on the second instance has added the recorded rows. It must have sent a write
 * itself, since the rows may also come from the late job of an earlier replay.
 */
export const fillsCacheAlike = (
  request: RecordedRequest,
  recorded: readonly TableChanges[],
  { reply, queries, changes }: Replay,
): boolean => {
  const writes = lastingWrites(queries);
  return (
    hasUsualAnswer(reply, request) &&
    writes.length > 0 &&
    writes.every(usesRows) &&
    onlyAddsKeyedRows(changes) &&
    haveSameItems(addedRowsOf(recorded), addedRowsOf(changes))
  );
};
