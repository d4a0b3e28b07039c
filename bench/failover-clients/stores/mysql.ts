/** MySQL in the checks of harm. Its writes wait in the server, as those of PostgreSQL do. */
import type { Open } from '../../../src/model/open-together.ts';
import type { Cluster } from '../../../src/servers/cluster.ts';
import { databaseVariables } from '../../../src/servers/data-server.ts';
import { connectToMysql } from '../../../src/servers/kinds/mysql/client.fixture.ts';
import { CREATE_TABLES } from '../tables.ts';
import { CONTENDER, type Store } from './store.ts';

const SLOW_INSERTS = [
  'CREATE TABLE delay (millis int)',
  'INSERT INTO delay VALUES (0)',
  'CREATE TRIGGER slept BEFORE INSERT ON orders FOR EACH ROW DO SLEEP((SELECT millis FROM delay) / 1000)',
];

export const openMysql = async (cluster: Cluster, open: Open): Promise<Store> => {
  const address = cluster.serversFor(CONTENDER).data;
  if (!address) throw new Error('the servers have no database');
  const database = open(await connectToMysql(address));
  const run = async (...statements: readonly string[]): Promise<void> => {
    for (const statement of statements) await database.query(statement);
  };
  await run(...CREATE_TABLES, ...SLOW_INSERTS);
  return {
    openRoute: async () => ({
      variables: databaseVariables('mysql', address.host, String(address.port)),
      stall: () => run('LOCK TABLES orders WRITE'),
      resume: () => run('UNLOCK TABLES'),
      // A write that its client has given up may still be running, and the lock waits for it.
      delayBy: (delay) =>
        run(`UPDATE delay SET millis = ${delay}`, 'LOCK TABLES orders WRITE', 'UNLOCK TABLES'),
      dropped: () => 0,
    }),
    async stock() {
      // One statement sees both tables at the same moment.
      const counts = 'SELECT (SELECT count(*) FROM orders), (SELECT count(*) FROM payments)';
      const [orders = 0, stored = 0] = (await database.query(counts)).flat().map(Number);
      return { stored, halves: orders - stored };
    },
    // These drivers have no parameter of a URL in common, so its user and its database stand for
    // the project's options.
    ownUrls: async (usual) => usual,
    async seesOwnOptions() {
      const others = await database.query(`SELECT id FROM information_schema.processlist
        WHERE user = 'app' AND db = DATABASE() AND id <> CONNECTION_ID()`);
      return others.length > 0;
    },
    async block() {
      await run("DO GET_LOCK('news', 0)");
      return () => run("DO RELEASE_LOCK('news')");
    },
  };
};
