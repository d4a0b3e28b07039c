// The shop's worker. For each order, it takes one unit from the stock.
import { setTimeout as sleep } from 'node:timers/promises';
import { db, disconnect, inTransaction, redis } from './servers.js';

async function ship(client, id) {
  // A job may come twice. Only the first finds its order still new.
  const claim = "UPDATE orders SET state = 'shipped' WHERE id = $1 AND state = 'new' RETURNING item";
  const [order] = (await client.query(claim, [id])).rows;
  if (!order) return;
  // Two workers can read the same number here. To make one wait, end this query with FOR UPDATE.
  const { rows } = await client.query('SELECT units FROM stock WHERE item = $1', [order.item]);
  await client.query('UPDATE stock SET units = $1 WHERE item = $2', [rows[0].units - 1, order.item]);
}

async function nextOrder() {
  const job = await redis.brpop('orders-to-ship', 1);
  if (job) return job[1];
  // A crash can lose a job, so an idle worker looks for an order that nobody has shipped.
  const { rows } = await db.query(
    "SELECT id FROM orders WHERE state = 'new' AND placed_at < now() - interval '1 second' LIMIT 1",
  );
  return rows[0]?.id;
}

// A deploy sends SIGTERM. The job that has begun is still finished.
let isStopping = false;
process.once('SIGTERM', () => {
  isStopping = true;
});

while (!isStopping) {
  try {
    const id = await nextOrder();
    if (id !== undefined) await inTransaction((client) => ship(client, id));
  } catch (error) {
    console.error(error.message);
    await sleep(200);
  }
}
await disconnect();
