/**
 * Opens the logs that the user names to `check`: files, gzip files, folders, pipes and standard
 * input. Each becomes a `LogFile`, which yields UTF-8 text and can be read more than once.
 */
import {
  appendFileSync,
  createReadStream,
  mkdtempDisposableSync,
  openSync,
  readdirSync,
  readSync,
  statSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { pipeline, Readable } from 'node:stream';
import { createGunzip } from 'node:zlib';
import {
  InfrastructureError,
  messageOf,
  RedlockChaosError,
  UsageError,
  unopenable,
} from '../../model/errors.ts';
import { asUtf8 } from '../../model/text-encoding.ts';

export interface LogFile {
  /** The name under which reports quote it: the base name if that is unique, or else the path. */
  readonly name: string;
  /** Undefined for a pipe, which cannot be opened a second time. */
  readonly path?: string;
  /** The size on disk, or 0 for a pipe. */
  readonly bytes: number;
  /** Yields its text in UTF-8, from the beginning. */
  readonly open: () => AsyncIterable<Uint8Array>;
  /** Yields its bytes without their compression. Only an archive needs this. */
  readonly openBytes?: () => AsyncIterable<Uint8Array>;
  /**
   * Reports progress. While another thread reads the file, call it with the number of bytes read so
   * far.
   */
  readonly onRead?: (bytes: number) => void;
}

/**
 * The name of a log without what its rotation adds: `app.log.1.gz` was written by the same program
 * as `app.log`.
 */
export const writerOf = (name: string): string =>
  name
    .replace(/\.gz$/, '')
    // A number after the extension (`app.log.1`), or a date (`app-2026-03-04.log`).
    .replace(/(?<=\.\w+)[.-]\d+$|[.-]\d{4}-?\d\d-?\d\d(?:-?\d+)?(?=\.\w+$|$)/, '');

export const STANDARD_INPUT = '-';
const CHUNK_BYTES = 1 << 20;
const GZIP_MAGIC = [0x1f, 0x8b];
/** The number of leading bytes that identify a compressed file. */
const MAGIC_BYTES = 4;
/**
 * Compression formats that we cannot read, by their leading bytes in hex, with the command that
 * unpacks each.
 */
const UNPACK_COMMANDS: Readonly<Record<string, string>> = {
  '28b52ffd': 'zstd -d',
  fd377a58: 'xz -d',
  '425a6839': 'bzip2 -d',
  '504b0304': 'unzip',
};

/**
 * Lists the logs at these paths. A folder stands for all files in it, and `-` for `input`.
 * @throws UsageError if a path cannot be read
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
    const openBytes = () => unpacked(path, bytesOf(path));
    return { name, path, bytes: file.size, open: () => textOf(openBytes()), openBytes };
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
  yield* createReadStream(path, { highWaterMark: CHUNK_BYTES });
}

/** Converts the bytes to UTF-8 with line feeds as line ends. */
const textOf = (bytes: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> =>
  withLineFeeds(asUtf8(bytes));

/**
 * Reads the first bytes to recognise the compression, and then yields all bytes, unpacked if they
 * are gzip.
 * @throws UsageError if they cannot be read or unpacked
 */
async function* unpacked(
  name: string,
  bytes: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  const chunks = bytes[Symbol.asyncIterator]();
  let head = Buffer.alloc(0);
  async function* allChunks(): AsyncGenerator<Uint8Array> {
    yield head;
    yield* { [Symbol.asyncIterator]: () => chunks };
  }
  try {
    while (head.length < MAGIC_BYTES) {
      const { value, done } = await chunks.next();
      if (done) break;
      head = Buffer.concat([head, value]);
    }
    const program = UNPACK_COMMANDS[head.toString('hex', 0, MAGIC_BYTES)];
    if (program !== undefined) {
      throw new UsageError(`${name} is compressed`, { hint: `Unpack it first, with ${program}.` });
    }
    const isGzip = GZIP_MAGIC.every((byte, at) => head[at] === byte);
    // The callback can be empty: `pipeline` passes an error on to the last stream, whose reader
    // gets it.
    yield* isGzip
      ? pipeline(Readable.from(allChunks()), createGunzip({ chunkSize: CHUNK_BYTES }), () => {})
      : allChunks();
  } catch (cause) {
    throw cause instanceof RedlockChaosError ? cause : unopenable(name, cause);
  } finally {
    await chunks.return?.();
  }
}

const LINE_FEED = 0x0a;
const CARRIAGE_RETURN = 0x0d;
const SPACE = 0x20;

/**
 * Converts the text of old programs that end their lines with a carriage return alone. In such a
 * file, a line feed is a break within a cell of a table, so it becomes a space.
 */
async function* withLineFeeds(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  // The first chunk decides for the whole file.
  let usesBareReturns: boolean | undefined;
  for await (const chunk of chunks) {
    usesBareReturns ??= chunk.includes(CARRIAGE_RETURN) && linesEndWithReturns(chunk);
    yield usesBareReturns ? chunk.map(convertLineEnd) : chunk;
  }
}

const convertLineEnd = (byte: number): number => {
  if (byte === CARRIAGE_RETURN) return LINE_FEED;
  return byte === LINE_FEED ? SPACE : byte;
};

const linesEndWithReturns = (chunk: Uint8Array): boolean => {
  const count = (wanted: number): number =>
    chunk.reduce((sum, byte) => sum + Number(byte === wanted), 0);
  return count(CARRIAGE_RETURN) > count(LINE_FEED);
};

/**
 * A log is read several times: to recognise it, to judge it, and to quote it. So what came through
 * a pipe is kept in a file.
 */
class PipedLog implements LogFile {
  readonly name: string;
  readonly bytes = 0;
  readonly #unreadInput: AsyncIterator<Uint8Array>;
  readonly #copyDescriptor = unnamedFile();
  #copiedBytes = 0;
  readonly openBytes = (): AsyncIterable<Uint8Array> => unpacked(this.name, this.#chunks());
  readonly open = (): AsyncIterable<Uint8Array> => textOf(this.openBytes());

  constructor(name: string, input: AsyncIterable<Uint8Array>) {
    this.name = name;
    this.#unreadInput = input[Symbol.asyncIterator]();
  }

  /**
   * Yields what is in the copy already, and extends the copy from the pipe whenever it is used up.
   */
  async *#chunks(): AsyncGenerator<Uint8Array> {
    for (let at = 0; at < this.#copiedBytes || (await this.#copyNextChunk());) {
      const chunk = Buffer.allocUnsafe(Math.min(CHUNK_BYTES, this.#copiedBytes - at));
      const size = readSync(this.#copyDescriptor, chunk, 0, chunk.length, at);
      at += size;
      yield chunk.subarray(0, size);
    }
  }

  async copyAll(): Promise<void> {
    while (await this.#copyNextChunk());
  }

  /** Appends the next chunk of the pipe to the copy. Resolves to false at the end of the pipe. */
  async #copyNextChunk(): Promise<boolean> {
    const { value, done } = await this.#unreadInput.next();
    if (done) return false;
    try {
      appendFileSync(this.#copyDescriptor, value);
    } catch (cause) {
      throw new InfrastructureError(
        `${this.name} is too long to be kept in ${tmpdir()}: ${messageOf(cause)}`,
        {
          hint: 'Save it to a file, and judge that.',
          cause,
        },
      );
    }
    this.#copiedBytes += value.length;
    return true;
  }
}

/** A log whose bytes can be had only now, as those of a file in an archive. */
export const copiedLog = async (
  name: string,
  bytes: AsyncIterable<Uint8Array>,
): Promise<LogFile> => {
  const log = new PipedLog(name, bytes);
  await log.copyAll();
  return log;
};

/**
 * Opens a temporary file and deletes its name at once. The system then frees it when this process
 * ends, even by a crash.
 */
const unnamedFile = (): number => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'redlock-chaos-'));
  return openSync(join(folder.path, 'log'), 'w+');
};
