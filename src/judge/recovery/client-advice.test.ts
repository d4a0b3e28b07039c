import { expect, it } from 'vitest';
import { JDBC_DRIVER } from '../../model/clients/drivers.ts';
import type { ClientClue } from '../../model/stored/conversation.ts';
import type { RecognisedClient } from '../../model/stored/recovery-advice.ts';
import { cluesIn } from './connection-clues.ts';
import { BOTH, FailoverHistory, SERVICE } from './failover-history.fixture.ts';
import { recogniseClient } from './recognise-client.ts';

const listed = (names: readonly string[]) =>
  names.map((name) => ({ name, product: 'redis', file: 'package.json' }));
const MYSQL2 = { library: 'Node-MySQL-2' };
const inShort = (client?: RecognisedClient) => `${client?.name}${client?.isUncertain ? '?' : ''}`;

it.each<[ClientClue, string[], string]>([
  [{ library: 'node-redis' }, ['ioredis'], 'node-redis'],
  [{ library: 'jedis' }, ['lettuce'], 'jedis'],
  [{ library: 'redis-py' }, ['celery'], 'redis-py'],
  [{ library: 'redis-py', layer: 'celery' }, ['celery'], 'Celery'],
  [{ library: 'ioredis', layer: 'bull-or-bullmq' }, [], 'BullMQ? Bull?'],
  [{ library: 'ioredis', layer: 'bull-or-bullmq' }, ['bull'], 'Bull'],
  [{ library: 'ioredis', layer: 'bull' }, [], 'Bull'],
  [{ layer: 'asynq' }, [], 'asynq?'],
  [{ layer: 'django' }, ['redis-py', 'django-redis'], 'django-redis'],
  [{ statements: 'pgx' }, ['pq'], 'pgx'],
  [{ statements: 'asyncpg' }, ['sqlalchemy'], 'SQLAlchemy with asyncpg'],
  [{ library: 'node-redis', layer: 'bullmq' }, ['bullmq'], 'node-redis'],
  [{ library: JDBC_DRIVER }, ['hikaricp'], 'HikariCP'],
  [{ library: JDBC_DRIVER }, [], 'HikariCP?'],
  [{ library: JDBC_DRIVER }, ['c3p0'], JDBC_DRIVER],
  [{}, ['node-postgres'], 'node-postgres'],
  [{}, ['node-postgres', '@prisma/client'], 'node-postgres? @prisma/client?'],
  [{}, [], ''],
])('takes %j with the dependencies %j for "%s"', (clue, names, expected) => {
  expect(recogniseClient(clue, listed(names)).map(inShort).join(' ')).toBe(expected);
});

