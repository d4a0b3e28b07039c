/**
 * Tells from a few replays whether one request can affect another. Nearly all requests of an
 * application share some table, but a login and a payment use different rows of `sessions`, and
 * racing them would only take time. Where the replays leave a doubt, the answer is yes.
 */

import { effectOf, lastingWrites } from '../../../history/call-effects.ts';
import { locksRows, signatureOf, usesRows } from '../../../history/call-queries.ts';
import type { Exchange } from '../../../history/traffic.ts';
import { namesIn } from '../learn/data-access.ts';
import { onlyAdds } from '../races/dependence.ts';
import type { Replay } from './replay.ts';

type Effects = Pick<Replay, 'queries' | 'tables' | 'oldRows'>;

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
}

export const mayInfluence = ({ writer, alone, after, routine, views }: Replays): boolean => {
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
  // for a lock. So a table counts as affected if the writer changes it in several commits, or if
  // both requests lock its rows.
  const isWrittenInSteps = (name: string): boolean =>
    new Set(
      writes
        .filter((write) => namesIn(write).includes(name))
        .map((write) => effectOf(write, writer.queries)),
    ).size > 1;
  const locked = writer.queries.filter(locksRows).flatMap(namesIn);
  const isAffected = (query: Exchange, position: number): boolean => {
    const names = namesIn(query);
    const usesWrittenData = names.some((name) => written.includes(name));
    if (usesWrittenData && !usesRows(query)) return true;
    if (names.some((name) => isWrittenInSteps(name) || (locksRows(query) && locked.includes(name))))
      return true;
    const answer = query.reply?.answer;
    const hasSameAnswer = answer !== undefined && answer === after.queries[position]?.reply?.answer;
    const mayUseAnything =
      query.traits.hasUnknownEffects || names.some((name) => views.includes(name));
    return !hasSameAnswer && (usesWrittenData || mayUseAnything === true);
  };
  return (
    hasCommonRow ||
    alone.queries.some((query, position) => !onlyAdds(query) && isAffected(query, position))
  );
};
