/**
 * Writes saved rows back into a PostgreSQL database, while the application's background jobs may be
 * writing too. It locks the tables against writers, and only then looks which have changed.
 * Otherwise a job could commit to two tables in between, and only one of them would be restored.
 */

import { type Attempt, betweenTransactions } from '../../between-transactions.ts';
import { UnrestorableData } from '../../store.ts';
import { checksumsOf, LARGE_OBJECTS, type Part, partsOf } from './data-parts.ts';
import type { Mirror, Reading } from './mirror.ts';
import { type Relation, relationsOf, USERS_RELATIONS } from './relations.ts';
import type { Session } from './session.ts';
import type { DatabaseState } from './table-state.ts';
import { planWrite, writeTables } from './table-writer.ts';
import { inShortTransaction, isConflict } from './transaction.ts';

export interface SavedData {
  readonly tables: DatabaseState;
  /**
   * `checksums` and `rows` are those of the parts (materialized views and large objects), by id.
   */
  readonly checksums: ReadonlyMap<string, string>;
  readonly rows: ReadonlyMap<string, readonly string[]>;
}

/**
 * Finds the tables that a long transaction has written or locked, as a leader does that holds its
 * row for good. Waiting for those would slow down every restore, so only the first attempt tries to
 * lock them.
 */
const LONG_HELD = `select format('%I.%I', nspname, relname) as id
  from ${USERS_RELATIONS} join pg_locks on relation = c.oid join pg_stat_activity using (pid)
  where granted and mode <> 'AccessShareLock' and xact_start < clock_timestamp() - interval '1 second'`;

const tablesToLock = async (
  session: Session,
  relations: readonly Relation[],
  { failures }: Attempt,
): Promise<string[]> => {
  const longHeld = failures === 0 ? [] : await session.query<{ id: string }>(LONG_HELD);
  const tables = relations
    .filter(
      ({ id, isView, mayLock }) => !isView && mayLock && !longHeld.some((table) => table.id === id),
    )
    .map(({ id }) => `only ${id}`);
  // If a job writes without a pause, we get all its tables only by locking them in the same order
  // as it does. That order is unknown, so every second attempt tries the reverse.
  return failures % 2 === 1 ? tables.toReversed() : tables;
};

/** @throws UnrestorableData if the rows of a refreshed view differ from its saved rows */
const checkViews = async (
  session: Session,
  refreshed: readonly Part[],
  { checksums }: SavedData,
): Promise<void> => {
  const ids = refreshed.map(({ id }) => id).filter((id) => checksums.has(id));
  if (ids.length === 0) return;
  // The views are listed again, because a refresh may have changed whether a view is populated, and
  // so how it must be read.
  const relations = await relationsOf(session);
  const views = partsOf({ relations, hasLargeObjects: false }).filter(({ id }) => ids.includes(id));
  const { byPart } = await checksumsOf(session, views);
  const different = ids.find((id) => byPart.get(id) !== checksums.get(id));
  if (different === undefined) return;
  throw new UnrestorableData(
    `the materialized view ${different} with other saved rows than a refresh gives`,
  );
};

/** @returns whether it has written anything */
const restoreParts = async (
  session: Session,
  parts: readonly Part[],
  saved: SavedData,
): Promise<boolean> => {
  const { byPart } = await checksumsOf(session, parts);
  const changed = parts.filter(({ id }) => byPart.get(id) !== saved.checksums.get(id));
  for (const part of changed) await part.write(session.client, saved.rows.get(part.id) ?? []);
  await checkViews(
    session,
    changed.filter(({ isView }) => isView),
    saved,
  );
  return changed.length > 0;
};

interface RestoreOptions {
  readonly mirror: Mirror;
  /** The relations that `shouldRestore` accepts. */
  readonly relations: readonly Relation[];
  readonly saved: SavedData;
  readonly shouldRestore: (name: string) => boolean;
}

/** @returns the new rows of the tables, if it has written some of them and nothing else */
const write = async (
  session: Session,
  reading: Reading,
  { saved, shouldRestore }: RestoreOptions,
  { isOverdue }: Attempt,
): Promise<DatabaseState | undefined> => {
  const { catalog } = reading;
  const writes = [...reading.tables]
    .filter(([, { relation }]) => shouldRestore(relation.name))
    .flatMap(
      ([id, table]) => planWrite(table, saved.tables.get(id), { isLocked: !isOverdue }) ?? [],
    );
  const tables = await writeTables(session, reading, writes);
  const hasLargeObjects = catalog.hasLargeObjects || saved.rows.has(LARGE_OBJECTS.id);
  const parts = partsOf({ ...catalog, hasLargeObjects }).filter(({ name }) => shouldRestore(name));
  const hasWrittenParts = await restoreParts(session, parts, saved);
  return writes.length > 0 && !hasWrittenParts ? tables : undefined;
};

/**
 * Restores the changed tables and parts whose name `shouldRestore` accepts, in one transaction. If
 * the application keeps us from locking the tables for too long, the attempt is *overdue*, and goes
 * ahead without those locks.
 */
export const restoreSavedData = (session: Session, options: RestoreOptions): Promise<void> =>
  betweenTransactions(async (attempt) => {
    const { mirror, relations } = options;
    const read = (): Promise<Reading> => mirror.confirm(session, { anySize: true });
    if (attempt.isOverdue) {
      const reading = await inShortTransaction(session, 'repeatable read', read);
      // At this level, a DELETE also removes the rows that a job has changed in the meantime.
      await inShortTransaction(session, 'read committed', () =>
        write(session, reading, options, attempt),
      );
      return;
    }
    const locked = await tablesToLock(session, relations, attempt);
    const tables = await inShortTransaction(session, 'repeatable read', async () => {
      // This keeps writers and `FOR UPDATE` out of the tables. Plain readers go on.
      if (locked.length > 0) session.enqueue(`lock table ${locked.join()} in exclusive mode`);
      return write(session, await read(), options, attempt);
    });
    if (tables) mirror.noteOwnWrite(tables);
  }, isConflict);
