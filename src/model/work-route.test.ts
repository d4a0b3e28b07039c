import { expect, it } from 'vitest';
import { callPatternOf, workRouteOf } from './work-route.ts';

it.each([
  ['/', '/'],
  ['/v1/payment_intents/pi_3MtwBwLkdIwHu7ix/confirm', '/v1/payment_intents/{id}/confirm'],
  ['/v1/customers/cus_NffrFeUfNVaHib', '/v1/customers/{id}'],
  ['/orders/7/sendMail/', '/orders/{id}/sendMail'],
  ['/cdc18776-49c0-462a-9d58-28aaf76dcd90', '/{id}'],
  ['/users/ann@example.com', '/users/{id}'],
])('leaves the ids out of %s', (path, route) => {
  expect(workRouteOf({ method: 'POST', path }, undefined).route).toBe(`POST ${route}`);
});

it('takes a call for an effect unless its method only reads', () => {
  const effects = ['GET', 'HEAD', 'POST', 'PUT', 'DELETE'].filter(
    (method) => workRouteOf({ method, path: '/charges' }, undefined).isEffect,
  );
  expect(effects).toEqual(['POST', 'PUT', 'DELETE']);
});

it('takes only the calls of --call for effects, whatever their method', () => {
  const pattern = callPatternOf('/invoices/{key}');
  expect([
    workRouteOf({ method: 'GET', path: '/invoices/ann' }, pattern),
    workRouteOf({ method: 'POST', path: '/search' }, pattern),
  ]).toEqual([
    { route: 'GET /invoices/{key}', isEffect: true },
    { route: 'POST /search', isEffect: false },
  ]);
});
