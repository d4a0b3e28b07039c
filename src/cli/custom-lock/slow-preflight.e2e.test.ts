/**
 * A busy machine must not change what the preflight learns about a lock. These programs bring the
 * delays of such a machine about by themselves.
 */
// @module-tag nightly
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { leftBehind, RunningCommand } from '../command.fixture.ts';

afterAll(async () => expect(await leftBehind()).toEqual([]));

/** A lock that renews after three quarters of its lease. The arguments are JavaScript. */
const lockWith = ({ beforeEntry = '', onRenewal = '' }) => `
import { createInterface } from 'node:readline';
import { setTimeout as pause } from 'node:timers/promises';
import { Redis } from '${import.meta.resolve('ioredis')}';

const { REDIS_URL, CONTENDER, LOCK_TTL_MS } = process.env;
const redis = new Redis(REDIS_URL);
const lines = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
const ifOurs = (call) => redis.eval("return redis.call('get', KEYS[1]) == ARGV[1] and redis.call(" + call + ')', 1, 'orders', token);
let token;
let renewals = 0;
while (true) {
  console.log('try orders');
  if ((await lines.next()).done) process.exit();
  token = crypto.randomUUID();
  let hasWaited = false;
  while (!(await redis.set('orders', token, 'PX', LOCK_TTL_MS, 'NX'))) hasWaited = await pause(50, true);
  const timer = setInterval(async () => {
    renewals += 1;
    ${onRenewal}
    await ifOurs("'pexpire', KEYS[1], " + LOCK_TTL_MS);
  }, 0.75 * LOCK_TTL_MS);
  ${beforeEntry}
  console.log('enter orders');
  await lines.next();
  clearInterval(timer);
  await ifOurs("'del', KEYS[1]");
}`;

const start = (program: string) =>
  new RunningCommand(
    ['run', 'kill-holder', '--on', 'single', '--infra', 'local', '--', 'node', 'lock.mjs'],
    {},
    { 'lock.mjs': program },
  );

const traitsOf = async (program: string) => {
  using command = start(program);
  const { stdout, stderr } = await command.finished;
  const [run = ''] = command.runs;
  expect(run, stdout + stderr).not.toBe('');
  return JSON.parse(readFileSync(join(run, 'run.json'), 'utf8')).program.traits;
};

/** Keeps the server busy past the end of the lease, so that the renewal behind it comes too late. */
const STALL_SERVER = `redis.eval("local function now() local t = redis.call('time') return t[1] + t[2] / 1e6 end local from = now() while now() - from < 0.9 do end", 0);`;

it('a key that is read late still shows the lease that was asked for', async () => {
  const traits = await traitsOf(
    lockWith({ beforeEntry: "if (LOCK_TTL_MS === '7000') await pause(1_200);" }),
  );
  expect(traits).not.toHaveProperty('ownTtl');
  expect(traits.renews).toBe(true);
});

it('a lock that does not renew after a wait is seen to renew', async () => {
  const traits = await traitsOf(lockWith({ onRenewal: 'if (hasWaited) return;' }));
  expect(traits.renews).toBe(true);
});

it('a lock whose first renewal is held up is seen to renew', async () => {
  const onRenewal = `if (CONTENDER === 'c2' && renewals === 1) ${STALL_SERVER}`;
  expect((await traitsOf(lockWith({ onRenewal }))).renews).toBe(true);
});

it('there is no answer if every renewal is held up', async () => {
  using command = start(lockWith({ onRenewal: `if (CONTENDER === 'c2') ${STALL_SERVER}` }));
  const { code, stderr } = await command.finished;
  expect(stderr.replaceAll(/\s+/g, ' ')).toContain('the test cannot tell whether it renews them');
  expect(code).toBe(4);
});
