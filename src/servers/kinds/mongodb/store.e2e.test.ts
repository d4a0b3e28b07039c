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
    return { client, items, store, [Symbol.asyncDispose]: close };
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
    const readBytes = async () =>
      (await items.find<Uint8Array>({}, { raw: true }).toArray()).map((raw) => Buffer.from(raw));
    const before = await readBytes();
    const saved = await store.save();
    const fingerprints = await store.fingerprints();

    await items.deleteOne({ rank: 3 });
    await items.updateOne({ _id: 'a' }, { $unset: { raw: 1 } });
    await client.db('other').collection('log').insertOne({});
    await store.restore(saved, ALL);
    expect(await readBytes()).toEqual(before);
    expect(await store.fingerprints()).toEqual(fingerprints);

    await items.updateOne({ _id: 'b' }, { $set: { rank: 9 } });
    await items.updateOne({ _id: 'c' }, { $set: { rank: 1 } });
    await items.updateOne({ _id: 'b' }, { $set: { rank: 2 } });
    await store.restore(saved, ALL);
    expect(await store.fingerprints()).toEqual(fingerprints);

    await items.drop();
    await store.restore(saved, ALL);
    expect(await readBytes()).toEqual(before);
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

it('sees only what is committed, names a blocked write, and ends an abandoned transaction', async ({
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
