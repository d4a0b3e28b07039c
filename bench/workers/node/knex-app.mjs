// One Knex migration. `setup` creates only the tables of Knex, and `transaction` runs the migration
// in one.
import knex from 'knex';
import { work } from './work-address.mjs';

const [, , variant] = process.argv;
await knex({ client: 'pg', connection: process.env.DATABASE_URL }).migrate.latest({
  migrationSource: {
    getMigrations: async () => (variant === 'setup' ? [] : ['add-credits']),
    getMigrationName: String,
    getMigration: (name) => ({
      up: () => work(name),
      down() {},
      config: { transaction: variant === 'transaction' },
    }),
  },
});
process.exit();
