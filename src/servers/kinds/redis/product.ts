import type { DatabaseProduct } from '../../product.ts';
import { RedisServer } from './server.ts';
import { redisStore } from './store.ts';
import { versionIn } from './version.ts';

export const redisProduct: DatabaseProduct = {
  openStore: redisStore,
  service: 'redis-1',
  portArguments: (port) => ['--port', String(port)],
  role: 'independent',
  async versionAt(endpoint) {
    await using server = new RedisServer('Redis', endpoint);
    return versionIn(await server.info('server'));
  },
  variables(host, port) {
    const url = `redis://${host}:${port}`;
    return { REDIS_URL: url, REDIS_URLS: url };
  },
};
