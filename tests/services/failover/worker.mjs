// node worker.mjs FORM: workers that do their work by calling the work address.
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect, report } from './client.mjs';

const LEAD = `
  local leader = redis.call('get', KEYS[1])
  return (not leader or leader == ARGV[1]) and redis.call('set', KEYS[1], ARGV[1], 'PX', 3000)`;

const redis = connect();
const work = (key) => fetch(`${process.env.WORK_URL}/${key}`);

const repeat = async (step, { every }) => {
  for (;;) {
    await step().catch(report);
    await sleep(every);
  }
};

const runQueue = (pop) => {
  repeat(() => redis.rpush('jobs', randomUUID()), { every: 500 });
  repeat(() => pop().then((job) => job && work(job)), { every: 200 });
};

const FORMS = {
  // Correct: a queue without any lock.
  queue: () => runQueue(() => redis.lpop('jobs')),
  // Correct: one instance does all the work, and the other is a standby.
  leader() {
    const name = randomUUID();
    const lead = async () => (await redis.eval(LEAD, 1, 'leader', name)) && work('report');
    repeat(lead, { every: 300 });
  },
  // It loads its script only at its start, so a new primary answers NOSCRIPT.
  async 'loads-once'() {
    const sha = await redis.script('LOAD', "return redis.call('lpop', KEYS[1])");
    runQueue(() => redis.evalsha(sha, 1, 'jobs'));
  },
};

await FORMS[process.argv[2] ?? 'queue']();
