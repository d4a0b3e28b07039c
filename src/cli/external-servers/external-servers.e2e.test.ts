/**
 * Runs on servers that the user already has: what was there stays as it was, nothing of ours is
 * left, and no password gets out.
 */
// @module-tag nightly
// @sample local mode > a server that holds other data keeps it
// @sample TLS passes the proxy
// @sample where there is nobody to ask
import { execFileSync, spawn } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import type { RunResult } from '../../model/verdict.ts';
import { MODES } from '../../servers/cluster.fixture.ts';
import { SECRET, UserRedis } from '../../servers/kinds/redis/external/user-redis.fixture.ts';
import { BIN, type Finished, leftBehind, RunningCommand } from '../command.fixture.ts';
import { expectRuns } from '../expect-run.fixture.ts';

const ON_OURS = ['--infra', 'external', '--json'];

/** Docker is taken where there are no programs for processes. */
const ENVIRONMENT = {
  local: {},
  docker: { PATH: '/nowhere', XDG_CACHE_HOME: '/nowhere' },
} as const;

const runsOf = ({ stdout }: Finished): RunResult[] =>
  (JSON.parse(stdout) as { runs: RunResult[] }).runs;

/** All that a command wrote, to its streams and into its run folders. */
const everythingOf = ({ folder }: RunningCommand, { stdout, stderr }: Finished): string => {
  const files = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) =>
    entry.isFile(),
  );
  return [
    stdout,
    stderr,
    ...files.map(({ parentPath, name }) => readFileSync(join(parentPath, name), 'utf8')),
  ].join('\n');
};

/** A user's module, with its own client. */
const LOCK = {
  'lock.mjs': `
  import ioredis from '${pathToFileURL(createRequire(import.meta.url).resolve('ioredis'))}';
  const FREE = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end";
  export default ({ url, ttl, contender }) => {
    const redis = new ioredis.Redis(url);
    let turn = 0;
    return {
      acquire: async (key) => (await redis.set(key, contender + ++turn, 'PX', ttl, 'NX')) && { key, value: contender + turn },
      release: ({ key, value }) => redis.eval(FREE, 1, key, value),
      close: () => redis.disconnect(),
    };
  };`,
};

let own: UserRedis;
let before: Awaited<ReturnType<UserRedis['content']>>;
beforeAll(async () => {
  own = await UserRedis.start();
  // The very key that the lock would have on a server of ours.
  await own.redis.mset(
    'lock:orders',
    'somebody',
    'lock:orders:fence',
    '7',
    'redlock-chaos-notes',
    'mine',
  );
  before = await own.content();
});
afterAll(() => own[Symbol.asyncDispose]());
afterEach(async () => {
  expect(await own.content()).toEqual(before);
  expect(await leftBehind()).toEqual([]);
});

describe.each(MODES)('beside them, ours in %s mode', (mode) => {
  it('a server that holds other data keeps it, and nothing else', async () => {
    const words = [
      'run',
      '-s',
      'latency,pause-holder,fenced-holder',
      '-l',
      'single-fenced',
      ...ON_OURS,
      '--yes',
      '--own-redis',
      own.address,
    ];
    using command = new RunningCommand(words, ENVIRONMENT[mode]);
    const finished = await command.finished;
    expectRuns(runsOf(finished), [
      {
        scenario: 'latency',
        topology: 'single',
        infra: 'external',
        verdict: 'holds',
        asExpected: true,
        doubts: [],
      },
      { scenario: 'pause-holder', verdict: 'violated', asExpected: true, doubts: [] },
      { scenario: 'fenced-holder', verdict: 'violated', asExpected: true, doubts: [] },
    ]);
    expect(finished.code).toBe(0);
    const images = runsOf(finished).map((run) => Object.keys(run.images).length > 0);
    expect(images).toEqual(Array(3).fill(mode === 'docker'));
    const everything = everythingOf(command, finished);
    expect(everything).toMatch(/"keys":\["redlock-chaos-[0-9a-f]{6}:lock:orders"\]/);
    expect(everything).not.toContain(SECRET);
  });

  it("so does one for somebody's own lock, which knows no password", async () => {
    const words = [
      'run',
      '-s',
      'baseline,pause-holder',
      ...ON_OURS,
      '--yes',
      '--own-redis',
      own.address,
      '--lock',
      './lock.mjs',
    ];
    using command = new RunningCommand(words, ENVIRONMENT[mode], LOCK);
    const finished = await command.finished;
    expectRuns(runsOf(finished), [
      { scenario: 'baseline', topology: 'single', infra: 'external', verdict: 'holds', doubts: [] },
      { scenario: 'pause-holder', verdict: 'violated', asExpected: false, doubts: [] },
    ]);
    const everything = everythingOf(command, finished);
    expect(everything).toMatch(/"keys":\["redlock-chaos-[0-9a-f]{6}:orders"\]/);
    expect(everything).not.toContain(SECRET);
  });
});

