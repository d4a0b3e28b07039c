/**
 * Tells from a few replays whether one request can affect another. Nearly all requests of an
 * application share some table, but a login and a payment use different rows of `sessions`, and
 * racing them would only take time. Where the replays leave a doubt, the answer is yes.
 */

import { effectOf, lastingWrites } from '../../../../history/call-effects.ts';
import { locksRows, signatureOf, usesRows } from '../../../../history/call-queries.ts';
import type { Exchange } from '../../../../history/traffic.ts';
import { namesIn, onlyAdds } from '../../service/rows/data-access.ts';
import { type Effects, onlyFillsSameReply, updatesSameRows } from './varying-answers.ts';

export interface Replays {
  /** The request that may have an influence, and the other one, each alone on the same data. */
  readonly writer: Effects;
  readonly alone: Effects;
  /** The other request, after the writer. */
  readonly after: Effects;
  /** The shapes of the writes to leave out, such as the update of a last login. */
  readonly routine: readonly string[];
  /** A query on one of these may read any table. */
  readonly views: readonly string[];
  /** The shapes of the other request's queries whose answers differ even if it is alone. */
  readonly varying: readonly string[];
}

/** Whether these queries, whose answers have changed, can have seen a write of the other request. */
const mayHaveSeenWriter = (changed: readonly Exchange[], replays: Replays): boolean => {
  if (changed.some(({ shape }) => !replays.varying.includes(shape))) return true;
  const rest = changed.filter((query) => !updatesSameRows(query, replays));
  // The other request could commit between two reads, which no replay shows.
  return rest.length > 1 || rest.some((query) => !onlyFillsSameReply(query, replays));
};

export const mayInfluence = (replays: Replays): boolean => {
  const { writer, alone, after, routine, views } = replays;
  if (alone.queries.map(signatureOf).join() !== after.queries.map(signatureOf).join()) return true;
  const allWrites = lastingWrites(writer.queries);
  const writes = allWrites.filter(({ shape }) => !routine.includes(shape));
  // A trigger or a cascade changes tables that no query names.
  const unnamed = writer.tables.filter((table) => !allWrites.flatMap(namesIn).includes(table));
  const written = [...writes.flatMap(namesIn), ...unnamed];
  const hasCommonRow = [...writer.oldRows].some(
    ([row, table]) => written.includes(table) && alone.oldRows.has(row),
  );
  // Replays one after the other cannot show a state that exists only between two commits, or a wait
  // for a lock. So a query counts as affected if the writer changes its tables in several commits,
  // or if both requests lock their rows.
  const areWrittenInSteps = (names: readonly string[]): boolean =>
    new Set(
      writes
        .filter((write) => namesIn(write).some((name) => names.includes(name)))
        .map((write) => effectOf(write, writer.queries)),
    ).size > 1;
  const locked = writer.queries.filter(locksRows).flatMap(namesIn);
  const usesWrittenData = (query: Exchange): boolean =>
    namesIn(query).some((name) => written.includes(name));
  const isAffectedUnseen = (query: Exchange): boolean =>
    (usesWrittenData(query) && !usesRows(query)) ||
    areWrittenInSteps(namesIn(query)) ||
    (locksRows(query) && namesIn(query).some((name) => locked.includes(name)));
  const hasChangedAnswer = (query: Exchange, position: number): boolean => {
    const answer = query.reply?.answer;
    const hasSameAnswer = answer !== undefined && answer === after.queries[position]?.reply?.answer;
    const mayUseAnything =
      query.traits.hasUnknownEffects || namesIn(query).some((name) => views.includes(name));
    return !hasSameAnswer && !onlyAdds(query) && (usesWrittenData(query) || mayUseAnything);
  };
  return (
    hasCommonRow ||
    alone.queries.some((query) => !onlyAdds(query) && isAffectedUnseen(query)) ||
    mayHaveSeenWriter(alone.queries.filter(hasChangedAnswer), replays)
  );
};
