/**
 * The entries of a lock's queue are told apart by who began to ask, so that those of dead
 * contenders can be named.
 */
import { expect, it } from 'vitest';
import type { HistoryEvent } from '../../model/event.ts';
import { withCluster } from '../../servers/cluster.fixture.ts';
import { redisOf } from '../../servers/kinds/redis/server.ts';
import { QueueEntries } from './queue-entries.ts';

const KEY = 'lock:orders';
const asks = (writer: string) =>
  ({ type: 'invoke', f: 'acquire', writer, incarnation: 1 }) as HistoryEvent;
const dies = (contender: string) => ({ type: 'death', contender, of: 1 }) as HistoryEvent;

it('an entry belongs to the contender that had begun to ask, and is left until somebody removes it', () =>
  withCluster('local', { topologies: ['single'], apart: [] }, async (cluster) => {
    const redis = redisOf(cluster.node('redis-1'));
    await redis.call('SET', KEY, 'c1');
    const queue = new QueueEntries(cluster, KEY);
    const arrives = async (contender: string): Promise<void> => {
      queue.onEvent(asks(contender));
      await redis.call('RPUSH', `${KEY}:queue`, `ticket of ${contender}`);
      await queue.settled();
    };
    await arrives('c2');
    await arrives('c3');
    expect(await queue.entriesLeftBehind()).toEqual([]);
    queue.onEvent(dies('c2'));
    const left = { contender: 'c2', node: 'redis-1', entry: `${KEY}:queue ticket of c2` };
    expect(await queue.entriesLeftBehind()).toEqual([left]);
    await redis.call('LREM', `${KEY}:queue`, 0, 'ticket of c2');
    expect(await queue.entriesLeftBehind()).toEqual([]);
  }));
