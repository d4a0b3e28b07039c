// node tickets.mjs FORM: a web service whose requests can be refused, rightly or not.
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect, report } from './client.mjs';

await sleep(Number(process.env.START_MILLIS ?? 0));
const redis = connect('sends-once');
const RELEASE =
  "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end return 0";

let saleEndsAt;
let hasFailed = false;

/** Each form gives the status of its reply. */
const FORMS = {
  // The key of the request stays, and that of the lock is released. Each path has its own lock.
  async locks({ url }) {
    const lock = `lock:${url.slice(1)}`;
    const token = randomUUID();
    await redis.set(`seen:${token}`, '1', 'EX', 86_400, 'NX');
    if (!(await redis.set(lock, token, 'EX', 3_600, 'NX'))) return 423;
    await redis.incr('tickets').finally(() => redis.eval(RELEASE, 1, lock, token));
    return 201;
  },
  // Whichever release a failover meets first, both keys stay.
  async 'nested-locks'() {
    const token = randomUUID();
    const take = (lock) => redis.set(lock, token, 'EX', 3_600, 'NX');
    if (!(await take('lock:event'))) return 423;
    const status = (await take('lock:seats')) ? 201 : 423;
    if (status === 201) await redis.incr('tickets');
    await redis.eval(RELEASE, 1, 'lock:event', token);
    if (status === 201) await redis.eval(RELEASE, 1, 'lock:seats', token);
    return status;
  },
  // Correct: its sale ends during a slow election, but not because of it.
  async 'ends-sale'() {
    saleEndsAt ??= Date.now() + 20_000;
    await redis.incr('visits');
    return Date.now() > saleEndsAt ? 410 : 201;
  },
  // The mistake: after one error, it takes every request for a conflict.
  async 'stays-closed'() {
    await redis.incr('visits');
    return hasFailed ? 409 : 201;
  },
  // Correct: it confirms only what a replica has.
  async waits() {
    await redis.incr('visits');
    return (await redis.wait(1, 1_000)) < 1 ? 503 : 201;
  },
};

createServer(async (request, response) => {
  const status = await FORMS[process.argv[2]](request).catch(report);
  hasFailed ||= status === undefined;
  response.writeHead(status ?? 500).end();
}).listen(process.env.PORT, '127.0.0.1');
