/** The worker of the bicycle rental (see stores.mjs). It writes one bill for each rental. */
import { setTimeout as sleep } from 'node:timers/promises';
import { connectRedis, FORM, inTransaction, pool } from './stores.mjs';

const POLL_INTERVAL = 100;
/** A job that has been in the list `running` for this long is given to another worker. */
const JOB_TIMEOUT = 1_500;
const REQUEUE = `if redis.call('LREM', KEYS[1], 1, ARGV[1]) == 1 then
  redis.call('LPUSH', KEYS[2], ARGV[1])
end`;

const redis = connectRedis();
// A blocking command needs a connection of its own.
const waiting = connectRedis();
let isStopping = false;
process.on('SIGTERM', () => {
  isStopping = true;
});

const bill = async (client, id) => {
  const { rowCount } = await client.query(
    'UPDATE rentals SET is_billed = true WHERE id = $1 AND NOT is_billed',
    [id],
  );
  if (rowCount === 0 && FORM !== 'repeating') return;
  await client.query('INSERT INTO bills (rental_id) VALUES ($1)', [id]);
};

const popJob = async () => {
  const [, id] = (await waiting.brpop('billing', 1)) ?? [];
  if (id) await inTransaction((client) => bill(client, id));
};

/** The job's row is deleted only if `handle` succeeds. */
const takeJobRow = async (handle) => {
  await inTransaction(async (client) => {
    const { rows } = await client.query('SELECT rental_id FROM jobs LIMIT 1 FOR UPDATE SKIP LOCKED');
    if (rows.length === 0) return;
    await handle(client, rows[0].rental_id);
    await client.query('DELETE FROM jobs WHERE rental_id = $1', [rows[0].rental_id]);
  });
  await sleep(POLL_INTERVAL);
};

const relayJob = () => takeJobRow((_, id) => redis.lpush('billing', id));

const moveJob = async () => {
  const id = await waiting.blmove('billing', 'running', 'RIGHT', 'LEFT', 1);
  if (!id) return;
  await inTransaction((client) => bill(client, id));
  await redis.lrem('running', 1, id);
};

let firstSeen = new Map();
const requeueOverdueJobs = async () => {
  const ids = await redis.lrange('running', 0, -1);
  firstSeen = new Map(ids.map((id) => [id, firstSeen.get(id) ?? Date.now()]));
  for (const [id, since] of firstSeen) {
    if (Date.now() - since < JOB_TIMEOUT) continue;
    await redis.eval(REQUEUE, 2, 'running', 'billing', id);
    firstSeen.delete(id);
  }
  await sleep(3 * POLL_INTERVAL);
};

const repeat = async (step) => {
  while (!isStopping) {
    await step().catch((error) => {
      console.error(error.message);
      return sleep(POLL_INTERVAL);
    });
  }
};

const loops = { careless: [popJob], 'job-table': [() => takeJobRow(bill)] };
await Promise.all((loops[FORM] ?? [relayJob, moveJob, requeueOverdueJobs]).map(repeat));
await pool.end();
process.exit();
