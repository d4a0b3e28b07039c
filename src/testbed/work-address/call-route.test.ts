import { expect, it } from 'vitest';
import { type ApiRequest, keyReaderOf, seenCallOf } from './call-route.ts';

const call = (line: string, more: Partial<ApiRequest> = {}): ApiRequest => {
  const [method = '', path = '', query] = line.split(/[ ?]/);
  return { method, path, query: new URLSearchParams(query), headers: {}, body: '', ...more };
};

it('takes the path and query of any call for its key', () => {
  expect(
    ['GET /jobs/7?at=1', 'POST /backup/', 'GET /'].map((line) => keyReaderOf({})(call(line))),
  ).toEqual(['jobs/7?at=1', 'backup', 'work']);
});

it.each([{}, { call: '/{key}' }])('keeps long keys apart: %j', (options) => {
  const [one, other] = [1, 2].map((end) =>
    keyReaderOf(options)(call(`GET /${'x'.repeat(300)}${end}`)),
  );
  expect(one).toHaveLength(200);
  expect(one).not.toBe(other);
});

it('takes only the named route for a hold', () => {
  const keyOf = keyReaderOf({ call: 'post /v1.0/*/orders/{key}/charge' });
  const lines = [
    'POST /v1.0/eu/orders/7/charge',
    'GET /v1.0/eu/orders/7/charge',
    'POST /v1x0/eu/orders/7/charge',
    'POST /rates',
  ];
  expect(lines.map((line) => keyOf(call(line)))).toEqual(['7', undefined, undefined, undefined]);
});

it.each([
  ['body.order.id', { body: '{"order":{"id":12345678901234567891}}' }, '12345678901234567891'],
  [
    'body.order',
    { body: 'order=7&card=1', headers: { 'content-type': 'application/x-www-form-urlencoded' } },
    '7',
  ],
  ['header.X-Order', { headers: { 'x-order': '7' } }, '7'],
  ['query.order', {}, '8'],
  ['body.order.id', { body: '{"order":null}' }, undefined],
])('finds the key in %s', (callKey, more, key) => {
  expect(keyReaderOf({ call: '/charge', callKey })(call('POST /charge?order=8', more))).toBe(key);
});

it('refuses options that it cannot read', () => {
  expect(() => keyReaderOf({ call: 'charge' })).toThrow('not a route');
  expect(() => keyReaderOf({ call: '/charge', callKey: 'order' })).toThrow('not a field');
  expect(() => keyReaderOf({ call: '/{key}', callKey: 'body.id' })).toThrow('another place');
});

it('shows the fields of a call without their values', () => {
  expect(
    seenCallOf(call('POST /charge?token=SECRET', { body: '{"order":{"id":7},"card":"SECRET"}' })),
  ).toEqual({
    route: 'POST /charge',
    fields: ['query.token', 'body.order.id', 'body.card'],
  });
});
