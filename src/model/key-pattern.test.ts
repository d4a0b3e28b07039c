import { expect, it } from 'vitest';
import { coversKey, ignoreValueOf, nameOfFamily } from './data-names.ts';
import { patternOfKey } from './key-pattern.ts';

const MD5 = 'be72d5ee332d80a259b64ba33ca837e6';
const UUID = '36af91de-cdba-410a-866d-3d903fcf20d3';

/** The name of a family, and some of its keys. */
const FAMILIES: readonly (readonly [string, ...string[]])[] = [
  [
    'flask_cache_*',
    'flask_cache_k7mIbOxBFAicABXY3zu+Bg',
    'flask_cache_/x/9fQk2LpAbWq1Zr/Qa/',
    'flask_cache_OxzxCsyUrOsGSDrlgHckLr',
  ],
  ['flask_cache_CTFd.utils._get_config_memver', 'flask_cache_CTFd.utils._get_config_memver'],
  ['flask_cache_view//scoreboard', 'flask_cache_view//scoreboard'],
  [':*:views.cache_page..GET.*.en-us', `:1:views.cache_page..GET.${MD5}.${MD5}.en-us`],
  [':{id}:{hex}', `:1:${MD5}`],
  ['views/posts/*', `views/posts/1-20240101/${MD5}`],
  ['laravel_cache_:*', `laravel_cache_:${MD5}`],
  ['laravel_cache_:*:name', `laravel_cache_:${MD5}:name`],
  ['session:*', 'session:_a-Xk3v-9QpL_z7TbW2m-', 'session:k7mIbOxBFAicABXYuzuXBg=='],
  ['USER_SESSION_*', 'USER_SESSION_aB+DjL8aKM/z9jmuHZfrLg=='],
  ['app_rl_*', 'app_rl_k7mIbOxBFAicABXYuzuXBg'],
  ['user:*', 'user:7', 'user:ann17', 'user:ann@example.com', 'user:1, 2'],
  ['user:*:cart', 'user:7:cart'],
  ['user:{*}:cart', 'user:{7}:cart'],
  ['user_*_cart', 'user_7_cart'],
  ['user_*_profile', `user_${UUID}_profile`],
  ['shop|price|*', 'shop|price|1.50'],
  ['task-meta-*', `task-meta-${UUID}`],
  ['cache:getUserById:*', 'cache:getUserById:7'],
  ['cart*', 'cart7'],
  ['{uuid}', UUID],
  ['{hex}', MD5],
  ['{id}', 'k7mIbOxBFAicABXYuzuXBg==', '17', 'fade12'],
];

it.each(FAMILIES)('names the family %s', (name, ...keys) => {
  for (const key of keys) expect(nameOfFamily(patternOfKey(key))).toBe(`key:${name}`);
});

it.each(FAMILIES)('advises a value that covers the keys of %s, and no others', (name, ...keys) => {
  const allKeys = FAMILIES.flatMap(([, ...members]) => members);
  expect(allKeys.filter((key) => coversKey(ignoreValueOf(`key:${name}`), key))).toEqual(keys);
});

it('lets a star of a stored --ignore cover any text', () => {
  expect(coversKey('key:flask_cache_*', 'flask_cache_view//scoreboard')).toBe(true);
  expect(coversKey('key:*', UUID)).toBe(true);
});

it('takes the label of a hidden token for an id', () => {
  expect(coversKey('key:{uuid}', '[token-1]')).toBe(true);
  expect(coversKey('key:{uuid}', 'session:[token-1]')).toBe(false);
});
