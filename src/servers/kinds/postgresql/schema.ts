/**
 * The schema `redlock_chaos`, which the built-in PostgreSQL locks use, and the fragments of SQL
 * that these locks share with the code that inspects them.
 */

/**
 * `fence` issues fencing tokens, and `lease` has one row for each lock with an expiry. `resource`
 * is the protected data of those locks that keep it in the same database.
 */
export const SCHEMA = `create schema redlock_chaos;
create sequence redlock_chaos.fence;
create table redlock_chaos.lease (name text primary key, owner text not null, until timestamptz not null, token bigint not null);
create table redlock_chaos.resource (name text primary key, value text not null default '', replaced text, version bigint not null default 1);`;

/**
 * Advisory locks are identified by numbers. This is the number for a lock's name, which is the
 * first parameter of the query.
 */
export const ADVISORY_NUMBER = 'hashtextextended($1, 0)';

/**
 * Selects the row of `pg_locks` for that advisory lock, if it is held. `pg_locks` splits the number
 * into two columns.
 */
export const IS_HELD = `locktype = 'advisory' and granted and (classid::bigint << 32 | objid::bigint) = ${ADVISORY_NUMBER}`;

/** Identifies a session in `pg_stat_activity`. */
export const SESSION = "pid || '-' || extract(epoch from backend_start)";

/** Joins `resource` and `pg_stat_activity`: the session whose transaction has locked the row. */
export const IS_LOCKED = 'backend_xid = xmax';

/** Writes a text as an SQL string literal. */
export const quoted = (text: string): string => `'${text.replaceAll("'", "''")}'`;

/**
 * Creates the row of `resource` if it does not exist. The condition avoids waiting for a
 * transaction that is changing the row.
 */
export const makeRow = (key: string): string =>
  `insert into redlock_chaos.resource (name) select ${quoted(key)} where not exists (select from redlock_chaos.resource where name = ${quoted(key)}) on conflict do nothing`;
