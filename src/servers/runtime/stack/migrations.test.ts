import { expect, it } from 'vitest';
import { chooseApplicationStack } from './application-stack.ts';
import { migrationsOf, whyRunsAtStart } from './migrations.ts';
import { after, built, projectOf } from './stack.fixture.ts';

const app = (command: string, more: object = after('db')) => ({
  ...built('FROM python:3.12'),
  command: command.split(' '),
  ...more,
});
const afterMigration = after('migrate', 'service_completed_successfully');

const stackWith = (services: object) =>
  chooseApplicationStack(
    projectOf({
      db: { image: 'postgres:16' },
      migrate: app('python manage.py migrate'),
      web: app('gunicorn shop.wsgi', { ports: [{ target: 8000 }], ...afterMigration }),
      ...services,
    }),
    { services: [], servers: [] },
  );

it('takes a setup for a migration if only the application waits for it', () => {
  expect(migrationsOf(stackWith({}))).toEqual(['migrate']);
});

it.each([
  ['a scheduler', { timer: app('celery -A shop beat') }, /^timer may need its result/],
  ['a server that it cannot copy', { db: { image: 'mongo:8' } }, /cannot copy the data of db$/],
  [
    'the image of a server',
    { migrate: { image: 'postgres:16', command: ['psql', '-f', 'users.sql'], ...after('db') } },
    /^it has the image of a server/,
  ],
  [
    'a support service that waits for it',
    {
      mail: { image: 'mailpit', labels: { 'redlock-chaos.role': 'support' }, ...afterMigration },
    },
    /^mail depends on it$/,
  ],
])('runs a setup at the start because of %s', (_, services, reason) => {
  const stack = stackWith(services);
  expect(migrationsOf(stack)).toEqual([]);
  expect(whyRunsAtStart(stack, 'migrate')).toMatch(reason);
});
