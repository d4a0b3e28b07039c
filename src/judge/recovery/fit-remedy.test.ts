import { expect, it } from 'vitest';
import type { ClientId } from '../../model/clients/clients.ts';
import type { ProjectTraits } from '../../model/recovery-advice.ts';
import { fitRemedy } from './fit-remedy.ts';

const PACKAGED: ProjectTraits = {
  clientsInCode: [],
  versions: {},
  urlVariables: [
    { name: 'QUEUE_URL', product: 'redis' },
    { name: 'DATABASE_URL', product: 'postgresql' },
  ],
};
const DEMOTED = { setup: 'managed', failover: 'demoted', need: 'leave-read-only' } as const;
const SILENT = { setup: 'single', failover: 'silent', need: 'time-out' } as const;

it.each<[ClientId, Partial<ProjectTraits>, string, string[] | undefined]>([
  ['redis-py', {}, 'url', ['QUEUE_URL']],
  ['redis-py', { clientsInCode: ['redis-py'] }, 'code', undefined],
  ['django-redis', { cacheSettings: 'settings.py' }, 'django', ['settings.py']],
  ['celery', { celerySettings: 'settings.py' }, 'django', ['settings.py']],
  ['celery', { cacheSettings: 'settings.py' }, 'code', undefined],
])('gives %s in a project with %j the form %s', (client, traits, form, places) => {
  const fitted = fitRemedy({ client, ...DEMOTED }, { ...PACKAGED, ...traits }, {});
  expect(fitted.remedy).toMatchObject({ kind: 'settings', form });
  expect(fitted.places).toEqual(places);
});

it('adds no retry to a URL where a timeout is enough', () => {
  expect(fitRemedy({ client: 'redis-py', ...SILENT }, PACKAGED, {}).remedy).toMatchObject({
    lines: ['?socket_timeout=3'],
  });
});

it('says so if only code helps, and the project has none', () => {
  expect(fitRemedy({ client: 'pgx', ...SILENT }, PACKAGED, {})).toMatchObject({
    remedy: { form: 'code' },
    isOutsideCode: true,
  });
});

it.each([
  ['8.1.0', { 'redis-py': '8.1.0' }],
  ['8.2.0', undefined],
  ['10.0.0', undefined],
])("compares the connection's version %s with the oldest that has the setting", (own, older) => {
  const project = { ...PACKAGED, versions: { 'redis-py': '5.0.0' } };
  const fitted = fitRemedy({ client: 'redis-py', ...DEMOTED }, project, { 'redis-py': own });
  expect(fitted.olderVersions).toEqual(older);
});

it('gives a silent subscription only settings that watch it', () => {
  const question = { setup: 'managed', failover: 'frozen', need: 'watch-subscription' } as const;
  expect(fitRemedy({ client: 'asynq', ...question }, PACKAGED, {}).remedy.kind).toBe('settings');
  expect(fitRemedy({ client: 'redis-py', ...question }, PACKAGED, {}).remedy.kind).toBe(
    'unmeasured',
  );
});
