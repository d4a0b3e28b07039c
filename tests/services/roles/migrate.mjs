/** Creates the tables of the bicycle rental (see stores.mjs), with one station of 100 bicycles. */
import { pool } from './stores.mjs';

await pool.query(`
  CREATE TABLE stations (id int PRIMARY KEY, bicycles int NOT NULL);
  CREATE TABLE rentals (id serial PRIMARY KEY, is_billed boolean NOT NULL DEFAULT false);
  CREATE TABLE bills (id serial PRIMARY KEY, rental_id int NOT NULL);
  CREATE TABLE jobs (rental_id int PRIMARY KEY);
  INSERT INTO stations VALUES (1, 100)`);
await pool.end();
