// Creates the shop's tables, and fills its stock.
import { db, disconnect } from './servers.js';

await db.query(`
  CREATE TABLE stock (item text PRIMARY KEY, units int NOT NULL);
  CREATE TABLE orders (
    id serial PRIMARY KEY,
    item text NOT NULL,
    state text NOT NULL DEFAULT 'new',
    placed_at timestamptz NOT NULL DEFAULT now()
  );
  INSERT INTO stock VALUES ('tea', 1000);
`);
await disconnect();
