/**
 * What the proxy costs. Build first, and run `./bin/check` once: it prepares redis-py.
 * - `node bench/proxy.ts grants [seconds]`: grants a second of two redis-py loops through the
 *   proxy, and of the same loops on their links alone.
 * - `node bench/proxy.ts postgresql [seconds]`: the same for two node-postgres loops, with a
 *   lease row and with an advisory lock.
 * - `node bench/proxy.ts query [rounds]`: the time of a small query to PostgreSQL during
 *   `test --races-only`, and on a direct connection.
 * - `node bench/proxy.ts memory [seconds]`: the command's memory and the history's size, during
 *   one long run of a busy lock.
 * - `node bench/proxy.ts growth [factor]`: the proxy's processor time for a large value, a long
 *   reply and a busy cache, and for that many times as much.
 */

import { execFile, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { ownLocks } from '../src/cli/own-locks.fixture.ts';
import { median } from '../src/model/median.ts';
import { newOrigin } from '../src/model/time.ts';
import type { TopologyKind } from '../src/model/topology.ts';
import { openTestRuntime } from '../src/servers/cluster.fixture.ts';
import { postgresVariables } from '../src/servers/kinds/postgresql/clients.ts';
import { encodeCommand } from '../src/servers/kinds/redis/proxy/resp-reader.ts';
import { openProxy } from '../src/servers/open-proxy.ts';
import { readComposeFile } from '../src/servers/runtime/compose/file.ts';
import { planCluster } from '../src/servers/runtime/compose/plan-cluster.ts';
import { composePath } from '../src/servers/runtime/package-root.ts';
import { startCluster } from '../src/servers/start-cluster.ts';

const ROOT = new URL('..', import.meta.url).pathname;
const CONTENDERS = ['c1', 'c2'];
const ROUNDS = 3;
/** In milliseconds. Without work, the loop measures nothing but round trips. */
const HOLDS = [10, 0];
const SAMPLES = 12;

const LOOP = `
import sys, time
from redis import Redis
host, port, seconds, hold = sys.argv[1], *map(int, sys.argv[2:])
redis, end, grants = Redis(host, port), time.time() + seconds, 0
while time.time() < end:
    with redis.lock("orders", timeout=5, sleep=0.001):
        time.sleep(hold / 1000)
    grants += 1
print(grants)
`;

const folder = mkdtempSync(join(tmpdir(), 'redlock-chaos-bench-'));
const megabytes = (bytes: number): string => `${Math.round(bytes / 2 ** 20)} MB`;

const SQL_LOOP = `
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';
const [take, release, host, port, seconds, hold] = process.argv.slice(1);
const db = new pg.Client({ host, port, user: 'postgres' });
await db.connect();
await db.query('select pg_advisory_xact_lock(0); create table if not exists leases (name text primary key, owner int, expires timestamptz)');
let grants = 0;
for (const end = Date.now() + 1000 * seconds; Date.now() < end; grants += 1) {
  while ((await db.query(take)).rowCount === 0) await sleep(1);
  if (hold > 0) await sleep(Number(hold));
  await db.query(release);
}
await db.end();
process.stdout.write(String(grants));
`;

const SQL_LOCKS = {
  'row of leases (orders) expires': [
    "insert into leases values ('orders', pg_backend_pid(), now() + '5 s') on conflict do nothing",
    "delete from leases where name = 'orders' and owner = pg_backend_pid()",
  ],
  'advisory lock 7': ['select where pg_try_advisory_lock(7)', 'select pg_advisory_unlock(7)'],
};

interface Loop {
  readonly on: TopologyKind;
  readonly key: string;
  readonly command: readonly [string, ...string[]];
  readonly env?: NodeJS.ProcessEnv;
}

/**
 * From source, the proxy runs in this thread, which has nothing else to do. Each measurement has
 * new servers, so none has an earlier proxy's trigger.
 */
const grantsPerSecond = async (
  { on, key, command: [program, ...words], env }: Loop,
  isProxied: boolean,
  seconds: number,
  hold: number,
): Promise<number> => {
  const plan = planCluster(readComposeFile(composePath()), {
    topologies: [on],
    apart: [],
    outages: false,
  });
  await using runtime = await openTestRuntime('local');
  await using cluster = await startCluster({ runtime, plan, signal: AbortSignal.timeout(60_000) });
  const options = {
    history: join(folder, 'history.jsonl'),
    origin: newOrigin(),
    contenders: CONTENDERS,
    keys: { exact: [key] },
  };
  await using proxy = isProxied
    ? await openProxy(cluster, plan, { ...options, onWrite: () => {}, onFailure: console.error })
    : undefined;
  const loops = CONTENDERS.map((name) => {
    const links = cluster.serversFor(name);
    const { host, port } = (proxy?.proxied(name, links) ?? links).nodes[0]?.address ?? {};
    return promisify(execFile)(program, [...words, ...[host, port, seconds, hold].map(String)], {
      cwd: ROOT,
      env: { ...process.env, ...env },
    });
  });
  return (await Promise.all(loops)).reduce((sum, { stdout }) => sum + Number(stdout), 0) / seconds;
};

const compareGrants = async (loop: Loop, seconds: number): Promise<void> => {
  for (const hold of HOLDS) {
    const bare: number[] = [];
    const proxied: number[] = [];
    for (let round = 0; round < ROUNDS; round += 1) {
      bare.push(await grantsPerSecond(loop, false, seconds, hold));
      proxied.push(await grantsPerSecond(loop, true, seconds, hold));
    }
    const ratio = (median(proxied) / median(bare)).toFixed(2);
    console.log(
      `${loop.key}, holds of ${hold} ms: ${median(proxied).toFixed(1)} grants a second with the proxy, ${median(bare).toFixed(1)} without (${ratio})`,
    );
  }
};

const grants = (seconds = 10): Promise<void> =>
  compareGrants(
    {
      on: 'single',
      key: 'orders',
      command: ['python3', '-c', LOOP],
      env: { PYTHONPATH: join(ownLocks(), 'python', 'lib') },
    },
    seconds,
  );

const postgresql = async (seconds = 10): Promise<void> => {
  for (const [key, statements] of Object.entries(SQL_LOCKS)) {
    await compareGrants(
      {
        on: 'postgresql-single',
        key,
        command: [process.execPath, '--input-type=module', '--eval', SQL_LOOP, ...statements],
      },
      seconds,
    );
  }
};

const SMALL_QUERIES = join(ROOT, 'bench/small-queries.mjs');

const sendDirectly = async (times: string): Promise<void> => {
  const plan = planCluster(readComposeFile(composePath()), {
    topologies: ['postgresql-single'],
    apart: [],
  });
  await using runtime = await openTestRuntime('local');
  await using cluster = await startCluster({ runtime, plan, signal: AbortSignal.timeout(60_000) });
  const { host = '', port } = cluster.addresses.get('postgres-1') ?? {};
  await promisify(execFile)(process.execPath, [SMALL_QUERIES, 'direct'], {
    env: { ...postgresVariables(host, String(port)), TIMES: times },
  });
};

const sendInTest = async (times: string): Promise<void> => {
  const command = [
    [join(ROOT, 'dist/bin/redlock-chaos.js'), 'test', '--races-only', '--infra', 'local'],
    ['--on', 'postgresql-single', '--request', 'POST /sales', '--env', `TIMES=${times}`],
    ['--setup', `node '${SMALL_QUERIES}' setup`, '--', 'node', SMALL_QUERIES, 'serve'],
  ];
  await promisify(execFile)(process.execPath, command.flat(), { cwd: folder });
};

const query = async (rounds = ROUNDS): Promise<void> => {
  const medianIn = (file: string): number =>
    Math.round(median(readFileSync(join(folder, file), 'utf8').trim().split('\n').map(Number)));
  for (let round = 0; round < rounds; round += 1) {
    await sendDirectly(join(folder, 'direct'));
    await sendInTest(join(folder, 'in-test'));
  }
  const direct = medianIn('direct');
  const inTest = medianIn('in-test');
  console.log(
    `a small query: ${inTest} µs in a test, ${direct} µs directly (${(inTest / direct).toFixed(1)} times)`,
  );
};

const LIST = 'local ids = {} for id = 1, ARGV[1] do ids[id] = tostring(id) end return ids';
const page = (number: number): Buffer =>
  encodeCommand(
    ...(number % 2 ? ['GET', `order:${number - 1}:page`] : ['SET', `order:${number}:page`, 'x']),
  );

const TRAFFIC: readonly (readonly [
  what: string,
  amount: number,
  requests: (amount: number) => Buffer[],
])[] = [
  [
    'MB in one value',
    10,
    (size) => [
      encodeCommand('SET', 'report', 'x'.repeat(size * 1e6)),
      encodeCommand('GET', 'report'),
    ],
  ],
  ['elements in one reply', 100_000, (size) => [encodeCommand('EVAL', LIST, '0', String(size))]],
  [
    'requests of a cache',
    40_000,
    (count) => Array.from({ length: count }, (_, number) => page(number)),
  ],
];

const growth = async (factor = 5): Promise<void> => {
  const plan = planCluster(readComposeFile(composePath()), {
    topologies: ['single'],
    apart: [],
    outages: false,
  });
  await using runtime = await openTestRuntime('local');
  await using cluster = await startCluster({ runtime, plan, signal: AbortSignal.timeout(60_000) });
  const history = join(folder, 'history.jsonl');
  const keys = { exact: [], patterns: ['order:*'], acquires: ['SET NX'] };
  let onWrite = (): void => {};
  const options = {
    history,
    keys,
    origin: newOrigin(),
    contenders: CONTENDERS,
    onWrite: () => onWrite(),
    onFailure: console.error,
  };
  await using proxy = await openProxy(cluster, plan, options);
  const { host = '', port = 0 } =
    proxy.proxied('c1', cluster.serversFor('c1')).nodes[0]?.address ?? {};
  let locks = 0;
  /**
   * In milliseconds. A lock follows the traffic, and its change shows that the watch has read
   * everything.
   */
  const cpuFor = async (requests: readonly Buffer[]): Promise<number> => {
    const key = `order:${++locks}`;
    const bytes = Buffer.concat([
      ...requests,
      encodeCommand('SET', key, 'c1', 'NX'),
      encodeCommand('QUIT'),
    ]);
    const socket = connect(port, host).resume();
    const before = process.cpuUsage();
    const isWatched = new Promise<void>((resolve) => {
      onWrite = () => void (readFileSync(history, 'utf8').includes(`"key":"${key}"`) && resolve());
    });
    socket.write(bytes);
    await Promise.all([once(socket, 'close'), isWatched]);
    const { user, system } = process.cpuUsage(before);
    return Math.round((user + system) / 1_000);
  };
  for (const [what, amount, requests] of TRAFFIC) {
    await cpuFor(requests(amount)); // warms the code up
    const small = await cpuFor(requests(amount));
    const large = await cpuFor(requests(factor * amount));
    console.log(
      `${factor * amount} ${what}: ${large} ms, ${(large / small).toFixed(1)} times the time for ${amount}`,
    );
  }
  console.log(`history: ${Math.round(statSync(history).size / 1_024)} KB`);
};

const memory = async (seconds = 3_600): Promise<void> => {
  const scenario = `name: busy
sentence: A busy lock without faults.
story: Four contenders take turns.
locks: [single]
stories:
  single:
    workload: { contenders: 4, ttl: 5000, hold: [1, 1], think: [0, 0], retry: [1, 1] }
    steps: []
    recovery: { grants: 100000000, within: ${seconds * 1_000} }
    coverage: { faultsMeetLiveLock: false }
    expect: { kind: violations, required: [], allowed: [] }
`;
  writeFileSync(join(folder, 'busy.yaml'), scenario);
  const command = [
    join(ROOT, 'dist/bin/redlock-chaos.js'),
    'run',
    './busy.yaml',
    '--lock',
    'single',
    '--infra',
    'local',
    '--retries',
    '0',
  ];
  const run = spawn(process.execPath, command, {
    cwd: folder,
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  const sample = (): void => {
    const resident = 1_024 * Number(execFileSync('ps', ['-o', 'rss=', '-p', String(run.pid)]));
    const history = readdirSync(folder, { recursive: true, encoding: 'utf8' }).find((file) =>
      file.endsWith('history.jsonl'),
    );
    console.log(
      `memory ${megabytes(resident)}, history ${megabytes(history ? statSync(join(folder, history)).size : 0)}`,
    );
  };
  const timer = setInterval(sample, (seconds * 1_000) / SAMPLES);
  await once(run, 'exit').finally(() => clearInterval(timer));
};

const [name = '', amount] = process.argv.slice(2);
const measure = new Map(Object.entries({ grants, postgresql, query, memory, growth })).get(name);
try {
  if (measure) await measure(amount === undefined ? undefined : Number(amount));
  else console.error('usage: node bench/proxy.ts grants|postgresql|query|memory|growth [amount]');
} finally {
  rmSync(folder, { recursive: true, force: true });
}
