import { expect, it } from 'vitest';
import type { ClientId } from '../../model/clients/clients.ts';
import type { RemedyQuestion } from '../../model/clients/remedy.ts';
import type { ProjectTraits } from '../../model/stored/recovery-lines.ts';
import { fitKeepalives, fitRemedy, type ProjectEvidence } from './fit-remedy.ts';

const urls = (...names: string[]) => names.map((name) => ({ name, product: 'redis' }));
const PACKAGED: ProjectTraits = {
  clientsInCode: [],
  versions: {},
  urlVariables: [...urls('QUEUE_URL'), { name: 'DATABASE_URL', product: 'postgresql' }],
};
const DEMOTED = { setup: 'managed', failover: 'demoted', need: 'leave-read-only' } as const;
const SILENT = { setup: 'single', failover: 'silent', need: 'time-out' } as const;

const remedyOf = (
  question: RemedyQuestion,
  traits: Partial<ProjectTraits> = {},
  evidence: Partial<ProjectEvidence> = {},
) =>
  fitRemedy(question, {
    project: { ...PACKAGED, ...traits },
    announced: {},
    neighbours: { libraries: [], hasListener: false },
    ...evidence,
  });

it.each<[ClientId, Partial<ProjectTraits>, string, string[] | undefined]>([
  ['redis-py', {}, 'url', ['QUEUE_URL']],
  ['redis-py', { clientsInCode: ['redis-py'] }, 'code', undefined],
  ['redis-py', { clientsInCode: ['redis-py'], usesAsyncio: true }, 'asyncio', undefined],
  ['django-redis', { cacheSettings: 'settings.py' }, 'django', ['settings.py']],
  ['celery', { celerySettings: 'settings.py' }, 'django', ['settings.py']],
  ['celery', { cacheSettings: 'settings.py' }, 'code', undefined],
])('gives %s in a project with %j the form %s', (client, traits, form, places) => {
  const fitted = remedyOf({ client, ...DEMOTED }, traits);
  expect(fitted.remedy).toMatchObject({ kind: 'settings', form });
  expect(fitted.places).toEqual(places);
});

it.each([
  ['1.12.3', '?target_session_attrs=read-write', ['DATABASE_URL']],
  ['1.10.9', 'db.SetConnMaxLifetime(10 * time.Second)', undefined],
])('gives lib/pq %s the line %s, also beside a subscriber', (version, line, places) => {
  const fitted = remedyOf(
    { client: 'pq', ...DEMOTED, setup: 'postgresql' },
    { clientsInCode: ['pq'], versions: { pq: version } },
    { neighbours: { libraries: [], hasListener: true } },
  );
  expect([fitted.remedy, fitted.places]).toEqual([
    expect.objectContaining({ lines: [line] }),
    places,
  ]);
});

const FROZEN = { setup: 'postgresql', failover: 'frozen', need: 'time-out' } as const;

it.each(['4.0.3', '7.1.0'])('gives a HikariCP %s that hangs a timeout', (hikaricp) => {
  const { remedy } = remedyOf({ client: 'hikaricp', ...FROZEN }, { versions: { hikaricp } });
  expect(remedy).toMatchObject({
    lines: expect.arrayContaining([expect.stringContaining('socketTimeout')]),
  });
});

it('proposes no upgrade to a client that lacks a timeout in every release', () => {
  const versions = { 'node-postgres': '8.7.3' };
  expect(remedyOf({ client: 'node-postgres', ...FROZEN }, { versions }).remedy.kind).toBe(
    'unmeasured',
  );
});

it.each([
  [{ 'go-redis': '9.0.0' }, 'defaults-recover'],
  [{ 'go-redis': '9.24.1' }, 'unmeasured'],
  [{}, 'unmeasured'],
])('cites the defaults only to an older release, and gives %j %s', (versions, kind) => {
  expect(remedyOf({ client: 'go-redis', ...DEMOTED }, { versions }).remedy.kind).toBe(kind);
});

it('adds no retry to a URL where a timeout is enough', () => {
  expect(remedyOf({ client: 'redis-py', ...SILENT }).remedy).toMatchObject({
    lines: ['?socket_timeout=3'],
  });
});

it('says so if only code helps, and the project has none', () => {
  expect(remedyOf({ client: 'ioredis', ...SILENT })).toMatchObject({
    remedy: { form: 'code' },
    isOutsideCode: true,
  });
});

