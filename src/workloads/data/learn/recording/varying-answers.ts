/**
 * Some answers differ in every replay, because they have the time or a token that the request has
 * just written. Such an answer cannot show whether another request has had an influence, so this
 * file looks at the rows and the reply instead.
 */

import { lastingWrites, mayWrite } from '../../../../history/call-effects.ts';
import type { Exchange } from '../../../../history/traffic.ts';
import { isPlainRead, onlyAdds } from '../../service/rows/data-access.ts';
import { withoutDates } from '../facts/times.ts';
import type { Replay } from './replay.ts';

export type Effects = Pick<Replay, 'queries' | 'tables' | 'oldRows'> & {
  readonly reply: Pick<Replay['reply'], 'inShort' | 'json' | 'looks'>;
};

/** The same request alone, and after the other one. Both replays have sent the same queries. */
interface Comparison {
  readonly alone: Effects;
  readonly after: Effects;
}

/** The shapes of the queries whose answers differ between two replays on the same data. */
export const varyingShapesOf = (one: Effects, other: Effects): string[] =>
  one.queries.flatMap(({ shape, reply }, position) => {
    const twin = other.queries[position];
    return twin?.shape === shape && twin.reply?.answer !== reply?.answer ? shape : [];
  });

/**
 * The rows of a table that a replay has updated, as they were before. Undefined if its statements
 * may have met further rows, as an update does that leaves a row as it is.
 */
const rowsMetIn = (table: string | undefined, { queries, oldRows }: Effects) => {
  const rows = [...oldRows].flatMap(([row, name]) => (name === table ? row : []));
  const count = queries
    .filter((query) => mayWrite(query) && query.traits.target === table && !onlyAdds(query))
    .reduce((sum, { reply }) => sum + Number(/^UPDATE (\d+)$/.exec(reply?.text ?? '')?.[1]), 0);
  return count === rows.length ? rows.sort().join() : undefined;
};

/** Whether an `UPDATE … RETURNING` has met the very same rows both times, and has read no others. */
export const updatesSameRows = ({ traits }: Exchange, { alone, after }: Comparison): boolean => {
  const { verb, target, reads, hasSubquery, hasUnknownEffects } = traits;
  if (verb !== 'UPDATE' || reads?.length !== 0 || hasSubquery || hasUnknownEffects) return false;
  const rows = rowsMetIn(target, alone);
  return rows !== undefined && rows === rowsMetIn(target, after);
};

/**
 * Whether the request reads back a table after its last write, and replies the same both times.
 * That read has then led to nothing that the test compares.
 */
export const onlyFillsSameReply = (read: Exchange, { alone, after }: Comparison): boolean => {
  const { queries } = alone;
  const isReadBack =
    isPlainRead(read) &&
    queries.indexOf(read) > queries.findLastIndex(mayWrite) &&
    lastingWrites(queries).some(({ traits }) => traits.target === read.traits.target);
  const textOf = ({ reply }: Effects): string =>
    withoutDates(`${reply.inShort} ${reply.looks?.location} ${reply.json}`);
  return isReadBack && alone.reply.json !== undefined && textOf(alone) === textOf(after);
};
