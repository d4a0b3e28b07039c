/**
 * Custom locks that fail in the preflight: the error names the mistake in one line, and nothing is
 * left behind.
 */
// @module-tag nightly
// @sample a program that ends at once
// @sample ignores SIGTERM
// @sample a module without a lock
import { readdirSync, readFileSync } from 'node:fs';
import { afterAll, expect, it } from 'vitest';
import { type Finished, leftBehind, RunningCommand } from '../command.fixture.ts';
import { expectRuns } from '../expect-run.fixture.ts';

const SET = 'redis-cli -u "$REDIS_URL" set orders x NX PX 60000 | grep -q OK';

const PERMIT =
  'redis-cli -u "$REDIS_URL" eval "return redis.call(\'SET\', KEYS[1], (redis.call(\'GET\', KEYS[1]) or 3) - 1)" 1 permits';

afterAll(async () => {
  expect(await leftBehind()).toEqual([]);
  const lines = readdirSync('/proc').flatMap((pid) => (/^\d+$/.test(pid) ? [commandOf(pid)] : []));
  expect(lines.filter((line) => /worker\.sh|sleep 7531/.test(line))).toEqual([]);
});

const commandOf = (pid: string): string => {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' ');
  } catch {
    return '';
  }
};

const runProgram = async (script: string, ...words: readonly string[]): Promise<Finished> => {
  const line = [
    'run',
    'baseline',
    '--on',
    'single',
    '--infra',
    'local',
    ...words,
    '--',
    'sh',
    'worker.sh',
  ];
  using command = new RunningCommand(line, {}, { 'worker.sh': script });
  const finished = await command.finished;
  return {
    ...finished,
    stderr: finished.stderr.slice(finished.stderr.lastIndexOf('redlock-chaos: ')).trimEnd(),
  };
};

it.concurrent.each([
  [
    'ends at once',
    'echo "no such module" >&2; exit 3',
    64,
    /it ended with code 3; its last line: no such module/,
  ],
  [
    'ends while it holds the lock',
    `echo "try orders"; read x; ${SET}; echo "enter orders"; echo "no longer mine" >&2; exit 3`,
    64,
    /its last line: no longer mine/,
  ],
  [
    'never prints a message about its lock',
    'echo hello; sleep 7531',
    64,
    /showed no work that the test could follow, so nothing was tested\. Its last line: hello\. .*--request .*`enter KEY`/s,
  ],
  [
    'never gets it',
    'while true; do echo "try orders"; read x; echo "refused orders no luck"; done',
    64,
    /never got the lock, though nobody else had it\..* no luck/,
  ],
  ['crashes after much output', 'seq 30; exit 3', 64, /its last line: 30\n {2}11\n.* {2}30$/s],
  ['prints without end', 'yes', 64, /it printed 4 MB, and never `enter KEY`/],
  [
    'uses another server',
    'echo "try orders"; read x; echo "enter orders"; read x; sleep 7531',
    64,
    /no key on any server.*REDIS_URL has the right address/,
  ],
  [
    'talks to our server only before it asks for the lock',
    'redis-cli -u "$REDIS_URL" ping; echo "try orders"; read x; echo "enter orders"; read x; sleep 7531',
    64,
    /no key on any server.*REDIS_URL has the right address/,
  ],
  [
    'does not wait for a line before its release',
    `echo "try orders"; read x; while ${SET}; do echo "enter orders"; redis-cli -u "$REDIS_URL" del orders; done`,
    64,
    /did not wait after `enter orders`/,
  ],
  [
    'does not wait for a line before its release, and works for a second',
    `echo "try orders"; read x; while ${SET}; do echo "enter orders"; sleep 1; redis-cli -u "$REDIS_URL" del orders; done`,
    64,
    /did not wait after `enter orders`/,
  ],
  [
    'gives a fencing token that is no whole number',
    `echo "try orders"; read x; ${SET}; echo "enter orders fencing=0x2g"; read x; sleep 7531`,
    64,
    /entered orders with fencing=0x2g, and that is no whole number\. .*such as fencing=12/,
  ],
  [
    'does not print `try`',
    `${SET}; echo "enter orders"; read x; sleep 7531`,
    64,
    /printed `enter orders` without `try orders` before/,
  ],
  [
    'releases its lock before it enters',
    `echo "try orders"; read x; ${SET}; redis-cli -u "$REDIS_URL" del orders; echo "enter orders"; read x; sleep 7531`,
    64,
    /printed `enter orders` after its key orders on redis-1 had been deleted/,
  ],
  [
    'is a semaphore with three permits',
    `while true; do echo "try orders"; read x; ${PERMIT}; echo "enter orders"; read x; redis-cli -u "$REDIS_URL" incr permits; done`,
    64,
    /let two instances hold the lock at once, and redis-1 counts them \(permits\), as for a semaphore/,
  ],
  [
    'uses another lock in each instance',
    'while true; do echo "try $CONTENDER"; read x; redis-cli -u "$REDIS_URL" set $CONTENDER x; echo "enter $CONTENDER"; read x; redis-cli -u "$REDIS_URL" del $CONTENDER; done',
    64,
    /c1 calls its lock c1, but c2 calls it c2/,
  ],
  [
    'never finishes its release',
    `echo "try orders"; read x; ${SET}; echo "enter orders"; read x; sleep 7531`,
    64,
    /still had its key orders 5 s after/,
  ],
])('a program that %s', async (_, script, exit, message) => {
  const { code, stderr } = await runProgram(script);
  expect(stderr).toMatch(message);
  expect(code).toBe(exit);
});

