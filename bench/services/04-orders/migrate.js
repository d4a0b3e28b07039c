import { db } from './clients.js';

await db.query(`
  CREATE TABLE products (sku text PRIMARY KEY, cents int NOT NULL, stock int NOT NULL CHECK (stock >= 0));
  CREATE TABLE orders (id bigserial PRIMARY KEY, idempotency_key text NOT NULL UNIQUE,
    sku text NOT NULL REFERENCES products, quantity int NOT NULL, total_cents int NOT NULL);
  CREATE TABLE outbox (order_id bigint PRIMARY KEY REFERENCES orders, due_at timestamptz NOT NULL DEFAULT now());
  CREATE TABLE invoices (order_id bigint PRIMARY KEY REFERENCES orders, total_cents int NOT NULL,
    issued_at timestamptz NOT NULL DEFAULT now());
  INSERT INTO products VALUES ('tea', 450, 1000000);
`);
await db.end();
