import { expect, it } from 'vitest';
import { signatureOf } from '../../../../history/call-queries.ts';
import {
  commit,
  EMPTY,
  inTransaction,
  recorded,
  redis,
  type Sent,
  sql,
} from '../../../../history/exchanges.fixture.ts';
import { profileOf } from '../../service/service.fixture.ts';
import { profileOfCall } from './places.ts';
import { withQueues } from './queues.ts';

const byWorker = (...queries: Sent[]): Sent[] =>
  queries.map((query) => ({ ...query, by: 'c3', connection: (query.connection ?? 1) + 20 }));

/** @param idle what the worker sends before the first request, and goes on sending */
const learned = (idle: Sent[], ofWeb: Sent[], ofJob: Sent[]) => {
  const sent = recorded(...byWorker(...idle), ...ofWeb, ...byWorker(...ofJob));
  const call = sent.slice(idle.length);
  const background = { background: sent.slice(0, idle.length).map(signatureOf) };
  const { queues, requests: queries } = withQueues(
    profileOf([], { ...background, ...profileOfCall(call, background, ['web', 'worker']) }),
    { sent, isByWorker: ({ by }) => by === 'c3', busySince: call[0]?.at ?? 0 },
  );
  const places = queries
    .filter(({ worker }) => worker)
    .map(
      ({ shape, followedBy = shape, isQueue }) =>
        `${followedBy.split(' ')[0]}${isQueue ? ' of the queue' : ''}`,
    );
  return { queues, places };
};

it("finds the keys from which a worker removes entries, but not its registry or its job's lock", () => {
  const idle = [redis('SADD', 'workers'), redis('SREM', 'workers')];
  const job = [
    redis('SET NX', 'lock:7'),
    sql('INSERT bills'),
    redis('script 0a0a0a', 'lock:7'),
    redis('LREM', 'running'),
  ];
  expect(learned(idle, [redis('LPUSH', 'billing')], job)).toEqual({
    queues: ['running'],
    places: ['SET', 'INSERT', 'script', 'LREM of the queue'],
  });
});

const POLL = [sql('SELECT jobs', EMPTY)];

it('finds a polled table, and has no place at the poll that finds the job', () => {
  const job = [sql('SELECT jobs'), sql('UPDATE jobs'), sql('INSERT bills')];
  expect(learned(POLL, [sql('INSERT jobs')], job)).toEqual({
    queues: ['jobs'],
    places: ['UPDATE of the queue', 'INSERT'],
  });
});

it("takes a transaction that also does the job's work for that work", () => {
  const job = [inTransaction('INSERT bills'), inTransaction('DELETE jobs'), commit()];
  expect(learned(POLL, [sql('INSERT jobs')], job).places).toEqual(['INSERT', 'DELETE', 'COMMIT']);
});

it('takes the polled table for the data if the job writes no other', () => {
  expect(learned(POLL, [sql('INSERT jobs')], [sql('UPDATE jobs')]).places).toEqual(['UPDATE']);
});
