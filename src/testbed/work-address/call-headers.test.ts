import { expect, it } from 'vitest';
import { idempotencyKeyOf } from './call-headers.ts';

const keyOf = (headers: Record<string, string>, body = '') =>
  idempotencyKeyOf({ method: 'POST', path: '/', query: new URLSearchParams(), headers, body });

it.each([
  'idempotency-key',
  'x-idempotency-key',
  'idempotence-key',
  'cko-idempotency-key',
  'paypal-request-id',
  'repeatability-request-id',
])('takes the idempotency key from the header %s', (name) => {
  expect(keyOf({ [name]: 'order-7' })).toBe('order-7');
});

it('takes it from the body if no header has it', () => {
  expect(keyOf({ 'idempotency-key': '' }, '{"idempotency_key":"order-7"}')).toBe('order-7');
});

it('does not take the id of a trace for one', () => {
  expect(keyOf({ 'x-request-id': 'order-7' })).toBeUndefined();
});
