/**
 * Chooses the remedy for a stale read, from what that read returned, what the other request wrote,
 * what the dependent write did, and what the serial orders show about the columns. If no remedy
 * fits, the report gives no advice.
 */

import { isNamedIn, targetOf, touches } from '../../history/call-effects.ts';
import {
  hasSucceeded,
  locksRows,
  signatureOf,
  useOf,
  usesRows,
} from '../../history/call-queries.ts';
import type { Exchange } from '../../history/traffic.ts';
import { list } from '../../model/phrases.ts';
import type { Counter } from '../../model/stored/difference.ts';
import { acceptsTooMany, differingRowsOf, hasRefusal } from './harm.ts';
import type { Interleaving } from './interleaving.ts';
import { type Remedy, remedyFor } from './remedies.ts';

export interface StaleRead {
  readonly read: Exchange;
  /** The write that depends on it, or the commit of that write. */
  readonly write: Exchange;
  /** The other request's writes to what was read. */
  readonly missed: readonly Exchange[];
}

const hasVerb =
  (verb: string) =>
  ({ traits }: Exchange): boolean =>
    traits.verb === verb;

/**
 * Whether the write puts back what was read, and these columns of it are all that goes wrong. If
 * anything else differs, such as a copy of the value in another row, a better write is not enough.
 */
const isAllHarm = (
  columns: readonly string[],
  { read, write }: Pick<StaleRead, 'read' | 'write'>,
  { difference }: Interleaving,
): boolean =>
  columns.length > 0 &&
  touches(read, targetOf(write)) &&
  differingRowsOf(difference).every(
    ({ what }) => columns.includes(what) && isNamedIn([what], write),
  );

const namesOf = (counters: readonly Counter[]): string[] => counters.map(({ what }) => what);

/** Such as `posts = posts + 1`, or `posts: 1` for a document. */
const assignmentOf = ({ what, change }: Counter, { traits }: Exchange): string => {
  const column = what.split('.').at(-1);
  return traits.isOnDocuments
    ? `${column}: ${change.replace(/^\+ | /, '')}`
    : `${column} = ${column} ${change}`;
};

/** The remedy if one of these writes does all the harm, by writing back what `read` has returned. */
export const remedyOnWriteBack = (
  read: Exchange,
  writes: readonly Exchange[],
  calls: Interleaving,
): Remedy | undefined => {
  const { writtenBack = [], timestamps = [] } = calls.difference?.traits ?? {};
  const isWriteBack = (write: Exchange): boolean =>
    hasVerb('UPDATE')(write) &&
    write.line > read.line &&
    isAllHarm([...writtenBack, ...timestamps], { read, write }, calls);
  return writtenBack.length > 0 && writes.some(isWriteBack)
    ? remedyFor(read, { name: 'writtenBack', columns: list(writtenBack) })
    : undefined;
};

const remedyOnChangedRow = (staleRead: StaleRead, calls: Interleaving): Remedy => {
  const { read, write } = staleRead;
  const { counters = [], contested } = calls.difference?.traits ?? {};
  if (hasVerb('UPDATE')(write) && isAllHarm(namesOf(counters), staleRead, calls)) {
    const change = counters.map((counter) => assignmentOf(counter, write)).join(', ');
    return { name: 'counter', columns: list(namesOf(counters)), change };
  }
  const ofWriteBack = remedyOnWriteBack(read, [write], calls);
  if (ofWriteBack) return ofWriteBack;
  if (!contested) return { name: 'changedRow' };
  // A condition on what the request updates notices the other request only if that changes it too.
  const updates = calls.first.filter(
    (query) => hasVerb('UPDATE')(query) && query.line > read.line && touches(read, targetOf(query)),
  );
  const update = [write, ...updates].find(
    (query) => updates.includes(query) && isNamedIn(contested, query),
  );
  if (!update) return { name: 'changedOtherData' };
  if (!acceptsTooMany(calls.difference)) return { name: 'changedRow' };
  return {
    name: 'changedState',
    columns: list(contested.filter((what) => isNamedIn([what], update))),
  };
};

/** The remedy if the read has returned rows. */
const remedyOnRows = (staleRead: StaleRead, calls: Interleaving): Remedy | undefined => {
  const { read, write, missed } = staleRead;
  const missedInReadTable = missed.filter((other) => targetOf(other) === targetOf(read));
  const rivalChangesExistingRows = !missedInReadTable.every(hasVerb('INSERT'));
  // An ORM may add a count to the rows that it loads, and those rows can be locked.
  const isCount = read.traits.aggregates && !(read.traits.hasSubquery && rivalChangesExistingRows);
  if (missed.length > 0 && missed.every(hasVerb('DELETE')) && hasVerb('INSERT')(write)) {
    return { name: 'deletedRow' };
  }
  if (isCount) return { name: 'countedRows' };
  if (missed.length === 0) return undefined;
  if (missed.every(hasVerb('INSERT'))) return { name: 'missedRow' };
  if (locksRows(read)) return missed.some(hasVerb('INSERT')) ? undefined : { name: 'endedLock' };
  return missedInReadTable.some(hasVerb('DELETE')) && hasVerb('INSERT')(write)
    ? { name: 'deletedRow' }
    : remedyOnChangedRow(staleRead, calls);
};

