import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { addressInWords } from './address.ts';
import { mentionsOfRedis } from './project-databases.ts';
import { mayUseSqlite } from './sqlite-files.ts';

const projectWith = (file: string, text: string): string => {
  const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  mkdirSync(dirname(join(folder, file)), { recursive: true });
  writeFileSync(join(folder, file), text);
  return folder;
};

it.each([
  ['data/shop', 'SQLite format 3\0', true],
  ['settings.py', 'URL = "sqlite:////var/lib/shop.db"', true],
  ['app.py', 'import psycopg', false],
  ['package-lock.json', '{"peerDependencies": {"sqlite3": "*"}}', false],
  ['node_modules/tool/cache.db', 'SQLite format 3\0', false],
])('a project with %s (%j) needs its SQLite files guarded: %s', (file, text, isNeeded) => {
  expect(mayUseSqlite(projectWith(file, text))).toBe(isNeeded);
});

it.each([
  ['.env', 'REDIS_HOST=cache\r\nREDIS_PORT=6390\r\n', ['cache:6390']],
  ['.env', 'BROKER=rediss://:secret@cache:25061/0', ['cache:25061']],
  ['settings.py', 'REDIS_URL = "redis://localhost/1"', ['localhost:6379']],
  ['app.py', 'cache = redis.Redis(host="localhost", port=6390)', ['localhost:6390']],
  ['app.js', "new Redis({ host: 'cache', port: 6390 })", ['cache:6390']],
  ['application.yml', 'redis:\n  host: cache\nserver:\n  port: 8080', ['cache:6379']],
  ['.env', 'REDIS_URL=redis://localhost', []],
  ['app.js', "new Redis(process.env.REDIS_URL ?? 'redis://localhost')", []],
  ['app.py', 'url = os.environ.get("REDIS_URL", "redis://localhost")', []],
  ['app.py', 'Redis(host=host, port=port)', []],
])('beside REDIS_URL, %s with %j names the Redis at %j', (file, text, addresses) => {
  const mentions = mentionsOfRedis(['REDIS_URL'], projectWith(file, text));
  expect(mentions.map(({ address }) => addressInWords(address))).toEqual(addresses);
});
