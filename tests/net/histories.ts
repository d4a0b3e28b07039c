/**
 * The recorded histories on disk. A history is named by its path under tests/net, without the
 * extension: `built-in/failover.sentinel`.
 */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { brotliCompressSync, brotliDecompressSync } from 'node:zlib';
import { checkHistory, type Judged } from '../../src/judge/check-history.ts';

export const NET = dirname(fileURLToPath(import.meta.url));

/** Brotli makes a history a quarter smaller than gzip does. */
const EXTENSION = '.jsonl.br';

export const historyNames = (): string[] =>
  readdirSync(NET, { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith(EXTENSION))
    .map((path) => path.slice(0, -EXTENSION.length))
    .sort();

export const readHistory = (name: string): Buffer =>
  brotliDecompressSync(readFileSync(join(NET, name + EXTENSION)));

export const judgeHistory = (name: string): Promise<Judged> =>
  checkHistory(Readable.from([readHistory(name)]));

export const storeHistory = (name: string, runFolder: string): void => {
  const history = withoutDirectories(readFileSync(join(runFolder, 'history.jsonl'), 'utf8'));
  const path = join(NET, name + EXTENSION);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, brotliCompressSync(history));
};

/**
 * Shortens each path on this machine to its file name. Commands and stack traces contain such
 * paths.
 */
const withoutDirectories = (history: string): string => {
  const roots = readdirSync('/').filter((name) => /^\w+$/.test(name));
  const directory = new RegExp(
    String.raw`(?:file://|(?<![\w./}-]))/(?:${roots.join('|')})/(?:[\w.@+-]+/)*`,
    'g',
  );
  return history.replace(directory, '');
};

/** The file that pins the judgement of a history. */
export const pinPath = (name: string): string => join(NET, `${name}.txt`);

export const readPin = (name: string): string => readFileSync(pinPath(name), 'utf8');
