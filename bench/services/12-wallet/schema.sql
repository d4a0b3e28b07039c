CREATE TABLE IF NOT EXISTS wallets (id int PRIMARY KEY, balance bigint NOT NULL CHECK (balance >= 0));
CREATE TABLE IF NOT EXISTS entries (
  id bigserial PRIMARY KEY,
  wallet_id int NOT NULL REFERENCES wallets,
  cents bigint NOT NULL,
  kind text NOT NULL,
  memo text,
  created_at timestamptz NOT NULL DEFAULT now()
);
INSERT INTO wallets SELECT n, 100000000 FROM generate_series(1, 4) n ON CONFLICT DO NOTHING;
