/**
 * Records every committed change of a lock that is stored as a row in PostgreSQL, together with the
 * client statement that made it.
 *
 * It installs a trigger on the user's table. For each change, the trigger sends the new row and a
 * random mark with NOTIFY. Notifications come in the order of commits, and only for what was
 * committed. The trigger also sends the mark as a notice down the author's own connection, where
 * the proxy sees it. That identifies the statement even behind PgBouncer.
 */
import type { StoredFields } from '../../../../history/stored-lock.ts';
import { type Millis, millisToNanos, type Nanos, nanosToMillis } from '../../../../model/time.ts';
import { readLockRow } from '../lock-row.ts';
import { quoted } from '../schema.ts';
import { fieldsSql, idSql, NOW_SQL, type Table, timeColumnOf } from '../tables.ts';
import type { FollowerContext, Look } from './follower.ts';
import { type Author, RowChanges, type RowVersion } from './row-changes.ts';
import { MARK, type Sessions } from './sessions.ts';

export interface WatchedRow {
  readonly table: Table;
  /** The values of the row's unique key, as `idSql` writes them. */
  readonly id: string;
  /** The column with the end of the lease. Undefined if the lock has no expiry. */
  readonly column: string | undefined;
}

/** The row as `rowSql` reports it, or null if it is gone. JSON has an infinite end as a string. */
type StoredRow = { readonly fields: StoredFields; readonly end: number | string | null } | null;

/** The payload of a notification. `at` is the server's time of the write. */
interface Commit {
  readonly mark: string;
  readonly pid: number;
  readonly at: number;
  readonly row: StoredRow;
}

/** How long a change waits for the notice that names its author. A fault may hold that back. */
const MARK_LIMIT: Nanos = millisToNanos(100);
/** The server's clock is read at most this often, to notice when the lease expires. */
const CLOCK_INTERVAL: Millis = 20;

const isWatchedRowSql = ({ table, id }: WatchedRow, row: string): string =>
  `${idSql(table, row)} = ${quoted(id)}`;

const rowSql = ({ table, column }: WatchedRow, row: string): string =>
  `jsonb_build_object('fields', ${fieldsSql(row)}, 'end', ${column === undefined ? "'Infinity'" : (timeColumnOf(table, column, row)?.sql ?? 'null')})`;

/**
 * The SQL that installs the trigger. The trigger must never make the user's statement fail. So
 * after an error, such as a payload over 8,000 bytes, it sends an empty payload, which means that a
 * change was missed.
 */
const triggerSql = (row: WatchedRow, name: string): string => {
  const body = `declare its_mark text := gen_random_uuid(); is_there boolean;
begin
  is_there := tg_op <> 'DELETE' and ${isWatchedRowSql(row, 'new')};
  if is_there or (tg_op <> 'INSERT' and ${isWatchedRowSql(row, 'old')}) then
    perform pg_notify('${name}', jsonb_build_object('mark', its_mark, 'pid', pg_backend_pid(), 'at', ${NOW_SQL},
      'row', case when is_there then ${rowSql(row, 'new')} end)::text);
    raise info using errcode = '${MARK}', message = its_mark;
  end if;
  return null;
exception when others then
  perform pg_notify('${name}', '');
  return null;
end`;
  return `create or replace function redlock_chaos.${name}() returns trigger language plpgsql as ${quoted(body)};
create or replace trigger ${name} after insert or update or delete on ${row.table.name} for each row execute function redlock_chaos.${name}()`;
};

/**
 * Finds the statement behind a commit: by its mark, or else as the only one that is running.
 * `mayWait` is true while the notice with the mark may still come.
 * @returns undefined to be asked again later, or an empty object if the author stays unknown
 */
