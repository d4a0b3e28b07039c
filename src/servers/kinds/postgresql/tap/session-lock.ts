/**
 * Follows an advisory lock or a locked row. No trigger sees these, so it reads `pg_locks` between
 * the statements of each session.
 */
import { ADVISORY_ID, IS_ADVISORY, IS_TRANSACTION } from '../foreign-locks.ts';
import { idSql, type Table } from '../tables.ts';
import type { FollowerContext, LockChange, Look } from './follower.ts';
import type { SentStatement, TappedSession } from './sessions.ts';

interface Holder {
  readonly pid: number;
  /** Null for an advisory lock. */
  readonly transaction: string | null;
}

const ADVISORY_HOLDER = `select pid, $2::text as transaction from pg_locks where ${IS_ADVISORY} and ${ADVISORY_ID} = $1
and database = (select oid from pg_database where datname = current_database())`;

/**
 * A transaction keeps a row until it ends, even if `xmax` stops naming it because a foreign key
 * shares the row. `$2` is the last known one.
 */
const rowHolder = (
  table: Table,
): string => `select pid, transactionid::text as transaction from pg_locks where ${IS_TRANSACTION}
and (transactionid::text = $2 or transactionid in (select xmax from ${table.name} as its_row where ${idSql(table, 'its_row')} = $1))
order by transactionid::text = $2 desc limit 1`;

const mayHaveLocked = ({ statement, reply }: SentStatement): boolean =>
  statement.kind === 'work' && !statement.unlocks && !reply?.refused;

const grantTo = (session: TappedSession | undefined): LockChange => {
  const sent = session?.unsettled.findLast(mayHaveLocked);
  return {
    what: 'created',
    ephemeral: true,
    ...(session && { by: session.by }),
    ...(sent && { request: sent.request }),
  };
};

/**
 * Without a statement that can have released it, the server has ended the session or aborted the
 * transaction.
 */
const endIn = (session: TappedSession | undefined): LockChange => {
  const statements = session?.unsettled.some(({ reply }) => reply?.error)
    ? []
    : (session?.unsettled ?? []);
  const sent = statements.find(({ statement }) => statement.mayRelease);
  if (sent) return { what: 'deleted', by: sent.by, request: sent.request };
  // A function of the user may release it, and so does the end of a statement outside a
  // transaction.
  return {
    what: statements.some(({ statement }) => statement.kind === 'work') ? 'deleted' : 'expired',
  };
};

/** `table`: undefined for an advisory lock. */
export const followSessionLock = (
  id: string,
  table: Table | undefined,
  { client, name, sessions, write }: FollowerContext,
): Look => {
  const text = table ? rowHolder(table) : ADVISORY_HOLDER;
  let holder: Holder | undefined;
  const change = ({ pid }: Holder, isHolder: boolean): void => {
    const session = sessions.byBackend.get(pid);
    if (session) session.isHolder = isHolder;
    write(isHolder ? grantTo(session) : endIn(session));
  };
  return async () => {
    const [now] = (
      await client.query<Holder>({ name, text, values: [id, holder?.transaction ?? null] })
    ).rows;
    if (now && now.pid === holder?.pid && now.transaction === holder.transaction) return;
    if (holder) change(holder, false);
    if (now) change(now, true);
    holder = now;
  };
};
