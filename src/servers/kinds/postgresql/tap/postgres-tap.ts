/**
 * The tap on PostgreSQL: it reads the statements of every connection, and watches the lock that the
 * preflight has found.
 */
import type { Topic } from '../../../../model/conversation.ts';
import { belongsToSession, type LockName, lockNameOf } from '../../../../model/postgres-lock.ts';
import type { OpenKindTap, TappedServer } from '../../../links/tap/protocol.ts';
import { RecentMap } from '../../../links/tap/recent-map.ts';
import { PostgresProtocol } from './postgres-protocol.ts';
import { ServerWatch } from './server-watch.ts';
import { Sessions } from './sessions.ts';
import { describeStatement, type SqlStatement } from './statement.ts';

const STATEMENTS_REMEMBERED = 500;

/** A statement may belong to the lock unless it only names other tables. */
const topicAmong = (locks: readonly LockName[]): ((statement: SqlStatement) => Topic) => {
  const words = locks.flatMap((lock) =>
    'table' in lock
      ? lock.table.replaceAll(/^.*\.|"/g, '').toLowerCase()
      : ['advisory', 'pg_locks'],
  );
  return ({ kind, namesTable, sql }) => {
    if (kind === 'ping') return 'heartbeat';
    const isElsewhere =
      namesTable && words.length > 0 && !words.some((word) => sql.toLowerCase().includes(word));
    return kind === 'setup' || isElsewhere ? 'other' : 'lock';
  };
};

/**
 * A row without a unique index cannot be identified. Behind PgBouncer, a session belongs to no
 * contender.
 */
const canWatch = (lock: LockName, { role }: TappedServer): boolean =>
  lock.id !== '' && !(role === 'pooled' && belongsToSession(lock));

export const openPostgresTap: OpenKindTap = ({ servers, keys, clock, write }) => {
  const locks = keys.exact.flatMap((key) => lockNameOf(key) ?? []);
  const sessionsOn = new Map(servers.map(({ name }) => [name, new Sessions()]));
  const openWatches = (): ServerWatch[] =>
    servers.flatMap((server) => {
      const { name: node, admin } = server;
      const watchable = locks.filter((lock) => canWatch(lock, server));
      const isWatched =
        admin && watchable.length > 0 && (keys.isPreflight || watchable.length === locks.length);
      return isWatched
        ? [
            new ServerWatch({
              node,
              admin,
              locks: watchable,
              sessions: sessionsOn.get(node) as Sessions,
              clock,
              write,
            }),
          ]
        : [];
    });
  let watches = openWatches();
  let isClosed = false;
  const reopen = async (): Promise<void> => {
    await Promise.all(watches.map((watch) => watch.close()));
    if (!isClosed) watches = openWatches();
    await Promise.all(watches.map(({ attached }) => attached));
  };
  let reopened = Promise.resolve();
  const statements = new RecentMap<string, SqlStatement>(STATEMENTS_REMEMBERED);
  const describe = (sql: string): SqlStatement => {
    const statement = statements.get(sql) ?? describeStatement(sql);
    statements.set(sql, statement);
    return statement;
  };
  const shared = { describe, topicOf: topicAmong(locks), listed: new Set<string>() };
  return {
    protocol: (connection) =>
      new PostgresProtocol(connection, {
        sessions: sessionsOn.get(connection.node) as Sessions,
        ...shared,
      }),
    watch: {
      attached: Promise.all(watches.map(({ attached }) => attached)).then(() => {}),
      caughtUp: async () => void (await Promise.all(watches.map((watch) => watch.caughtUp()))),
      add(names) {
        locks.push(...names.flatMap((name) => lockNameOf(name) ?? []));
        reopened = reopened.then(reopen);
        return reopened;
      },
      close() {
        isClosed = true;
        for (const watch of watches) void watch.close();
      },
    },
  };
};