const authorOf = (
  { mark, pid }: Commit,
  sessions: Sessions,
  mayWait: boolean,
): Author | undefined => {
  const marked = sessions.byMark.get(mark);
  // Behind PgBouncer the backend's pid matches no client connection, so all of them are searched.
  const session = sessions.byBackend.get(pid);
  const unsettledStatements = (session ? [session] : [...sessions.active]).flatMap(
    ({ unsettled }) => unsettled,
  );
  // A statement of the kind `work` may touch data, and one without a reply is still running.
  const [sent, ...otherCandidates] = marked
    ? [marked]
    : unsettledStatements.filter(({ statement, reply }) => statement.kind === 'work' && !reply);
  // A search among all connections is only a last resort, for when the notice has not come.
  const isConclusive = marked || session || !mayWait;
  if (sent && otherCandidates.length === 0 && isConclusive) {
    return { by: sent.by, request: sent.queryId, shape: sent.statement.shape };
  }
  return mayWait ? undefined : { ...(session && { by: session.by }) };
};

/**
 * Installs the trigger, reads the row, and returns the function with which the watch polls for
 * changes. The trigger, its channel and our prepared statement are all called `name`.
 */
export const followRow = async (
  watched: WatchedRow,
  { client, name, sessions, clock, write }: FollowerContext,
): Promise<Look> => {
  const { table } = watched;
  // TRUNCATE and DROP fire no row trigger, but they change the table's file, so we watch that too.
  // `file` is null if the trigger is missing or disabled.
  const statusSql = `select ${NOW_SQL} as now, (select pg_relation_filenode(tgrelid) from pg_trigger
where tgrelid = to_regclass(${quoted(table.name)}) and tgname = '${name}' and tgenabled = 'O') as file`;
  /** `now` is the server's clock in Unix milliseconds, and `at` is our own when the reply came. */
  const readStatus = async (): Promise<{ now: number; file: number | null; at: Nanos }> => ({
    ...(await client.query({ name, text: statusSql })).rows[0],
    at: clock.now(),
  });
  const notifications: { readonly payload: string; readonly at: Nanos }[] = [];
  client.on('notification', ({ channel, payload = '' }) => {
    if (channel !== name) return;
    notifications.push({ payload, at: clock.now() });
    sessions.onNews(); // makes the watch look at once
  });
  if ((await readStatus()).file === null) await client.query(triggerSql(watched, name));
  await client.query(`listen ${name}`);

  const versionOf = (row: StoredRow | undefined): RowVersion | undefined =>
    row
      ? {
          ...readLockRow(row.fields, table, watched.column !== undefined),
          content: JSON.stringify(row.fields),
          end: Number(row.end),
        }
      : undefined;
  const readRowSql = `select ${rowSql(watched, 'its_row')} as row from ${table.name} as its_row where ${isWatchedRowSql(watched, 'its_row')}`;
  let initialRow: RowVersion | undefined;
  let lastStatus: Awaited<ReturnType<typeof readStatus>>;
  // A commit during the read may be older or newer than the row that was read, so we read again.
  do {
    notifications.length = 0;
    initialRow = versionOf((await client.query(readRowSql)).rows[0]?.row);
    lastStatus = await readStatus();
  } while (notifications.length > 0);

  const { file } = lastStatus;
  const changes = new RowChanges(write);
  /** Reports the commits that were notified. Returns false if one still waits for its author. */
  const writeCommits = (): boolean => {
    for (let [next] = notifications; next; [next] = notifications) {
      if (next.payload === '') throw new Error('the trigger could not report a change');
      const commit: Commit = JSON.parse(next.payload);
      const author = authorOf(commit, sessions, clock.now() - next.at < MARK_LIMIT);
      if (!author) return false;
      notifications.shift();
      const version = versionOf(commit.row);
      const estimatedServerTime = lastStatus.now + nanosToMillis(clock.now() - lastStatus.at);
      changes.committed(version, author, commit.at, Math.max(commit.at, estimatedServerTime));
    }
    return true;
  };
  return async () => {
    // The first call reports the row that was there from the start, without an author.
    if (initialRow) changes.committed(initialRow, {}, lastStatus.now, lastStatus.now);
    initialRow = undefined;
    if (!writeCommits() || nanosToMillis(clock.now() - lastStatus.at) < CLOCK_INTERVAL) return;
    lastStatus = await readStatus();
    if (lastStatus.file !== file) throw new Error('the table was emptied or replaced');
    // Report an expiry only if no commit is waiting, since that could be a renewal.
    if (writeCommits()) changes.advanceTo(lastStatus.now);
  };
};