it("somebody's own lock that has other keys too, or takes everybody's scripts away, gets nowhere near them", async () => {
  const connectionCount = async (): Promise<string> =>
    /total_connections_received:\d+/.exec(await own.redis.info('stats'))?.[0] ?? '';
  const connections = await connectionCount();
  const strays =
    "[['get', 'other'], ['script', 'flush']].map((words) => redis.call(...words).catch(() => {}))";
  const files = {
    'lock.mjs': LOCK['lock.mjs'].replace(
      "'NX')) &&",
      `'NX')) && (await Promise.all(${strays})) &&`,
    ),
  };
  using command = new RunningCommand(
    [
      'run',
      '-s',
      'baseline',
      ...ON_OURS,
      '--yes',
      '--own-redis',
      own.address,
      '--lock',
      './lock.mjs',
    ],
    {},
    files,
  );
  expect(await command.finished).toMatchObject({
    code: 64,
    stderr: expect.stringMatching(
      /lock\.mjs uses the command SCRIPT\|FLUSH and the key other, but on your own servers/,
    ),
  });
  expect(await connectionCount()).toBe(connections);
});

it('Redlock on three, and the same again, which wants the addresses again', async () => {
  await using second = await UserRedis.start();
  await using third = await UserRedis.start();
  const REDLOCK_CHAOS_NODES = [own, second, third].map(({ address }) => address).join();
  using command = new RunningCommand(['run', '-s', 'crash-while-acquiring', ...ON_OURS, '--yes'], {
    REDLOCK_CHAOS_NODES,
  });
  const finished = await command.finished;
  expectRuns(runsOf(finished), [
    { lock: 'redlock', topology: 'independent', verdict: 'holds', asExpected: true, doubts: [] },
  ]);
  expect(JSON.parse(finished.stdout)).toMatchObject({
    skipped: [
      { lock: 'single', reason: 'lock "single" needs one Redis, and --own-redis names 3 servers' },
    ],
  });
  const replay = ['run', '--replay', command.runs[0] ?? '', '--json', '--yes'];
  using without = new RunningCommand(replay);
  expect(await without.finished).toMatchObject({
    code: 64,
    stderr: expect.stringMatching(/no server is named.*--own-redis/),
  });
  using again = new RunningCommand(replay, { REDLOCK_CHAOS_NODES });
  expectRuns(runsOf(await again.finished), [
    { infra: 'external', seed: runsOf(finished)[0]?.seed, verdict: 'holds' },
  ]);
  for (const server of [second, third]) expect(await server.content()).toEqual([]);
});

it('a user with the rights that the docs name may do all that faults of links need', async () => {
  const docs = readFileSync(
    new URL('../../../docs/guides/your-own-servers.md', import.meta.url),
    'utf8',
  );
  const [, rights = ''] = /^ACL SETUSER chaos on >password (.+)$/m.exec(docs) ?? [];
  await own.redis.call('ACL', 'SETUSER', 'chaos', 'on', `>${SECRET}`, ...rights.split(' '));
  const faults = [
    { kind: 'latency', nodes: 'all', latency: 20 },
    { kind: 'bandwidth', nodes: 'all', rate: 20 },
    { kind: 'slow-close', nodes: 'all', delay: 100 },
    { kind: 'reset', nodes: 'all' },
    { kind: 'cut', nodes: 'all', direction: 'downstream' },
    { kind: 'refuse', nodes: 'all' },
    { kind: 'hold-replies', nodes: 'all', from: 'c1' },
    { kind: 'isolate', nodes: 'redis-1' },
  ];
  const story = {
    workload: { contenders: 2, ttl: 1_000, hold: [5, 10], think: [5, 10], retry: [5, 10] },
    steps: faults.flatMap((inject) => [
      { name: inject.kind, when: { on: 'previous' }, inject },
      { name: `${inject.kind}-healed`, when: { on: 'previous' }, heal: [inject.kind] },
    ]),
    recovery: { grants: 3, within: 10_000 },
    coverage: { faultsMeetLiveLock: false },
    expect: { kind: 'violations', required: [], allowed: [], why: 'links only' },
  };
  const scenario = {
    name: 'links',
    sentence: '',
    story: '',
    locks: ['single-fenced', 'single-setnx-pexpire'],
    stories: { single: story },
  };
  const address = own.address.replace('redis://:', 'redis://chaos:');
  const words = ['run', '-s', 'links.yaml', ...ON_OURS, '--yes', '--own-redis', address];
  using command = new RunningCommand(words, {}, { 'links.yaml': JSON.stringify(scenario) });
  const finished = await command.finished;
  expect(runsOf(finished).map(({ doubts }) => doubts)).toEqual([[], []]);
  expect(await own.redis.call('ACL', 'LOG')).toEqual([]);
});

