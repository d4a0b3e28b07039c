/**
 * Tells a request that has only filled a cache from one that is silently refused in its replay.
 * Both get their usual answer and write nothing, because the instance remembers them.
 *
 * The second instance remembers nothing, so it shows what a second request would write. If that is
 * the very same new rows, with the same primary keys, then two requests leave what one leaves. A
 * counter, or a row with a new id or time, does not pass this check.
 */

import { lastingWrites } from '../../../history/call-effects.ts';
import { usesRows } from '../../../history/call-queries.ts';
import { type TableChanges, textOfRow } from '../../../model/table-changes.ts';
import { RIVAL } from '../../../model/trial.ts';
import { haveSameItems } from './race-plan.ts';
import { isSafeMethod } from './recording.ts';
import { hasUsualAnswer, type Replay } from './replay.ts';
import type { Replayer, RequestOnData } from './replayer.ts';

const onlyAddsKeyedRows = (changes: readonly TableChanges[]): boolean =>
  changes.length > 0 && changes.every(({ key, removed }) => key.length > 0 && removed.length === 0);

const addedRowsOf = (changes: readonly TableChanges[]): string[] =>
  changes.flatMap(({ table, added }) => added.map((row) => `${table} ${textOfRow(row)}`));

/**
 * Call it before the second instance gets other requests, which may fill the same cache.
 * @param replay a replay on the instance that served the client
 * @throws StoreError
 */
export const hasOnlyFilledCache = async (
  replayer: Replayer,
  sending: RequestOnData,
  replay: Replay,
): Promise<boolean> => {
  const { request } = sending;
  const isIdle =
    hasUsualAnswer(replay.reply, request) && lastingWrites(replay.queries).length === 0;
  if (!isSafeMethod(request.message.head.method) || !isIdle) return false;
  const recorded = replayer.bed.stores.changesBetween(request.before, request.after);
  if (!onlyAddsKeyedRows(recorded)) return false;
  const { reply, queries, changes } = await replayer.replay(sending, RIVAL);
  return (
    hasUsualAnswer(reply, request) &&
    lastingWrites(queries).every(usesRows) &&
    onlyAddsKeyedRows(changes) &&
    haveSameItems(addedRowsOf(recorded), addedRowsOf(changes))
  );
};
