import type { DatabaseProduct } from '../../product.ts';
import { redisStore } from './store.ts';

export const redisProduct: DatabaseProduct = {
  scheme: /^redis/,
  openStore: redisStore,
  service: 'redis-1',
  portArguments: (port) => ['--port', String(port)],
  program: 'redis-server',
  role: 'independent',
  variables(host, port) {
    const url = `redis://${host}:${port}`;
    return { REDIS_URL: url, REDIS_URLS: url };
  },
};