it.each<[string[], string[], string[] | undefined]>([
  [['LIMITS_URL', 'CELERY_BROKER_URL'], [], ['LIMITS_URL']],
  [['LIMITS_URL', 'RQ_REDIS_URL'], ['rq'], ['LIMITS_URL']],
  [['LIMITS_URL', 'CACHE_URL'], ['django-redis'], ['LIMITS_URL', 'CACHE_URL']],
  [['BROKER_URL'], [], undefined],
  [['REDIS_URL'], ['celery'], undefined],
  [['LIMITS_URL', 'JOBS_URL'], ['dramatiq'], undefined],
  [[], ['celery'], undefined],
])('of the variables %j beside %j, puts parameters into %j', (names, libraries, places) => {
  const neighbours = { libraries, hasListener: false };
  const traits = { urlVariables: urls(...names) };
  const fitted = remedyOf({ client: 'redis-py', ...DEMOTED }, traits, { neighbours });
  expect(fitted.places).toEqual(places);
  expect(fitted.remedy).toMatchObject({ form: places ? 'url' : 'code' });
});

it('puts no timeout into a URL that a subscriber may read', () => {
  const neighbours = { libraries: [], hasListener: true };
  const { remedy } = remedyOf({ client: 'redis-py', ...SILENT }, {}, { neighbours });
  expect(remedy).toMatchObject({ form: 'code' });
});

it.each([
  ['5.4.1', 'unfit', { ioredis: '5.4.1' }],
  ['5.4.2', 'settings', undefined],
  ['10.0.0', 'settings', undefined],
])("gives the connection's version %s a remedy of the kind %s", (own, kind, older) => {
  const announced = { ioredis: own };
  const fitted = remedyOf(
    { client: 'ioredis', ...DEMOTED },
    { versions: { ioredis: '4' } },
    { announced },
  );
  expect(fitted.remedy.kind).toBe(kind);
  expect('lines' in fitted.remedy).toBe(kind === 'settings');
  expect(fitted.olderVersions).toEqual(older);
});

it('takes the next form if the version is too old for the best one', () => {
  const versions = { 'redis-py': '8.1.0' };
  expect(remedyOf({ client: 'redis-py', ...DEMOTED }, { versions }).remedy).toMatchObject({
    form: 'code',
  });
});

it("also compares the version of a queue's driver", () => {
  const versions = { bullmq: '5.50.0', ioredis: '5.3.2' };
  expect(remedyOf({ client: 'bullmq', ...DEMOTED }, { versions })).toMatchObject({
    remedy: { kind: 'unfit', reason: 'version' },
    olderVersions: { ioredis: '5.3.2' },
  });
});

it('gives a silent subscription only settings that watch it', () => {
  const question = { setup: 'managed', failover: 'frozen', need: 'watch-subscription' } as const;
  expect(remedyOf({ client: 'asynq', ...question }).remedy.kind).toBe('settings');
  expect(remedyOf({ client: 'redis-py', ...question }).remedy.kind).toBe('unmeasured');
});

const VANISHED = { failover: 'vanished', need: 'time-out' } as const;

it.each<[ClientId, string, string | undefined]>([
  ['psycopg', 'postgresql', undefined],
  ['ioredis', 'managed', 'frozen'],
])(
  'gives %s a timeout after a vanished host, and no keepalives in its place',
  (client, setup, kind) => {
    const { remedy, measuredIn } = remedyOf({ client, setup, ...VANISHED });
    expect(remedy.kind).toBe('settings');
    expect(JSON.stringify(remedy)).not.toContain('keepalives_idle');
    expect(measuredIn).toBe(kind);
  },
);

it.each<[ClientId, string, Record<string, string>, string]>([
  ['psycopg', 'postgresql', {}, 'settings'],
  ['psycopg', 'single', {}, 'settings'],
  ['psycopg', 'postgresql', { psycopg: '2' }, 'unfit'],
  ['lettuce', 'sentinel', {}, 'unmeasured'],
  ['ioredis', 'managed', {}, 'unmeasured'],
])('gives %s on %s with %j keepalives of the kind %s', (client, setup, announced, kind) => {
  const neighbours = { libraries: [], hasListener: false };
  const { remedy } = fitKeepalives({ client, setup }, { project: PACKAGED, announced, neighbours });
  expect(remedy.kind).toBe(kind);
});
