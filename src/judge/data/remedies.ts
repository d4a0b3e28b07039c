/**
 * Chooses the remedy for a stale read, from what that read returned, what the other request wrote,
 * and what the dependent write did. If no remedy fits, the report gives no advice.
 */

import { targetOf, touches } from '../../history/call-effects.ts';
import { isSqlWork, locksRows, signatureOf, useOf } from '../../history/call-queries.ts';
import type { Exchange } from '../../history/traffic.ts';
import type { Interleaving } from './interleaving.ts';

export interface StaleRead {
  readonly read: Exchange;
  /** The write that depends on it, or the commit of that write. */
  readonly write: Exchange;
  /** The other request's writes to what was read. */
  readonly missed: readonly Exchange[];
}

export const OLD_SNAPSHOT =
  'The first read of this transaction fixes its snapshot, and no lock makes a later plain read see newer data. So use READ COMMITTED, and read after a lock. Or use SERIALIZABLE, and retry a transaction that fails.';
const UNCHECKED_EXEC =
  'Redis refused the transaction, because a watched key had changed, but the request went on. Check the reply to EXEC, and begin again with WATCH if it is nil.';
const LATE_WATCH = 'WATCH notices only the changes that come after it, so send it before the read.';
const STALE_CACHE =
  'The cache was filled with a value that the other request had already replaced. Let the writer store the new value in the cache, and let readers fill only a missing entry, as with SET NX. Or put the version of the row into the key.';
const ATOMIC_COMMAND =
  'Read and write in one step: with an atomic command such as INCR or SET NX, with a Lua script, or between WATCH and EXEC.';
const UNCHECKED_WRITE =
  'The write changed no row, because the other request had come first, but the request went on. Check how many rows it has changed, and roll back if there are none.';
const REFUSED_WRITER =
  'The request is refused at this write, but its other writes stay. Put them into one transaction with it, or make them only after it has changed a row.';
const LOCK_PARENT =
  'First lock a row that both requests need, such as the parent row, with SELECT … FOR UPDATE in the same transaction.';
const COUNTED_ROWS = `The request counted or summed rows that the other request then changed, and such a query cannot lock its result. ${LOCK_PARENT} Or enforce the rule with a constraint.`;
const DOUBLED_ROW =
  'Both requests checked for the row before either had inserted it, and a row that does not exist yet cannot be locked. Add a unique index or another constraint. Or first lock a row that both requests need, such as the parent row.';
const MISSED_ROW = `The read missed a row that the other request wrote afterwards, and only the rows that a read finds can be locked. ${LOCK_PARENT}`;
const DELETED_ROW =
  'The other request deleted the row after it was read. Read it with SELECT … FOR UPDATE in the same transaction as the write. If the new row refers to it, a foreign key refuses that write too.';
const ENDED_LOCK =
  'The read locks its rows, but that row lock had ended before the write. Put the read and the write into one transaction.';
const CHANGED_ROW =
  'The other request changed the row after it was read. Read it with SELECT … FOR UPDATE in the same transaction as the write. Or change that row with a conditional UPDATE, whose WHERE clause has the value that was read, and go on only if it has changed a row.';

const hasVerb =
  (verb: string) =>
  ({ traits }: Exchange): boolean =>
    traits.verb === verb;

/** The remedy if the read has returned rows. */
const remedyOnRows = ({ read, write, missed }: StaleRead): string | undefined => {
  const missedInReadTable = missed.filter((other) => targetOf(other) === targetOf(read));
  const rivalChangesExistingRows = !missedInReadTable.every(hasVerb('INSERT'));
  // An ORM may add a count to the rows that it loads, and those rows can be locked.
  const isCount = read.traits.aggregates && !(read.traits.hasSubquery && rivalChangesExistingRows);
  if (missed.length > 0 && missed.every(hasVerb('DELETE')) && hasVerb('INSERT')(write)) {
    return DELETED_ROW;
  }
  if (isCount) return COUNTED_ROWS;
  if (missed.length === 0) return undefined;
  if (missed.every(hasVerb('INSERT'))) return MISSED_ROW;
  if (locksRows(read)) return missed.some(hasVerb('INSERT')) ? undefined : ENDED_LOCK;
  return missedInReadTable.some(hasVerb('DELETE')) && hasVerb('INSERT')(write)
    ? DELETED_ROW
    : CHANGED_ROW;
};

const remedyOnKey = ({ read, write }: StaleRead, { first }: Interleaving): string | undefined => {
  if (read.node !== write.node || !read.keys?.length) return undefined;
  if (write.commits && write.reply?.refused) return UNCHECKED_EXEC;
  const watch = first.find(
    (command) => hasVerb('WATCH')(command) && touches(command, targetOf(read)),
  );
  if (!watch) return ATOMIC_COMMAND;
  return watch.line > read.line ? LATE_WATCH : undefined;
};

/**
 * Whether the write stores a key that the call had looked up before it read the data, as after a
 * cache miss.
 */
const fillsCache = ({ read, write }: StaleRead, { first }: Interleaving): boolean =>
  targetOf(read) !== targetOf(write) &&
  first.some(
    (lookup) =>
      lookup.line < read.line && useOf(lookup) === 'read' && touches(lookup, write.keys?.[0]),
  );

export const remedyOf = (staleRead: StaleRead, calls: Interleaving): string | undefined => {
  const { read, write, missed } = staleRead;
  if (isSqlWork(read) && fillsCache(staleRead, calls)) return STALE_CACHE;
  if (!isSqlWork(read)) return remedyOnKey(staleRead, calls);
  const usuallyChangesNothing = calls.usual.includes(signatureOf(write));
  if (isSqlWork(write) && write.reply?.refused && !usuallyChangesNothing) return UNCHECKED_WRITE;
  const hasFoundRows = !read.reply?.refused;
  if (hasFoundRows) return remedyOnRows(staleRead);
  const isDoubled = missed.some(
    (other) => [other, write].every(hasVerb('INSERT')) && targetOf(other) === targetOf(write),
  );
  return isDoubled ? DOUBLED_ROW : MISSED_ROW;
};

/**
 * Corrects the remedy if the service has refused one of the requests. That request has then noticed
 * that its write changed no row, which the queries alone do not show.
 */
export const remedyAfterRefusal = (remedy: string): string =>
  remedy.replace(UNCHECKED_WRITE, REFUSED_WRITER);
