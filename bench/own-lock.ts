/**
 * What it costs a lock to be put to the test: grants a second of redis-py's lock and of
 * redis-semaphore's in two bare loops, and under `run`. The same servers behind the same proxies,
 * two processes each, both inside for 10 ms, no faults. `node bench/own-lock.ts [seconds]`; the
 * locks are the ones that `./bin/check` has prepared.
 */
import { execFileSync, spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ownLocks } from '../src/cli/own-locks.fixture.ts';
import type { RunResult } from '../src/model/verdict.ts';

const seconds = Number(process.argv[2] ?? 10);
const COMMAND = new URL('../dist/bin/redlock-chaos.js', import.meta.url).pathname;
const LEASE = 5_000;
const WORKLOAD = '{ contenders: 2, ttl: 5000, hold: [10, 10], think: [0, 0], retry: [0, 0] }';

/** Each asks again at once, as a library that polls would hide what the harness costs. */
const PYTHON = (inside: string, before = ''): string => `
import os, sys, time
from redis import Redis
redis = Redis.from_url(os.environ["REDIS_URL"])
def say(text):
    print(text, flush=True)
    input()
end = time.time() + ${seconds}
turns = 0
while time.time() < end:
    ${before || 'pass'}
    with redis.lock("orders", timeout=5, sleep=0.001):
        ${inside}
    turns += 1
print(turns)
`;
const MODULE = `
import { createRequire } from 'node:module';
const require = createRequire(${JSON.stringify(join(ownLocks(), 'node', 'worker.mjs'))});
const { Redis } = require('ioredis');
const { Mutex } = require('redis-semaphore');
export default ({ url }) => {
  const redis = new Redis(url);
  return {
    acquire: async (key) => {
      const mutex = new Mutex(redis, key, { lockTimeout: ${LEASE}, retryInterval: 1 });
      await mutex.acquire();
      return mutex;
    },
    release: (mutex) => mutex.release(),
    close: () => redis.disconnect(),
  };
};
`;
const BARE_MODULE = `
import connect from './lock.mjs';
const lock = connect({ url: process.env.REDIS_URL });
const end = Date.now() + ${seconds * 1_000};
let turns = 0;
for (; Date.now() < end; turns += 1) {
  const grant = await lock.acquire('orders');
  await new Promise((resolve) => setTimeout(resolve, 10));
  await lock.release(grant);
}
console.log(turns);
lock.close();
`;

const folder = mkdtempSync(join(tmpdir(), 'redlock-chaos-bench-'));
const env = { ...process.env, PYTHONPATH: join(ownLocks(), 'python', 'lib') };
const cli = (...words: readonly string[]): string =>
  execFileSync(process.execPath, [COMMAND, ...words], {
    cwd: folder,
    env,
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'ignore'],
  });

/** Two at once: what both come to in a second. */
const bare = async (program: string, file: string, url: string): Promise<number> => {
  const loop = (): Promise<number> =>
    new Promise((resolve) => {
      const child = spawn(program, [join(folder, file)], {
        env: { ...env, REDIS_URL: url },
        stdio: ['ignore', 'pipe', 'inherit'],
      });
      let told = '';
      child.stdout.on('data', (chunk) => {
        told += String(chunk);
      });
      child.once('close', () => resolve(Number(told)));
    });
  const turns = await Promise.all([loop(), loop()]);
  return turns.reduce((sum, each) => sum + each, 0) / seconds;
};

/** As the report tells it. */
const tested = (...words: readonly string[]): number => {
  const { runs } = JSON.parse(
    cli('run', './turns.yaml', '--on', 'single', '--infra', 'local', '--json', ...words),
  ) as {
    runs: RunResult[];
  };
  const [result] = runs;
  if (result?.verdict !== 'holds') {
    throw new Error(`${result?.verdict}: ${result?.doubts.join(' ')}`);
  }
  return Number(result.checks.find(({ name }) => name === 'thresholds')?.values['grantsPerSecond']);
};

try {
  writeFileSync(
    join(folder, 'turns.yaml'),
    `name: turns
sentence: Two take turns.
story: Nothing is done to them.
locks: [single]
stories:
  single:
    workload: ${WORKLOAD}
    steps: []
    recovery: { grants: ${40 * seconds}, within: 60000 }
    coverage: { faultsMeetLiveLock: false }
    expect: { kind: violations, required: [], allowed: [] }
`,
  );
  writeFileSync(join(folder, 'bare.py'), PYTHON('time.sleep(0.01)'));
  writeFileSync(
    join(folder, 'worker.py'),
    PYTHON('say("enter orders")', 'say("try orders")').replace('time.time() < end', 'True'),
  );
  writeFileSync(join(folder, 'lock.mjs'), MODULE);
  writeFileSync(join(folder, 'bare.mjs'), BARE_MODULE);
  const up = cli('up', '--infra', 'local');
  const url = `redis://${/^redis-1 .* (\S+)$/m.exec(up)?.[1]}`;
  try {
    for (const [name, program, file, words] of [
      ['redis-py, a program', 'python3', 'bare.py', ['--', 'python3', 'worker.py']],
      ['redis-semaphore, a module', process.execPath, 'bare.mjs', ['--lock', './lock.mjs']],
    ] as const) {
      const alone = await bare(program, file, url);
      const under = tested(...words);
      console.log(
        `${name}: ${alone.toFixed(1)} grants a second alone, ${under.toFixed(1)} under test: ${(under / alone).toFixed(2)}`,
      );
    }
  } finally {
    cli('down', /down (\S+)/.exec(up)?.[1] ?? '');
  }
} finally {
  rmSync(folder, { recursive: true, force: true });
}
