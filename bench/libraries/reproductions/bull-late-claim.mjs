// Bull 3: a worker that is delayed between popping a job and locking it overwrites the lock of the
// worker that has the job by then. Both run the job at once.
//   npm install bull@3.18.0
//   node bull-late-claim.mjs redis://127.0.0.1:6379
import { setTimeout as sleep } from 'node:timers/promises';
import Queue from 'bull';

const open = () =>
  new Queue(`exports-${process.pid}`, process.argv[2], { settings: { stalledInterval: 500 } });
const slow = open();
const other = open();
const lockKey = slow.toKey('1:lock');
const signal = () => {
  let resolve;
  const promise = new Promise((settle) => {
    resolve = settle;
  });
  return { promise, resolve };
};
const popped = signal();
const otherWorks = signal();
const slowWorks = signal();

// The slow worker has popped the job. Its next request waits until the other worker has the job.
const moveToActive = slow.moveToActive.bind(slow);
slow.moveToActive = async (id) => {
  if (id) {
    popped.resolve();
    await otherWorks.promise;
  }
  return moveToActive(id);
};
const workFor = (began) => async () => {
  began.resolve(await other.client.get(lockKey));
  await sleep(60_000);
};
slow.process(workFor(slowWorks));
await sleep(500);
await other.add({});
await popped.promise;
other.process(workFor(otherWorks));

const firstToken = await otherWorks.promise;
const secondToken = await Promise.race([slowWorks.promise, sleep(5_000)]);
console.log('expected: the slow worker finds the job locked, and does not run it');
console.log(
  secondToken
    ? `observed: both run it, and the lock's token changed from ${firstToken} to ${secondToken}`
    : 'observed: as expected',
);
process.exit();
