// A cinema whose handlers all load a guest and save the whole row, as an ORM does.
// `cinema.mjs migrate` makes the table, and FIX chooses an attempt to mend the stamps.
import { createServer } from 'node:http';
import { sql } from './database.mjs';

const { FIX, PORT } = process.env;

if (process.argv[2] === 'migrate') {
  await sql('CREATE TABLE guests (id int PRIMARY KEY, stamps int, has_gift bool, is_member bool)');
  await sql('INSERT INTO guests SELECT generate_series(1, 3), 0, false, false');
  await sql('CREATE TABLE greetings (guest int)');
  process.exit();
}

const load = (id) => sql('SELECT to_json(guests) FROM guests WHERE id = $1', [id]);

const save = async ({ id, stamps, has_gift, is_member }) => {
  const values = [id, stamps, has_gift, is_member];
  await sql('UPDATE guests SET stamps = $2, has_gift = $3, is_member = $4 WHERE id = $1', values);
};

const once = (id, column) => async () => {
  const guest = await load(id);
  return guest[column] ? 409 : save({ ...guest, [column]: true });
};

const addUnsafely = async (count) => {
  const guest = await load(1);
  await save({ ...guest, stamps: guest.stamps + count });
};

const add = async (count) => {
  if (FIX === 'refuses') return 409;
  if (!FIX || (FIX === 'half' && count > 1)) return addUnsafely(count);
  await sql('UPDATE guests SET stamps = stamps + $1 WHERE id = 1', [count]);
  if (FIX !== 'greets' || (await sql('SELECT guest FROM greetings'))) return;
  await sql('INSERT INTO greetings VALUES (1)');
};

const ROUTES = {
  '/film': () => add(1),
  '/marathon': () => add(3),
  '/gift': once(2, 'has_gift'),
  '/join': once(3, 'is_member'),
};

createServer(async (request, response) => {
  const status = await ROUTES[request.url]?.().catch(() => 500);
  response.writeHead(status ?? 204).end();
}).listen(PORT, '127.0.0.1');
