CREATE TABLE IF NOT EXISTS subscribers (id bigserial PRIMARY KEY, email text NOT NULL, list text NOT NULL, created_at timestamptz NOT NULL DEFAULT now());
CREATE TABLE IF NOT EXISTS welcome_mails (subscriber_id bigint PRIMARY KEY REFERENCES subscribers, subject text NOT NULL, created_at timestamptz NOT NULL DEFAULT now());
CREATE TABLE IF NOT EXISTS campaigns (id bigserial PRIMARY KEY, subject text NOT NULL, body text NOT NULL);
CREATE TABLE IF NOT EXISTS feedback (id bigserial PRIMARY KEY, rating int NOT NULL, comment text);
