// @module-tag repository
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { text as textOf } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { coversKey } from '../../model/data-names.ts';
import type { HistoryEvent } from '../../model/event.ts';
import { keyFamilyOf } from '../../model/trap.ts';
import { Mask } from './mask.ts';
import { maskAgain } from './masked-copy.ts';

const KEY = 'rk_test_Zq9f8a7b6c5d4eXw31';
const ODD = 'zq"wü/x &+y\\k';
const UUID = '0b9e6c1a-4f7d-4c2e-9a55-3d1f8e7b6a20';
const SESSION = 'Xk3v-9QpL_z7TbW2mYc8RfHn0JdA5sUe';

const maskOf = (secret: string, ...keys: string[]): Mask => {
  const mask = new Mask();
  mask.addSecret('KEY', secret);
  mask.hideTokens('POST /orders/5f2b8c9d1e3a4b6c7d8e9f01');
  mask.observe({ type: 'request', keys } as unknown as HistoryEvent);
  return mask;
};

it.each([
  [KEY, `GET quota:${KEY}:day`, 'GET quota:#:day'],
  [KEY, `GET ${KEY.slice(0, 7)}…`, 'GET #…'],
  [KEY, `${KEY.slice(0, 13)}\n  ${KEY.slice(13)}`, '#\n  #'],
  [ODD, JSON.stringify({ key: ODD }), '{"key":"#"}'],
  [ODD, `/a?key=${encodeURIComponent(ODD)}`, '/a?key=#'],
  [ODD, String(new URLSearchParams({ key: ODD })), 'key=#'],
  ['hunter22', `Basic ${btoa('ann:hunter22')}`, 'Basic YW5uOm#'],
  ['QZonlyLetters', 'key:qzonlyletters', 'key:#'],
  [`zq'wü"x\\k`, String.raw`{'key': 'zq\'wü"x\\k'}`, "{'key': '#'}"],
  ['zebra_wallets', 'race-at-3-update-zebra-wallets', 'race-at-3-update-#'],
  ['swordfish', 'AUTH swordfish', 'AUTH #'],
  ['correct-horse-battery-9', 'key:correct-horse-*', 'key:#*'],
  [
    'redis://app:p%40ssw0rd@db1.example:6379',
    'p@ssw0rd at db1.example:6379',
    '# at db1.example:6379',
  ],
  ['Host={host};Password=hunter22', 'wrong: hunter22', 'wrong: #'],
  ['https://hooks.example/T1/a8Kd93LmQx7Zp2Vb', 'POST /T1/a8Kd93LmQx7Zp2Vb', 'POST /T1/#'],
])('hides %s in %s, and can put it back', (secret, text, expected) => {
  const mask = maskOf(secret);
  const masked = mask.text(text);
  expect(masked.replaceAll(/\[secret-KEY[-\d]+\]/g, '#')).toBe(expected);
  expect(mask.text(masked)).toBe(masked);
  expect(maskOf(secret).revealed([masked])).toEqual([text]);
});

it.each([
  '1',
  'postgres',
  'request',
  'redis-1',
  '734519',
  'myLockOptions',
  join(process.cwd(), 'a1.db'),
])('leaves fields, servers and folders alone if the secret is %s', (secret) => {
  const line = JSON.stringify({
    type: 'request',
    at: 734519,
    origin: '17345190',
    lockOptions: ['postgres-1', 'c1>redis-1'],
    folder: join(process.cwd(), '.redlock-chaos'),
  });
  expect(maskOf(secret).json(line)).toBe(line);
});

it.each([
  ['sess:#', SESSION],
  [':1:django.contrib.sessions.cache#', 'qzkwhxmvbtrplnsdgfjcyaeuio4xkqzw'],
  ['spring:session:sessions:expires:#', UUID],
  ['sess:#', 'SESSION4417209583aefcdb'],
  ['celery-task-meta-#', UUID],
  ['laravel_database_laravel_cache_#', 'fT7yQm2LxZp9RkVb4NcW8sHdJ1uGaE6oYi3KtBqX'],
  ['_session_id:2::#', '9f86d081884c7d659a2feaa0c55ad015'.repeat(2)],
  ['revoked:#', 'eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiI0MiJ9.dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1g'],
  ['/orders/#__lock__0000000001', '9f86d081884c7d659a2feaa0c55ad015'],
])('numbers the token in %s, and keeps the family of the key', (pattern, token) => {
  const key = pattern.replace('#', token);
  const mask = maskOf('', key);
  expect(mask.text(key)).toBe(pattern.replace('#', '[token-1]'));
  expect(mask.text(`sid=${token}; ${token.slice(0, 20)}…`)).toBe('sid=[token-1]; [token]…');
  expect(keyFamilyOf({ keys: [mask.text(key)] })).toBe(keyFamilyOf({ keys: [key] }));
});

it.each([
  'stock:42',
  'bull:mailQueue:wait',
  'cache:getUserByIdAndNameV2',
  'report_2026-12-31T10-00-00_eu-west-1',
  'rate:1798783200000123',
  'orders/694d8a1b2c3d4e5f',
  'order:5f2b8c9d1e3a4b6c7d8e9f01',
])('leaves %s readable', (key) => {
  expect(maskOf('', key).text(key)).toBe(key);
});

it('keeps distinct keys distinct, and within their patterns', () => {
  const keys = [`a:${UUID}`, `a:${SESSION}`, `b:${UUID}`, `a:${KEY}`];
  const masked = ['a:[token-1]', 'a:[token-2]', 'b:[token-1]', 'a:[secret-KEY-1]'];
  expect(maskOf(KEY, ...keys).data(keys)).toEqual(masked);
  expect(coversKey('key:a:sk_live_*', 'a:[secret-KEY-1]')).toBe(true);
  expect(coversKey('key:b:sk_live_*', 'a:[secret-KEY-1]')).toBe(false);
});

it('finds a secret that is split over the chunks of a history', async () => {
  const bytes = [...Buffer.from(`${JSON.stringify([ODD])}\n`)].map((byte) => Buffer.of(byte));
  expect(await textOf(maskOf(ODD).history(Readable.from(bytes)))).toBe('["[secret-KEY-1]"]\n');
});

it('rewrites a folder, but keeps binary output and the keys for a replay', () => {
  const folder = mkdtempSync(join(tmpdir(), 'mask-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const noise = '\xff'.repeat(1_024 * 1_024 - 5);
  writeFileSync(join(folder, 'c1.out'), `${noise}${KEY} ${UUID}`, 'latin1');
  writeFileSync(join(folder, 'run.json'), JSON.stringify([KEY, UUID]));
  writeFileSync(join(folder, 'docker-compose.yml'), `${KEY} ${UUID}`);
  maskAgain(folder, maskOf(KEY, UUID));
  const read = (name: string): string => readFileSync(join(folder, name), 'latin1');
  expect(read('c1.out').replace(noise, '')).toBe('[secret-KEY-1] [token-1]');
  expect(read('docker-compose.yml')).toBe(`[secret-KEY-1] ${UUID}`);
  expect(read('run.json')).toBe(`["[secret-KEY-1]","${UUID}"]`);
});

it('tells apart the values that a variable has in several files', () => {
  const mask = new Mask();
  for (const value of [KEY, 'swordfish', KEY]) mask.addFoundSecret('KEY', value);
  const masked = mask.text(`${KEY} swordfish`);
  expect(masked).toBe('[secret-KEY-1] [secret-KEY_2-1]');
  expect(mask.revealed(masked)).toBe(`${KEY} swordfish`);
});
