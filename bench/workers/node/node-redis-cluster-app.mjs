// node-redis on a cluster. With `rediscover`, a new client reads the slots again after an error.
import { createCluster } from 'redis';
import { runForever } from './recurring-job.mjs';

const rediscovers = process.argv.includes('rediscover');
const connect = async () => {
  const cluster = createCluster({
    rootNodes: process.env.REDIS_URLS.split(',').map((url) => ({ url })),
    minimizeConnections: true,
    defaults: rediscovers ? { socket: { reconnectStrategy: false } } : {},
  }).on('error', console.error);
  await cluster.connect();
  return cluster;
};

let client;
await runForever(async (...words) => {
  client ??= await connect();
  try {
    return await client.sendCommand('report', false, words);
  } catch (error) {
    if (rediscovers) client = undefined;
    throw error;
  }
});
