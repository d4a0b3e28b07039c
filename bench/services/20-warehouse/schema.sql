CREATE TABLE IF NOT EXISTS items (sku text PRIMARY KEY, on_hand bigint NOT NULL CHECK (on_hand >= 0));
CREATE TABLE IF NOT EXISTS movements (id bigserial PRIMARY KEY, sku text NOT NULL REFERENCES items, kind text NOT NULL, delta int NOT NULL, at timestamptz NOT NULL DEFAULT now());
INSERT INTO items VALUES ('bolt-m6', 1000000), ('nut-m6', 1000000) ON CONFLICT DO NOTHING;
