/** What every store must do. A new product adds itself to `SUBJECTS`. */

import { describe, expect, it } from 'vitest';
import type { Database } from '../model/data.ts';
import { connectToMongo } from '../servers/kinds/mongodb/client.fixture.ts';
import { connectTo, startServersAndStores } from './stores.fixture.ts';

/** Each item has a name and a count. */
interface Items extends AsyncDisposable {
  set(name: string, count: number): Promise<unknown>;
  remove(name: string): Promise<unknown>;
  all(): Promise<Record<string, number>>;
}

type Bed = Awaited<ReturnType<typeof startServersAndStores>>;

const inRedis = async ({ redis }: Bed): Promise<Items> => ({
  async [Symbol.asyncDispose]() {},
  set: (name, count) => redis.call('HSET', 'items', name, String(count)),
  remove: (name) => redis.call('HDEL', 'items', name),
  async all() {
    const names = (await redis.call('HKEYS', 'items')) as string[];
    const read = async (name: string) => [name, Number(await redis.call('HGET', 'items', name))];
    return Object.fromEntries(await Promise.all(names.map(read)));
  },
});

const inSql =
  (database: 'postgresql' | 'mysql') =>
  async ({ data }: Bed): Promise<Items> => {
    const session = await connectTo(database, data);
    const { query } = session;
    await query('create table items (name varchar(9) primary key, count int)');
    const remove = (name: string) => query(`delete from items where name = '${name}'`);
    return {
      ...session,
      remove,
      set: (name, count) =>
        remove(name).then(() => query(`insert into items values ('${name}', ${count})`)),
      all: async () => Object.fromEntries(await query('select name, count from items')),
    };
  };

const inMongo = async ({ data }: Bed): Promise<Items> => {
  const session = await connectToMongo(data);
  const { items } = session;
  return {
    ...session,
    set: (_id, count) => items.replaceOne({ _id }, { count }, { upsert: true }),
    remove: (_id) => items.deleteOne({ _id }),
    all: async () =>
      Object.fromEntries((await items.find().toArray()).map(({ _id, count }) => [_id, count])),
  };
};

const SUBJECTS: { name: string; database: Database; open: typeof inRedis }[] = [
  { name: 'Redis', database: 'postgresql', open: inRedis },
  { name: 'PostgreSQL', database: 'postgresql', open: inSql('postgresql') },
  { name: 'MySQL', database: 'mysql', open: inSql('mysql') },
  { name: 'MongoDB', database: 'mongodb', open: inMongo },
];

describe.for(SUBJECTS)('the store of $name', ({ database, open }) => {
  it('saves, compares and restores the data', async ({ signal }) => {
    await using bed = await startServersAndStores(database, signal);
    const { stores } = bed;
    await using items = await open(bed);
    for (const name of ['tea', 'milk', 'salt']) await items.set(name, 1);
    const fingerprint = await stores.fingerprint();
    const saved = await stores.save();
    const readRows = await stores.watchRows();
    const readKeys = await stores.watchKeys();
    const changedNames = async () => [
      ...(await readRows()).map(({ table }) => table),
      ...(await readKeys()).map(({ key }) => key),
    ];
    expect(await changedNames()).toEqual([]);

    await items.set('tea', 2);
    await items.remove('milk');
    await items.set('rice', 3);
    expect(await stores.fingerprint()).not.toBe(fingerprint);
    expect(await changedNames()).toEqual(['items']);
    const changed = await stores.save(saved);
    expect([
      ...stores.changesBetween(saved, changed).map(({ table }) => table),
      ...stores.keysChangedBetween(saved, changed),
    ]).toEqual(['items']);

    await stores.restore(saved, (name) => name !== 'items');
    expect(await items.all()).toEqual({ tea: 2, salt: 1, rice: 3 });

    await stores.restore(saved);
    expect(await items.all()).toEqual({ tea: 1, milk: 1, salt: 1 });
    expect(await stores.fingerprint()).toBe(fingerprint);
    expect(await changedNames()).toEqual([]);

    await stores.restore(changed);
    expect(await items.all()).toEqual({ tea: 2, salt: 1, rice: 3 });
  });
});
