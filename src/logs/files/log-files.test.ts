import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, expect, it } from 'vitest';
import { type LogFile, logFiles } from './log-files.ts';

const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

const contentOf = async (source: LogFile | undefined): Promise<string> => {
  let text = '';
  for await (const chunk of source?.open() ?? []) text += Buffer.from(chunk).toString();
  return text;
};

it('reads a pipe to its end each time, also after somebody has read only a part of it', async () => {
  const chunks = ['one\n', 'two\n', 'three\n', 'four\n'].map((line) => Buffer.from(line));
  const [source] = logFiles(
    ['-'],
    (async function* () {
      yield* chunks;
    })(),
  );
  for await (const _ of source?.open() ?? []) break;
  expect(await contentOf(source)).toBe('one\ntwo\nthree\nfour\n');
  expect(await contentOf(source)).toBe('one\ntwo\nthree\nfour\n');
});

it('follows the links in a folder, and unpacks', async () => {
  mkdirSync(join(folder, 'pods'));
  mkdirSync(join(folder, 'containers'));
  writeFileSync(join(folder, 'pods', 'a.log'), gzipSync('from a\n'));
  symlinkSync(join(folder, 'pods', 'a.log'), join(folder, 'containers', 'a.log'));
  symlinkSync(join(folder, 'gone'), join(folder, 'containers', 'b.log'));
  const sources = logFiles([join(folder, 'containers')], process.stdin);
  expect(sources.map(({ name }) => name)).toEqual(['a.log']);
  expect(await contentOf(sources[0])).toBe('from a\n');
});

it('names a file that ends in the middle of what is packed', async () => {
  const file = join(folder, 'cut.log.gz');
  writeFileSync(file, gzipSync('a line that is long enough\n').subarray(0, 20));
  await expect(contentOf(logFiles([file], process.stdin)[0])).rejects.toThrow(/cut\.log\.gz/);
});
