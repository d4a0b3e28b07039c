import { existsSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { configurationFor } from '../../../configuration/choose-subject.ts';
import { useWorkingFolder } from '../../../working-folder.fixture.ts';
import { checkedInit } from '../../checked-init.fixture.ts';
import { type Files, packageJson, writeProject } from '../../folder.fixture.ts';

useWorkingFolder();

const initIn = (files: Files, lockFunction?: string) => {
  writeProject(files);
  const text = checkedInit(lockFunction);
  const { flags, command } = configurationFor({ flags: {}, command: [] }, []);
  const program = readFileSync(
    command.findLast((word) => word.includes('lock-test')) ?? '',
    'utf8',
  );
  return { text, program, ...flags, command: command.join(' ') };
};

const NODE = { 'package.json': packageJson({}, 'redlock', 'ioredis') };
const REDLOCK = "import Redlock from 'redlock';\n";
const PYTHON = { 'requirements.txt': 'redis' };
const SET = "redis.set(key, token, 'PX', 5000, 'NX')";

const inNode = (code: string): Files => ({ ...NODE, 'src/lock.ts': `${REDLOCK}${code}` });
const inPython = (code: string): Files => ({ ...PYTHON, 'shop/locks.py': code });

it.each<[string, Files, string[]]>([
  [
    'a function with a callback',
    inNode(
      'export async function withLock<T>(name: string, work: (a: A<B, C>, b) => Promise<T>, ttl = 5): Promise<T> {}',
    ),
    ['import { withLock } from "../src/lock.ts"', 'withLock(KEY, work))'],
  ],
  [
    'an arrow function that needs a list and a lease',
    inNode(
      'export const runExclusive = async <T,>(\n  keys: string[], // sorted\n  ttlMs: number,\n  retries = 3,\n  fn: () => T,\n) => {}',
    ),
    ['runExclusive([KEY], LEASE, undefined, work)', '{ KEY, LEASE, serve, work }'],
  ],
  [
    'overloads whose options have a callback of their own',
    inNode(
      'export function withLock(fn: () => T): T\nexport function withLock(lock: { onError: () => void }, fn: () => T) {}',
    ),
    ['const my_lock = FILL_IN', 'withLock(my_lock, work)'],
  ],
  [
    'a default export',
    inNode('export default function withLock(key, fn) {}'),
    ['import withLock from'],
  ],
  [
    'a pair in CommonJS, without a library',
    {
      'package.json': packageJson({}, 'ioredis'),
      'lock.js': `async function acquireLock(key, ttlSeconds) {\n  return ${SET};\n}\nasync function releaseLock(key, token) {}\nmodule.exports = { acquireLock, releaseLock };`,
    },
    ['acquireLock(KEY, Math.ceil(LEASE / 1000))', 'if (!lock) return', 'releaseLock(KEY, lock)'],
  ],
  [
    'the function that is built on a pair',
    inNode(
      'export function acquireLock(key) {}\nexport function releaseLock(lock) {}\nexport function withLock(key, fn) {}',
    ),
    ['import { withLock }'],
  ],
  [
    'a context manager',
    inPython(
      '@contextmanager\ndef task_lock(\n    timeout=30,\n    *,\n    name: str,\n):\n    yield redis.set(name, 1, nx=True)',
    ),
    ['from shop.locks import task_lock', 'with task_lock(name=KEY) as lock:', 'if lock:'],
  ],
  [
    'an asynchronous class',
    inPython(
      'class RedisLock:\n    def __init__(self, key: str, ttl_ms: int):\n        pass\n    async def __aenter__(self):\n        await r.set(nx=True)',
    ),
    ['async with RedisLock(KEY, round(LEASE * 1000))', 'await work_async()', 'asyncio.run('],
  ],
  [
    "a function that returns redis-py's lock, in Django and below src",
    {
      ...PYTHON,
      'manage.py': 'os.environ.setdefault("DJANGO_SETTINGS_MODULE", "shop.settings")',
      'src/shop/locks.py': 'def order_lock(order_id):\n    return redis.lock(order_id, timeout=9)',
    },
    ['"../src"', 'django.setup()', 'from shop.locks import', 'with order_lock(KEY)'],
  ],
])('calls %s', (_, files, parts) => {
  const { program, text } = initIn(files);
  for (const part of parts) expect(program).toContain(part);
  expect(text).toContain('runs your own code');
});

const pairInNode = (parameters: string, result: string, release = 'key, token'): Files =>
  inNode(
    `export async function acquireLock(${parameters}) {\n  return ${result};\n}\nexport async function releaseLock(${release}) {}`,
  );
const managerWith = (...yields: string[]): Files =>
  inPython(
    `@contextmanager\ndef task_lock(name):\n    r.set(name, 1, nx=True)\n${yields.map((one) => `    ${one}\n`).join('')}`,
  );

it.each<[string, Files, string[]]>([
  [
    'an object with a flag',
    pairInNode('key', "{ acquired: (await redis.set(key, token)) === 'OK', token }"),
    ['const acquiredOf = FILL_IN;', 'if (!acquiredOf(lock))', 'releaseLock(KEY, tokenOf(lock))'],
  ],
  [
    'an object or null',
    pairInNode('key', `(await ${SET}) ? { token } : null`),
    ['if (!lock)', 'const tokenOf = FILL_IN;'],
  ],
  [
    'an object that the release takes whole',
    pairInNode('key', 'isMine ? { key, token } : null', 'lock'),
    ['if (!lock)', 'releaseLock(lock)'],
  ],
  [
    'a flag, beside a token of the caller',
    pairInNode('key, token', "(await redis.set(key, token, { NX: true })) === 'OK'"),
    ['if (!lock)', 'releaseLock(KEY, token)'],
  ],
  [
    'a tuple',
    inPython(
      'def acquire_lock(name):\n    ok = r.set(name, token, nx=True)\n    return bool(ok), token\n\ndef release_lock(name, token):\n    pass',
    ),
    ['acquired_of = FILL_IN', 'if not acquired_of(lock):', 'release_lock(KEY, token_of(lock))'],
  ],
  ['a token or None', managerWith('yield None', 'yield token'), ['if lock:']],
  ['nothing or False', managerWith('yield False', 'yield'), ['if lock is not False:']],
  ['only None', managerWith('yield None'), ['if lock is not False:']],
])('does not misread a result that is %s', (_, files, parts) => {
  const { program } = initIn(files);
  for (const part of parts) expect(program).toContain(part);
});

it('leaves an argument to the user, rather than guess its unit', () => {
  const { program, text } = initIn(inNode('export function withLock(key, ttl, fn) {}'));
  expect(program.split('\n')[4]).toBe('const ttl = FILL_IN;');
  expect(text).toContain('Replace FILL_IN in line 5 of lock-test/own-lock.mjs');
});

it('tests the library if several functions fit, and says how to choose', () => {
  const { command, text } = initIn(
    inNode('export function withLock(key, fn) {}\nexport function tryWithLock(key, fn) {}'),
  );
  expect(command).toBe('node lock-test/redlock.mjs');
  expect(text).toContain('runs none of your own code');
  expect(text).toContain('--function src/lock.ts:withLock or --function src/lock.ts:tryWithLock');
});

const SERVICE = `export class Locks {
  constructor(@Inject(REDIS) private readonly redis: Redis) {}
  async take(key: string): Promise<Lock> {
    if (key) {
      return this.redlock.acquire([key], 5000);
    }
  }
  async free(lock: Lock) {}
  static run(key: string, fn: () => void) {}
}`;

it.each([
  ['Locks.take,free', 'const redis = FILL_IN;\nconst locks = new Locks(redis);'],
  ['Locks.take,Locks.free', 'await locks.free(lock)'],
  ['Locks.run', 'Locks.run(KEY, work)'],
  ['shared.take,free', 'import { shared } from'],
])('calls the method %s', (name, part) => {
  expect(initIn(inNode(SERVICE), `./src/lock.ts:${name}`).program).toContain(part);
});

it.each([
  ['withLock', 'not a file with a name'],
  ['src/other.ts:withLock', 'the project has no src/other.ts'],
  ['package.json:withLock', 'only in TypeScript, JavaScript and Python'],
  ['src/lock.ts:take', 'src/lock.ts declares no function take'],
  ['src/lock.ts:Locks.take', 'take takes no callback'],
])('refuses --function %s, and writes nothing', (name, message) => {
  expect(() => initIn(inNode(SERVICE), name)).toThrow(message);
  expect(existsSync('lock-test')).toBe(false);
});

const WITH_LOCK = `export function withLock(key, fn) { ${SET} }`;
const FIVE = [1, 2, 3, 4, 5].map((number) => `redis://{redis-${number}}`).join();

it.each<[string, Files, object]>([
  [
    'five nodes',
    inNode(`const urls = (process.env.LOCK_NODES ?? 'redis://localhost:7001');\n${WITH_LOCK}`),
    { on: 'independent', env: { LOCK_NODES: FIVE } },
  ],
  [
    'the one Redis that its Redlock gets',
    inNode(`new Redlock([new Redis(process.env.LOCKS ?? 'redis://a')]);\n${WITH_LOCK}`),
    { on: 'managed', env: { LOCKS: 'redis://{server}' } },
  ],
  [
    'Sentinel',
    {
      'lock.ts': `const sentinels = process.env.SENTINEL_HOSTS ?? 'a:26379';\nnew Redis({ sentinels, name: process.env.SENTINEL_MASTER });\n${WITH_LOCK}`,
    },
    { on: 'sentinel', env: { SENTINEL_HOSTS: expect.stringContaining('{sentinel-1},') } },
  ],
  [
    'a plain Redis, although it also supports Sentinel',
    {
      'lock.ts': `new Redis(s ? { sentinels: s } : process.env.REDIS_URL ?? 'redis://a');\n${WITH_LOCK}`,
    },
    { on: 'managed' },
  ],
  [
    'a cluster',
    {
      'redis.ts': "new Redis.Cluster(parse(process.env.REDIS_CLUSTER_NODES ?? 'a:7000'))",
      'lock.ts': WITH_LOCK,
    },
    { on: 'cluster', env: { REDIS_CLUSTER_NODES: '{server}' } },
  ],
  [
    'PostgreSQL',
    { 'lock.ts': "export function withLock(key, fn) { query('select pg_advisory_lock(1)') }" },
    { on: 'postgresql' },
  ],
])('starts %s', (_, files, flags) => {
  expect(initIn(files)).toMatchObject(flags);
});

it('compiles TypeScript that is not written for Node.js alone', () => {
  const { command, text } = initIn({ ...inNode(WITH_LOCK), 'tsconfig.json': '{}' });
  expect(command).toBe('node --import tsx lock-test/own-lock.mjs');
  expect(text).toContain('npm install -D tsx');
});

it("starts tsx in the folder of the function's package", () => {
  const files = Object.entries({ ...inNode(WITH_LOCK), 'tsconfig.json': '{}' });
  writeProject(Object.fromEntries(files.map(([path, text]) => [`worker/${path}`, text])));
  checkedInit();
  expect(configurationFor({ flags: {}, command: [] }, []).command.at(-1)).toBe(
    'cd worker && exec node --import tsx lock-test/own-lock.mjs',
  );
});

it('reads the values of a lock test as it reads those of a service', () => {
  const text = 'lock-test:\n  command: ./lock\n  env: { HOST: "{host}" }\n';
  writeProject({ 'redlock-chaos.yaml': text });
  expect(configurationFor({ flags: {}, command: [] }, []).flags.env).toEqual({ HOST: '{host}' });
});

it('marks the call to replace in Go', () => {
  writeProject({ 'go.mod': 'module a\n\nrequire github.com/go-redsync/redsync/v4 v4.8.1\n' });
  const [, line] = /call it in line (\d+)/.exec(checkedInit()) ?? [];
  expect(readFileSync('lock-test/redsync.go', 'utf8').split('\n')[Number(line) - 1]).toContain(
    'serve(',
  );
});
