/**
 * Writes saved rows back into a PostgreSQL database, while the application's background jobs may be
 * writing too. It locks the tables against writers, and only then looks which have changed.
 * Otherwise a job could commit to two tables in between, and only one of them would be restored.
 */

import type { Client } from 'pg';
import type { Millis } from '../../../model/time.ts';
import { type Attempt, betweenTransactions } from '../../between-transactions.ts';
import { UnrestorableData } from '../../store.ts';
import { checksumsOf, type Part, partsOf, TRANSACTION_SETTINGS } from './data-parts.ts';
import { USERS_RELATIONS } from './relations.ts';

export interface Snapshot {
  /** Both maps are by the id of the part. */
  readonly checksums: ReadonlyMap<string, string>;
  readonly rows: ReadonlyMap<string, readonly string[]>;
}

/**
 * A session looks for a deadlock after it has waited for a second, and fails if it finds one. We
 * give up much sooner, so the application never finds one with us.
 */
const LOCK_TIMEOUT: Millis = 50;
/** The codes of a lock timeout and of a deadlock. */
const CONFLICTS = ['55P03', '40P01'];

/**
 * Turns off foreign keys and triggers for the transaction. On our own server the user lacks the
 * right to do so, and calls a function that docker-compose.yml defines.
 */
const WITHOUT_TRIGGERS = `do $$ begin
  if to_regproc('redlock_chaos_no_triggers') is null then set local session_replication_role = replica; else perform redlock_chaos_no_triggers(); end if;
end $$`;

/**
 * Finds the tables that a long transaction has written or locked, as a leader does that holds its
 * row for good. Waiting for those would slow down every restore.
 */
const LONG_HELD = `select format('%I.%I', nspname, relname) as id
  from ${USERS_RELATIONS} join pg_locks on relation = c.oid join pg_stat_activity using (pid)
  where granted and mode <> 'AccessShareLock' and xact_start < clock_timestamp() - interval '1 second'`;

/** Keeps writers and `FOR UPDATE` out of the tables. Plain readers go on. */
const lockTables = async (
  client: Client,
  parts: readonly Part[],
  { failures }: Attempt,
): Promise<void> => {
  const longHeld = failures === 0 ? [] : (await client.query<{ id: string }>(LONG_HELD)).rows;
  const tables = parts
    .filter(({ id, isLockable }) => isLockable && !longHeld.some((table) => table.id === id))
    .map(({ id }) => `only ${id}`);
  // A job that never rests lets us in only if we take its tables in the order in which it does.
  if (failures % 2 === 1) tables.reverse();
  if (tables.length > 0) await client.query(`lock table ${tables.join(', ')} in exclusive mode`);
};

/** @throws UnrestorableData if the rows of a refreshed view differ from its saved rows */
const checkViews = async (
  client: Client,
  refreshed: readonly Part[],
  { checksums }: Snapshot,
): Promise<void> => {
  const ids = refreshed.map(({ id }) => id).filter((id) => checksums.has(id));
  if (ids.length === 0) return;
  // A refresh may have filled or emptied a view, which is then read in another way.
  const views = (await partsOf(client)).filter(({ id }) => ids.includes(id));
  const { byPart } = await checksumsOf(client, views);
  const different = ids.find((id) => byPart.get(id) !== checksums.get(id));
  if (different === undefined) return;
  throw new UnrestorableData(
    `the materialized view ${different} with other saved rows than a refresh gives`,
  );
};

const writeChanged = async (
  client: Client,
  parts: readonly Part[],
  saved: Snapshot,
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

/** Restores the changed parts whose name `includes` accepts, in one transaction. */
export const restoreSnapshot = async (
  client: Client,
  saved: Snapshot,
  includes: (name: string) => boolean,
): Promise<void> => {
  const parts = (await partsOf(client)).filter(({ name }) => includes(name));
  const restore = async (attempt: Attempt): Promise<void> => {
    try {
      // At this level, each statement sees what was committed before we got the locks.
      await client.query(`begin isolation level read committed; ${TRANSACTION_SETTINGS};
        set local lock_timeout = ${LOCK_TIMEOUT}; ${WITHOUT_TRIGGERS}`);
      if (!attempt.isOverdue) await lockTables(client, parts, attempt);
      await writeChanged(client, parts, saved);
      await client.query('commit');
    } catch (error) {
      await client.query('rollback').catch(() => {}); // the first error has the reason
      throw error;
    }
  };
  await betweenTransactions(restore, (error) =>
    CONFLICTS.includes((error as { code?: string }).code ?? ''),
  );
};
