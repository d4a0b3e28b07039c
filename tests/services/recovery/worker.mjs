// node worker.mjs FORM: a worker that sends invoices under a correct lock on Redis. The forms differ
// in whether each instance still works after a fault.
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { extend, lock, redis, take } from '../../../bench/classic-bugs/redis.mjs';

const withLock = lock({ renew: extend });
const work = (signal) => fetch(`${process.env.WORK_URL}/invoices`, { signal });
const attempt = () => withLock(work).catch((error) => console.error(error.message));
const rest = () => sleep(50 + 150 * Math.random());

const FORMS = {
  // Correct: one instance leads and does all the work, so the other is idle for good reason.
  async standby() {
    for (; ; await rest()) {
      const token = randomUUID();
      if (!(await take(token).catch(() => false))) continue;
      const lost = new AbortController();
      const renew = async () => (await extend(token).catch(() => false)) || lost.abort();
      const heartbeat = setInterval(renew, 500);
      while (!lost.signal.aborted) await work(lost.signal).then(rest, rest);
      clearInterval(heartbeat);
    }
  },
  // The loop ends with the first lost connection, and the client's socket keeps the process alive.
  async 'ends-its-loop'() {
    let isRunning = true;
    redis.once('close', () => {
      isRunning = false;
    });
    for (; isRunning; await rest()) await attempt();
  },
  // Each refusal leaks a slot of a pool, and a success returns them all. An empty pool blocks.
  async 'leaks-when-refused'() {
    for (let slots = 30; slots > 0; await rest()) {
      slots = (await attempt()) === false ? slots - 1 : 30;
    }
  },
};
await FORMS[process.argv[2]]();
