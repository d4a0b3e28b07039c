import { expect, it } from 'vitest';
import { signatureOf } from '../../../../history/call-queries.ts';
import { EMPTY, recorded, redis, type Sent, sql } from '../../../../history/exchanges.fixture.ts';
import { place, profileOf } from '../../service/service.fixture.ts';
import { tasksIn } from './background-locks.ts';

const SWEEP = sql('SELECT reviews');
const ACQUIRE = redis('SET NX', 'sweep');
const REFUSED = { ...ACQUIRE, ...EMPTY, by: 'c2' };
const round = (...work: Sent[]): Sent[] => [ACQUIRE, REFUSED, ...work, redis('DEL', 'sweep')];

const tasksAmong = (sent: Sent[], { readyAt = 0, places = [place('statement')] } = {}) =>
  tasksIn({ sent: recorded(...sent), isOpen: () => true }, profileOf(places), {
    readyAt,
    idleFrom: 0,
  }).map(({ lock, at }) => `${lock.key} ${at.shape}`);

it('finds a task by its lock and its first query', () => {
  expect(tasksAmong([...round(SWEEP, sql('UPDATE reviews')), ...round(SWEEP)])).toEqual([
    `sweep ${SWEEP.shape}`,
  ]);
});

it('finds the same task if its write has fallen into a learned request', () => {
  const write = sql('UPDATE reviews');
  const places = [place('statement', { shape: write.shape })];
  expect(tasksAmong(round(SWEEP, write), { places })).toEqual([`sweep ${SWEEP.shape}`]);
});

it('finds a task although a finished trial has left its query without its lock', () => {
  const sent = recorded(...round(SWEEP), SWEEP, ...round(SWEEP));
  const [, , , , left, next] = sent.map(({ at }) => at) as number[];
  const background = { sent, forgotten: { from: left ?? 0, to: next ?? 0 }, isOpen: () => true };
  expect(tasksIn(background, profileOf([]), { readyAt: 0, idleFrom: 0 })).toHaveLength(1);
});

it.each([
  ['a request', false, 0],
  ['idle instances too', true, 1],
])('counts the tasks of a lock that is taken by %s', (_, isIdle, count) => {
  const sent = recorded(...round(SWEEP));
  const profile = {
    ...profileOf([place('lock', { shape: ACQUIRE.shape, touches: ['sweep'] })]),
    ...(isIdle && { background: sent.map(signatureOf), idleKeys: ['sweep'] }),
  };
  const watch = { readyAt: 0, idleFrom: 0 };
  expect(tasksIn({ sent, isOpen: () => true }, profile, watch)).toHaveLength(count);
});

it.each([
  ['has rounds without a request', 0, true],
  ['only works when a request wakes it', 1_000, undefined],
])('finds a leader that %s', (_, idleFrom, isShared) => {
  const places = [place('read', { shape: SWEEP.shape })];
  const background = { sent: recorded(...round(SWEEP)), isOpen: () => true };
  const [task] = tasksIn(background, profileOf(places), { readyAt: 0, idleFrom });
  expect([task?.places, task?.at.isShared]).toEqual([places, isShared]);
});

it.each([
  ['a migration at the start', round(SWEEP), { readyAt: 1_000 }],
  ['a queue that guards only its own keys', round(redis('ZREM', 'unacked')), {}],
  ['a query that also comes without the lock', [...round(SWEEP), SWEEP], {}],
  ['a key for which no other instance asks', [ACQUIRE, SWEEP], {}],
])('sees no task in %s', (_, sent, options) => {
  expect(tasksAmong(sent, options)).toEqual([]);
});
