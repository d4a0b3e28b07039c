import { expect, it } from 'vitest';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import { place, profileOf } from '../../service/service.fixture.ts';
import { changesInWords } from './page-views.ts';
import { RacePlan } from './race-plan.ts';
import type { Variant } from './replayer.ts';

const read = (table: string) => place('read', { shape: `SELECT ${table}`, touches: [table] });
const write = (table: string) => place('statement', { shape: `UPDATE ${table}`, touches: [table] });

const variantOf = (route: string, ...places: CallQuery[]) => {
  const writes = places.filter((query) => query.writes);
  const access = { reads: [], writes: writes.flatMap(({ touches = [] }) => touches) };
  return {
    request: { route, message: { head: { method: route.split(' ')[0] } } },
    profile: { ...profileOf(places, { access }), recorded: { request: { route } } },
    effect: 'users.seen renewed',
    writeShapes: writes.map(({ shape }) => shape),
  } as unknown as Variant;
};

const PAGES = ['news', 'help', 'team'].map((page) =>
  variantOf(`GET /${page}`, read(page), write('users')),
);

const racedAmong = (...variants: Variant[]): string[] =>
  new RacePlan(variants).pairs
    .map(({ requests, isRoutine }) => `${requests[0].route}${isRoutine ? ', last' : ''}`)
    .sort();

it('races a write that every page makes only once, and last', () => {
  const post = variantOf('POST /posts', write('users'), write('posts'));
  expect(racedAmong(...PAGES, post)).toEqual(['GET /news, last', 'POST /posts']);
});

it('races a page by itself if it reads the written table first', () => {
  const profile = variantOf('GET /me', read('users'), write('users'));
  expect(racedAmong(...PAGES, profile)).toEqual(['GET /me, last', 'GET /news, last']);
});

it('races a page by itself if the same statement saves more than a new time', () => {
  const session = (second: number, used: number) => ({
    id: '1',
    data: JSON.stringify({ seen: `2030-01-01T00:00:0${second}Z`, used }),
  });
  const pages = PAGES.map((page, at) => ({
    ...page,
    effect: changesInWords([
      {
        table: 'users',
        key: ['id'],
        removed: [session(at, 0)],
        added: [session(at + 1, at === 2 ? 1 : 0)],
      },
    ]),
  }));
  expect(racedAmong(...pages)).toEqual(['GET /news, last', 'GET /team, last']);
});

it('takes no ordinary write with the same statement for the race of an aged write', () => {
  const post = variantOf('POST /posts', read('users'), write('posts'));
  const plan = new RacePlan([variantOf('POST /login', write('users')), post]);
  expect(plan.hasAgedWrites(['UPDATE users'])).toBe(false);
  plan.addAgedWrites(post, ['UPDATE users']);
  expect(plan.hasAgedWrites(['UPDATE users'])).toBe(true);
});
