// Kysely's migrator without transactions. The work under its lock is a new migration in each turn.
import { createInterface } from 'node:readline';
import { Kysely, PostgresDialect } from 'kysely';
import { Migrator } from 'kysely/migration';
import pg from 'pg';

const key = process.env.LOCK_KEY;
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
pool.on('error', console.error);
const db = new Kysely({ dialect: new PostgresDialect({ pool }) });
const lines = createInterface({ input: process.stdin })[Symbol.asyncIterator]();

async function tellTest(message) {
  console.log(message);
  if ((await lines.next()).done) process.exit(0);
}

for (;;) {
  await tellTest(`try ${key}`);
  let entered = false;
  const migration = {
    up() {
      entered = true;
      return tellTest(`enter ${key}`);
    },
  };
  // The migrator asks for the list while it has its lock: all that have run, and one more.
  async function getMigrations() {
    const done = await db.selectFrom('kysely_migration').select('name').execute();
    const names = Array.from({ length: done.length + 1 }, (_, index) =>
      String(index).padStart(8, '0'),
    );
    return Object.fromEntries(names.map((name) => [name, migration]));
  }
  const migrator = new Migrator({ db, provider: { getMigrations }, disableTransactions: true });
  const { error } = await migrator.migrateToLatest();
  if (error) console.error(error);
  if (!entered) console.log(`refused ${key}`);
}
