import { expect, it } from 'vitest';
import { clockFrom, millisToNanos } from '../model/time.ts';
import { SetupDump } from './setup-dump.ts';
import { startStores } from './stores.fixture.ts';

const SCHEMA = `create schema "Shop";
  create table "Shop".items (id int generated always as identity primary key, t text, tags text[], doc jsonb, raw bytea, twice int generated always as (2 * id) stored);
  create table lines (id serial, item int references "Shop".items on delete cascade);
  create function refuse() returns trigger language plpgsql as 'begin raise $$append only$$; end';
  create trigger append_only before delete on lines for each row execute function refuse();
  insert into "Shop".items (t, tags, doc, raw) values ('a "b", \\c', '{x,NULL}', '{"k": [1]}', '\\x00ff'), (null, null, null, null);
  insert into lines (item) values (1)`;

it.for([
  { setup: 'only migrates', sql: '', runs: 1 },
  { setup: 'also writes to Redis', sql: '', key: 'job', runs: 1 },
  {
    setup: 'schedules a job',
    sql: "create table jobs as select date_trunc('minute', now()) + '10 minutes' as due",
    runs: 2,
  },
])(
  'runs a slow setup that $setup for $runs of two test beds',
  async ({ sql, key, runs }, { signal }) => {
    let made = 0;
    const dump = new SetupDump(undefined, {
      ...clockFrom('0'),
      now: () => millisToNanos(made * 60_000),
    });
    for (const _ of [1, 2]) {
      await using bed = await startStores('postgresql', signal);
      const run = async () => {
        made += 1;
        await Promise.all([bed.query(`${SCHEMA}; ${sql}`), key && bed.redis.call('SET', key, '1')]);
      };
      await dump.fill(bed.stores, { name: '--setup', run });
      expect(
        await bed.stores.sql?.read('select t from "Shop".items i join lines on item = i.id'),
      ).toEqual([[['t', 'a "b", \\c']]]);
      if (key) expect(await bed.redis.call('GET', key)).toBe('1');
    }
    expect(made).toBe(runs);
  },
);

it('restores rows and keys past foreign keys and triggers, and lets no invariant write', async ({
  signal,
}) => {
  await using bed = await startStores('postgresql', signal);
  const { stores, redis, query } = bed;
  await Promise.all([query(SCHEMA), redis.call('SET', 'stock', '5', 'EX', '900')]);
  const before = await stores.fingerprint();
  const saved = await stores.save();

  await query(`update "Shop".items set t = 'changed'; insert into lines (item) values (2)`);
  await redis.call('MSET', 'stock', '4', 'sold', '1');
  expect(await stores.fingerprint()).not.toBe(before);
  await stores.restore(saved);

  expect(await stores.fingerprint()).toBe(before);
  expect(await redis.call('TTL', 'stock')).toBeGreaterThan(0);
  await expect(stores.sql?.read('insert into lines (item) values (1)')).rejects.toThrow(
    'read-only',
  );
});
