// A correct worker that sleeps for long between two polls, and is silent until its first job.
import { setTimeout as sleep } from 'node:timers/promises';
import { connect, report } from './client.mjs';

const redis = connect();

// The second instance fails once, as it would if both migrated an empty database at once.
if ((await redis.incr('starts')) === 2) throw new Error('the table exists already');

for (;;) {
  await sleep(13_000);
  await redis
    .incr('jobs')
    .then((job) => fetch(`${process.env.WORK_URL}/job-${job}`))
    .catch(report);
}
