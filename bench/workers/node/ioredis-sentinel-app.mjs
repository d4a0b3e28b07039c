// ioredis under Sentinel. With `detector`, it listens to the sentinels for a failover.
import Redis from 'ioredis';
import { runForever } from './recurring-job.mjs';

const client = new Redis({
  name: process.env.REDIS_SENTINEL_NAME,
  sentinels: process.env.REDIS_SENTINELS.split(',').map((address) => {
    const [host, port] = address.split(':');
    return { host, port: Number(port) };
  }),
  failoverDetector: process.argv.includes('detector'),
}).on('error', console.error);
await runForever((...words) => client.call(...words));
