import { expect, it } from 'vitest';
import { located, type RecordedRequest } from './recording.ts';
import { RequestList } from './request-list.ts';

const NO_BODY = Buffer.alloc(0);
const requestOf = (route: string, body = NO_BODY) =>
  ({ route, kind: route, message: { body } }) as RecordedRequest;

const listOf = (routes: readonly string[], body = NO_BODY): RequestList => {
  const list = new RequestList({});
  for (const route of routes) list.add(requestOf(route, body));
  return list;
};

it('keeps a rare request with its neighbours, however many others there are', () => {
  const listWith = (count: number) =>
    listOf([...Array(count).fill('add'), 'pay', ...Array(count).fill('add')]).requests;
  const requests = listWith(1_000);
  const rare = requests.findIndex(({ route }) => route === 'pay');
  expect([-20, -1, 1, 20].map((offset) => requests[rare + offset]?.position)).toEqual([
    980, 999, 1_000, 1_019,
  ]);
  expect(requests).toHaveLength(listWith(100).length);
});

it('refuses a recording past each limit', () => {
  const routes = Array.from({ length: 201 }, (_, index) => `route ${index}`);
  expect(() => listOf(Array(10_001).fill('add'))).toThrow('10,000 requests');
  expect(() => listOf(routes)).toThrow('200 routes');
  expect(() => listOf(routes, Buffer.alloc(2_000_000))).toThrow('250 MB');
});

it('lets --skip-route win over --route, and notices a pattern without a match', () => {
  const list = new RequestList({ route: ['/orders/*', '/ordres'], skipRoute: ['/orders/7'] });
  const why = (url: string) =>
    list.whySkipped('PUT /any/{id}', { method: 'PUT', url, httpVersion: '1.1', fields: [] });
  expect(['/orders/6', '/orders/7?x', '/users/1'].map(why)).toEqual([
    undefined,
    'left out by --skip-route',
    'not chosen by --route',
  ]);
  expect(list.unusedPatterns).toEqual(['/ordres']);
});

it('finds a request again by its queries, or by its position once a fix has changed those', () => {
  const requests = ['insert', 'update', 'delete'].map((queries, position) => ({
    route: 'cart',
    queries,
    position,
  }));
  expect(located(requests, { route: 'cart', queries: 'delete', position: 0 })).toBe(requests[2]);
  expect(located(requests, { route: 'cart', queries: 'old', position: 1 })).toBe(requests[1]);
  expect(located(requests, { route: 'pay', queries: 'update', position: 1 })).toBeUndefined();
});
