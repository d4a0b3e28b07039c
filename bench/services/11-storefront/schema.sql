CREATE TABLE IF NOT EXISTS customers (id serial PRIMARY KEY, email text UNIQUE NOT NULL, password_hash text NOT NULL);
CREATE TABLE IF NOT EXISTS products (id int PRIMARY KEY, title text NOT NULL, cents int NOT NULL, stock int NOT NULL CHECK (stock >= 0));
CREATE TABLE IF NOT EXISTS orders (
  id bigserial PRIMARY KEY,
  customer_id int NOT NULL REFERENCES customers,
  product_id int NOT NULL REFERENCES products,
  quantity int NOT NULL,
  idempotency_key text NOT NULL,
  created_at timestamptz NOT NULL DEFAULT now(),
  UNIQUE (customer_id, idempotency_key)
);
CREATE TABLE IF NOT EXISTS reviews (id bigserial PRIMARY KEY, customer_id int NOT NULL REFERENCES customers, product_id int NOT NULL REFERENCES products, stars int NOT NULL, body text NOT NULL);
CREATE TABLE IF NOT EXISTS addresses (id bigserial PRIMARY KEY, customer_id int NOT NULL REFERENCES customers, street text NOT NULL, city text NOT NULL);
CREATE TABLE IF NOT EXISTS audit_log (id bigserial PRIMARY KEY, customer_id int NOT NULL, action text NOT NULL, subject_id bigint NOT NULL, at timestamptz NOT NULL DEFAULT now());
INSERT INTO products VALUES (1, 'Enamel mug', 1200, 1000000), (2, 'Tea towel', 800, 1000000) ON CONFLICT DO NOTHING;
CREATE TABLE IF NOT EXISTS sessions (id text PRIMARY KEY, data jsonb NOT NULL);
