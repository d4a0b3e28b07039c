import { expect, it } from 'vitest';
import { diskOf } from './disk.ts';
import { isolate } from './isolate.ts';
import { after, projectOf } from './stack.fixture.ts';
import { chooseStack } from './stack.ts';

const OPTIONS = { run: 'run', labels: { ours: 'yes' }, idleImage: 'idle' };
const isolated = (services: object) => isolate(chooseStack(projectOf(services), ['db']), OPTIONS);
const volume = (source: string, read_only = false) => ({ type: 'volume', source, target: `/${source}`, read_only });

it("shares no name, port, label, network or volume with the user's stack", () => {
  const kept = { image: 'db', environment: { PRICE: '$$5' }, healthcheck: { test: ['CMD', 'true'] }, volumes: [volume('data')] };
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
  expect(services['db-netns']?.['networks']).toEqual({ default: { aliases: ['db', 'real', 'sql'] } });
  expect(volumes).toEqual({ data: { name: 'run_data', labels: OPTIONS.labels } });
});

const { dirname, filename } = import.meta;
const FRESH = { type: 'volume', read_only: false };
const READ_ONLY = { type: 'bind', read_only: true };

it.each([
  ['/data/db', dirname, FRESH],
  ['/var/lib/mysql', dirname, FRESH],
  ['/anywhere', `${dirname}/missing`, FRESH],
  ['/docker-entrypoint-initdb.d', dirname, READ_ONLY],
  ['/data/keyfile', filename, READ_ONLY],
])('never writes to what is mounted at %s', (target, source, mount) => {
  expect(isolated({ db: { volumes: [{ type: 'bind', source, target }] } }).services['db']?.volumes).toMatchObject([{ ...mount, target }]);
});

it('empties only the volumes that are written by one server', () => {
  const diskWith = (keys: object) => {
    const project = projectOf({
      db: { volumes: [volume('data'), keys], ...after('init') },
      peer: { volumes: [keys] },
      init: { volumes: [volume('data')] },
    });
    const stack = chooseStack(project, ['db', 'peer']);
    return diskOf(stack, isolate(stack, OPTIONS), 'db');
  };
  expect(diskWith(volume('keys', true))).toEqual({ volumes: ['data'], setups: ['init'] });
  expect(() => diskWith(volume('keys'))).toThrow('shares a writable volume with peer');
});
