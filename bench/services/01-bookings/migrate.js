const { pool } = require('./db');

pool
  .query(`
  CREATE TABLE events (id text PRIMARY KEY, seats_left int NOT NULL CHECK (seats_left >= 0));
  CREATE TABLE bookings (
    id bigserial PRIMARY KEY, guest text NOT NULL, request_key text NOT NULL,
    event_id text NOT NULL REFERENCES events, seats int NOT NULL, UNIQUE (guest, request_key));
  CREATE TABLE audit_log (
    id bigserial PRIMARY KEY, actor text NOT NULL, action text NOT NULL,
    booking_id bigint NOT NULL REFERENCES bookings, at timestamptz NOT NULL DEFAULT now());
  INSERT INTO events VALUES ('summer-fair', 1000000);
`)
  .then(() => pool.end());
