import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { starterFile } from '../../../servers/runtime/package-root.ts';
import { configurationFor } from '../../configuration/choose-subject.ts';
import type { Configuration } from '../../configuration/read-configuration.ts';
import { useWorkingFolder } from '../../working-folder.fixture.ts';
import { checkedInit } from '../checked-init.fixture.ts';
import { type Files, packageJson, writeProject } from '../folder.fixture.ts';
import { LIBRARIES, programOf } from './libraries.ts';
import { TOOLCHAINS } from './toolchains.ts';

useWorkingFolder();

const chosen = (flags: Configuration['flags'] = {}, command: string[] = []) =>
  configurationFor({ flags, command }, []);

const initIn = (files: Files) => {
  writeProject(files);
  const text = checkedInit();
  const { flags, command } = chosen();
  return { text, ...flags, command: command.join(' ') };
};

const read = (path: string): string => readFileSync(path, 'utf8');
const node = (dependencies: object): string => JSON.stringify({ dependencies });
const goMod = (...lines: string[]): string =>
  `module shop\n\nrequire (\n\t${lines.join('\n\t')}\n)\n`;
const pom = (...names: string[]): string =>
  names.map((name) => `<artifactId>${name}</artifactId>`).join('\n');

const REDSYNC = 'github.com/go-redsync/redsync/v4 v4.8.1';
const PYTHON = { 'requirements.txt': 'redis==5.0.1' };

it('ships every file that the table names', () => {
  const files = LIBRARIES.flatMap((library) =>
    [undefined, ...(library.variants ?? [])]
      .flatMap((variant) => programOf(library, variant).files)
      .map((file) => starterFile(`libraries/${TOOLCHAINS[library.language].folder}`, file)),
  );
  expect(files.filter((file) => !existsSync(file))).toEqual([]);
});

it.each<[string, Files, string, string]>([
  [
    'redlock 5',
    { 'package.json': node({ redlock: '^5.0.0-beta.2', ioredis: '5' }) },
    'node lock-test/redlock.mjs',
    'independent',
  ],
  [
    'the installed redlock, whatever the range allows',
    {
      'package.json': node({ redlock: '*', ioredis: '5' }),
      'node_modules/redlock/package.json': '{"version": "4.2.0"}',
    },
    'node lock-test/redlock-4.mjs',
    'independent',
  ],
  [
    'redlock with using(), in a workspace',
    {
      'package.json': '{}',
      'packages/jobs/package.json': node({ redlock: '5.0.0-beta.2' }),
      'packages/jobs/src/pay.ts': 'await redlock.using(keys, 5000, pay)',
    },
    'node packages/jobs/lock-test/redlock.mjs using',
    'independent',
  ],
  [
    'a Mutex of redis-semaphore',
    { 'package.json': packageJson({}, 'redis-semaphore') },
    'node lock-test/redis-semaphore.mjs',
    'managed',
  ],
  [
    'a RedlockMutex of redis-semaphore',
    { 'package.json': packageJson({}, 'redis-semaphore'), 'a.ts': 'new RedlockMutex(clients)' },
    'node lock-test/redis-semaphore.mjs',
    'independent',
  ],
  [
    'redis-py in a virtual environment',
    { ...PYTHON, '.venv/bin/python': '', 'shop/pay.py': 'with client.lock("a", timeout=5):' },
    '.venv/bin/python lock-test/redis_py_worker.py',
    'managed',
  ],
  [
    'redis-py beside a list that is extended',
    { ...PYTHON, 'a.py': 'get_redis().lock(name)\nblock.extend(rows)' },
    'python3 lock-test/redis_py_worker.py',
    'managed',
  ],
  [
    'redis-py for asyncio, under Sentinel',
    { ...PYTHON, 'a.py': 'redis = sentinel.master_for("a")\nasync with redis.lock(name):' },
    'python3 lock-test/redis_py_asyncio_worker.py',
    'sentinel',
  ],
  [
    "Poetry's environment in a subfolder",
    { 'jobs/pyproject.toml': 'kazoo = "2"', 'jobs/poetry.lock': '', 'jobs/a.py': 'zk.Lock("/a")' },
    'sh -c cd jobs && exec poetry run python lock-test/kazoo_worker.py',
    'zookeeper',
  ],
  [
    'redsync that is extended',
    { 'go.mod': goMod(REDSYNC), 'pay.go': 'ok, err := mutex.Extend()' },
    'lock-test/target/redsync renewing',
    'independent',
  ],
  [
    "Redisson's starter",
    { 'pom.xml': pom('redisson-spring-boot-starter') },
    'java @lock-test/target/args RedissonWorker',
    'managed',
  ],
  [
    'Redisson from a version catalogue of Gradle',
    {
      'build.gradle.kts': 'implementation(libs.locks)',
      'api/src/main/kotlin/com/example/Pay.kt': 'import org.redisson.api.RLock',
    },
    'java @api/lock-test/target/args RedissonWorker',
    'managed',
  ],
])('writes the test of %s', (_, files, command, on) => {
  expect(initIn(files)).toMatchObject({ command, on });
});

