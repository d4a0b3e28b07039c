import { expect, it } from 'vitest';
import { type ApplicationChoice, chooseApplicationStack } from './application-stack.ts';
import { after, built, projectOf } from './stack.fixture.ts';
import { servicesOf, stackInWords } from './stack.ts';

const db = { image: 'postgres:16' };
const app = (command: string, more: object = {}) => ({
  ...built('FROM python:3.12'),
  command: command.split(' '),
  ...after('db'),
  ...more,
});
const web = app('gunicorn shop.wsgi --workers 2', { ports: [{ target: 8000 }] });
const label = (role: string) => ({ labels: { 'redlock-chaos.role': role } });

const stackOf = (services: object, choice: Partial<ApplicationChoice> = {}) =>
  chooseApplicationStack(projectOf({ db, web, ...services }), {
    services: [],
    servers: [],
    ...choice,
  });
const words = (services: object, choice?: Partial<ApplicationChoice>): string =>
  stackInWords(stackOf(services, choice)).join('\n').replace('compose.yml: ', '');

const ALONE = 'testing web; faults hit db:5432';
const BOTH = 'testing web (which gets the requests) and jobs; faults hit db:5432';

it.each([
  ['a worker', { jobs: app('celery -A shop worker') }, BOTH],
  [
    'a worker in the image that another service builds',
    { web: { ...web, image: 'shop' }, jobs: { image: 'shop:latest', command: ['./jobs'] } },
    BOTH,
  ],
  [
    'a migration that nothing waits for',
    { tables: app('python manage.py migrate') },
    `${ALONE}; run first: tables`,
  ],
  [
    'a web service that migrates first',
    { web: app('sh -c ./manage.py migrate && ./start') },
    ALONE,
  ],
  [
    'a seed that waits for a role',
    { seed: app('./fill', after('web')) },
    `${ALONE}; not started: seed`,
  ],
  ['a scheduler', { timer: app('celery -A shop beat') }, `${ALONE}; without faults: timer`],
  [
    'tools',
    { checks: app('pytest'), dev: app('sleep infinity'), monitor: app('celery flower') },
    `${ALONE}; not started: checks, dev and monitor`,
  ],
  [
    'what is in front',
    {
      edge: { ...built('FROM nginx:1'), ...after('web') },
      frontend: { ...built('FROM node:20', 'ui'), environment: { DB_HOST: 'db' } },
      shop: { ...built('FROM node:20', 'shop'), ...after('web') },
    },
    `${ALONE}; not started: edge, frontend and shop`,
  ],
  [
    'a server that only a variable names',
    {
      web: { ...web, environment: { BROKER: 'redis://queue:6379/1' } },
      queue: { image: 'valkey/valkey' },
      other: { image: 'redis' },
    },
    `${ALONE} and queue:6379; not started: other`,
  ],
  [
    'another stage of the same Dockerfile, and a mail server that the project builds',
    { js: { build: { ...web.build, target: 'bundler' } }, maildev: built('FROM node', 'mail') },
    `${ALONE}; without faults: maildev; not started: js`,
  ],
  ['a server that nothing names', { cache: { image: 'redis:7' } }, `${ALONE} and cache:6379`],
  [
    'the database of a supporting service',
    {
      web: { ...web, environment: { LOGIN_URL: 'http://login:8080' } },
      login: { image: 'keycloak/keycloak', ...after('accounts') },
      accounts: db,
    },
    `${ALONE}; without faults: login and accounts`,
  ],
  ['MongoDB beside SQL', { mongo: { image: 'mongo' } }, `${ALONE}; without faults: mongo`],
  ['MongoDB alone', { db: { image: 'mongo:7' } }, 'testing web; faults hit db:27017'],
  [
    'labels',
    {
      jobs: { image: 'ghcr.io/shop/jobs', ...label('application') },
      nats: { image: 'nats', expose: ['4222'], ...label('server') },
      admin: app('./admin', label('unused')),
      mailer: app('./mailer', label('support')),
    },
    'testing web (which gets the requests) and jobs; faults hit nats:4222 and db:5432; without faults: mailer; not started: admin',
  ],
])('chooses services: %s', (_, services, expected) => {
  expect(words(services)).toBe(`${expected}.`);
});