it('a program whose first lease ends before its key can be seen, as on a busy machine', async () => {
  const take =
    'px=9000; [ -e once ] || px=1; touch once; until redis-cli -u "$REDIS_URL" set orders $$ NX PX $px | grep -q OK; do sleep 0.01; done';
  const script = `while true; do echo "try orders"; read x; ${take}; echo "enter orders"; read x; redis-cli -u "$REDIS_URL" del orders; done`;
  const { code, stdout, stderr } = await runProgram(script, '--json');
  expect(code, stderr).toBe(0);
  expectRuns(JSON.parse(stdout).runs, [{ verdict: 'holds', exitCode: 0 }]);
});

it.each([
  ['the first run', 5_000],
  ['a scenario', 1_100],
])('a program that rejects the short lease of %s is quoted', async (_, shortest) => {
  const reject = `[ "$LOCK_TTL_MS" -lt ${shortest} ] && { echo "Error: too short" >&2; echo "refused orders"; continue; }`;
  const take =
    'until redis-cli -u "$REDIS_URL" set orders $$ NX PX "$LOCK_TTL_MS" | grep -q OK; do sleep 0.01; done';
  const script = `while true; do echo "try orders"; read x; ${reject}; ${take}; echo "enter orders"; read x; redis-cli -u "$REDIS_URL" del orders; done`;
  using command = new RunningCommand(
    ['run', 'pause-holder', '--on', 'single', '--infra', 'local', '--', 'sh', 'worker.sh'],
    {},
    { 'worker.sh': script },
  );
  const { code, stdout, stderr } = await command.finished;
  expect((stdout + stderr).replaceAll(/\s+/g, ' ')).toMatch(
    /It prints: Error: too short.*--ttl 7s/,
  );
  expect(code).toBe(64);
});

it('a reentrant program whose inner release frees the lock is run, and is not safe', async () => {
  const innerRelease = 'redis-cli -u "$REDIS_URL" del orders';
  const script = `while true; do echo "try orders"; read x; until ${SET}; do sleep 0.01; done; ${innerRelease}; echo "enter orders"; read x; done`;
  const { code, stdout, stderr } = await runProgram(script, '--reentrant', '--json');
  expect(code, stderr).toBe(1);
  expectRuns(JSON.parse(stdout).runs, [{ verdict: 'violated', exitCode: 1 }]);
});

it('a program that does not renew its lease: a scenario about renewal is skipped, or refused if it is the only one', async () => {
  const take =
    'until redis-cli -u "$REDIS_URL" set orders $$ NX PX "$LOCK_TTL_MS" | grep -q OK; do sleep 0.01; done';
  const script = `while true; do echo "try orders"; read x; ${take}; echo "enter orders"; read x; redis-cli -u "$REDIS_URL" del orders; done`;
  const run = async (scenarios: string) => {
    using command = new RunningCommand(
      ['run', scenarios, '--on', 'single', '--infra', 'local', '--json', '--', 'sh', 'worker.sh'],
      {},
      { 'worker.sh': script },
    );
    return await command.finished;
  };
  const alone = await run('late-extend');
  const beside = await run('late-extend,baseline');
  const reason = /needs a lock that renews its lease, and yours was not seen to/;
  expect(alone).toMatchObject({ code: 64, stdout: '', stderr: expect.stringMatching(reason) });
  expect(beside.code, beside.stderr).toBe(0);
  expect(JSON.parse(beside.stdout)).toMatchObject({
    runs: [{ scenario: 'baseline', verdict: 'holds' }],
    skipped: [{ scenario: 'late-extend', reason: expect.stringMatching(reason) }],
  });
});