it.each<[ClientClue, string[], string[], string]>([
  [{}, ['node-postgres', 'knex'], [], 'Knex'],
  [{}, ['node-postgres', 'knex'], ['knex'], 'Knex'],
  [{}, ['psycopg', 'django'], ['django'], 'Django'],
  [{}, ['psycopg', 'sqlalchemy'], ['sqlalchemy'], 'SQLAlchemy'],
  [{}, ['psycopg'], ['psycopg'], 'psycopg'],
  [MYSQL2, ['mysql2', 'knex-mysql2'], ['knex', 'knex-mysql2'], 'mysql2 with Knex'],
  [MYSQL2, ['mysql2'], ['mysql2'], 'mysql2'],
  [MYSQL2, ['mysql2'], [], 'mysql2'],
  [MYSQL2, ['mysql2', 'sequelize-mysql2'], [], 'mysql2 with Sequelize'],
  [MYSQL2, ['mysql2', 'sequelize-mysql2'], ['mysql2'], 'mysql2? mysql2 with Sequelize?'],
  [MYSQL2, ['mysql2', '@prisma/client'], [], 'mysql2?'],
  [{}, ['node-postgres', 'sequelize'], ['sequelize'], 'Sequelize'],
  [{}, ['psycopg', 'sqlalchemy'], [], 'SQLAlchemy'],
  [{}, ['psycopg', 'sqlalchemy'], ['psycopg'], 'psycopg'],
  [{}, ['pq'], ['pq'], 'lib/pq'],
  [{ library: 'pymysql' }, [], ['sqlalchemy', 'sqlalchemy-pymysql'], 'PyMySQL with SQLAlchemy'],
  [{ library: 'pymysql' }, [], ['django'], 'PyMySQL, unproved'],
  [{ library: 'libmariadb' }, ['sqlalchemy-pymysql'], ['sqlalchemy-pymysql'], 'libmariadb'],
  [{ library: 'MySQL Connector Java' }, ['hikaricp-mysql'], [], 'Connector/J with HikariCP'],
  [{ library: 'MySQL Connector/J' }, ['c3p0'], [], 'Connector/J'],
  [{ library: 'MariaDB Connector/J' }, ['hikaricp-mysql'], [], 'MariaDB Connector/J'],
  [{}, ['node-postgres', 'knex'], ['node-postgres', 'knex'], 'node-postgres? Knex?'],
  [{}, ['node-postgres'], [], 'node-postgres'],
  [{}, ['redis-py', 'redis-py-cluster'], [], 'redis-py? redis-py-cluster?'],
  [{}, ['sqlalchemy', 'sqlalchemy-asyncpg'], ['sqlalchemy-asyncpg'], ''],
  [{ library: 'redis-py' }, [], [], 'redis-py'],
  [{ statements: 'pgx' }, ['pgx'], [], 'pgx'],
  [{ statements: 'asyncpg' }, ['sqlalchemy', 'asyncpg'], ['asyncpg'], 'asyncpg'],
  [{ library: JDBC_DRIVER }, [], [], 'HikariCP?'],
  [{ layer: 'asynq' }, [], [], 'asynq?, unproved'],
])(
  'takes %j with the dependencies %j, and %j in its code, for "%s"',
  (clue, names, inCode, expected) => {
    const candidates = recogniseClient(clue, listed(names), inCode);
    const words = candidates.map((own) => `${inShort(own)}${own.isUnproved ? ', unproved' : ''}`);
    expect(words.join(' ')).toBe(expected);
  },
);

it("tells Bull from BullMQ by another of the instance's connections", () => {
  const clues = cluesIn([
    { connection: 1, client: { layer: 'bull-or-bullmq' } },
    { connection: 2, client: { layer: 'bull' } },
    { connection: 2, client: { layer: 'bull-or-bullmq' } },
  ]);
  expect([...clues.values()].map(({ layer }) => layer)).toEqual(['bull', 'bull']);
});

type Reply = readonly [node: string, text: string];
const WORKS: Reply = ['new', 'OK'];
const READONLY: Reply = ['old', 'READONLY'];

/** Each request uses ioredis directly, and then through BullMQ. */
const serve = (history: FailoverHistory, own: Reply, queue: Reply) => (name: string) =>
  history.request(name, own[1] === 'OK' && queue[1] === 'OK' ? 201 : 500, () => {
    const clue = { library: 'ioredis' };
    history.command(name, own[0], { reply: own[1], clue });
    history.command(name, queue[0], {
      reply: queue[1],
      shape: 'LPUSH',
      client: 'queue',
      clue: { ...clue, layer: 'bull-or-bullmq' },
    });
  });

const failedOver = (fault: Parameters<FailoverHistory['failOver']>[0] = 'planned-failover') => {
  const history = new FailoverHistory({ ...SERVICE, failover: 'demoted' });
  const clients = listed(['bullmq', 'ioredis']);
  for (const instance of BOTH)
    history.write('conductor', { type: 'dependencies', instance, clients });
  history.during(3, serve(history, ['old', 'OK'], ['old', 'OK']));
  history.failOver(fault);
  return history;
};

const adviceIn = async (history: FailoverHistory) =>
  (await history.judge()).recovery?.clientAdvice?.map(
    ({ client, need }) => `${inShort(client)} ${need}`,
  );

it.each<[Reply, Reply, string[] | undefined]>([
  [READONLY, WORKS, ['ioredis leave-read-only']],
  [WORKS, READONLY, ['BullMQ leave-read-only']],
  [READONLY, READONLY, ['ioredis leave-read-only', 'BullMQ leave-read-only']],
  [WORKS, ['new', 'NOSCRIPT'], undefined],
])(
  'names only the stuck client, if the driver gets %j and the queue %j',
  async (own, queue, expected) => {
    const history = failedOver();
    history.during(90, serve(history, own, queue));
    history.step('overdue');
    expect(await adviceIn(history)).toEqual(expected);
  },
);

