import { expect, it } from 'vitest';
import type { Body, EventOf, HistoryEvent } from '../model/event.ts';
import { createMigration, migratedBegin } from './migrate-history.ts';
import { createTraitsReader } from './queries/classify-other.ts';

const ON = { by: 'c1', node: 'redis-1', connection: 1 };

const conversation = (text: string, answer: string, more = {}): HistoryEvent[] => {
  const bodies: Body[] = [
    { type: 'request', ...ON, id: 1, topic: 'lock', text, shape: '', ...more },
    { type: 'change', key: 'orders', what: 'overwritten', request: 1 },
    {
      type: 'reply',
      ...ON,
      request: 1,
      text: answer,
      ...(answer.includes(' ') && { error: true }),
    },
  ];
  return bodies.map((body, index) => ({
    writer: 'tap',
    incarnation: 1,
    seq: index + 1,
    at: 0,
    ...body,
  }));
};

it.each([
  ['SET "my \\"orders\\"" c1', 'nil', [{ keys: ['my "orders"', 'c1'] }, {}, { refused: true }]],
  ['WAIT 2 100', '1', [{ replicas: 2 }, {}, { replicas: 1 }]],
  ['INCR orders', 'QUEUED', [{}, { adds: true }, { deferred: true }]],
  ['ZADD orders NX 1798326065445 c1', '1', [{}, { score: 1_798_326_065_445 }, {}]],
  ['EXEC', 'LOADING the data', [{ commits: true }, {}, { errorKind: 'unready' }]],
  ['script 3f2a1b orders', 'NOSCRIPT No script', [{}, {}, { errorKind: 'unknown-script' }]],
])('derives the facts of %s and %s', (text, answer, facts) => {
  expect(conversation(text, answer).map(createMigration())).toMatchObject(facts);
});

it.each([
  [{}, { partPeriod: 500, unwatched: ['routine', 'outcome'] }],
  [{ partPeriod: 5_000 }, { partPeriod: 5_000, unwatched: ['outcome'] }],
  [
    { partPeriod: 5_000, judgesOutcome: true },
    { partPeriod: 5_000, unwatched: [] },
  ],
])('says what a roll call with %j has not watched', (stated, expected) => {
  const calm = { type: 'roll-call', step: 'calm', ...stated } as HistoryEvent;
  expect(createMigration()(calm)).toMatchObject(expected);
});

it('reads no text of a line that has its facts', () => {
  const lines = conversation('INCR orders', '0', { keys: ['orders'] });
  expect(lines.map(createMigration())).toEqual(lines);
});

it.each([
  ['WITH a 3f2a1b', 'WITH b AS (SELECT x FROM a) SELECT x FROM b', { use: 'unknown' }],
  ['SELECT a 3f2a1b', 'SELECT x, … = $1 FOR UPDATE', { target: 'a', rowLock: 'update' }],
  ['SELECT pg_advisory_lock 3f2a1b', 'SELECT x, … FROM a', { takesLock: 'session' }],
  ['UPDATE "A" 3f2a1b', 'UPDATE "A" SET … = $1', { use: 'write', writes: ['a'], reads: [] }],
  ['ROLLBACK', 'ROLLBACK', { use: 'control', transaction: 'rollback' }],
  ['SET NX', 'SET orders c1 NX', { use: 'write', takesLock: 'key' }],
])('derives the traits of %s', (shape, text, traits) => {
  const [line] = conversation(text, 'OK', { shape }).map(createMigration());
  expect(createTraitsReader()(line as EventOf<'request'>)).toMatchObject(traits);
});

it('gives the first line its quorum rule, and renames its hidden lease', () => {
  expect(migratedBegin({ version: 1, topology: 'etcd', hiddenTtl: 7_000 })).toEqual({
    version: 2,
    topology: 'etcd',
    deciding: { grants: 'one', needs: 'majority' },
    askedTtl: 7_000,
  });
});

it('turns the queue of a client into its layer', () => {
  const [query] = conversation('GET a', 'OK', { client: { queue: 'bullmq' } }).map(
    createMigration(),
  );
  expect(query).toHaveProperty('client', { layer: 'bull-or-bullmq' });
});
