/**
 * The program protocol for the Node.js workers. Like a service, a worker logs an exception and
 * lives on.
 */
import { createInterface } from 'node:readline';

export const KEY = process.env.LOCK_KEY;
export const LEASE = Number(process.env.LOCK_TTL_MS);
export const VARIANTS = process.argv.slice(2);

const orders = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
const awaitOrder = async () => {
  if ((await orders.next()).done) process.exit(0);
};
let hasEntered = false;

/** The critical section. It ends early if `signal` aborts. */
export const work = async (signal) => {
  const stop = () => console.log(`lost ${KEY}`);
  hasEntered = true;
  console.log(`enter ${KEY}`);
  if (signal?.aborted) stop();
  signal?.addEventListener('abort', stop);
  await awaitOrder();
  signal?.removeEventListener('abort', stop);
};

/** Repeats `turn`, which takes the lock, calls `work`, and releases the lock. */
export const serve = async (turn) => {
  for (;;) {
    hasEntered = false;
    console.log(`try ${KEY}`);
    await awaitOrder();
    await turn().catch(console.error);
    if (!hasEntered) console.log(`refused ${KEY}`);
  }
};