it.each([
  [2, undefined],
  [40, ['settings']],
])('asks the benchmark only about a slow recovery (%d s)', async (seconds, remedies) => {
  const history = failedOver();
  history.during(seconds, serve(history, READONLY, WORKS));
  history.during(4, serve(history, WORKS, WORKS));
  const { recovery } = await history.judge();
  expect(recovery?.clientAdvice?.map(({ remedy }) => remedy.kind)).toEqual(remedies);
});

it.each([
  ['1.6.0', 'unfit'],
  ['5.8.2', 'settings'],
])('gives a node-redis that calls itself %s a remedy of the kind %s', async (version, kind) => {
  const history = new FailoverHistory({ ...SERVICE, failover: 'demoted' });
  const clue = { library: 'node-redis', version };
  const serveWith = (status: number, reply: string) => (name: string) =>
    history.request(name, status, () => history.command(name, 'old', { reply, clue }));
  history.during(3, serveWith(201, 'OK'));
  history.failOver('planned-failover');
  history.during(90, serveWith(500, 'READONLY'));
  history.step('overdue');
  const { recovery } = await history.judge();
  expect(recovery?.clientAdvice?.map(({ remedy }) => remedy.kind)).toEqual([kind]);
});

it.each([
  ['frozen', null, 'unmeasured'],
  ['demoted', 'READONLY', undefined],
] as const)(
  'has lines for MySQL after %s, and keepalives only in silence',
  async (failover, reply, kind) => {
    const history = new FailoverHistory({ ...SERVICE, topology: 'mysql-pair', failover });
    const project = { clientsInCode: ['mysql2'], versions: {}, urlVariables: [] };
    for (const instance of BOTH)
      history.write('conductor', { type: 'dependencies', instance, clients: [], project });
    const serveWith = (status: number, reply: string | null) => (name: string) =>
      history.request(name, status, () => history.command(name, 'old', { reply, clue: MYSQL2 }));
    history.during(3, serveWith(201, 'OK'));
    history.failOver(reply ? 'planned-failover' : 'pause');
    history.during(90, serveWith(500, reply));
    history.step('overdue');
    const [advice] = (await history.judge()).recovery?.clientAdvice ?? [];
    expect([advice?.remedy.kind, advice?.keepalives?.remedy.kind]).toEqual(['settings', kind]);
  },
);

it('does not tell a client that closes its read-only connections to close them', async () => {
  const history = failedOver();
  for (const name of BOTH) for (const client of ['queue', '']) history.close(name, 'old', client);
  history.during(90, (name) =>
    history.request(name, 500, () => {
      const client = String(history.seconds);
      history.command(name, 'old', { reply: 'READONLY', client, clue: { library: 'ioredis' } });
      history.close(name, 'old', client);
    }),
  );
  history.step('overdue');
  expect(await adviceIn(history)).toEqual(['ioredis reconnect']);
});

it.each([
  ['sentinel', true],
  ['managed', false],
] as const)('asks for all addresses of a %s Redis: %s', async (topology, isAsked) => {
  const history = new FailoverHistory({ ...SERVICE, topology });
  history.during(3, serve(history, ['old', 'OK'], ['old', 'OK']));
  history.failOver('kill');
  history.during(90, (name) => history.write(name, { type: 'rerun', code: 1 }));
  history.step('overdue');
  const result = await history.judge({ isCutShort: true });
  expect(result.recovery?.text).toContain('exits after every restart');
  expect(JSON.stringify(result).includes('the addresses of all servers')).toBe(isAsked);
});

it('also names a client that the failing requests no longer reach', async () => {
  const history = failedOver();
  history.during(90, (name) =>
    history.request(name, 500, () => history.command(name, 'old', { reply: 'READONLY' })),
  );
  history.step('overdue');
  const { recovery } = await history.judge();
  expect(recovery?.clientAdvice?.map(({ client, isUntried }) => [client?.name, isUntried])).toEqual(
    [
      ['ioredis', undefined],
      ['BullMQ', true],
    ],
  );
});