it('sends the requests to the web service, wherever it stands in the file', () => {
  const services = { consumer: app('./consume', { expose: ['9100'] }), shop: web, db };
  const stack = chooseApplicationStack(projectOf(services), { services: [], servers: [] });
  expect(servicesOf(stack).map(([name]) => name)).toEqual(['db', 'shop', 'consumer']);
});

it('tests only the named services, in their order', () => {
  const services = { jobs: app('./jobs'), admin: app('./admin') };
  expect(stackOf(services, { services: ['admin:81', 'web'] }).application).toEqual([
    { name: 'admin', ports: [81] },
    { name: 'web', ports: [8000] },
  ]);
});

it('lists the ports of a role without those of debuggers', () => {
  const ports = [{ target: 9229 }, { target: 7001 }, { target: 3000 }];
  const service = app('node --inspect=0.0.0.0:7001 web.js', { ports, environment: { PORT: '80' } });
  expect(stackOf({ web: service }).application[0]?.ports).toEqual([3000, 80]);
});

it('drops the settings and dependencies that a test has no use for', () => {
  const { services } = stackOf({
    web: {
      ...web,
      deploy: { replicas: 3 },
      networks: { back: { ipv4_address: '172.20.0.5' } },
      depends_on: { ...after('db').depends_on, ...after('assets').depends_on },
    },
    assets: app('npm run watch'),
    beat: app('celery beat', after('web')),
  }).project;
  expect(services['web']).not.toHaveProperty('deploy');
  expect(Object.keys(services['web']?.depends_on ?? {})).toEqual(['db']);
  expect(services['beat']?.depends_on).toEqual({});
});

const pooled = {
  web: app('./web', { ...after('pool'), environment: { DATABASE_URL: 'postgres://pool/shop' } }),
  pool: { image: 'edoburu/pgbouncer', environment: { DB_HOST: 'db' } },
};

it.each([
  [{ web: { image: 'ghcr.io/shop/web' } }, {}, 'no service has `build:`'],
  [{ db: { image: 'rabbitmq' } }, {}, 'found no database or Redis for web'],
  [{}, { services: ['wbe'] }, '--service wbe: compose.yml has no such service'],
  [{}, { services: ['web:http'] }, '"http" is not a port'],
  [{}, { services: ['web', 'web:80'] }, 'names web twice'],
  [{}, { services: ['db'] }, 'db is a server'],
  [{ web: { ...web, network_mode: 'service:db' } }, {}, 'web has network_mode service:db'],
  [
    {
      web: { ...web, environment: { DB_HOST: '172.20.0.2' } },
      db: { ...db, networks: { back: { ipv4_address: '172.20.0.2' } } },
    },
    {},
    'db has a fixed IP address',
  ],
  [pooled, {}, 'reaches db only through pool'],
])('refuses %#', (services, choice, message) => {
  expect(() => stackOf(services, choice)).toThrow(message);
});

it('accepts a pooler once --env leads past it', () => {
  const variables = { DATABASE_URL: 'postgres://db/shop' };
  expect(words(pooled, { variables })).toBe(`${ALONE}; without faults: pool.`);
});

it('names the variables that point outside, and not their values', () => {
  const environment = {
    REPORTS_URL: 'postgres://app:secret@reports.example.com/shop',
    MAIL: 'smtp://host.docker.internal:25',
    SITE_URL: 'https://shop.example.com',
  };
  const text = words({ web: { ...web, environment } });
  expect(text).toContain('REPORTS_URL and MAIL point outside the stack');
  expect(text).not.toMatch(/secret|example/);
});
