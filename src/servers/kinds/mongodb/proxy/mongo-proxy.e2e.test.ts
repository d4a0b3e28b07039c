import { expect, it } from 'vitest';
import { withProxiedData } from '../../../proxied-data.fixture.ts';
import { connectToMongo, STANDALONE } from '../client.fixture.ts';

const UPSERT = [{ day: 'monday' }, { $inc: { visits: 1 } }, { upsert: true }] as const;

const repliesIn = (news: object[]) => news.filter((line) => 'text' in line).slice(-1);

it('reads a driver that looks for the members and asks for compression', () =>
  withProxiedData('mongodb', async ({ addressOf, news }) => {
    await using c1 = await connectToMongo(addressOf('c1'), 'replicaSet=rs0&compressors=zlib');
    const { items } = c1;
    const outcomeOf = async (command: Promise<unknown>) => {
      await command.catch(() => {});
      return repliesIn(news())[0];
    };
    expect(await outcomeOf(items.insertOne({ _id: 'secret', n: 1 }))).toEqual({
      text: 'inserted 1 document',
    });
    expect(await outcomeOf(items.insertOne({ _id: 'secret' }))).toEqual({
      text: 'error 11000, DuplicateKey',
    });
    expect(await outcomeOf(items.insertMany([{ _id: 2 }, { _id: 2 }]))).toEqual({
      text: 'inserted 1 document, and then error 11000, DuplicateKey',
    });
    expect(await outcomeOf(items.findOne({ n: 2 }))).toEqual({
      text: 'returned no documents',
      refused: true,
    });
    expect(await outcomeOf(items.updateOne({ n: 2 }, { $set: { n: 3 } }))).toEqual({
      text: 'matched no documents',
      refused: true,
    });
    expect(await outcomeOf(items.updateOne({ n: 1 }, { $set: { n: 1 } }))).toEqual({
      text: 'matched 1 document without a change',
    });
  }));

it('numbers what a read has returned', () =>
  withProxiedData('mongodb', async ({ addressOf, lastAnswer }) => {
    await using c1 = await connectToMongo(addressOf('c1'));
    const answers = [];
    for (const n of [7, 5, 7]) {
      await c1.items.updateOne({ _id: 1 }, { $set: { n } }, { upsert: true });
      await c1.items.findOne({ _id: 1 });
      answers.push(lastAnswer());
    }
    expect(answers).toEqual([1, 2, 1]);
  }));

it('finds the commit of a transaction that goes on over another connection', () =>
  withProxiedData('mongodb', async ({ addressOf, trap, news }) => {
    await using c1 = await connectToMongo(addressOf('c1'));
    const { items, client } = c1;
    await items.insertOne({ _id: 1 });
    const atCommit = await trap('request', { followedBy: 'COMMIT' });
    const session = client.startSession();
    session.startTransaction();
    await items.deleteOne({ _id: 1 }, { session });
    expect(repliesIn(news())).toEqual([{ text: 'deleted 1 document', deferred: true }]);

    // A held read keeps the first connection busy.
    const atRead = await trap('request');
    const read = items.findOne();
    await atRead.sprung;
    const commit = session.commitTransaction();
    expect(await atCommit.sprung).toMatchObject({ text: 'commitTransaction()' });
    await atRead.lift();
    expect(await read).toEqual({ _id: 1 });
    await atCommit.lift();
    await commit;
  }));

it.each([
  { isUnique: false, visits: [1, 1] },
  { isUnique: true, visits: [2] },
])('holds the commit of an upsert, which leaves $visits', ({ isUnique, visits }) =>
  withProxiedData('mongodb', async ({ addressOf, trap }) => {
    await using c1 = await connectToMongo(addressOf('c1'));
    await using c2 = await connectToMongo(addressOf('c2'));
    await c2.items.createIndex({ day: 1 }, { unique: isUnique });
    const held = await trap('commit');
    const first = c1.items.updateOne(...UPSERT);
    expect(await held.sprung).toMatchObject({ hasRun: true });
    expect(await c2.items.countDocuments()).toBe(0);
    const second = c2.items.updateOne(...UPSERT);
    if (!isUnique) await second;
    await held.lift();
    expect(await first).toMatchObject({ upsertedCount: 1 });
    await second;
    expect((await c2.items.find().toArray()).map((item) => item['visits'])).toEqual(visits);
  }),
);

it('holds an upsert itself where the server has no transactions', () =>
  withProxiedData(STANDALONE, async ({ addressOf, trap }) => {
    await using c1 = await connectToMongo(addressOf('c1'));
    const held = await trap('commit');
    const upsert = c1.items.updateOne(...UPSERT);
    expect(await held.sprung).not.toHaveProperty('hasRun');
    await held.lift();
    expect(await upsert).toMatchObject({ upsertedCount: 1 });
  }));

it('fails a held write, and sees the end of one that wants no reply', () =>
  withProxiedData('mongodb', async ({ addressOf, trap, news }) => {
    await using c1 = await connectToMongo(addressOf('c1'), 'maxPoolSize=1');
    const held = await trap('request');
    const rejected = c1.items.insertOne({ _id: 1 }).catch((error) => error.message);
    await held.sprung;
    await held.reject('on purpose');
    expect(await rejected).toBe('on purpose');

    news();
    await c1.items.insertOne({ _id: 2 }, { writeConcern: { w: 0 } });
    expect(await c1.items.find().toArray()).toEqual([{ _id: 2 }]);
    expect(news()).toContainEqual({ text: 'inserted 1 document' });
  }));
