import { describe, expect, it } from 'vitest';
import type { RecordedRequest } from '../../../learn/recording/recording.ts';
import type { RecordedUser, Visit } from '../../../learn/recording/visits.ts';
import { type Candidate, missingWrites, type RouteCandidates } from './candidates.ts';
import { chooseRequests } from './choose-requests.ts';
import type { Repeatable } from './repeated-request.ts';

const newUser = (): RecordedUser => ({ openers: [], cookieSources: new Map() });

const candidateOf = (route: string, user = newUser(), more: Partial<Candidate> = {}): Candidate => {
  const visit = { user } as Visit;
  user.openers.push(visit);
  const request = { route, visit, tables: ['orders', 'sessions'] } as unknown as RecordedRequest;
  return { request, inserted: [], written: [], stores: new Set(['database']), ...more };
};

/** Every request needs the login, and those with `once` in their route cannot be repeated. */
const choose = async (all: readonly RouteCandidates[], login?: Candidate) => {
  const loginSteps = new Set<Visit>();
  const check = async ({ request: { route } }: Candidate) => {
    if (login) loginSteps.add(login.request.visit);
    return route.includes('once') ? 'a repeat got 409' : ({ route } as Repeatable);
  };
  const { requests, leftOut } = await chooseRequests(all, { loginSteps, check });
  const reasons = Object.fromEntries(leftOut.map(({ route, why }) => [route, why]));
  return { routes: requests.map(({ route }) => route), reasons };
};

describe('chooseRequests', () => {
  it('chooses nothing if only the login can be repeated', async () => {
    const user = newUser();
    const login = candidateOf('login', user);
    expect(
      await choose([[candidateOf('login'), login], [candidateOf('once', user)]], login),
    ).toEqual({
      routes: [],
      reasons: { login: 'part of the login', once: 'a repeat got 409' },
    });
  });

  it('keeps a route of which only the first request begins the session', async () => {
    const user = newUser();
    const first = candidateOf('cart', user);
    expect((await choose([[candidateOf('cart', user), first]], first)).routes).toEqual(['cart']);
  });

  it('chooses three routes, among them the only one that uses Redis', async () => {
    const ofDatabase = ['a', 'b', 'c'].map((route): RouteCandidates => [candidateOf(route)]);
    const ofRedis = candidateOf('d', newUser(), { stores: new Set(['keys']) });
    const { routes, reasons } = await choose([...ofDatabase, [ofRedis]]);
    expect(routes).toEqual(['a', 'd', 'b']);
    expect(reasons['c']).toContain('at most 3 routes');
  });
});

describe('missingWrites', () => {
  const written = ['orders', 'sessions'];

  it('demands each new row', () => {
    const order = candidateOf('order', newUser(), { written, inserted: ['orders'] });
    expect(missingWrites(order, ['sessions'])).toEqual(['orders']);
    expect(missingWrites(order, ['orders'])).toEqual([]);
  });

  it('demands one of the changed tables', () => {
    const change = candidateOf('change', newUser(), { written });
    expect(missingWrites(change, ['orders'])).toEqual([]);
    expect(missingWrites(change, [])).toEqual(written);
  });

  it('demands all keys, since a rate limit counts even a repeat that does nothing', () => {
    const pay = candidateOf('pay', newUser(), { written: ['the keys rate*', 'the keys paid*'] });
    expect(missingWrites(pay, ['the keys rate*'])).toEqual(['the keys paid*']);
  });
});
