import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { parseProject } from './project.ts';
import { after, projectOf } from './stack.fixture.ts';
import { chooseStack, stackInWords } from './stack.ts';

const DB = { expose: ['5432'] };
const role = (name: string) => ({ labels: { 'redlock-chaos.role': name } });
const chosen = (services: object): string =>
  stackInWords(chooseStack(projectOf({ db: DB, ...services }), ['db'])).join('\n');

it.each([
  ['an application', { app: { ...after('db'), network_mode: 'host' } }, 'not started: app'],
  [
    'dependencies',
    { db: { ...DB, ...after('a') }, a: after('b'), b: {} },
    'without faults: a and b',
  ],
  [
    'a setup that is awaited',
    { tables: after('db'), app: after('tables', 'service_completed_successfully') },
    'run first: tables; not started: app',
  ],
  [
    'a setup by its name',
    { 'db-init': after('db'), infinity: after('db') },
    'run first: db-init; not started: infinity',
  ],
  [
    'the setup of another server',
    { mail: {}, 'mail-init': after('mail') },
    'not started: mail and mail-init',
  ],
  [
    'the setup of the application',
    { app: after('db'), 'app-init': after('app') },
    'not started: app and app-init',
  ],
  [
    'labels',
    { a: role('support'), b: role('setup'), init: { ...after('db'), ...role('unused') } },
    'without faults: a; run first: b; not started: init',
  ],
])('chooses services: %s', (_, services, words) => {
  expect(chosen(services)).toBe(`compose.yml: faults hit db:5432; ${words}.`);
});

it('takes the labelled port, else the first published one for TCP', () => {
  const db = {
    ...DB,
    ports: [
      { target: 53, protocol: 'udp' },
      { target: 4222, published: '14222' },
      { target: 8222 },
    ],
  };
  expect(chosen({ db })).toContain('db:4222');
  expect(chosen({ db: { ...db, labels: { 'redlock-chaos.port': '8222' } } })).toContain('db:8222');
});

it.each([
  [{}, 'names no port'],
  [{ labels: { 'redlock-chaos.port': 'http' } }, 'not a port'],
  [{ network_mode: 'host' }, 'has network_mode host'],
  [{ networks: { back: { ipv4_address: '172.20.0.2' } } }, 'fixed IP address'],
  [{ pid: 'host' }, 'has pid: host'],
  [{ pid: 'container:real' }, 'has pid: container:real'],
  [{ ipc: 'container:real' }, 'has ipc: container:real'],
  [{ uts: 'host' }, 'has uts'],
  [{ privileged: true }, 'has privileged'],
  [{ cap_add: ['IPC_LOCK', 'NET_ADMIN'] }, 'has cap_add: NET_ADMIN'],
  [{ post_start: [{ command: ['true'], privileged: true }] }, 'a privileged post_start hook'],
  [{ pre_start: [{ command: ['true'], privileged: true }] }, 'pre-start-1 has privileged'],
  [{ deploy: { resources: { reservations: { devices: [{}] } } } }, 'has devices under deploy'],
  [{ key_of_a_later_compose: 'x' }, 'has key_of_a_later_compose'],
  [{ volumes: [{ type: 'bind', source: '/', target: '/host' }] }, 'mounts the system path /'],
  [{ volumes: [{ type: 'npipe', source: 'engine', target: '/engine' }] }, 'a mount of type npipe'],
  [{ labels: { 'redlock-chaos.network': 'yes' } }, 'whose only value is "open"'],
  [{ deploy: { replicas: 3 } }, 'has 3 replicas'],
  [{ volumes_from: ['container:real'] }, 'has volumes_from'],
])('refuses %j', (db, words) => {
  expect(() => chosen({ db })).toThrow(new RegExp(`^compose.yml: services.db.*${words}`));
});

it('accepts settings that stay inside the run', () => {
  const db = {
    ...DB,
    privileged: false,
    cap_add: ['cap_ipc_lock'],
    ipc: 'shareable',
    extra_hosts: ['host=host-gateway'],
    'x-note': 'a',
  };
  expect(chosen({ db, 'db-init': { ...after('db'), pid: 'service:db' } })).toContain(
    'run first: db-init',
  );
});

it('refuses a name of our own services', () => {
  expect(() => chosen({ db: { ...DB, ...after('ledger') }, ledger: {} })).toThrow(
    'ledger means something else',
  );
});

it('refuses a socket as a mount and as a secret', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'socket-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'db.sock');
  await using server = createServer().listen(file);
  await once(server, 'listening');
  const volumes = [{ type: 'bind', source: file, target: '/db.sock', read_only: true }];
  expect(() => chosen({ db: { ...DB, volumes } })).toThrow(`mounts the socket ${file}`);
  const services = { db: { ...DB, secrets: [{ source: 'key' }] } };
  const project = parseProject(['compose.yml'], {
    name: 'shop',
    services,
    secrets: { key: { file } },
  });
  expect(() => chooseStack(project, ['db'])).toThrow(`has the socket ${file} among its secrets`);
});
