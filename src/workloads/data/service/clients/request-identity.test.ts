import { expect, it } from 'vitest';
import { isRetrySafe } from './request-identity.ts';

const post = (fields: object) => ({
  name: 'pay',
  http: { method: 'POST', path: '/pay', ...fields },
});

it.each([
  [post({ headers: { 'Idempotency-Key': 'k-{job}' } }), true],
  [post({ body: '{"idempotency_key": "{job}"}' }), true],
  [{ name: 'pay', command: "curl -H 'Idempotency-Key: {job}' localhost:{listen}" }, true],
  [post({ headers: { 'Idempotency-Key': 'k-1' }, body: '{"order": {job}}' }), false],
  [post({ body: '{"email": "u{job}@example.com"}' }), false],
])('retries only a request with a key of its own: %j', (request, expected) => {
  expect(isRetrySafe(request)).toBe(expected);
});