it.each<[string, Files]>([
  ['redis-py as a cache', { ...PYTHON, 'a.py': 'redis.get("a")\n# redis.lock("a")\nx.lock()' }],
  ['the lock of a file beside redis-py', { ...PYTHON, 'a.py': 'portalocker.lock(file)' }],
  ['a method of the project', { ...PYTHON, 'a.py': 'redis.set(a)\nself.lock(a, timeout=5)' }],
  ['a lock in a test', { ...PYTHON, 'tests/a.py': 'redis.lock("a")' }],
  ['a lock in an example', { 'examples/a/package.json': packageJson({}, 'redlock') }],
  ['kazoo with a lock of threading', { 'requirements.txt': 'kazoo', 'a.py': 'threading.Lock()' }],
  ['an indirect redsync', { 'go.mod': goMod(`${REDSYNC} // indirect`) }],
  ['client-go without an election', { 'go.mod': goMod('k8s.io/client-go v0.31.0') }],
])('sees no lock in %s', (_, files) => {
  writeProject(files);
  expect(checkedInit()).not.toContain('lock library');
  expect(read('redlock-chaos.yaml')).not.toContain('lock-test');
});

it.each<[string, Files, string, string]>([
  [
    'node-redis',
    { 'package.json': node({ redlock: '^4.2.0', redis: '^4.6.0' }) },
    'node-redis-clients.mjs',
    'legacyMode: true',
  ],
  [
    'the fork of redlock',
    { 'package.json': packageJson({}, '@sesamecare-oss/redlock') },
    'redlock.mjs',
    "import { Redlock } from '@sesamecare-oss/redlock'",
  ],
  [
    'go-redis 8',
    { 'go.mod': goMod(REDSYNC, 'github.com/go-redis/redis/v8 v8.11.5') },
    'pool-go-redis.go',
    'goredis/v8"\n\tclient "github.com/go-redis/redis/v8"',
  ],
  [
    'Spring Boot 3',
    {
      'pom.xml': `${pom('spring-boot-starter-parent')}<version>3.3.5</version>${pom('spring-integration-jdbc')}`,
      'src/main/java/A.java': 'new JdbcLockRegistry(repository)',
    },
    'SpringJdbcWorker.java',
    'setTimeToLive',
  ],
])('adapts the program to %s', (_, files, file, text) => {
  initIn(files);
  expect(read(`lock-test/${file}`)).toContain(text);
});

it('builds a module of Maven together with its siblings', () => {
  const { build } = initIn({
    'pom.xml': `<module>apps/pay</module>${pom('redisson')}`,
    mvnw: '',
    'apps/pay/pom.xml': pom('redisson'),
  });
  expect(build).toContain('cd apps/pay && ../../mvnw -q -f ../.. -pl apps/pay -am compile ');
});

it('names a client that is missing, and a library that it leaves out', () => {
  const { text } = initIn({ 'package.json': packageJson({}, 'redlock', 'advisory-lock') });
  expect(text).toContain('connects through ioredis');
  expect(text).toContain('Install your dependencies');
  expect(text).toContain('Also found advisory-lock');
});

it('leaves a folder of the same name alone', () => {
  const { command } = initIn({ 'package.json': packageJson({}, 'redlock'), 'lock-test/a': '' });
  expect(command).toBe('node lock-test-2/redlock.mjs');
  expect(readdirSync('lock-test')).toEqual(['a']);
});

const SERVICE = {
  'package.json': packageJson({ start: 'node app.js' }, 'express', 'redlock', 'ioredis', 'pg'),
};

it('tests the lock of a service until the service has a request', () => {
  const lockTest = initIn(SERVICE);
  expect(lockTest.on).toBe('independent');
  expect(lockTest.data).toBeUndefined();
  const service = { process: { web: 'node app.js' }, on: 'managed', data: 'postgresql' };
  expect(chosen({ subject: 'service' }).flags).toEqual(service);
  expect(chosen({ record: true }).flags).toEqual(service);
  expect(chosen({}, ['node', 'other.js']).flags).toEqual(service);
  writeProject({
    'redlock-chaos.yaml': read('redlock-chaos.yaml').replace('# request:', 'request: POST /orders'),
  });
  expect(chosen().flags).toEqual(service);
  expect(chosen({ subject: 'lock' }).flags.on).toBe('independent');
});

it('tests the lock although the command of the service is not filled in', () => {
  const { on } = initIn({ 'requirements.txt': 'flask\nredis', 'a.py': 'redis.lock("a")' });
  expect(on).toBe('managed');
  expect(() => chosen({ subject: 'service' })).toThrow('processes.web is not filled in');
});

it.each([
  ['command: a', '--subject lock: the configuration has no key lock-test'],
  ['lock-test: a', 'line 1: lock-test names no program'],
  ['lock-test: { command: a, on: nowhere }', 'line 1'],
  ['lock-test:\n  command: a\n  comand: b', 'line 1, under lock-test: there is no option "comand"'],
])('refuses --subject lock for %j', (text, message) => {
  writeProject({ 'redlock-chaos.yaml': text });
  expect(() => chosen({ subject: 'lock' })).toThrow(message);
});

it.each<[string, Files, string]>([
  ['node worker.js', {}, 'worker'],
  ['node index.js', { 'index.js': 'setInterval(pay, 1000)' }, 'worker'],
  ['node index.js', { 'index.js': 'start()', 'lib/http.js': 'server.listen(80)' }, 'web'],
  ['node worker.js', { 'worker.js': 'server.listen(80)' }, 'web'],
  ['next start', {}, 'web'],
])('calls the process `%s` with %j %s', (start, files, name) => {
  const { text } = initIn({ 'package.json': packageJson({ start }, 'redlock'), ...files });
  expect(Object.keys(chosen({ subject: 'service' }).flags.process ?? {})).toEqual([name]);
  expect(text.includes('test --subject service')).toBe(name === 'worker');
});
