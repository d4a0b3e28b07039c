import { createHash } from 'node:crypto';
import { expect, it } from 'vitest';
import { keyFamiliesIn } from './key-families.ts';

const familyAmong = (repeats: string[][], key: string): string =>
  keyFamiliesIn([repeats])(key).text;

it.each([
  ['random words', [['invite:xkqzp'], ['invite:mwtra']], 'invite:lop', 'invite:{id}'],
  ['random names', [['job:calm-owl'], ['job:red-fox']], 'job:shy-bear', 'job:{id}'],
  ['an id that is a word by chance', [['code:k3j9x'], ['code:7fq2z']], 'code:abcdek', 'code:{id}'],
  [
    'a fixed word beside ids',
    [
      ['user:me', 'user:7'],
      ['user:me', 'user:8'],
    ],
    'user:me',
    'user:me',
  ],
  ['a key that no repeat has', [[], []], 'app_cache_7f:name', 'app_cache_{id}:name'],
  ['a key that comes and goes', [['app_cache_7f'], []], 'app_cache_9a', 'app_cache_{id}'],
  ['a new key beside ids', [['app_7f'], ['app_9a']], 'app_view/home', 'app_view/home'],
  ['a new word beside hashes', [['app_7f3a9c0d11'], ['app_9a77b0c2e4']], 'app_top', 'app_top'],
  ['keys that take turns', [['cart:1'], ['wish:1']], 'cart:1', 'cart:{id}'],
])('finds the family of %s', (_, repeats, key, family) => {
  expect(familyAmong(repeats, key)).toBe(family);
});

it.each([
  ['flask_cache_', 'base64', 22],
  ['session:', 'base64url', 32],
  ['', 'base64', 44],
  ['', 'base64url', 21],
  ['code.', 'base64url', 8],
  ['short-', 'hex', 6],
] as const)('keeps all random keys %s… in %s of length %i together', (prefix, encoding, length) => {
  const keys = Array.from(
    { length: 1_000 },
    (_, seed) => prefix + createHash('sha256').update(`${seed}`).digest(encoding).slice(0, length),
  );
  const familyOf = keyFamiliesIn([keys.slice(0, 2).map((key) => [key])]);
  expect([...new Set(keys.map((key) => familyOf(key).text))]).toEqual([`${prefix}{id}`]);
});
