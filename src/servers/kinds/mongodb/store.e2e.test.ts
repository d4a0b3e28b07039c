import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { BSON } from 'mongodb';
import { describe, expect, it } from 'vitest';
import { until } from '../../../model/deadline.ts';
import { openTogether } from '../../../model/open-together.ts';
import type { Address } from '../../../model/topology.ts';
import { openTestRuntime } from '../../cluster.fixture.ts';
import { withDataServer } from '../../data-server.ts';
import { readComposeFile } from '../../runtime/compose/file.ts';
import { planCluster } from '../../runtime/compose/plan-cluster.ts';
import { composePath } from '../../runtime/package-root.ts';
import { startCluster } from '../../start-cluster.ts';
import { connectToMongo, STANDALONE } from './client.fixture.ts';
import { mongoStore } from './store.ts';

const ALL = () => true;

const bytesIn = async (collection: Awaited<ReturnType<typeof connectToMongo>>['items']) =>
  (await collection.find<Uint8Array>({}, { raw: true }).toArray()).map((raw) => Buffer.from(raw));

const start = (server: string, signal: AbortSignal) =>
  openTogether(async (open, close) => {
    const runtime = open(await openTestRuntime('local'));
    const lockPlan = planCluster(readComposeFile(composePath()), {
      topologies: ['single'],
      apart: [],
    });
    const plan = withDataServer(lockPlan, server);
    const cluster = open(await startCluster({ runtime, plan, signal }));
    const address = cluster.serversFor('c1').data as Address;
    const { client, items } = open(await connectToMongo(address));
    const store = mongoStore(address, 'app');
    open({ [Symbol.asyncDispose]: async () => store[Symbol.dispose]() });
    return { address, client, items, store, [Symbol.asyncDispose]: close };
  });

describe.for([
  { name: 'a replica set', server: 'mongodb' },
  { name: 'a standalone server', server: STANDALONE },
])('on $name', ({ server }) => {
  it('restores every byte, the order, and the values of a unique index', async ({ signal }) => {
    await using bed = await start(server, signal);
    const { items, store, client } = bed;
    const { Long, Double, Decimal128, UUID, Binary, BSONRegExp } = BSON;
    const byYear = new Map([
      ['total', 2],
      ['2024', 1],
    ]);
    await items.createIndex({ rank: 1 }, { unique: true });
    await items.insertMany([
      { _id: 'b', rank: 1 },
      { _id: 'c', rank: 2 },
      { rank: 3, byYear, types: [new Long(1), new Double(1), new Decimal128('1.10'), new UUID()] },
      {
        _id: 'a',
        rank: 4,
        at: new Date(),
        raw: new Binary([0, 255]),
        like: new BSONRegExp('a', 'x'),
      },
    ]);
    const before = await bytesIn(items);
    const saved = await store.save();
    const fingerprints = await store.fingerprints();

    await items.deleteOne({ rank: 3 });
    await items.updateOne({ _id: 'a' }, { $unset: { raw: 1 } });
    await client.db('other').collection('log').insertOne({});
    await store.restore(saved, ALL);
    expect(await bytesIn(items)).toEqual(before);
    expect(await store.fingerprints()).toEqual(fingerprints);

    await items.updateOne({ _id: 'b' }, { $set: { rank: 9 } });
    await items.updateOne({ _id: 'c' }, { $set: { rank: 1 } });
    await items.updateOne({ _id: 'b' }, { $set: { rank: 2 } });
    await store.restore(saved, ALL);
    expect(await store.fingerprints()).toEqual(fingerprints);

    await items.drop();
    await store.restore(saved, ALL);
    expect(await bytesIn(items)).toEqual(before);
  });

  it.for([
    {
      what: 'an id whose fields are not sorted',
      document: {
        _id: new Map([
          ['b', 1],
          ['2', 1],
        ]),
      },
    },
    { what: 'a field whose name begins with $', document: { $price: 1 } },
  ])('sees and restores a document with $what', async ({ document }, { signal }) => {
    await using bed = await start(server, signal);
    const { items, store } = bed;
    await items.insertMany([{ ...document, count: 0 }, { last: true }] as never);
    const before = await bytesIn(items);
    const saved = await store.save();
    for (const change of [
      () => items.updateOne({ count: 0 }, { $inc: { count: 1 } }),
      () => items.deleteOne({ count: 0 }),
    ]) {
      await change();
      expect(store.changesBetween(saved, await store.save())).toHaveLength(1);
      await store.restore(saved, ALL);
      expect(await bytesIn(items)).toEqual(before);
    }
  });

  it('restores the order of a large capped collection', async ({ signal }) => {
    await using bed = await start(server, signal);
    const max = 1_500;
    const log = await bed.client.db().createCollection('log', { capped: true, size: 1e6, max });
    await log.insertMany(Array.from({ length: max }, (_, number) => ({ number })));
    const saved = await bed.store.save();
    await log.insertOne({ number: max });
    await bed.store.restore(saved, ALL);
    const numbers = (await log.find().toArray()).map(({ number }) => number);
    expect(numbers).toEqual([...Array(max).keys()]);
  });

  it('shows a changed document as a row, without the version of Mongoose', async ({ signal }) => {
    await using bed = await start(server, signal);
    const { items, store } = bed;
    await items.insertOne({ _id: 1, tags: [], __v: 0 });
    const readChanges = await store.watchRows();
    await items.updateOne({ _id: 1 }, { $set: { __v: 1 } });
    expect(await readChanges()).toEqual([]);

    const user = new BSON.ObjectId();
    await items.updateOne({ _id: 1 }, { $set: { at: new Date(0), user, tags: [{ user, n: 2 }] } });
    const added = {
      _id: '1',
      at: '1970-01-01T00:00:00.000Z',
      user: user.toHexString(),
      tags: `[{"n":2,"user":"${user}"}]`,
    };
    expect(await readChanges()).toMatchObject([
      { table: 'items', key: ['_id'], added: [added], removed: [{ _id: '1', tags: '[]' }] },
    ]);
  });
});

