import { expect, it } from 'vitest';
import { clockFrom, millisToNanos } from '../model/time.ts';
import { SetupDump } from './setup-dump.ts';
import { startStores } from './stores.fixture.ts';

const LIBRARY = "#!lua name=shop\nredis.register_function('one', function() return 1 end)";

it('repeats a slow setup that changes more of Redis than keys, and restores only keys', async ({
  signal,
}) => {
  await using bed = await startStores('postgresql', signal);
  const { stores, redis, query } = bed;
  const runsOf = async (command: string, ...words: string[]): Promise<number> => {
    let runs = 0;
    const dump = new SetupDump({ ...clockFrom('0'), now: () => millisToNanos(runs * 60_000) });
    for (const _ of [1, 2]) {
      await dump.fill(stores, async () => {
        runs += 1;
        await Promise.all([query('create table stock (units int)'), redis.call(command, ...words)]);
      });
      await query('drop table stock');
    }
    return runs;
  };
  const saved = await stores.save();

  expect({
    flush: await runsOf('FLUSHDB'),
    read: await runsOf('GET', 'version'),
    library: await runsOf('FUNCTION', 'LOAD', 'REPLACE', LIBRARY),
    script: await runsOf('SCRIPT', 'LOAD', 'return 1'),
    user: await runsOf('ACL', 'SETUSER', 'shop'),
    setting: await runsOf('CONFIG', 'SET', 'hz', '20'),
  }).toEqual({ flush: 1, read: 1, library: 2, script: 2, user: 2, setting: 2 });

  const script = String(await redis.call('SCRIPT', 'LOAD', 'return 1'));
  await redis.call('SET', 'sold', '1');
  await stores.restore(saved);
  expect(await redis.call('DBSIZE')).toBe(0);
  expect(await redis.call('FCALL', 'one', '0')).toBe(1);
  expect(await redis.call('EVALSHA', script, '0')).toBe(1);
  expect(await redis.call('ACL', 'USERS')).toContain('shop');
  expect(await redis.call('CONFIG', 'GET', 'hz')).toContain('20');
});