it('TLS passes the proxy, and certificates are checked by name', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  const cert = join(folder, 'cert.pem');
  const key = join(folder, 'key.pem');
  const name = ['-subj', '/CN=localhost', '-addext', 'subjectAltName=DNS:localhost'];
  execFileSync(
    'openssl',
    [
      'req',
      '-x509',
      '-newkey',
      'rsa:2048',
      '-nodes',
      '-days',
      '2',
      ...name,
      '-keyout',
      key,
      '-out',
      cert,
    ],
    {
      stdio: 'ignore',
    },
  );
  await using server = await UserRedis.start(['--tls-auth-clients', 'no'], { cert, key });
  const words = [
    'run',
    '-s',
    'latency',
    '-l',
    'single',
    ...ON_OURS,
    '--own-redis',
    server.address.replace('redis:', 'rediss:'),
  ];
  using stranger = new RunningCommand(words);
  expect(await stranger.finished).toMatchObject({
    code: 4,
    stderr: expect.stringMatching(/self-signed certificate.*NODE_EXTRA_CA_CERTS/),
  });
  using command = new RunningCommand(words, { NODE_EXTRA_CA_CERTS: cert });
  expectRuns(runsOf(await command.finished), [{ verdict: 'holds', doubts: [] }]);
  const ownLock = [
    'run',
    '-s',
    'baseline',
    ...ON_OURS,
    '--own-redis',
    server.address.replace('redis:', 'rediss:'),
    '--lock',
    './lock.mjs',
  ];
  using run = new RunningCommand(ownLock, { NODE_EXTRA_CA_CERTS: cert }, LOCK);
  expectRuns(runsOf(await run.finished), [{ verdict: 'holds', doubts: [] }]);
  expect(await server.content()).toEqual([]);
  rmSync(folder, { recursive: true });
});

it('Ctrl-C in the middle of it takes the keys away, and no process shows the password meanwhile', async () => {
  using command = new RunningCommand([
    'run',
    '-s',
    'pause-holder',
    '-l',
    'single',
    '--ttl',
    '10000',
    '--infra',
    'external',
    '--yes',
    '--own-redis',
    own.address,
  ]);
  await command.says('(step go)');
  expect(await own.redis.keys('redlock-chaos-*:lock:orders')).toHaveLength(1);
  const commands = execFileSync('ps', ['-axwwo', 'pid=,args=']).toString().split('\n');
  expect(commands.some((line) => line.includes('contender/main'))).toBe(true);
  expect(
    commands.filter((line) => line.includes(SECRET) && !line.includes('redis-server')),
  ).toEqual([]);
  command.child.kill('SIGINT');
  expect((await command.finished).code).toBe(130);
});

describe('without being asked to, writes nothing to a server that holds other data', () => {
  const words = (): string[] => [
    'run',
    '-s',
    'baseline',
    '-l',
    'single',
    '--infra',
    'external',
    '--own-redis',
    own.address,
  ];
  const written = async (): Promise<string[]> =>
    (await own.commands()).filter(
      (name) => !['auth', 'config|resetstat', 'get', 'info', 'keys', 'ping'].includes(name),
    );

  it('where there is nobody to ask', async () => {
    await own.redis.config('RESETSTAT');
    using command = new RunningCommand(words());
    const { code, stderr } = await command.finished;
    expect(stderr).toMatch(/there is other data on localhost:\d+ \(3 keys\)\. .*add --yes/);
    expect(code).toBe(64);
    expect(() => command.runs).toThrow();
    expect(await written()).toEqual([]);
  });

  it.each([
    ['n\n', 64, /nothing was run/],
    ['\u0004', 64, /nothing was run/],
    ['\u0003', 130, /interrupted by SIGINT/],
    ['y\n', 0, /as expected of a lock on one Redis/],
  ])('at a terminal, where the answer is %j', async (answer, code, says) => {
    await own.redis.config('RESETSTAT');
    const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
    const line = [process.execPath, BIN, ...words()].join(' ');
    const terminal = spawn('script', ['-qec', line, '/dev/null'], {
      cwd: folder,
      stdio: ['pipe', 'pipe', 'inherit'],
    });
    let text = '';
    terminal.stdout.on('data', (chunk) => {
      const hasQuestion = text.includes('Go on?');
      text += String(chunk);
      if (!hasQuestion && text.includes('Go on?')) terminal.stdin.write(answer);
    });
    const ended = await new Promise((resolve) => terminal.once('close', resolve));
    rmSync(folder, { recursive: true });
    expect(text).toMatch(says);
    expect(ended).toBe(code);
    expect((await written()).length > 0).toBe(code === 0);
  });
});
