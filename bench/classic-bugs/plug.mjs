// node plug.mjs WAY LOCK: runs locks/LOCK.mjs as a `program`, an `application` or a `service`.
// Its `withLock` runs `work(signal)` under the lock, and returns false if the lock was taken.
import { createServer, get } from 'node:http';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';

const [way, name] = process.argv.slice(2);
const { withLock } = await import(`./locks/${name}.mjs`);
const KEY = 'invoices';

const attempt = (work) => withLock(work).catch((error) => console.error(error.message));
const callWork = (signal) =>
  new Promise((resolve, reject) =>
    get(`${process.env.WORK_URL}/${KEY}`, { signal }, (reply) =>
      reply.resume().on('end', resolve),
    ).on('error', reject),
  );

const WAYS = {
  async program() {
    const orders = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
    const say = async (word) => {
      console.log(word, KEY);
      if ((await orders.next()).done) process.exit();
    };
    const reportLoss = () => console.log('lost', KEY);
    const work = async (signal) => {
      signal?.throwIfAborted();
      signal?.addEventListener('abort', reportLoss);
      await say('enter');
      signal?.removeEventListener('abort', reportLoss);
    };
    for (;;) {
      await say('try');
      if ((await attempt(work)) === false) console.log('refused', KEY);
    }
  },
  async application() {
    for (; ; await sleep(50 + 150 * Math.random())) await attempt(callWork);
  },
  service() {
    const handle = async (_, response) =>
      response.writeHead((await attempt(callWork)) === false ? 409 : 200).end();
    createServer(handle).listen(process.env.PORT, '127.0.0.1');
  },
};
await WAYS[way]();
