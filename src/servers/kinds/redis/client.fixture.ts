/** Connects a test to a Redis, as an application would. The connection ends with the test. */

import { Redis } from 'ioredis';
import { onTestFinished } from 'vitest';
import type { Address } from '../../../model/topology.ts';

export const connectToRedis = ({ host, port }: Address): Redis => {
  const client = new Redis({ host, port, retryStrategy: () => null });
  client.on('error', () => {}); // every command reports its own failure
  onTestFinished(() => client.disconnect());
  return client;
};
