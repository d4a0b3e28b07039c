import os
from urllib.parse import unquote, urlsplit

from pg8000.native import Connection

URL = urlsplit(os.environ["DATABASE_URL"])

SCHEMA = """
CREATE TABLE accounts (id text PRIMARY KEY, cents_per_unit int NOT NULL, owed_cents bigint NOT NULL DEFAULT 0);
CREATE TABLE usage_events (
    event_id text PRIMARY KEY, account_id text NOT NULL REFERENCES accounts, units int NOT NULL,
    received_at timestamptz NOT NULL DEFAULT now(), rated_at timestamptz);
CREATE INDEX ON usage_events (received_at) WHERE rated_at IS NULL;
CREATE TABLE charges (event_id text PRIMARY KEY REFERENCES usage_events, cents bigint NOT NULL);
INSERT INTO accounts (id, cents_per_unit) VALUES ('globex', 3);
"""


def connect():
    return Connection(
        unquote(URL.username or "postgres"),
        password=unquote(URL.password or ""),
        host=URL.hostname,
        port=URL.port or 5432,
        database=URL.path.lstrip("/"),
        ssl_context=False if "sslmode=disable" in URL.query else None,
        timeout=4,
    )


if __name__ == "__main__":
    with connect() as db:
        db.run(SCHEMA)
