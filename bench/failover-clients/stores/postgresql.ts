/** PostgreSQL in the checks of harm. Its writes wait in the server. */
import type { Open } from '../../../src/model/open-together.ts';
import type { Millis } from '../../../src/model/time.ts';
import type { TopologyKind } from '../../../src/model/topology.ts';
import type { Cluster } from '../../../src/servers/cluster.ts';
import { PostgresConnection } from '../../../src/servers/kinds/postgresql/connection.ts';
import { CREATE_TABLES } from '../tables.ts';
import { addressOf, CONTENDER, type Store, variablesFor } from './store.ts';

const SERVER = 'postgres-1';
const OWN_NAME = 'shop';

/** A default may call any function, so each insert sleeps for as long as a table says. */
const SLOW_INSERTS = [
  'CREATE TABLE delay AS SELECT 0 AS millis',
  "CREATE FUNCTION slept() RETURNS text AS 'SELECT pg_sleep(millis / 1000.0)::text FROM delay' LANGUAGE sql",
  'ALTER TABLE orders ADD slept text DEFAULT slept()',
];

export const openPostgresql = async (
  cluster: Cluster,
  on: TopologyKind,
  open: Open,
): Promise<Store> => {
  const database = open(new PostgresConnection(SERVER, addressOf(cluster, SERVER)));
  const run = async (...statements: readonly string[]): Promise<void> => {
    for (const statement of statements) await database.call(statement);
  };
  const count = async (rows: string) =>
    Number(await database.value(`SELECT count(*) FROM ${rows}`));
  await run(...CREATE_TABLES, ...SLOW_INSERTS);
  return {
    openRoute: async () => ({
      variables: await variablesFor(on, cluster.serversFor(CONTENDER), open),
      // A lock makes the first write of each transaction wait, as a migration would. That write
      // still runs if its client has given it up, whereas the second one is never sent. So a later
      // COMMIT on the same connection leaves an order without a payment.
      stall: () => run('BEGIN', 'LOCK TABLE orders'),
      resume: () => run('COMMIT'),
      async delayBy(delay: Millis) {
        await run(`UPDATE delay SET millis = ${delay}`);
        // A write that its client has given up may still be running, and the lock waits for it.
        await run('BEGIN', 'LOCK TABLE orders', 'COMMIT');
      },
      dropped: () => 0,
    }),
    async stock() {
      // One statement sees both tables at the same moment.
      const counts = "(SELECT count(*) FROM orders) || ' ' || (SELECT count(*) FROM payments)";
      const [orders = 0, stored = 0] = String(await database.value(`SELECT ${counts}`))
        .split(' ')
        .map(Number);
      return { stored, halves: orders - stored };
    },
    ownUrls: async ({ DATABASE_URL, JDBC_DATABASE_URL }) => ({
      DATABASE_URL: `${DATABASE_URL}&application_name=${OWN_NAME}`,
      JDBC_DATABASE_URL: `${JDBC_DATABASE_URL}&ApplicationName=${OWN_NAME}`,
    }),
    seesOwnOptions: async () =>
      (await count(`pg_stat_activity WHERE application_name = '${OWN_NAME}'`)) > 0,
    publish: () => run('NOTIFY events'),
    async block() {
      await run('SELECT pg_advisory_lock(1)');
      return () => run('SELECT pg_advisory_unlock(1)');
    },
  };
};
