import { expect, it } from 'vitest';
import { isSecret } from './private-flags.ts';

it.each([
  ['DB_PASSWORD', 'swordfish', true],
  ['SECRET_KEY_BASE', 'swordfish', true],
  ['STRIPE', 'rk_test_Zq9f8a7b6c5d4eXw31', true],
  ['MAIL', 'smtp://ann:swordfish@mail.example', true],
  ['CACHE_KEY_PREFIX', 'quota:', false],
  ['LOCK_KEY', 'nightly-report', false],
  ['TOKEN_TTL', '3600000', false],
  ['BUCKET', 'shop-uploads-eu-west-1', false],
  ['SITE', 'https://shop.example.com', false],
])('the written %s=%s is a secret: %s', (name, value, expected) => {
  expect(isSecret(name, value, '')).toBe(expected);
});
