import { resolve } from 'node:path';
import { expect, it } from 'vitest';
import { chooseApplicationStack } from './application-stack.ts';
import { diskOf } from './disk.ts';
import { isolateStack } from './isolate.ts';
import { writableVolumesOf } from './mounts.ts';
import { after, built, projectOf } from './stack.fixture.ts';
import { chooseStack } from './stack.ts';

const OPTIONS = { run: 'run', labels: { ours: 'yes' }, idleImage: 'idle' };
const isolatedStack = (services: object) =>
  isolateStack(chooseStack(projectOf(services), ['db']), OPTIONS);
const isolated = (services: object) => isolatedStack(services).file;
const applicationStack = (services: object) =>
  chooseApplicationStack(projectOf(services), { services: ['web'], servers: [] });
const volume = (source: string, read_only = false) => ({
  type: 'volume',
  source,
  target: `/${source}`,
  read_only,
});

it("shares no name, port, label, network or volume with the user's stack", () => {
  const kept = {
    image: 'db',
    environment: { PRICE: '$$5' },
    healthcheck: { test: ['CMD', 'true'] },
    volumes: [volume('data')],
  };
  const { services, volumes } = isolated({
    db: {
      ...kept,
      container_name: 'real',
      restart: 'always',
      labels: { 'traefik.enable': 'true' },
      ports: [{ target: 1, published: '1' }],
      networks: { back: { aliases: ['sql'] } },
    },
  });
  expect(services['db']).toEqual({
    ...kept,
    container_name: 'run-db-1',
    restart: 'no',
    labels: OPTIONS.labels,
    network_mode: 'service:db-netns',
    pull_policy: 'never',
    depends_on: {},
  });
  expect(services['db-netns']?.['networks']).toEqual({
    default: { aliases: ['db', 'real', 'sql'] },
  });
  expect(volumes).toEqual({ data: { name: 'run_data', labels: OPTIONS.labels } });
});

it('opens the network only for a service with the label', () => {
  const { services, networks } = isolated({
    db: {},
    'db-init': after('db'),
    'plugin-init': { ...after('db'), labels: { 'redlock-chaos.network': 'open' } },
  });
  expect(networks).toMatchObject({ default: { name: 'run-closed' }, open: { name: 'run' } });
  const joined = ['db-netns', 'db-init', 'plugin-init'].map((name) =>
    Object.keys(services[name]?.['networks'] ?? {}),
  );
  expect(joined).toEqual([['default'], ['default'], ['default', 'open']]);
});

const { dirname, filename } = import.meta;
const bind = (source: string, target: string, options = {}) => ({
  type: 'bind',
  source,
  target,
  ...options,
});
const EMPTY_VOLUME = { volumes: [{ type: 'volume' }], copies: [] };
const copiedFolder = (read_only: boolean) => ({
  volumes: [{ type: 'volume', read_only }],
  copies: [{ source: dirname }],
});
const COPIED_FILE = { volumes: [], copies: [{ source: filename, target: '/etc/db.conf' }] };
const READ_ONLY_FILE = { volumes: [{ type: 'bind', read_only: true }], copies: [] };

it.each([
  ['a data folder', bind(dirname, '/data/db'), {}, EMPTY_VOLUME],
  ['a folder under /var/lib', bind(dirname, '/var/lib/mysql'), {}, EMPTY_VOLUME],
  ['a missing folder', bind(`${dirname}/missing`, '/anywhere'), {}, EMPTY_VOLUME],
  ['a folder of scripts', bind(dirname, '/docker-entrypoint-initdb.d'), {}, copiedFolder(false)],
  ['a folder of keys', bind(dirname, '/etc/keystore'), {}, copiedFolder(false)],
  ['a read-only folder', bind(dirname, '/run/redis', { read_only: true }), {}, copiedFolder(true)],
  ['a writable file', bind(filename, '/etc/db.conf'), {}, COPIED_FILE],
  [
    'a file with a label of SELinux',
    bind(filename, '/etc/db.conf', { read_only: true, bind: { selinux: 'Z' } }),
    {},
    COPIED_FILE,
  ],
  ['a read-only file', bind(filename, '/etc/db.conf', { read_only: true }), {}, READ_ONLY_FILE],
  [
    'a file in a read-only container',
    bind(filename, '/etc/db.conf'),
    { read_only: true },
    READ_ONLY_FILE,
  ],
  [
    'a file in a tmpfs',
    bind(filename, '/etc/db.conf'),
    { tmpfs: ['/etc:size=1m'] },
    READ_ONLY_FILE,
  ],
  ['/dev/null', bind('/dev/null', '/etc/db.conf'), {}, READ_ONLY_FILE],
])('replaces %s', (_, mount, settings, replaced) => {
  const { file, copies } = isolatedStack({ db: { volumes: [mount], ...settings } });
  expect({ volumes: file.services['db']?.volumes, copies: copies.get('db') }).toMatchObject(
    replaced,
  );
});

