/**
 * Recognises the writes that a request makes only because its data has grown older. For example, a
 * framework notes the last use of a session once a minute. The client never saw that write, but a
 * minute later every replay makes it, so that all requests seem to work on the same row.
 */

import { effectOf, lastingWrites, transactionOf } from '../../../../history/call-effects.ts';
import { plainName } from '../../../../history/queries/sql-names.ts';
import type { Exchange } from '../../../../history/traffic.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import { type RowChange, rowChangesOf } from '../facts/row-changes.ts';
import { withoutDates } from '../facts/times.ts';
import type { Replay } from './replay.ts';
import { namesOfWrites } from './written-names.ts';

type Effects = Pick<Replay, 'sent' | 'queries' | 'tables' | 'oldRows' | 'changes'>;

const hasOnlyNewTimes = ({ values, before }: RowChange): boolean =>
  Object.entries(values).every(
    ([column, value]) => withoutDates(`${value}`) === withoutDates(`${before?.[column]}`),
  );

/**
 * Whether the write is an update that only gives rows other times. Beside other queries in one
 * transaction it does more, since its row lock can block or abort those.
 */
export const onlyMovesTimes = (write: Exchange, { queries, changes }: Effects): boolean => {
  const { traits, reply } = write;
  const statements = transactionOf(write, queries).filter(({ commits }) => !commits);
  if (reply?.deferred && statements.length > 1) return false;
  if (traits.verb !== 'UPDATE' || traits.hasUnknownEffects) return false;
  const ofTable = changes.filter(({ table }) => plainName(table) === traits.target);
  const updated = rowChangesOf(ofTable).filter(({ kind }) => kind === 'changed');
  return updated.length > 0 && updated.every(hasOnlyNewTimes);
};

/** The writes of a replay whose statements the profile lacks. */
export const furtherWritesIn = ({ queries }: Effects, profile: CallProfile): Exchange[] =>
  lastingWrites(queries).filter((write) =>
    profile.requests.every(({ shape, followedBy = shape }) => followedBy !== write.shape),
  );

/** The replay as it would have been on fresh data. A write stays if it has done more this time. */
export const withoutAgedWrites = <Whole extends Effects>(
  replay: Whole,
  shapes: readonly string[] = [],
): Whole => {
  const aged = replay.queries
    .filter((query) => shapes.includes(query.shape) && onlyMovesTimes(query, replay))
    .flatMap((write) => [write, effectOf(write, replay.queries)]);
  if (aged.length === 0) return replay;
  const queries = replay.queries.filter((query) => !aged.includes(query));
  const stillWritten = namesOfWrites(lastingWrites(queries));
  const isKept = (table: string): boolean =>
    stillWritten.includes(table) || aged.every(({ traits }) => traits.target !== table);
  return {
    ...replay,
    queries,
    sent: replay.sent.filter((query) => !aged.includes(query)),
    tables: replay.tables.filter(isKept),
    oldRows: new Map([...replay.oldRows].filter(([, table]) => isKept(table))),
    changes: replay.changes.filter(({ table }) => isKept(plainName(table))),
  };
};