it.each([
  [false, ['ioredis time-out']],
  [true, undefined],
])('advises a timeout only if the silent connection stays open (%s)', async (closes, expected) => {
  const history = failedOver('pause');
  for (const name of BOTH) {
    history.command(name, 'old', { reply: null, client: 'own', clue: { library: 'ioredis' } });
    if (closes) history.close(name, 'old', 'own');
    for (const client of ['queue', '']) history.close(name, 'old', client);
    history.command(name, 'new');
  }
  history.during(30, (name) => history.request(name, 503));
  history.during(4, serve(history, WORKS, WORKS));
  expect(await adviceIn(history)).toEqual(expected);
});

it.each([
  ['closes each in turn', 0, 'renew-pool', 'Let the pool', 'times out on one old connection'],
  ['never gives the first one up', 1, 'time-out', 'Close a connection', 'waits for a reply'],
])(
  'tells what a pool with silent connections lacks if it %s',
  async (_, firstClosed, need, advice, symptom) => {
    const history = new FailoverHistory({ ...SERVICE, failover: 'frozen' });
    const pool = Array.from({ length: 18 }, (_, index) => `pooled-${index}`);
    const clue = { library: 'ioredis' };
    history.during(3, (name) =>
      history.request(name, 201, () => {
        for (const client of pool) history.command(name, 'old', { client, clue });
      }),
    );
    history.failOver('pause');
    for (const [index, client] of pool.entries()) {
      for (const name of BOTH) history.command(name, 'old', { client, reply: null });
      history.during(5, (name) => history.request(name, 500));
      for (const name of index >= firstClosed ? BOTH : []) history.close(name, 'old', client);
    }
    history.step('overdue');
    expect(await history.judge()).toMatchObject({
      advice: expect.stringContaining(advice),
      recovery: { clientAdvice: [{ need }], text: expect.stringContaining(symptom) },
    });
  },
);

it('advises no timeout if only a subscriber gets no replies', async () => {
  const history = failedOver('pause');
  for (const name of BOTH) for (const client of ['queue', '']) history.close(name, 'old', client);
  const subscribe = {
    shape: 'SUBSCRIBE',
    reply: null,
    client: 'own',
    clue: { library: 'ioredis' },
  };
  history.during(90, (name) =>
    history.request(name, 500, () => history.command(name, 'old', subscribe)),
  );
  history.step('overdue');
  expect(await adviceIn(history)).toEqual(['ioredis watch-subscription']);
});

it('does not name the crash of a recovered peer as a cause of a stuck instance', async () => {
  const history = failedOver('pause');
  history.command('c1', 'old', { reply: null, client: 'own', clue: { library: 'ioredis' } });
  history.write('c2', { type: 'rerun', code: 1 });
  history.during(90, serve(history, WORKS, WORKS), ['c2']);
  history.step('overdue', ['c1']);
  const { recovery } = await history.judge();
  expect(recovery?.text).toMatch(/^c1 is still stuck .*; c2 crashed, and needed a restart$/);
  expect(recovery?.clientAdvice?.map(({ need }) => need)).not.toContain('stay-up');
});

it('does not choose between two clients after a crash', async () => {
  const history = failedOver('kill');
  history.write('c1', { type: 'rerun', code: 1 });
  history.during(4, serve(history, WORKS, WORKS));
  expect(await adviceIn(history)).toEqual(['ioredis? stay-up', 'BullMQ? stay-up']);
});

it.each([
  [true, undefined],
  [false, ['ioredis? reconnect', 'BullMQ? reconnect']],
])('does not blame a client that has connected again (%s)', async (hasConnected, expected) => {
  const history = failedOver('kill');
  for (const name of hasConnected ? BOTH : []) history.command(name, 'new', { shape: 'INFO' });
  history.during(40, (name) => history.request(name, 500));
  history.during(4, serve(history, WORKS, WORKS));
  expect(await adviceIn(history)).toEqual(expected);
});
