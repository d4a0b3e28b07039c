import { writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { expect, it } from 'vitest';
import { composePath } from '../../servers/runtime/package-root.ts';
import { filesInFolder } from '../../testbed/project-files.ts';
import { useWorkingFolder } from '../working-folder.fixture.ts';
import { evictsKeys } from './project-eviction.ts';

useWorkingFolder();

const CACHE = 'cache: { image: redis:7, command: [redis-server, --maxmemory-policy, allkeys-lru] }';
const WITH_FILE = "r: { image: valkey/valkey, volumes: ['./redis.conf:/etc/redis.conf:ro'] }";

it("reads a file with many aliases, such as this package's own", () => {
  expect(evictsKeys(filesInFolder(dirname(composePath())))).toBe(false);
});

it.each([
  [CACHE, '', true],
  [`${CACHE}, locks: { image: redis:7 }`, '', false],
  ['r: { image: redis, command: redis-server --maxmemory-policy noeviction }', '', false],
  [WITH_FILE, 'maxmemory 1gb\r\nmaxmemory-policy volatile-ttl\r\n', true],
  [WITH_FILE, '# maxmemory-policy volatile-lru\n', false],
  ['web: { build: . }', '', false],
  ['r: { image: [', '', false],
])('the services %s with the settings %j evict keys: %s', (services, settings, expected) => {
  writeFileSync('compose.yaml', `services: { ${services} }\n`);
  writeFileSync('redis.conf', settings);
  expect(evictsKeys(filesInFolder('.'))).toBe(expected);
});
