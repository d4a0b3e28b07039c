import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { accessOf } from './access.ts';
import { failoverObstacleOf } from './failover-obstacle.ts';
import { built, projectOf } from './stack.fixture.ts';
import { chooseStack, type StackServer } from './stack.ts';

type Files = Readonly<Record<string, string>>;

const folderWith = (files: Files): string => {
  const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return folder;
};

/** @param files each is mounted at its path */
const redisWith = (service: object, files: Files = {}) => {
  const volumes = Object.entries(files).map(([target, text]) => ({
    type: 'bind',
    source: join(folderWith({ file: text }), 'file'),
    target,
  }));
  const stack = chooseStack(projectOf({ redis: { image: 'redis:7', volumes, ...service } }), [
    'redis',
  ]);
  const server = stack.servers[0] as StackServer;
  return {
    settings: { port: server.port, ...accessOf(stack, server) },
    obstacle: failoverObstacleOf(stack.project, 'redis'),
  };
};

const STACK = { image: 'redis/redis-stack-server' };
const BITNAMI = { image: 'bitnami/redis:7.2' };
const CONFIGURED = { command: ['redis-server', '/etc/redis.conf'] };
const WITH_ACL = {
  command: ['redis-server', '--requirepass', 'unused', '--aclfile', '/etc/users.acl'],
};
const SETTINGS = '# port 1\r\nport 6380\r\nrequirepass "one"\r\n';

it.each<[string, object, Files]>([
  ['a file that the command names', CONFIGURED, { '/etc/redis.conf': SETTINGS }],
  ['a relative path', { command: ['redis-server', 'my.conf'] }, { '/data/my.conf': SETTINGS }],
  ['an included file', CONFIGURED, { '/etc/redis.conf': 'include /a', '/a': SETTINGS }],
  ['the file of Redis Stack', STACK, { '/redis-stack.conf': SETTINGS }],
  ["Bitnami's overrides", BITNAMI, { '/opt/bitnami/redis/mounted-etc/overrides.conf': SETTINGS }],
  ['REDIS_ARGS', { ...STACK, environment: { REDIS_ARGS: '--requirepass one --port 6380' } }, {}],
  [
    'options, which override the file',
    { command: [...CONFIGURED.command, '--port', '6380', '--requirepass', 'one'] },
    { '/etc/redis.conf': 'port 1\nrequirepass two' },
  ],
  [
    'a script',
    {
      command: ['sh', '-c', `redis-server --port $\${P:-6380} $\${S:+--requirepass "$$S"}`],
      environment: { S: 'one' },
    },
    {},
  ],
  [
    'a script with a comment and a secret in a file',
    { command: ['sh', '-c', 'redis-server --port 6380 --requirepass "$$(cat /s)" # --port 1'] },
    { '/s': 'one\n' },
  ],
  [
    'a file that a script writes',
    { command: ['sh', '-c', 'cat >a <<E\nport 6380\nrequirepass one\nE\nredis-server a'] },
    {},
  ],
])('reads the port and the password from %s', (_, service, files) => {
  expect(redisWith(service, files).settings).toEqual({ port: 6380, password: 'one' });
});

it('reads a file that the Dockerfile copies', () => {
  const dockerfile = 'FROM redis\nCOPY my.conf /etc/\nCMD ["redis-server", "/etc/my.conf"]';
  const service = built(dockerfile, folderWith({ 'my.conf': SETTINGS }));
  expect(redisWith(service).settings).toEqual({ port: 6380, password: 'one' });
});

it('takes the words of a CMD in the exec form as they are', () => {
  const service = built(`FROM redis\nCMD ["redis-server", "--requirepass", "it's (one)"]`);
  expect(redisWith(service).settings).toEqual({ port: 6379, password: "it's (one)" });
});

it.each([
  ['user default off\nuser app on >one ~* +@all', { username: 'app', password: 'one' }],
  ['user app on >two ~* +@all\nuser default on >one ~* +@all', { password: 'one' }],
  [
    'user default on nopass +@all -@dangerous\nuser old off >a +@all\nuser admin on >one allcommands',
    { username: 'admin', password: 'one' },
  ],
  ['user app on >one ~* +@all', {}],
])('chooses the most privileged user of %j', (text, login) => {
  expect(redisWith(WITH_ACL, { '/etc/users.acl': text }).settings).toEqual({
    port: 6379,
    ...login,
  });
});

it.each<[object, Files, string | undefined]>([
  [{ image: 'redis:6.0-alpine' }, {}, 'is Redis 6.0, and a failover needs 6.2 or later'],
  [{ image: 'bitnami/redis:5' }, {}, 'is Redis 5, and a failover needs 6.2 or later'],
  [{ image: 'redis:6-alpine' }, {}, undefined],
  [{ command: ['--cluster-enabled', 'yes'] }, {}, 'is a member of a Redis Cluster'],
  [CONFIGURED, { '/etc/redis.conf': 'replicaof main 6379' }, 'is a replica itself'],
  [{ ...BITNAMI, environment: { REDIS_REPLICATION_MODE: 'slave' } }, {}, 'is a replica itself'],
  [
    { ...BITNAMI, environment: { REDIS_DISABLE_COMMANDS: 'FLUSHDB,CONFIG' } },
    {},
    'disables the command CONFIG',
  ],
  [{ ...BITNAMI, environment: { REDIS_DISABLE_COMMANDS: 'FLUSHDB,FLUSHALL' } }, {}, undefined],
  // The run's copy of this file lacks that line.
  [CONFIGURED, { '/etc/redis.conf': 'rename-command CONFIG ""' }, undefined],
  [
    WITH_ACL,
    { '/etc/users.acl': 'user default on >one ~* +@all -@admin' },
    'has no user that may attach a replica',
  ],
])('knows whether %j with %j can have a replica', (service, files, obstacle) => {
  expect(redisWith(service, files).obstacle).toBe(obstacle);
});
