import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { chooseApplicationStack } from './application-stack.ts';
import { isolateStack } from './isolate.ts';
import { after, projectOf } from './stack.fixture.ts';

const OPTIONS = { run: 'run', labels: {}, idleImage: 'idle' };

const isolatedWithReplica = (redis: object, others: object = {}) => {
  const project = projectOf({
    web: after('cache'),
    cache: { image: 'redis:7', ...redis },
    ...others,
  });
  const stack = chooseApplicationStack(project, { services: ['web'], servers: [] });
  const replicated = stack.servers.slice(0, 1);
  return isolateStack({ ...stack, replicated }, OPTIONS);
};

const volume = (source: string, read_only: boolean) => ({
  type: 'volume',
  source,
  target: `/${source}`,
  read_only,
});

it('has the image and the settings of its primary, and shares only read-only volumes', () => {
  const settings = { command: ['redis-server', '--maxmemory', '1mb'], environment: { TZ: 'UTC' } };
  const volumes = [volume('data', false), volume('certificates', true)];
  const { file } = isolatedWithReplica({ ...settings, volumes });
  expect(file.services['cache-replica']).toMatchObject({
    ...settings,
    image: 'redis:7',
    container_name: 'run-cache-replica-1',
    network_mode: 'service:cache-replica-netns',
    restart: 'no',
    volumes: [{ source: 'data.replica', target: '/data' }, { source: 'certificates' }],
  });
  expect(file['volumes']).toHaveProperty(['data.replica', 'name'], 'run_data.replica');
});

it('leaves the host names to the forward that follows the primary', () => {
  const { services } = isolatedWithReplica({
    hostname: 'queue',
    container_name: 'shop-cache',
  }).file;
  for (const name of ['cache-netns', 'cache-replica-netns']) {
    expect(services[name]).toMatchObject({
      hostname: name,
      networks: { default: { aliases: [] } },
    });
  }
});

it("takes no name of the user's file", () => {
  const others = { 'cache-replica': { image: 'redis:7', ...after('cache') } };
  expect(isolatedWithReplica({}, others).file.services).toHaveProperty('cache-replica-replica');
});

it('gets back the commands that the test needs, and no others', () => {
  const folder = mkdtempSync(join(tmpdir(), 'redis-conf-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const source = join(folder, 'redis.conf');
  const text = 'rename-command FLUSHALL ""\r\n  Rename-Command "config" ""\r\nappendonly yes\r\n';
  writeFileSync(source, text);
  const mount = { type: 'bind', source, target: '/etc/redis.conf', read_only: true };
  const { copies } = isolatedWithReplica({ volumes: [mount] });
  const edited = ['cache', 'cache-replica'].map((name) =>
    copies.get(name)?.map((copy) => 'edit' in copy && copy.edit(text)),
  );
  const expected = ['rename-command FLUSHALL ""\r\n\r\nappendonly yes\r\n'];
  expect(edited).toEqual([expected, expected]);
});
