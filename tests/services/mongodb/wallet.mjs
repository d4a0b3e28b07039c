/**
 * A wallet on MongoDB. Usage: wallet.mjs [initiate | seed [WALLETS]]
 *
 * DEFENCE says what protects the balance: `lock` (in Redis), `filter` (that lock, and a condition in
 * the update), `transaction`, or nothing.
 */
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import { setTimeout } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { MongoClient } from 'mongodb';

const { MONGODB_URL, OWN_URL, REDIS_URL, DEFENCE, PORT } = process.env;
const RELEASE = "if redis.call('get', KEYS[1]) == ARGV[1] then redis.call('del', KEYS[1]) end";
const client = await MongoClient.connect(OWN_URL ?? MONGODB_URL, { serverSelectionTimeoutMS: 20_000 });
const wallets = client.db().collection('wallets');
const redis = REDIS_URL && new Redis(REDIS_URL).on('error', () => {});

const TASKS = {
  initiate: () =>
    client
      .db('admin')
      .command({ replSetInitiate: { _id: 'rs0', members: [{ _id: 0, host: 'mongo:27017' }] } }),
  seed: (count = 1) =>
    wallets.insertMany(
      Array.from({ length: Number(count) }, (_, index) => ({
        owner: `ann${index || ''}@example.com`,
        balance: 1_000_000,
      })),
    ),
};
if (process.argv[2]) {
  await TASKS[process.argv[2]](process.argv[3]);
  process.exit();
}

const pay = async (session) => {
  const { _id, balance } = await wallets.findOne({ owner: 'ann@example.com' }, { session });
  const filter = DEFENCE === 'filter' ? { _id, balance } : { _id };
  const change = { $set: { balance: balance - 10 } };
  return (await wallets.updateOne(filter, change, { session })).matchedCount > 0 ? 200 : 409;
};

const payUnderLock = async () => {
  const token = randomUUID();
  while (!(await redis.set('wallet', token, 'PX', 1_500, 'NX'))) await setTimeout(50);
  return pay().finally(() => redis.eval(RELEASE, 1, 'wallet', token));
};

const payWithDefence = () => {
  if (DEFENCE === 'transaction') return client.withSession((session) => session.withTransaction(pay));
  return DEFENCE ? payUnderLock() : pay();
};

createServer(async (_, response) => {
  const status = await payWithDefence().catch((error) => {
    process.stderr.write(`${error.stack}\n`);
    return 500;
  });
  response.writeHead(status).end();
}).listen(PORT);
