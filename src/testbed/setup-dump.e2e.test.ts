import { expect, it } from 'vitest';
import { clockFrom, millisToNanos } from '../model/time.ts';
import { SetupDump } from './setup-dump.ts';
import { startStores } from './stores.fixture.ts';

const setup = (run: () => Promise<void>) => ({ name: '--setup', run });
const NEVER_AGAIN = setup(() => Promise.reject(new Error('the setup has run again')));

const LIBRARY = "#!lua name=shop\nredis.register_function('one', function() return 1 end)";

it('repeats a slow setup that changes more of Redis than keys, and restores only keys', async ({
  signal,
}) => {
  await using bed = await startStores('postgresql', signal);
  const { stores, redis, query } = bed;
  const said: string[] = [];
  const runsOf = async (command: string, ...words: string[]): Promise<number> => {
    let runs = 0;
    const dump = new SetupDump((line) => said.push(line), {
      ...clockFrom('0'),
      now: () => millisToNanos(runs * 60_000),
    });
    for (const _ of [1, 2]) {
      await dump.fill(
        stores,
        setup(async () => {
          runs += 1;
          await Promise.all([
            query('create table stock (units int)'),
            redis.call(command, ...words),
          ]);
        }),
      );
      await query('drop table stock');
    }
    return runs;
  };
  const saved = await stores.save();

  expect({
    flush: await runsOf('FLUSHDB'),
    read: await runsOf('GET', 'version'),
    library: await runsOf('FUNCTION', 'LOAD', 'REPLACE', LIBRARY),
    user: await runsOf('ACL', 'SETUSER', 'shop'),
    setting: await runsOf('CONFIG', 'SET', 'hz', '20'),
  }).toEqual({ flush: 1, read: 1, library: 2, user: 2, setting: 2 });
  expect(said).toEqual(
    Array(3).fill(expect.stringMatching(/must repeat it, because .* run [A-Z]+ [A-Z]+, whose/)),
  );

  const script = String(await redis.call('SCRIPT', 'LOAD', 'return 1'));
  await redis.call('SET', 'sold', '1');
  await stores.restore(saved);
  expect(await redis.call('DBSIZE')).toBe(0);
  expect(await redis.call('FCALL', 'one', '0')).toBe(1);
  expect(await redis.call('EVALSHA', script, '0')).toBe(1);
  expect(await redis.call('ACL', 'USERS')).toContain('shop');
  expect(await redis.call('CONFIG', 'GET', 'hz')).toContain('20');
});

it('gives a later run the keys and the scripts of a slow setup', async ({ signal }) => {
  const script = `-- Größe\nreturn redis.call("INCR", KEYS[1])`;
  let runs = 0;
  const dump = new SetupDump(undefined, {
    ...clockFrom('0'),
    now: () => millisToNanos(runs * 60_000),
  });
  await using first = await startStores('postgresql', signal);
  let hash = '';
  await dump.fill(
    first.stores,
    setup(async () => {
      runs += 1;
      hash = String(await first.redis.call('SCRIPT', 'LOAD', script));
      await first.redis.call(
        'EVAL',
        'return redis.call("SET", KEYS[1], 7, "EX", 900)',
        '1',
        'version',
      );
    }),
  );

  await using later = await startStores('postgresql', signal);
  await dump.fill(later.stores, NEVER_AGAIN);
  expect(await later.redis.call('TTL', 'version')).toBeGreaterThan(800);
  expect(await later.redis.call('EVALSHA', hash, '1', 'version')).toBe(8);
});

it('gives a later run the settings that a slow setup has stored in PostgreSQL', async ({
  signal,
}) => {
  const settings = `select setrole::regrole::text as role, setdatabase = 0 as everywhere, setting
    from pg_db_role_setting, unnest(setconfig) setting order by setting`;
  let runs = 0;
  const dump = new SetupDump(undefined, {
    ...clockFrom('0'),
    now: () => millisToNanos(runs * 60_000),
  });
  await using first = await startStores('postgresql', signal);
  await dump.fill(
    first.stores,
    setup(async () => {
      runs += 1;
      await first.query(`create table stock (units int);
      alter role postgres set timezone = 'Europe/Oslo';
      alter database postgres set search_path = "My, shop", public;
      alter role postgres in database postgres set application_name = 'it''s a=b'`);
    }),
  );

  await using later = await startStores('postgresql', signal);
  await dump.fill(later.stores, NEVER_AGAIN);
  const stored = await first.stores.sql?.read(settings);
  expect(stored).toHaveLength(3);
  expect(await later.stores.sql?.read(settings)).toEqual(stored);
});
