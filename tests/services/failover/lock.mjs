// A lock program, which takes its lock whenever the test allows it.
import { randomUUID } from 'node:crypto';
import { createInterface } from 'node:readline';
import { connect, report } from './client.mjs';

const { LOCK_KEY, LOCK_TTL_MS } = process.env;
const RELEASE = "return redis.call('get', KEYS[1]) == ARGV[1] and redis.call('del', KEYS[1]) or 0";

const redis = connect();
const orders = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
const say = async (line) => {
  console.log(line);
  await orders.next();
};

for (;;) {
  await say('try orders');
  const token = randomUUID();
  if (await redis.set(LOCK_KEY, token, 'PX', LOCK_TTL_MS, 'NX').catch(report)) {
    await say('enter orders');
  } else {
    console.log('refused orders');
  }
  // A command that was sent twice may have taken the lock although it was refused.
  await redis.eval(RELEASE, 1, LOCK_KEY, token).catch(report);
}