it('sees only what is committed, names a blocked write, and ends an idle transaction for a restore', async ({
  signal,
}) => {
  await using bed = await start('mongodb', signal);
  const { items, store, client } = bed;
  await items.insertOne({ _id: 1, count: 0 });
  const saved = await store.save();
  const readChanges = await store.watchRows();
  const session = client.startSession();
  const countUp = (options = {}) => items.updateOne({ _id: 1 }, { $inc: { count: 1 } }, options);

  session.startTransaction();
  await countUp({ session });
  expect(await readChanges()).toEqual([]);
  expect(await store.blockedStatements()).toEqual([]);
  const blocked = countUp();
  const readBlocked = async () => (await store.blockedStatements())?.[0];
  expect(await until(10_000, 'the blocked write', readBlocked)).toBe('items.…');
  await session.commitTransaction();
  await blocked;
  expect(await readChanges()).toMatchObject([{ added: [{ count: '2' }] }]);

  session.startTransaction();
  await countUp({ session });
  await store.restore(saved, ALL);
  await expect(session.commitTransaction()).rejects.toMatchObject({
    codeName: 'NoSuchTransaction',
  });
  expect(await items.findOne()).toEqual({ _id: 1, count: 0 });
});

it('aborts the transaction of a client that is gone, and no other', async ({ signal }) => {
  await using bed = await start('mongodb', signal);
  const { items, store, client } = bed;
  await items.insertMany([
    { _id: 'dead', count: 0 },
    { _id: 'alive', count: 0 },
  ]);
  const session = client.startSession();
  session.startTransaction();
  await items.updateOne({ _id: 'alive' }, { $inc: { count: 1 } }, { session });
  const script = `
    const client = await (await import('mongodb')).MongoClient.connect(process.argv[1]);
    const session = client.startSession();
    session.startTransaction();
    await client.db().collection('items').updateOne({ _id: 'dead' }, { $inc: { count: 1 } }, { session });
    process.kill(process.pid, 'SIGKILL');`;
  const url = `mongodb://${bed.address.host}:${bed.address.port}/app?directConnection=true`;
  const dying = spawn(process.execPath, ['--input-type=module', '--eval', script, url]);
  expect(await once(dying, 'close')).toEqual([null, 'SIGKILL']);

  // The server learns of the closed connection a moment after we do.
  await until(10_000, 'the end of the abandoned transaction', async () => {
    await store.endAbandonedTransactions?.();
    const { transactions } = await client.db().admin().serverStatus();
    return transactions.currentOpen < 2 || undefined;
  });
  await items.updateOne({ _id: 'dead' }, { $inc: { count: 10 } }, { maxTimeMS: 10_000 });
  await session.commitTransaction();
  expect((await items.find().toArray()).map(({ count }) => count)).toEqual([10, 1]);
});

it('lets a working transaction finish before a restore', async ({ signal }) => {
  await using bed = await start('mongodb', signal);
  const { items, store, client } = bed;
  await items.insertOne({ _id: 1, count: 0 });
  const saved = await store.save();
  const session = client.startSession();
  const countUp = () => items.updateOne({ _id: 1 }, { $inc: { count: 1 } }, { session });
  session.startTransaction();
  await countUp();
  const restored = store.restore(saved, ALL);
  // Together these pauses are longer than the time for which a restore waits for a command.
  for (let step = 0; step < 40; step += 1) await sleep(50).then(countUp);
  await session.commitTransaction();
  await restored;
  expect(await items.findOne()).toEqual({ _id: 1, count: 0 });
});

it('names a view, and leaves out a time series', async ({ signal }) => {
  await using bed = await start('mongodb', signal);
  const database = bed.client.db();
  await database.createCollection('Latest', { viewOn: 'items', pipeline: [] });
  expect(await bed.store.indirectNames()).toEqual(['latest']);
  await bed.store.save();
  await database.createCollection('readings', { timeseries: { timeField: 'at' } });
  await database.collection('readings').insertOne({ at: new Date() });
  expect(await bed.store.fingerprints()).toEqual(new Map());
  expect([...bed.store.unreadDatabases]).toEqual(['app.readings']);
});

it("compares the database admin, but not the server's own config", async ({ signal }) => {
  await using bed = await start('mongodb', signal);
  await bed.store.save();
  await bed.client.db('admin').collection('users').insertOne({ count: 1 });
  await bed.client.db('config').collection('quota').insertOne({ count: 1 });
  expect([...(await bed.store.fingerprints()).keys()]).toEqual([expect.stringContaining('users')]);
});