it.each([
  ['1s', '2s', 1],
  ['20s', '8s', 0],
])(
  'a program that adds a margin to its lease gets --ttl %s for work of %s',
  async (ttl, work, exit) => {
    const take =
      'until redis-cli -u "$REDIS_URL" set orders $$ NX PX $((LOCK_TTL_MS + 200)) | grep -q OK; do sleep 0.05; done';
    const release = `redis-cli -u "$REDIS_URL" eval "return redis.call('get', KEYS[1]) == ARGV[1] and redis.call('del', KEYS[1])" 1 orders $$`;
    const script = `while true; do echo "try orders"; read x; ${take}; echo "enter orders"; read x; ${release}; done`;
    const options = ['--on', 'single', '--infra', 'local', '--ttl', ttl, '--work', work];
    using command = new RunningCommand(
      ['run', 'long-work', ...options, '--', 'sh', 'worker.sh'],
      {},
      { 'worker.sh': script },
    );
    const { code, stdout, stderr } = await command.finished;
    expect(stderr).not.toContain('ignores LOCK_TTL_MS');
    expect(code, stdout).toBe(exit);
  },
);

it('a program that ignores SIGTERM, and leaves child processes behind', async () => {
  const turn = `echo "try orders"; read x; until ${SET}; do sleep 0.01; done; echo "enter orders"; read x; redis-cli -u "$REDIS_URL" del orders >/dev/null`;
  const { stdout } = await runProgram(
    `trap '' TERM; sleep 7531 & while true; do ${turn}; done`,
    '--json',
  );
  expectRuns(JSON.parse(stdout).runs, [{ verdict: 'holds', exitCode: 0 }]);
});

it('a module whose client is found by NODE_PATH', async () => {
  const module = `const { Redis } = require('ioredis');
module.exports = ({ url, contender }) => {
  const redis = new Redis(url);
  return { acquire: (key) => redis.set(key, contender, 'PX', 60000, 'NX').then((ok) => ok && key), release: (key) => redis.del(key) };
};`;
  const NODE_PATH = new URL('../../../node_modules', import.meta.url).pathname;
  const words = [
    'run',
    'baseline',
    '--lock',
    './lock.cjs',
    '--on',
    'single',
    '--infra',
    'local',
    '--json',
  ];
  using command = new RunningCommand(words, { NODE_PATH }, { 'lock.cjs': module });
  const { stdout, stderr } = await command.finished;
  if (stdout === '') throw new Error(stderr);
  expectRuns(JSON.parse(stdout).runs, [{ verdict: 'holds' }]);
});

it.each([
  [
    'no such program',
    ['--on', 'single', '--', 'no-such-program'],
    /no-such-program: there is no such program/,
  ],
  [
    'no --on',
    ['--', 'sh'],
    /which servers to start\. Add --on with one of these: single, sentinel, independent/,
  ],
  [
    '--on without a custom lock',
    ['baseline', '--on', 'single'],
    /--on single names the servers, but nothing names the program to test/,
  ],
  ['no such module', ['--lock', './nowhere.mjs'], /nowhere\.mjs: there is no such file/],
  [
    'a module without a lock',
    ['--lock', './empty.mjs'],
    /empty\.mjs: its default export is not a function/,
  ],
  [
    '--accept without a reason',
    ['baseline', '--accept', 'baseline', '--on', 'single', '--', 'sh'],
    /--accept baseline: the reason is missing/,
  ],
])('%s', async (_, words, message) => {
  using command = new RunningCommand(
    ['run', ...words],
    {},
    { 'empty.mjs': 'export const on = "single";' },
  );
  const { code, stderr } = await command.finished;
  expect(stderr).toMatch(message);
  expect(code).toBe(64);
});

it.concurrent('the preflight says what it waits for while a program is always refused', async () => {
  const script =
    'while true; do echo "try orders"; read x; echo "READONLY replica"; echo "refused orders"; done';
  const words = ['run', 'baseline', '--on', 'single', '--infra', 'local', '--', 'sh', 'worker.sh'];
  using command = new RunningCommand(words, {}, { 'worker.sh': script });
  await command.says(
    'is refused its lock, although no other instance has it. Its last line: READONLY replica',
  );
  command.child.kill('SIGINT');
  expect((await command.finished).stderr).toContain(
    'preflight, waiting for its first instance to get the lock',
  );
});
