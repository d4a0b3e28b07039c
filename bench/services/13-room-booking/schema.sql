CREATE TABLE IF NOT EXISTS rooms (id int PRIMARY KEY, name text NOT NULL);
CREATE TABLE IF NOT EXISTS bookings (
  id bigserial PRIMARY KEY,
  room_id int NOT NULL REFERENCES rooms,
  slot int NOT NULL,
  team text NOT NULL,
  UNIQUE (room_id, slot)
);
CREATE TABLE IF NOT EXISTS waitlist (id bigserial PRIMARY KEY, room_id int NOT NULL REFERENCES rooms, team text NOT NULL, joined_at timestamptz NOT NULL DEFAULT now());
CREATE TABLE IF NOT EXISTS faults (id bigserial PRIMARY KEY, room_id int NOT NULL REFERENCES rooms, description text NOT NULL);
INSERT INTO rooms VALUES (1, 'Harbour'), (2, 'Orchard') ON CONFLICT DO NOTHING;
