/**
 * Writes saved rows back into a PostgreSQL database, while the application's background jobs may be
 * writing too. It locks the tables against writers, and only then looks which have changed.
 * Otherwise a job could commit to two tables in between, and only one of them would be restored.
 */

import type { Client } from 'pg';
import { type Attempt, betweenTransactions } from '../../between-transactions.ts';
import { UnrestorableData } from '../../store.ts';
import { checksumsOf, type Part, partsOf } from './data-parts.ts';
import type { Mirror } from './mirror.ts';
import { type Relation, relationsOf, USERS_RELATIONS } from './relations.ts';
import {
  changedRows,
  type DatabaseState,
  rowCountOf,
  rowsOf,
  type TableState,
} from './table-state.ts';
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
 * A changed table with at most this many saved rows is rewritten whole. That costs little, and a
 * query without ORDER BY then finds the rows in their saved order.
 */
const SMALL_TABLE = 100;

/**
 * Turns off foreign keys and triggers for the transaction. On our own server the database account
 * lacks the right to do so, and calls a function that docker-compose.yml defines.
 */
const WITHOUT_TRIGGERS = `do $$ begin
  if to_regproc('redlock_chaos_no_triggers') is null then set local session_replication_role = replica; else perform redlock_chaos_no_triggers(); end if;
end $$`;

/**
 * Finds the tables that a long transaction has written or locked, as a leader does that holds its
 * row for good. Waiting for those would slow down every restore, so only the first attempt tries to
 * lock them.
 */
const LONG_HELD = `select format('%I.%I', nspname, relname) as id
  from ${USERS_RELATIONS} join pg_locks on relation = c.oid join pg_stat_activity using (pid)
  where granted and mode <> 'AccessShareLock' and xact_start < clock_timestamp() - interval '1 second'`;

const tablesToLock = async (
  client: Client,
  relations: readonly Relation[],
  { failures }: Attempt,
): Promise<string[]> => {
  const longHeld = failures === 0 ? [] : (await client.query<{ id: string }>(LONG_HELD)).rows;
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
  client: Client,
  refreshed: readonly Part[],
  { checksums }: SavedData,
): Promise<void> => {
  const ids = refreshed.map(({ id }) => id).filter((id) => checksums.has(id));
  if (ids.length === 0) return;
  // The views are listed again, because a refresh may have changed whether a view is populated, and
  // so how it must be read.
  const views = partsOf(await relationsOf(client)).filter(({ id }) => ids.includes(id));
  const { byPart } = await checksumsOf(client, views);
  const different = ids.find((id) => byPart.get(id) !== checksums.get(id));
  if (different === undefined) return;
  throw new UnrestorableData(
    `the materialized view ${different} with other saved rows than a refresh gives`,
  );
};

const restoreParts = async (
  client: Client,
  parts: readonly Part[],
  saved: SavedData,
): Promise<void> => {
  const { byPart } = await checksumsOf(client, parts);
  const changed = parts.filter(({ id }) => byPart.get(id) !== saved.checksums.get(id));
  for (const part of changed) await part.write(client, saved.rows.get(part.id) ?? []);
  await checkViews(
    client,
    changed.filter(({ isView }) => isView),
    saved,
  );
};

const restoreTable = async (
  client: Client,
  current: TableState,
  saved: TableState | undefined,
  { isOverdue }: Attempt,
): Promise<void> => {
  const { added, removed } = changedRows(saved, current);
  if (added.length === 0 && removed.length === 0) return;
  const { id, columns } = current.relation;
  // An overdue attempt has no locks, so the rows may have changed again since they were read.
  const rewritesWholeTable = isOverdue || !saved || rowCountOf(saved) <= SMALL_TABLE;
  if (rewritesWholeTable) {
    await client.query(`delete from only ${id}`);
  } else {
    const ctids = added.map(({ ctid }) => ctid);
    await client.query(`delete from only ${id} where ctid = any ($1::tid[])`, [ctids]);
  }
  const rowsToInsert = rewritesWholeTable && saved ? rowsOf(saved) : removed;
  if (rowsToInsert.length === 0) return;
  const names = columns
    .filter(({ isGenerated }) => !isGenerated)
    .map(({ name }) => client.escapeIdentifier(name))
    .join();
  await client.query(
    `insert into ${id} (${names}) overriding system value select ${names} from unnest($1::text[]::${id}[])`,
    [rowsToInsert.map(({ text }) => text)],
  );
};

/**
 * Restores the changed tables and parts whose name `shouldRestore` accepts, in one transaction. If
 * the application keeps us from locking the tables for too long, the attempt is *overdue*, and goes
 * ahead without those locks.
 */
export const restoreSavedData = async (
  client: Client,
  mirror: Mirror,
  saved: SavedData,
  shouldRestore: (name: string) => boolean,
): Promise<void> => {
  const relations = (await mirror.relations(client)).filter(({ name }) => shouldRestore(name));
  const parts = partsOf(relations).filter(({ name }) => shouldRestore(name));
  const read = (): Promise<DatabaseState> => mirror.read(client, { anySize: true });
  const write = async (tables: DatabaseState, attempt: Attempt): Promise<void> => {
    await client.query(WITHOUT_TRIGGERS);
    for (const [id, table] of tables) {
      if (shouldRestore(table.relation.name)) {
        await restoreTable(client, table, saved.tables.get(id), attempt);
      }
    }
    await restoreParts(client, parts, saved);
  };
  await betweenTransactions(async (attempt) => {
    if (attempt.isOverdue) {
      const tables = await inShortTransaction(client, 'repeatable read', read);
      // At this level, a DELETE also removes the rows that a job has changed in the meantime.
      return inShortTransaction(client, 'read committed', () => write(tables, attempt));
    }
    const locked = await tablesToLock(client, relations, attempt);
    return inShortTransaction(client, 'repeatable read', async () => {
      // This keeps writers and `FOR UPDATE` out of the tables. Plain readers go on.
      if (locked.length > 0) await client.query(`lock table ${locked.join()} in exclusive mode`);
      await write(await read(), attempt);
    });
  }, isConflict);
};
