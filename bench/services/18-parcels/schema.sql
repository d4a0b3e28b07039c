CREATE TABLE IF NOT EXISTS parcels (id bigserial PRIMARY KEY, destination text NOT NULL, idempotency_key text UNIQUE NOT NULL);
CREATE TABLE IF NOT EXISTS scans (id bigserial PRIMARY KEY, parcel_id bigint NOT NULL REFERENCES parcels, depot text NOT NULL, at timestamptz NOT NULL DEFAULT now());
CREATE TABLE IF NOT EXISTS claims (id bigserial PRIMARY KEY, parcel_id bigint NOT NULL REFERENCES parcels, reason text NOT NULL);
CREATE TABLE IF NOT EXISTS outbox (id bigserial PRIMARY KEY, parcel_id bigint NOT NULL, event text NOT NULL, relayed_at timestamptz);
CREATE TABLE IF NOT EXISTS notifications (outbox_id bigint PRIMARY KEY, parcel_id bigint NOT NULL, event text NOT NULL);
INSERT INTO parcels (destination, idempotency_key) VALUES ('North depot', 'seed') ON CONFLICT DO NOTHING;
