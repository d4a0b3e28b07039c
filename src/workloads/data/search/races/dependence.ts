/**
 * Decides whether it can matter that the rival comes just before a query of the held call, or just
 * after it. The evidence is a race in which the rival came before that query, and one in which the
 * query ran undisturbed. Whatever those leave unknown counts as a conflict.
 */

import { commitAfter, mayWrite, transactionOf } from '../../../../history/call-effects.ts';
import { signatureOf, useOf, usesRows } from '../../../../history/call-queries.ts';
import type { Exchange } from '../../../../history/traffic.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import { hasSameAnswer, type RaceTrace } from '../../play/rounds/trace.ts';
import { concernsLock, isPlainRead, namesIn, onlyAdds } from '../../service/rows/data-access.ts';

/**
 * - `conflict`: the other order may end differently, so it needs a race of its own.
 * - `latent`: the query has not met the rival, but it may change what a later write or lock meets.
 *   For example, it fixes the snapshot of its transaction, or locks a row through a foreign key.
 * - `none`: both orders are the same.
 */
export type Dependence = 'conflict' | 'latent' | 'none';

/**
 * All advisory locks count as one, since a lock's name is among the query's values, which are not
 * compared.
 */
const ADVISORY_LOCKS = 'advisory locks';

const writesOrLocks = (query: Exchange): boolean => mayWrite(query) || concernsLock(query);

/** The tables, keys and locks that the query uses. Undefined if it may use any. */
const dataOf = (query: Exchange, { indirectNames }: RaceTrace): readonly string[] | undefined => {
  const { traits, keys = [] } = query;
  if (useOf(query) === 'commit') return [];
  // The proxy records answers only for Redis and SQL, and a query to another server may cover a
  // whole range of keys.
  const isOpaque =
    traits.isOnPaths ||
    (useOf(query) === 'unknown' && query.reply?.answer === undefined && !query.reply?.deferred);
  if (!usesRows(query)) return keys.length > 0 && !isOpaque ? keys : undefined;
  const names = namesIn(query);
  if (traits.hasUnknownEffects || names.some((name) => indirectNames.includes(name))) {
    return undefined;
  }
  return traits.takesLock || traits.releasesLock ? [...names, ADVISORY_LOCKS] : names;
};

/** Whether the query may use data that one of the others uses too. */
export const meets = (query: Exchange, others: readonly Exchange[], trace: RaceTrace): boolean => {
  const names = dataOf(query, trace);
  return others.some((other) => {
    // Only the kinds of store are compared, because a primary and its replica have the same data.
    if (usesRows(other) !== usesRows(query) || useOf(other) === 'commit') return false;
    const otherNames = dataOf(other, trace);
    if (!names || !otherNames) return true;
    return !(onlyAdds(query) && onlyAdds(other)) && names.some((name) => otherNames.includes(name));
  });
};

/** Under REPEATABLE READ, a transaction sees the data as it was at its first plain read. */
export const mayFixSnapshot = (query: Exchange, trace: RaceTrace): boolean => {
  const transaction = transactionOf(query, trace.own);
  return (
    usesRows(query) &&
    transaction.some(({ commits, reply }) => commits || reply?.deferred) &&
    transaction.find(isPlainRead) === query
  );
};

/** Whether the transaction ends with this query, and so frees or reveals what the rival needs. */
const endsSharedTransaction = (query: Exchange, trace: RaceTrace): boolean => {
  const { meanwhile, waiting } = trace;
  const transaction = transactionOf(query, trace.own);
  // A ROLLBACK is no place, so the last query before it stands for it.
  if (transaction.at(-1) !== query) return false;
  if (waiting.some(({ node }) => node === query.node)) return true;
  // Redis carries out all commands of a transaction at its end, including the reads.
  const lasting = transaction.filter(
    (member) =>
      concernsLock(member) || member.reply?.deferred || (query.commits && mayWrite(member)),
  );
  return lasting.some((member) => meets(member, meanwhile, trace));
};

const ofWriteOrLock = (query: Exchange, trace: RaceTrace): Dependence => {
  const { meanwhile, waiting } = trace;
  const isDeferred = query.reply?.deferred || commitAfter(query, trace.own) !== undefined;
  // Redis only queues this command, and carries it out at the end of the transaction.
  if (isDeferred && !usesRows(query)) return 'none';
  const showsAtOnce = (mayWrite(query) && !isDeferred) || query.traits.releasesLock;
  // Until its commit, a write can affect only the queries that write or lock too.
  const affected = showsAtOnce ? [...meanwhile, ...waiting] : meanwhile.filter(writesOrLocks);
  if (meets(query, affected, trace)) return 'conflict';
  return showsAtOnce ? 'none' : 'latent';
};

/**
 * @param position the place's position in the profile
 * @param trace a race that was held at this place or before it, with no conflict in between
 * @param undisturbed a race that was held after it
 */
export const dependenceAt = (
  place: CallQuery,
  position: number,
  trace: RaceTrace,
  undisturbed: RaceTrace | undefined,
): Dependence => {
  // Jobs go to the workers by chance, so counting may miss a worker's place. Any query of the same
  // shape then stands for it.
  const hasShapeOfPlace = ({ shape }: Exchange): boolean =>
    place.worker !== undefined && !place.followedBy && shape === place.shape;
  const query = trace.queries.get(position) ?? trace.own.find(hasShapeOfPlace);
  if (!query || endsSharedTransaction(query, trace)) return 'conflict';
  const usual = undisturbed?.queries.get(position);
  if (usual && signatureOf(usual) !== signatureOf(query)) return 'conflict';
  if (useOf(query) === 'commit') return 'none';
  if (!isPlainRead(query)) return ofWriteOrLock(query, trace);
  // The answer at a shared place may belong to a background job.
  const isUnchanged = !place.isShared && hasSameAnswer(position, trace, undisturbed);
  // A changed answer is no conflict unless the rival wrote that data. An answer may also vary by
  // itself, as the id of a new row does.
  if (!isUnchanged && meets(query, visibleWritesIn(trace), trace)) return 'conflict';
  return mayFixSnapshot(query, trace) ? 'latent' : 'none';
};

/** What the rival and any jobs have changed during the hold, including the keys of their locks. */
export const visibleWritesIn = ({ meanwhile }: RaceTrace): Exchange[] =>
  meanwhile.filter(
    (write) => mayWrite(write) && (!write.reply?.deferred || commitAfter(write, meanwhile)),
  );
