/** Opens a tar archive as if it were the folder of its files. */

import { basename } from 'node:path/posix';
import { pipeline, Readable } from 'node:stream';
import { extract } from 'tar-stream';
import { firstLineOf, RedlockChaosError, UsageError } from '../../model/errors.ts';
import { copiedLog, type LogFile } from './log-files.ts';

const MAGIC = 'ustar';
const MAGIC_START = 257;
/** POSIX puts a zero after the magic word, and GNU two spaces and a zero. No text has a zero. */
const HEAD_BYTES = MAGIC_START + 8;

const isArchive = async (bytes: AsyncIterable<Uint8Array>): Promise<boolean> => {
  let head = Buffer.alloc(0);
  for await (const chunk of bytes) {
    head = Buffer.concat([head, chunk]);
    if (head.length >= HEAD_BYTES) break;
  }
  const field = head.toString('latin1', MAGIC_START, HEAD_BYTES);
  return field.startsWith(MAGIC) && field.includes('\0');
};

/** Each is named by its path. Hidden files are left out, such as the `._app.log` of macOS. */
const membersOf = async (name: string, bytes: AsyncIterable<Uint8Array>): Promise<LogFile[]> => {
  const entries = extract();
  // The callback can be empty, since the loop gets the error too.
  pipeline(Readable.from(bytes), entries, () => {});
  const members: LogFile[] = [];
  try {
    for await (const entry of entries) {
      const { type, name: path } = entry.header;
      if (type !== 'file' || basename(path).startsWith('.')) entry.resume();
      else
        members.push(
          await copiedLog(`${name}/${path.replace(/^\.?\//, '')}`, Readable.from(entry)),
        );
    }
  } catch (cause) {
    if (cause instanceof RedlockChaosError) throw cause;
    throw new UsageError(`${name}: the archive is damaged (${firstLineOf(cause)})`, { cause });
  }
  if (members.length === 0) throw new UsageError(`${name}: the archive has no files`);
  return members.toSorted((one, other) => (one.name < other.name ? -1 : 1));
};

/**
 * Replaces each archive by its files, which get their base names if those are unique.
 * @throws UsageError if one is damaged or empty
 */
export const withArchivesOpened = async (files: readonly LogFile[]): Promise<LogFile[]> => {
  const opened: LogFile[] = [];
  for (const file of files) {
    const { name, openBytes } = file;
    if (openBytes && (await isArchive(openBytes()))) {
      opened.push(...(await membersOf(name, openBytes())));
    } else {
      opened.push(file);
    }
  }
  const isUnique = (name: string): boolean =>
    opened.filter((file) => basename(file.name) === name).length === 1;
  return opened.map((file) =>
    !files.includes(file) && isUnique(basename(file.name))
      ? { ...file, name: basename(file.name) }
      : file,
  );
};
