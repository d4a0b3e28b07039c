import { expect, it } from 'vitest';
import type { TableRow } from '../../../../model/table-changes.ts';
import { checkRoutePattern, matchesRoute } from './route-patterns.ts';
import { leadsTo, RouteNamer } from './routes.ts';

const post = (url: string, body = '') => ({
  head: { method: 'POST', url, httpVersion: '1.1', fields: [] },
  body: Buffer.from(body),
});
const adding = (table: string, row: TableRow) => [{ table, key: [], added: [row], removed: [] }];

it.for([
  ['/v1/orders/7/pay?token=secret', '/v1/orders/{id}/pay'],
  ['/issues/7.json', '/issues/{id}.json'],
  ['/carts/3f2a1b4c-0000-4000-8000-abcdefabcdef', '/carts/{id}'],
  ['/users/ann@example.com/2fa', '/users/{id}/2fa'],
  ['/oauth2/reset/kXQWertyuiopAsdfg/', '/oauth2/reset/{id}/'],
  ['/cart;jsessionid=secret', '/cart'],
  ['/checkout/shipping-address/', '/checkout/shipping-address/'],
] as const)('names %s by its form', ([url, path]) => {
  expect(new RouteNamer().routeOf(post(url))).toBe(`POST ${path}`);
});

it('takes a stored value for an id, unless it was a part of a route first', () => {
  const namer = new RouteNamer();
  namer.routeOf(post('/articles'), adding('articles', { slug: 'green-tea', author: 'admin' }));
  namer.routeOf(post('/articles/export'), adding('audit', { action: 'export' }));
  const paths = ['/articles/green-tea/like', '/articles/export', '/api/admin/stop', '/users/admin'];
  expect(paths.map((path) => namer.patternOf(path))).toEqual([
    '/articles/{id}/like',
    '/articles/export',
    '/api/admin/stop',
    '/users/{id}',
  ]);
});

it.for([
  { operationName: 'pay', query: 'mutation pay { payOrder }' },
  { query: '\n  mutation ($id: ID!) {\n pay(id: $id) }' },
  { query: 'mutation Mine { alias: pay }' },
  { jsonrpc: '2.0', method: 'pay' },
])('adds the operation of %j', (body) => {
  expect(new RouteNamer().routeOf(post('/api', JSON.stringify(body)))).toBe('POST /api (pay)');
});

it.for([
  ['http://127.0.0.1:81/orders/8?new', '/orders/{id}', true],
  ['/o/Xk3', '/o/9Pa', true],
  ['/login', '/orders', false],
  ['/orders/8/edit', '/orders/{id}', false],
  [undefined, '/orders', false],
] as const)('compares the redirect %s with %s', ([location, pattern, isSame]) => {
  expect(leadsTo(location, pattern)).toBe(isSame);
});

it('matches a route however its pattern is written', () => {
  const matches = (pattern: string) => matchesRoute(pattern, 'POST /orders/{id}/pay/');
  const matching = [
    '*',
    'post',
    'POST *',
    '/orders/*',
    '*/pay',
    ' post  /Orders/:order/pay',
    '/orders/<int:pk>/pay/',
  ];
  const others = ['GET *', '/orders', '/orders/{id}', '/order./*', '/orders/(*'];
  expect([...matching, ...others].filter(matches)).toEqual(matching);
});

it.for(['', 'orders', 'orders/7', 'http://localhost/orders'])(
  'refuses the pattern "%s"',
  (pattern) => {
    expect(() => checkRoutePattern('--route', pattern)).toThrow('not a route');
  },
);
