import { setTimeout as sleep } from 'node:timers/promises';
import { Queue, Worker } from 'bullmq';
import { connectRedis, db } from './clients.js';

const log = (err) => console.error(err.message);
// The socket timeout is longer than the worker's longest blocking read.
const options = { maxRetriesPerRequest: null, socketTimeout: 5000 };
const queue = new Queue('invoices', { connection: connectRedis(options) }).on('error', log);

new Worker(
  'invoices',
  async (job) => {
    await db.query(
      `
    WITH settled AS (DELETE FROM outbox WHERE order_id = $1 RETURNING order_id)
    INSERT INTO invoices (order_id, total_cents)
    SELECT id, total_cents FROM orders JOIN settled ON order_id = id`,
      [job.data.orderId],
    );
  },
  {
    connection: connectRedis(options),
    concurrency: 5,
    drainDelay: 2,
    lockDuration: 10000,
    stalledInterval: 5000,
  },
)
  .on('error', log)
  .on('failed', (_job, err) => log(err));

// An order is offered to the queue every ten seconds until it has its invoice.
for (;;) {
  try {
    const { rows } = await db.query(`
      UPDATE outbox SET due_at = now() + interval '10 seconds' WHERE order_id IN (
        SELECT order_id FROM outbox WHERE due_at <= now() ORDER BY due_at LIMIT 200 FOR UPDATE SKIP LOCKED)
      RETURNING order_id`);
    if (rows.length) {
      await queue.addBulk(
        rows.map((row) => ({
          name: 'issue',
          data: { orderId: row.order_id },
          opts: { jobId: `order-${row.order_id}`, removeOnComplete: true, removeOnFail: true },
        })),
      );
    }
  } catch (err) {
    log(err);
  }
  await sleep(500);
}
