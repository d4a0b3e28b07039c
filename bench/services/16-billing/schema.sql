CREATE TABLE IF NOT EXISTS accounts (id serial PRIMARY KEY, name text NOT NULL, owed_cents bigint NOT NULL DEFAULT 0);
CREATE TABLE IF NOT EXISTS usage_records (id bigserial PRIMARY KEY, account_id int NOT NULL REFERENCES accounts, units int NOT NULL, billed boolean NOT NULL DEFAULT false);
CREATE TABLE IF NOT EXISTS invoice_lines (id bigserial PRIMARY KEY, usage_id bigint NOT NULL REFERENCES usage_records, cents bigint NOT NULL);
CREATE TABLE IF NOT EXISTS payments (id bigserial PRIMARY KEY, account_id int NOT NULL REFERENCES accounts, cents bigint NOT NULL, idempotency_key text UNIQUE NOT NULL);
INSERT INTO accounts (name) SELECT 'Example Ltd' WHERE NOT EXISTS (SELECT FROM accounts);
