import { Worker } from 'bullmq';
import { connectRedis, sql } from './connections.js';

// The mail gateway sends whatever appears in welcome_mails.
async function welcome({ data }) {
  await sql.query(
    'INSERT INTO welcome_mails (subscriber_id, subject) VALUES ($1, $2) ON CONFLICT DO NOTHING',
    [data.id, `Welcome to the ${data.list} list`],
  );
}

new Worker('mail', welcome, {
  connection: connectRedis({ socketTimeout: 12_000, maxRetriesPerRequest: null }),
  concurrency: 4,
  drainDelay: 2,
  lockDuration: 10_000,
  stalledInterval: 5000,
  maxStalledCount: 10,
  runRetryDelay: 1000,
})
  .on('error', (error) => console.error(error.message))
  .on('failed', (job, error) => console.warn(`${job?.id} failed: ${error.message}`));
