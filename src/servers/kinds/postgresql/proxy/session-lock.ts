/**
 * Records who takes and releases a PostgreSQL lock that belongs to a session: an advisory lock, or
 * a row that a transaction has locked. No trigger sees these, so it polls `pg_locks`.
 *
 * Each client's next statement waits for the next poll (see `sessions.ts`), so even a short hold is
 * seen. A change is attributed to one of the holder's unsettled statements.
 */
import { ADVISORY_ID, IS_ADVISORY, IS_TRANSACTION } from '../foreign-locks.ts';
import { idSql, type Table } from '../tables.ts';
import type { FollowerContext, LockChange, Look } from './follower.ts';
import type { ProxiedSession, SentStatement } from './sessions.ts';

interface Holder {
  readonly pid: number;
  /**
   * The id of the transaction that has locked the row. It is null for an advisory lock, whose query
   * just echoes `$2`, so that both queries take the same parameters.
   */
  readonly transaction: string | null;
}

const ADVISORY_HOLDER = `select pid, $2::text as transaction from pg_locks where ${IS_ADVISORY} and ${ADVISORY_ID} = $1
and database = (select oid from pg_database where datname = current_database())`;

/**
 * The query for the holder of a row. A row's `xmax` usually names the transaction that has locked
 * it, but no longer does once a foreign key check shares the lock. So the last known holder (`$2`)
 * counts for as long as its transaction is open.
 */
const rowHolderSql = (
  table: Table,
): string => `select pid, transactionid::text as transaction from pg_locks where ${IS_TRANSACTION}
and (transactionid::text = $2 or transactionid in (select xmax from ${table.name} as its_row where ${idSql(table, 'its_row')} = $1))
order by transactionid::text = $2 desc limit 1`;

/**
 * An unlock cannot have taken the lock, nor can a statement whose reply was false or had no rows
 * (`refused`).
 */
const mayHaveLocked = ({ statement, reply }: SentStatement): boolean =>
  statement.kind === 'work' && !statement.unlocks && !reply?.refused;

/**
 * The change for a session that has got the lock. `session` is undefined if the connection did not
 * pass through the proxy. `ephemeral` says that the lock ends with its session.
 */
const grantTo = (session: ProxiedSession | undefined): LockChange => {
  const sent = session?.unsettled.findLast(mayHaveLocked);
  return {
    what: 'created',
    ephemeral: true,
    ...(session && { by: session.by }),
    ...(sent && { request: sent.queryId }),
  };
};

/**
 * The change for a session that has lost the lock. If no statement can have released it, the server
 * has ended the session or aborted the transaction, which is recorded as `expired`.
 */
const releaseBy = (session: ProxiedSession | undefined): LockChange => {
  // After an error, the abort of the transaction may have ended the lock, so no statement is named.
  const statements = session?.unsettled.some(({ reply }) => reply?.error)
    ? []
    : (session?.unsettled ?? []);
  // `mayRelease` is true for an unlock, a COMMIT, a ROLLBACK or a disconnect.
  const sent = statements.find(({ statement }) => statement.mayRelease);
  if (sent) return { what: 'deleted', by: sent.by, request: sent.queryId };
  // Other statements can release the lock too: one may call a function of the user that unlocks,
  // and outside a transaction a row is unlocked when its statement ends.
  return {
    what: statements.some(({ statement }) => statement.kind === 'work') ? 'deleted' : 'expired',
  };
};

/** `table` is undefined for an advisory lock. */
export const followSessionLock = (
  id: string,
  table: Table | undefined,
  { client, name, sessions, write }: FollowerContext,
): Look => {
  const holderSql = table ? rowHolderSql(table) : ADVISORY_HOLDER;
  let holder: Holder | undefined;
  const report = ({ pid }: Holder, event: 'took' | 'lost'): void => {
    const isHolder = event === 'took';
    const session = sessions.byBackend.get(pid);
    if (session) session.isHolder = isHolder;
    write(isHolder ? grantTo(session) : releaseBy(session));
  };
  return async () => {
    const [current] = (
      await client.query<Holder>({
        name,
        text: holderSql,
        values: [id, holder?.transaction ?? null],
      })
    ).rows;
    if (current && current.pid === holder?.pid && current.transaction === holder.transaction) {
      return;
    }
    if (holder) report(holder, 'lost');
    if (current) report(current, 'took');
    holder = current;
  };
};
