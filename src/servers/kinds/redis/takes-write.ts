/** The test's own write to a Redis, which shows that a client could work there. */
import { succeeds, within } from '../../../model/deadline.ts';
import type { Millis } from '../../../model/time.ts';
import type { Endpoint } from '../../../model/topology.ts';
import { WRITE_TEST_PREFIX } from '../../links/proxy/lock-keys.ts';
import { RedisConnection } from './connection.ts';

const LIMIT: Millis = 2_000;
const KEY_LIFETIME: Millis = 100;
/**
 * These hash tags have the slots 3300, 7365 and 15495. So each of the three shards of a cluster
 * takes one of the keys, and redirects the others.
 */
const KEYS = ['{b}', '{c}', '{a}'].map((tag) => `${WRITE_TEST_PREFIX}${tag}`);

export const takesWrite = async (name: string, endpoint: Endpoint): Promise<boolean> => {
  await using connection = new RedisConnection(name, endpoint);
  const writes = KEYS.map((key) => connection.call('SET', key, '', 'PX', KEY_LIFETIME));
  return await succeeds(within(LIMIT, `a write to ${name}`, Promise.any(writes)));
};
