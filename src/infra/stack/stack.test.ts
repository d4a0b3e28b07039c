import { expect, it } from 'vitest';
import { after, projectOf } from './stack.fixture.ts';
import { chooseStack, stackInWords } from './stack.ts';

const DB = { expose: ['5432'] };
const role = (name: string) => ({ labels: { 'redlock-chaos.role': name } });
const chosen = (services: object): string => stackInWords(chooseStack(projectOf({ db: DB, ...services }), ['db']));

it.each([
  ['an application', { app: { ...after('db'), network_mode: 'host' } }, 'not started: app'],
  ['dependencies', { db: { ...DB, ...after('a') }, a: after('b'), b: {} }, 'without faults: a and b'],
  [
    'a setup that is awaited',
    { tables: after('db'), app: after('tables', 'service_completed_successfully') },
    'setup: tables; not started: app',
  ],
  ['a setup by its name', { 'db-init': after('db'), infinity: after('db') }, 'setup: db-init; not started: infinity'],
  ['the setup of another server', { mail: {}, 'mail-init': after('mail') }, 'not started: mail and mail-init'],
  ['the setup of the application', { app: after('db'), 'app-init': after('app') }, 'not started: app and app-init'],
  [
    'labels',
    { a: role('support'), b: role('setup'), init: { ...after('db'), ...role('unused') } },
    'without faults: a; setup: b; not started: init',
  ],
])('chooses services: %s', (_, services, words) => {
  expect(chosen(services)).toBe(`compose.yml: faults hit db:5432; ${words}.`);
});

it('takes the labelled port, else the first published one for TCP', () => {
  const db = { ...DB, ports: [{ target: 53, protocol: 'udp' }, { target: 4222, published: '14222' }, { target: 8222 }] };
  expect(chosen({ db })).toContain('db:4222');
  expect(chosen({ db: { ...db, labels: { 'redlock-chaos.port': '8222' } } })).toContain('db:8222');
});

it.each([
  [{}, 'names no port'],
  [{ labels: { 'redlock-chaos.port': 'http' } }, 'not a port'],
  [{ network_mode: 'host' }, 'has network_mode host'],
  [{ networks: { back: { ipv4_address: '172.20.0.2' } } }, 'fixed IP address'],
  [{ command: ['--join', 'host.docker.internal:27017'] }, 'could reach your own stack'],
  [{ deploy: { replicas: 3 } }, 'has 3 replicas'],
  [{ volumes_from: ['container:real'] }, 'has volumes_from'],
  [{ hostname: 'nodes' }, 'nodes means something else'],
])('refuses %j', (db, words) => {
  expect(() => chosen({ db })).toThrow(new RegExp(`^compose.yml: services.db.*${words}`));
});
