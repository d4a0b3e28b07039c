import { expect, it } from 'vitest';
import { placeholderNamesIn } from '../../model/placeholder.ts';
import { projectOf } from '../../servers/runtime/stack/stack.fixture.ts';
import { withConfiguration } from '../configuration/with-configuration.ts';
import { type RunFlags, withDefaults } from '../run-flags.ts';
import { stackFor } from './compose-servers.ts';
import { usersServersIn } from './external-servers.ts';

const serversOf = (services: object, URL: string) =>
  stackFor(projectOf(services), placeholderNamesIn([URL])).servers.map(({ name }) => name);
const SERVERS = { stack: ['missing.yml'] };

it('takes the services that --env names, or the only one', () => {
  expect(serversOf({ db_1: {}, db_2: {}, app: {} }, '{db_1},{db_2.host}/app')).toEqual([
    'db_1',
    'db_2',
  ]);
  expect(serversOf({ db: {} }, '{server}')).toEqual(['db']);
  expect(() => serversOf({ db: {}, app: {} }, '{server}')).toThrow(
    '--env names none of its services',
  );
});

it.each<[Partial<RunFlags>, string]>([
  [{}, '--stack missing.yml: there is no such file'],
  [{ infra: 'local' }, '--stack starts its services in Docker'],
  [{ server: ['127.0.0.1:1'] }, '--server and --stack both name the servers'],
])('refuses --stack with %j', (flags, words) => {
  expect(() => usersServersIn(withDefaults({ ...SERVERS, ...flags }))).toThrow(words);
});

it.each<Partial<RunFlags>>([
  { infra: 'external', ownRedis: ['redis://127.0.0.1:1'] },
  { server: ['127.0.0.1:1'] },
  SERVERS,
])('runs no setup on %j, also no stored one', (flags) => {
  expect(() =>
    usersServersIn(withDefaults(flags), { kind: 'program', command: ['app'], setup: 'init' }),
  ).toThrow(/^--setup (does not )?prepare/);
});

it('prefers typed servers to configured ones', () => {
  const merged = (typed: Partial<RunFlags>, flags: Partial<RunFlags>, repeated?: () => 'stack') =>
    withConfiguration({ flags: typed, command: [] }, { flags, command: [] }, repeated).flags;
  expect(merged(SERVERS, { server: ['db {port}'], setup: 'init', infra: 'local' })).toEqual(
    SERVERS,
  );
  expect(merged({ on: 'etcd' }, { server: ['db {port}'], setup: 'init' })).toEqual({ on: 'etcd' });
  expect(merged({}, { on: 'postgresql', setup: 'init' })).toEqual({
    on: 'postgresql',
    setup: 'init',
  });
  expect(merged({ on: 'single' }, SERVERS)).toEqual({ on: 'single' });
  const failingOver = { ...SERVERS, on: 'managed' } as const;
  expect(merged({ on: 'managed' }, SERVERS)).toEqual(failingOver);
  expect(merged(SERVERS, { stack: ['other.yml'], on: 'managed' })).toEqual(failingOver);
  expect(merged(SERVERS, { on: 'managed' })).toEqual(SERVERS);
  expect(merged({ on: 'managed', lock: ['./lock.mjs'] }, SERVERS)).not.toHaveProperty('stack');
  expect(merged({}, SERVERS, () => 'stack')).toEqual(SERVERS);
});
