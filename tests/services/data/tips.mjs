// Each route loses an update, and treats a failed query in its own way. The comment after a stale
// read names the route whose finding must have that line.
import { createServer } from 'node:http';
import { connect, migrate, sql } from './database.mjs';

const payments = 'SELECT payments FROM bills';
const pay = (count) => sql(`UPDATE bills SET payments = ${count + 1}`);

const { Redis } = process.env.REDIS_URL ? await import('ioredis') : {};
const redis = Redis && new Redis(process.env.REDIS_URL, { showFriendlyErrorStack: true, lazyConnect: true });
let isBusy = false;

const routes = {
  async '/logged'() {
    const count = await sql(payments); // logged
    await pay(count);
  },
  async '/parallel'() {
    await sql('SELECT vacant FROM hotels');
    const tip = async () => {
      const count = await sql(payments); // parallel
      await pay(count); // the write of parallel
    };
    await Promise.all([tip(), sql('UPDATE hotels SET vacant = vacant + 1')]);
  },
  async '/redis'() {
    const tips = await redis.get('tips'); // redis
    await redis.set('tips', Number(tips) + 1);
  },
  async '/ignored'() {
    await pay(await sql(payments).catch(() => 0)).catch(() => 0);
  },
  async '/commented'() {
    const [place] = new Error('here').stack.match(/tips\.mjs:\d+/); // commented
    await pay(await sql(`${payments} /*file='${place}'*/`).catch(() => 0));
  },
  async '/crash'() {
    const count = await sql(payments); // crash
    await pay(count);
  },
  // An error leaves the flag set, and the second mistake must be found all the same.
  async '/stuck'() {
    if (isBusy) throw new Error('busy');
    isBusy = true;
    const count = await sql(payments); // stuck
    await pay(count);
    const vacant = await sql('SELECT vacant FROM hotels'); // stuck
    await sql(`UPDATE hotels SET vacant = ${vacant - 1}`);
    isBusy = false;
  },
  async '/unfinished'() {
    const connection = await connect();
    await connection.query('BEGIN');
    const { rows } = await connection.query(payments); // unfinished
    await connection.query('UPDATE bills SET payments = $1', [rows[0].payments + 1]);
    await connection.query('COMMIT');
    connection.release();
  },
};

if (process.argv[2] === 'migrate') {
  await migrate();
  process.exit();
}

createServer(async ({ url }, response) => {
  try {
    await routes[url]?.();
  } catch (error) {
    if (url === '/crash') throw error;
    process.stderr.write(`${error.stack}\n`);
    response.statusCode = 500;
  }
  response.end();
}).listen(process.env.PORT);
