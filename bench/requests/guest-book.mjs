// A service whose every request adds a row or a key, and its client, for bench/recording.ts.
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { Redis } from 'ioredis';
import { MongoClient } from 'mongodb';
import mysql from 'mysql2/promise';
import pg from 'pg';

const { BASE_URL, DATABASE_URL, MONGODB_URI, PORT, REDIS_URL } = process.env;
const [command, count] = process.argv.slice(2);

const openDatabase = () =>
  DATABASE_URL.startsWith('mysql')
    ? mysql.createPool(DATABASE_URL)
    : new pg.Pool({ connectionString: DATABASE_URL });

/** Returns the function that adds an entry. */
const openBook = () => {
  if (MONGODB_URI) {
    const entries = new MongoClient(MONGODB_URI).db().collection('entries');
    return (guest, words) => entries.insertOne({ guest, words });
  }
  if (DATABASE_URL) {
    const database = openDatabase();
    return (guest, words) =>
      database.query(`INSERT INTO entries (guest, words) VALUES (${guest}, '${words}')`);
  }
  const redis = new Redis(REDIS_URL);
  return (guest, words) => redis.set(`entry:${guest}`, words);
};

/** The test is the nearest ancestor that runs Node. */
const peakOfTest = (pid = process.ppid) => {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8');
  const field = (name) => new RegExp(`^${name}:\\s*(\\S+)`, 'm').exec(status)[1];
  return field('Name') === 'node' ? field('VmHWM') / 1_024 : peakOfTest(field('PPid'));
};

if (command === 'migrate' && DATABASE_URL && !MONGODB_URI) {
  const database = openDatabase();
  await database.query('CREATE TABLE entries (id serial PRIMARY KEY, guest int, words text)');
  await database.end();
} else if (command === 'serve') {
  const add = openBook();
  createServer(async (request, response) => {
    await add(Number(await text(request)), 'Thank you. '.repeat(20));
    response.end();
  }).listen(PORT, '127.0.0.1');
} else if (command === 'sign') {
  const began = performance.now();
  for (let guest = 0; guest < Number(count); guest += 1) {
    await fetch(`${BASE_URL}/entries`, { method: 'POST', body: String(guest) });
  }
  console.log(
    JSON.stringify({ seconds: (performance.now() - began) / 1_000, megabytes: peakOfTest() }),
  );
}