it('lets no server write to a copy that it shares with a running service', () => {
  const volumes = [bind(dirname, '/scripts')];
  const isReadOnlyBeside = (name: string, condition: string) =>
    isolated({ db: { volumes, ...after(name, condition) }, [name]: { volumes } }).services['db']
      ?.volumes?.[0]?.read_only;
  expect(isReadOnlyBeside('peer', 'service_started')).toBe(true);
  expect(isReadOnlyBeside('certificates', 'service_completed_successfully')).toBe(false);
});

it('runs pre_start hooks in turn, as setups with the volumes of their service', () => {
  const { services } = isolated({
    db: {
      image: 'db',
      user: 'db',
      environment: { A: '1' },
      volumes: [{ type: 'volume', target: '/data' }],
      pre_start: [
        { command: ['format'] },
        { image: 'tools', command: ['seed'], environment: { B: '2' } },
      ],
    },
  });
  const common = { volumes: [{ source: 'db-anonymous-0' }], labels: OPTIONS.labels };
  const done = 'service_completed_successfully';
  expect(services).toMatchObject({
    'db-pre-start-1': { ...common, image: 'db', user: 'db', command: ['format'] },
    'db-pre-start-2': {
      ...common,
      image: 'tools',
      environment: { A: '1', B: '2' },
      ...after('db-pre-start-1', done),
    },
    db: { ...common, ...after('db-pre-start-2', done) },
  });
  expect(services['db']).not.toHaveProperty('pre_start');
  expect(services['db-pre-start-2']).not.toHaveProperty('user');
});

it('empties only the volumes that are written by one server', () => {
  const diskWith = (keys: object) => {
    const project = projectOf({
      db: { volumes: [volume('data'), keys], ...after('init') },
      peer: { volumes: [keys] },
      init: { volumes: [volume('data')] },
    });
    const stack = chooseStack(project, ['db', 'peer']);
    return diskOf(stack, isolateStack(stack, OPTIONS).file, 'db');
  };
  expect(diskWith(volume('keys', true))).toEqual({ volumes: ['data'], setups: ['init'] });
  expect(() => diskWith(volume('keys'))).toThrow('shares a writable volume with peer');
});

it.each([
  ['no volume', [], []],
  ['a read-only volume', [volume('files', true)], []],
  ['a writable volume', [volume('files')], ['files']],
  ['a writable folder', [bind(dirname, '/app')], [expect.stringMatching(/^folder-/)]],
])('knows where an application with %s can leave files', (_, volumes, expected) => {
  const db = { image: 'postgres', volumes: [volume('data')] };
  expect(writableVolumesOf(applicationStack({ web: { volumes }, db }), ['web'])).toEqual(expected);
});

it.each(['/bookstore', '/app/store', '/var/www/html/storage', '/var/lib/shop', '/data'])(
  'copies a folder that the application, its scheduler and its proxy mount at %s',
  (target) => {
    const volumes = [bind(dirname, target)];
    const stack = applicationStack({
      web: { ...built('FROM php'), volumes, ...after('nginx') },
      cron: { ...built('FROM php'), volumes: [bind(`${dirname}/..`, target)] },
      nginx: { image: 'nginx', volumes },
      db: { image: 'postgres' },
    });
    const { copies } = isolateStack(stack, OPTIONS);
    expect(['web', 'cron', 'nginx'].map((name) => copies.get(name)?.length)).toEqual([1, 1, 1]);
    expect(stack.caveats).toEqual([]);
  },
);

it('names each folder whose files the copy does not get', () => {
  const stack = applicationStack({
    web: { ...after('minio'), volumes: [bind(`${dirname}/missing`, '/uploads')] },
    db: { image: 'postgres', volumes: [bind(dirname, '/pgdata')] },
    minio: { image: 'minio/minio', volumes: [bind(resolve(dirname, '..'), '/data')] },
  });
  expect(stack.caveats).toEqual([
    expect.stringContaining('./src/servers/runtime/stack looks like the data of db'),
    expect.stringContaining('./src/servers/runtime looks like the data of minio'),
  ]);
});
