// ioredis on a cluster, which records each job before it runs. `unbatched` turns off autopipelining.
import { setTimeout as sleep } from 'node:timers/promises';
import Redis from 'ioredis';
import { work } from './work-address.mjs';

const client = new Redis.Cluster(process.env.REDIS_URLS.split(','), {
  enableAutoPipelining: !process.argv.includes('unbatched'),
}).on('error', console.error);
for (;;) {
  const job = crypto.randomUUID();
  try {
    // As in the report, these keys are in different slots of one shard.
    await Promise.all([client.set('report', job), client.incr('reports')]);
    await work(job);
  } catch (error) {
    console.error(error.message);
  }
  await sleep(300);
}
