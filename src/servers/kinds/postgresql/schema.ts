/**
 * The schema for locks on PostgreSQL. `resource` is the protected resource of locks that store it
 * in the same database.
 */
export const SCHEMA = `create schema redlock_chaos;
create sequence redlock_chaos.fence;
create table redlock_chaos.lease (name text primary key, owner text not null, until timestamptz not null, token bigint not null);
create table redlock_chaos.resource (name text primary key, value text not null default '', replaced text, version bigint not null default 1);`;

/**
 * Advisory locks have numbers. This is the number for a lock's name, the first parameter of the
 * query.
 */
export const ADVISORY_NUMBER = 'hashtextextended($1, 0)';

/**
 * Selects the row of `pg_locks` for that lock, if it is held. The number is split into two columns.
 */
export const IS_HELD = `locktype = 'advisory' and granted and (classid::bigint << 32 | objid::bigint) = ${ADVISORY_NUMBER}`;

/** Identifies a session in `pg_stat_activity`. */
export const SESSION = "pid || '-' || extract(epoch from backend_start)";

/** Joins `resource` and `pg_stat_activity`: the session whose transaction has locked the row. */
export const IS_LOCKED = 'backend_xid = xmax';

export const quoted = (text: string): string => `'${text.replaceAll("'", "''")}'`;

/**
 * Creates the row of `resource` if it does not exist. The condition avoids waiting for a
 * transaction that is changing the row.
 */
export const makeRow = (key: string): string =>
  `insert into redlock_chaos.resource (name) select ${quoted(key)} where not exists (select from redlock_chaos.resource where name = ${quoted(key)}) on conflict do nothing`;