const remedyOnUnwatchedKey = (staleRead: StaleRead, calls: Interleaving): Remedy => {
  const { read, write } = staleRead;
  const [counter] = calls.difference?.traits?.counters ?? [];
  // A field that is written with SET lies in a JSON text, to which Redis cannot add.
  const plainWrite = counter?.isField ? /^HM?SET$/ : /^SET$/;
  if (
    counter &&
    plainWrite.test(write.traits.verb) &&
    isAllHarm([counter.what], staleRead, calls)
  ) {
    const onKey = counter.change.startsWith('-') ? 'DECRBY' : 'INCRBY';
    return {
      name: 'keyCounter',
      columns: counter.what,
      change: counter.isField ? 'HINCRBY' : onKey,
    };
  }
  const setsMissingKey =
    read.reply?.refused &&
    /^P?SET(?:EX)?$/.test(write.traits.verb) &&
    touches(read, targetOf(write));
  return { name: setsMissingKey ? 'missingKey' : 'changedKey' };
};

const remedyOnKey = (staleRead: StaleRead, calls: Interleaving): Remedy | undefined => {
  const { read, write } = staleRead;
  if (read.node !== write.node || !read.keys?.length) return undefined;
  if (write.commits && write.reply?.refused) return { name: 'uncheckedExec' };
  const watch = calls.first.find(
    (command) => hasVerb('WATCH')(command) && touches(command, targetOf(read)),
  );
  if (!watch) return remedyOnUnwatchedKey(staleRead, calls);
  return watch.line > read.line ? { name: 'lateWatch' } : undefined;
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

/**
 * The remedy for a wrong use of WATCH, whose harm does not end at a write that has taken effect.
 * @param closing the query until which the other request does harm
 */
export const remedyOnWatch = (
  opening: Exchange,
  closing: Exchange | undefined,
  { difference }: Interleaving,
): Remedy | undefined => {
  if (!closing) return undefined;
  if (
    hasVerb('WATCH')(closing) &&
    useOf(opening) === 'read' &&
    touches(closing, targetOf(opening))
  ) {
    return { name: 'lateWatch' };
  }
  const isIgnored = closing.commits && closing.reply?.refused && !hasRefusal(difference);
  return hasVerb('WATCH')(opening) && isIgnored ? { name: 'uncheckedExec' } : undefined;
};

const remedyOnStaleRead = (staleRead: StaleRead, calls: Interleaving): Remedy | undefined => {
  const { read, write, missed } = staleRead;
  // The remedies for keys are those of Redis.
  if (read.traits.isOnPaths || write.traits.isOnPaths) return undefined;
  if (usesRows(read) && fillsCache(staleRead, calls)) return { name: 'staleCache' };
  if (!usesRows(read)) return remedyOnKey(staleRead, calls);
  const usuallyChangesNothing = calls.usual.includes(signatureOf(write));
  if (usesRows(write) && write.reply?.refused && !usuallyChangesNothing) {
    // A request that was refused has noticed that its write changed no row.
    return { name: hasRefusal(calls.difference) ? 'refusedWriter' : 'uncheckedWrite' };
  }
  const hasFoundRows = !read.reply?.refused;
  if (hasFoundRows) return remedyOnRows(staleRead, calls);
  const { isOnDocuments, updatesOnConflict } = write.traits;
  if (isOnDocuments && updatesOnConflict && touches(read, targetOf(write))) {
    return { name: 'uncheckedUpsert' };
  }
  const isDoubled = missed.some(
    (other) => [other, write].every(hasVerb('INSERT')) && targetOf(other) === targetOf(write),
  );
  return isDoubled
    ? { name: 'doubledRow', table: targetOf(write) ?? 'the table' }
    : { name: 'missedRow' };
};

/** Whether the transaction would have had a write conflict, if it had included the read. */
const lacksSession = ({ read, write, missed }: StaleRead): boolean =>
  read.traits.isOnDocuments === true &&
  read.transactionId === undefined &&
  write.transactionId !== undefined &&
  [write, ...missed].every((query) => hasVerb('UPDATE')(query) && touches(read, targetOf(query))) &&
  !read.traits.aggregates &&
  hasSucceeded(read);

export const remedyOf = (staleRead: StaleRead, calls: Interleaving): Remedy | undefined => {
  const remedy = lacksSession(staleRead)
    ? ({ name: 'missingSession' } as const)
    : remedyOnStaleRead(staleRead, calls);
  return remedy && remedyFor(staleRead.read, remedy);
};
