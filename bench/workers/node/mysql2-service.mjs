// A web service that stores orders through a pool of mysql2.
import mysql from 'mysql2/promise';
import { serve } from './order-service.mjs';

const pool = mysql.createPool(process.env.DATABASE_URL);
await pool.query('CREATE TABLE IF NOT EXISTS orders (id SERIAL PRIMARY KEY, item TEXT)');
serve(() => pool.query('INSERT INTO orders (item) VALUES (?)', ['tea']));
