/**
 * The stories on a server of an unknown kind: redis-py's lock, on a Redis that `--server` starts.
 */
// @module-tag nightly
// @module-tag long
// @module-tag prepared
import { it } from 'vitest';
import { RunningCommand } from '../../src/cli/command.fixture.ts';
import { expectRuns } from '../../src/cli/expect-run.fixture.ts';
import { ownLock } from '../../src/cli/own-locks.fixture.ts';
import { batchesOf, CUSTOM_LOCK_STORIES } from './custom-lock-stories.fixture.ts';
import { expectNoLeftovers, ONCE, runsOf } from './run-pairs.fixture.ts';

/** It renews its lease, as some stories require, and does not notice a lost lock. */
const WORKER = `
import os, threading, time
from contextlib import suppress
from redis import Redis, RedisError

key, lease = os.environ["LOCK_KEY"], int(os.environ["LOCK_TTL_MS"]) / 1000
lock = Redis.from_url(os.environ["REDIS_URL"]).lock(key, timeout=lease, thread_local=False)

def acquire():
    with suppress(RedisError):
        return lock.acquire()

def renew(done):
    while not done.wait(lease / 4):
        with suppress(RedisError):
            lock.reacquire()

while True:
    input(f"try {key}\\n")
    while not acquire():
        time.sleep(0.05)
    done = threading.Event()
    renewals = threading.Thread(target=renew, args=(done,), daemon=True)
    renewals.start()
    input(f"enter {key}\\n")
    done.set()
    renewals.join()
    with suppress(RedisError):
        lock.release()
`;

const SERVER = [
  '--server',
  'redis-server --bind {host} --port {port} --dir {folder} --appendonly yes',
  '--env',
  'REDIS_URL=redis://{server}',
];

const { isBuilt, env } = ownLock('python');

expectNoLeftovers();

for (const { names, results } of batchesOf(CUSTOM_LOCK_STORIES.other)) {
  it.runIf(isBuilt).concurrent(names, async () => {
    using command = new RunningCommand(
      ['run', names, ...SERVER, ...ONCE, '--', 'python3', 'worker.py'],
      env,
      { 'worker.py': WORKER },
    );
    expectRuns(await runsOf(command), results);
  });
}
