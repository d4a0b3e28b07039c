/** Opens the logs that people name: files, packed files, folders, and standard input. */
import {
  appendFileSync,
  createReadStream,
  mkdtempSync,
  openSync,
  readdirSync,
  readSync,
  rmSync,
  statSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { pipeline, Readable } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { asUtf8 } from '../../history/encoding.ts';
import {
  InfrastructureError,
  messageOf,
  RedlockChaosError,
  UsageError,
} from '../../model/errors.ts';

export interface LogFile {
  /** As it is quoted. */
  readonly name: string;
  /** Undefined for a pipe, which can be read only once. */
  readonly path?: string;
  readonly bytes: number;
  /** Its text in UTF-8, from the beginning. */
  readonly open: () => AsyncIterable<Uint8Array>;
  /** Call it with the bytes so far while another thread reads the file. */
  readonly onRead?: (bytes: number) => void;
}

/**
 * The name of a log without what its rotation adds: `app.log.1.gz` was written by the same program
 * as `app.log`.
 */
export const writerOf = (name: string): string =>
  name
    .replace(/\.gz$/, '')
    .replace(/(?<=\.\w+)[.-]\d+$|[.-]\d{4}-?\d\d-?\d\d(?:-?\d+)?(?=\.\w+$|$)/, '');

export const STANDARD_INPUT = '-';
const CHUNK = 1 << 20;
const GZIP = [0x1f, 0x8b];
/** So many bytes tell the format. */
const MARK = 4;
/** How files begin that need another program first. */
const PACKED: Readonly<Record<string, string>> = {
  '28b52ffd': 'zstd -d',
  fd377a58: 'xz -d',
  '425a6839': 'bzip2 -d',
  '504b0304': 'unzip',
};

/**
 * The files behind all paths, by name.
 * @throws UsageError where one cannot be read
 */
export const logFiles = (paths: readonly string[], input: AsyncIterable<Uint8Array>): LogFile[] => {
  const files = paths.flatMap((path) => (path === STANDARD_INPUT ? [path] : filesIn(path)));
  const isUnique = (name: string): boolean =>
    files.filter((file) => basename(file) === name).length === 1;
  return [...new Set(files)].map((path) => {
    if (path === STANDARD_INPUT) return new PipedLog('standard input', input);
    const name = isUnique(basename(path)) ? basename(path) : path;
    const file = statSync(path);
    if (!file.isFile()) return new PipedLog(name, bytesOf(path));
    return { name, path, bytes: file.size, open: () => textOf(path, bytesOf(path)) };
  });
};

const unreadable = (path: string, cause: unknown): UsageError =>
  new UsageError(`cannot read ${path}: ${messageOf(cause)}`, {
    hint: 'Name logs, a folder of logs, a run folder, or - for standard input.',
    cause,
  });

const filesIn = (path: string): string[] => {
  try {
    if (!statSync(path).isDirectory()) return [path];
    const files = readdirSync(path, { withFileTypes: true, recursive: true })
      .filter(({ name }) => !name.startsWith('.'))
      .map(({ parentPath, name }) => join(parentPath, name))
      // Kubernetes, for example, keeps a folder of links to logs.
      .filter((file) => statSync(file, { throwIfNoEntry: false })?.isFile());
    if (files.length === 0) throw new Error('the folder has no files');
    return files.toSorted();
  } catch (cause) {
    throw unreadable(path, cause);
  }
};

/** The file is opened at the first read. */
async function* bytesOf(path: string): AsyncGenerator<Uint8Array> {
  yield* createReadStream(path, { highWaterMark: CHUNK });
}

/**
 * In UTF-8, and with line feeds.
 * @throws UsageError if it cannot be read, or unpacked
 */
const textOf = (name: string, bytes: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> =>
  withLineFeeds(asUtf8(unpacked(name, bytes)));

async function* unpacked(
  name: string,
  bytes: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  const chunks = bytes[Symbol.asyncIterator]();
  let head = Buffer.alloc(0);
  async function* all(): AsyncGenerator<Uint8Array> {
    yield head;
    yield* { [Symbol.asyncIterator]: () => chunks };
  }
  try {
    while (head.length < MARK) {
      const { value, done } = await chunks.next();
      if (done) break;
      head = Buffer.concat([head, value]);
    }
    const program = PACKED[head.toString('hex', 0, MARK)];
    if (program !== undefined) {
      throw new UsageError(`${name} is compressed`, { hint: `Unpack it first, with ${program}.` });
    }
    const isGzip = GZIP.every((byte, at) => head[at] === byte);
    // An error of the file reaches the reader by way of the last stream.
    yield* isGzip
      ? pipeline(Readable.from(all()), createGunzip({ chunkSize: CHUNK }), () => {})
      : all();
  } catch (cause) {
    throw cause instanceof RedlockChaosError ? cause : unreadable(name, cause);
  } finally {
    await chunks.return?.();
  }
}

const FEED = 0x0a;
const RETURN = 0x0d;
const SPACE = 0x20;

/** Old programs end lines with a carriage return alone. Then a line feed stands within a cell. */
async function* withLineFeeds(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let hasReturns: boolean | undefined;
  for await (const chunk of chunks) {
    hasReturns ??= chunk.includes(RETURN) && endsWithReturns(chunk);
    yield hasReturns
      ? chunk.map((byte) => (byte === RETURN ? FEED : byte === FEED ? SPACE : byte))
      : chunk;
  }
}

const endsWithReturns = (chunk: Uint8Array): boolean => {
  const count = (wanted: number): number =>
    chunk.reduce((sum, byte) => sum + Number(byte === wanted), 0);
  return count(RETURN) > count(FEED);
};

/**
 * A log is read several times: to recognise it, to judge it, and to quote it. So what came through
 * a pipe is kept in a file.
 */
class PipedLog implements LogFile {
  readonly name: string;
  readonly bytes = 0;
  readonly #rest: AsyncIterator<Uint8Array>;
  readonly #copy = unnamedFile();
  #length = 0;
  readonly open = (): AsyncIterable<Uint8Array> => textOf(this.name, this.#chunks());

  constructor(name: string, input: AsyncIterable<Uint8Array>) {
    this.name = name;
    this.#rest = input[Symbol.asyncIterator]();
  }

  async *#chunks(): AsyncGenerator<Uint8Array> {
    for (let at = 0; at < this.#length || (await this.#readOn()); ) {
      const chunk = Buffer.allocUnsafe(Math.min(CHUNK, this.#length - at));
      const size = readSync(this.#copy, chunk, 0, chunk.length, at);
      at += size;
      yield chunk.subarray(0, size);
    }
  }

  /** Resolves to whether there was more. */
  async #readOn(): Promise<boolean> {
    const { value, done } = await this.#rest.next();
    if (done) return false;
    try {
      appendFileSync(this.#copy, value);
    } catch (cause) {
      throw new InfrastructureError(
        `${this.name} is too long to be kept in ${tmpdir()}: ${messageOf(cause)}`,
        {
          hint: 'Save it to a file, and judge that.',
          cause,
        },
      );
    }
    this.#length += value.length;
    return true;
  }
}

/** It ends with this process, however that ends. */
const unnamedFile = (): number => {
  const folder = mkdtempSync(join(tmpdir(), 'redlock-chaos-'));
  try {
    return openSync(join(folder, 'log'), 'w+');
  } finally {
    rmSync(folder, { recursive: true });
  }
};
