import { expect, it } from 'vitest';
import type { Runtime } from '../../runtime/runtime.ts';
import { commandsIn, loseLastWrites } from './append-only-file.ts';

const command = (...words: readonly string[]): string =>
  `*${words.length}\r\n${words.map((word) => `$${Buffer.byteLength(word)}\r\n${word}\r\n`).join('')}`;

it('finds the offset of each command, whatever its arguments contain', () => {
  const select = command('SELECT', '0');
  const set = command('SET', 'lock:ö', 'a\r\n*1\r\n', 'PXAT', '1');
  const del = command('del', 'lock:ö');
  const file = Buffer.from(`#TS:1700000000\r\n${select}${set}${del}`);
  expect(commandsIn(file)).toEqual([
    { offset: 16, name: 'SELECT' },
    { offset: 16 + select.length, name: 'SET' },
    { offset: 16 + select.length + Buffer.byteLength(set), name: 'DEL' },
  ]);
});

it('reports a file that ends within a line', () => {
  expect(() => commandsIn(Buffer.from(`${command('SET', 'a', 'b')}*3\r\n$3`))).toThrow(
    /ends within a line, at byte 31/,
  );
});

/** A runtime whose node has these files. */
const disk = (files: Record<string, string>): Runtime => {
  const fake: Partial<Runtime> = {
    readFile: async (_, path) => (path in files ? Buffer.from(files[path] ?? '') : undefined),
    writeFile: async (_, path, content) => {
      files[path] = content.toString();
    },
  };
  return fake as Runtime;
};

it('truncates the current file: the last one in the manifest, or the only one before Redis 7.0', async () => {
  const older = command('SET', 'a', '1');
  const last = command('SET', 'b', '2');
  const before = { 'appendonly.aof': older + last };
  expect(await loseLastWrites(disk(before), 'redis-1', 'last set')).toBe(
    'the last 27 of 54 bytes of its append-only file lost',
  );
  expect(before).toEqual({ 'appendonly.aof': older });

  const manifest = 'file a.base seq 1 type b\nfile a.1 seq 1 type i\nfile a.2 seq 2 type i\n';
  const since = {
    'appendonlydir/appendonly.aof.manifest': manifest,
    'appendonlydir/a.1': older,
    'appendonlydir/a.2': last,
  };
  await loseLastWrites(disk(since), 'redis-1', 'last byte');
  expect(since).toEqual({
    ...since,
    'appendonlydir/a.1': older,
    'appendonlydir/a.2': last.slice(0, -1),
  });

  await expect(loseLastWrites(disk({}), 'redis-1', 'last set')).rejects.toThrow(
    'redis-1 keeps no append-only file',
  );
});
