/**
 * Sets up the proxy for PostgreSQL. Each connection gets a `PostgresProtocol`, which parses its
 * statements. Each server that the test has started gets a `ServerWatch`, which records how the
 * locks change. Those locks were found by the preflight, and their keys say where they are stored.
 */
import pLimit from 'p-limit';
import QuickLRU from 'quick-lru';
import { belongsToSession, type LockName, lockNameOf } from '../../../../model/postgres-lock.ts';
import type { Topic } from '../../../../model/topic.ts';
import type { OpenKindProxy, ProxiedServer } from '../../../links/proxy/protocol.ts';
import { PostgresProtocol } from './postgres-protocol.ts';
import { ServerWatch } from './server-watch.ts';
import { Sessions } from './sessions.ts';
import { describeStatement, type SqlStatement } from './statement.ts';

const STATEMENTS_REMEMBERED = 500;

/**
 * Returns a function that gives a statement its topic. Anything but a ping or a `setup` statement
 * may belong to the lock, unless it names a table and mentions none of these locks.
 */
const topicClassifier = (locks: readonly LockName[]): ((statement: SqlStatement) => Topic) => {
  // The words by which SQL refers to these locks: a table's name without schema and quotes, or the
  // usual words for advisory locks.
  const lockWords = locks.flatMap((lock) =>
    'table' in lock
      ? lock.table.replaceAll(/^.*\.|"/g, '').toLowerCase()
      : ['advisory', 'pg_locks'],
  );
  return ({ kind, namesTable, sql }) => {
    if (kind === 'ping') return 'heartbeat';
    const isElsewhere =
      namesTable &&
      lockWords.length > 0 &&
      !lockWords.some((word) => sql.toLowerCase().includes(word));
    return kind === 'setup' || isElsewhere ? 'other' : 'lock';
  };
};

/**
 * Whether a lock can be watched on this server. A row without a unique index has an empty id, and
 * cannot be identified. A `pooled` server is behind PgBouncer, where a session does not belong to
 * any one client. So advisory locks and locked rows, which belong to a session, cannot be traced.
 */
const canWatch = (lock: LockName, { role }: ProxiedServer): boolean =>
  lock.id !== '' && !(role === 'pooled' && belongsToSession(lock));

export const openPostgresProxy: OpenKindProxy = ({ servers, keys, clock, write }) => {
  // `lockNameOf` parses a key such as `advisory lock 42`, and skips those of built-in locks.
  const locks = keys.exact.flatMap((key) => lockNameOf(key) ?? []);
  const sessionsOn = new Map(servers.map(({ name }) => [name, new Sessions()]));
  const openWatches = (): ServerWatch[] =>
    servers.flatMap((server) => {
      const { name: node, admin } = server;
      const watchable = locks.filter((lock) => canWatch(lock, server));
      // While a watch is on, the history is trusted to have every change, so it must cover all
      // locks. (A server of the user has no `admin`, and is never watched.) Only the preflight,
      // which is still searching, may watch just some.
      const isWatched =
        admin &&
        watchable.length > 0 &&
        (keys.concernsAllKeys || watchable.length === locks.length);
      if (!isWatched) return [];
      const sessions = sessionsOn.get(node) as Sessions;
      return [new ServerWatch({ node, admin, locks: watchable, sessions, clock, write })];
    });
  let watches = openWatches();
  let isClosed = false;
  // Restarts the watches after locks were added.
  const reopen = async (): Promise<void> => {
    await Promise.all(watches.map((watch) => watch.close()));
    if (!isClosed) watches = openWatches();
    await Promise.all(watches.map(({ attached }) => attached));
  };
  const oneAtATime = pLimit(1);
  const statements = new QuickLRU<string, SqlStatement>({ maxSize: STATEMENTS_REMEMBERED });
  const describe = (sql: string): SqlStatement => {
    const statement = statements.get(sql) ?? describeStatement(sql);
    statements.set(sql, statement);
    return statement;
  };
  const shared = { describe, topicOf: topicClassifier(locks), seenShapes: new Set<string>() };
  return {
    protocol: (connection) =>
      new PostgresProtocol(connection, {
        sessions: sessionsOn.get(connection.node) as Sessions,
        watchesFailover: keys.mode === 'recovery',
        ...shared,
      }),
    watch: {
      attached: Promise.all(watches.map(({ attached }) => attached)).then(() => {}),
      async caughtUp() {
        await Promise.all(watches.map((watch) => watch.caughtUp()));
      },
      add(names) {
        locks.push(...names.flatMap((name) => lockNameOf(name) ?? []));
        return oneAtATime(reopen);
      },
      close() {
        isClosed = true;
        for (const watch of watches) void watch.close();
      },
    },
  };
};
