/**
 * Turns the bytes of a user's file into text, as the WHATWG Encoding Standard does: a file is UTF-8
 * unless it begins with the byte order mark of UTF-16, which `>` in Windows PowerShell writes.
 */

import { isUtf8 } from 'node:buffer';
import { getBOMEncoding, legacyHookDecode } from '@exodus/bytes/encoding-lite.js';

/** Decodes a whole file, without its byte order mark. */
export const decodeText = (bytes: Uint8Array): string => legacyHookDecode(bytes);

export const hasByteOrderMark = (bytes: Uint8Array): boolean => getBOMEncoding(bytes) !== null;

/** The numbers of the lines that lose characters in `decodeText`, as those in Windows-1252 do. */
export const undecodableLines = (bytes: Uint8Array): number[] =>
  isUtf8(bytes)
    ? []
    : decodeText(bytes)
        .split(/\r\n?|\n/)
        .flatMap((line, index) => (line.includes('\ufffd') ? [index + 1] : []));

/** Encodes a text with the encoding, the byte order mark and the line ends of an existing file. */
export const encodeLike = (original: Uint8Array, text: string): Buffer => {
  const encoding = getBOMEncoding(original);
  const [lineEnd = '\n'] = /\r\n?|\n/.exec(decodeText(original)) ?? [];
  const content = (encoding ? '\ufeff' : '') + text.replaceAll('\n', lineEnd);
  const bytes = Buffer.from(content, encoding?.startsWith('utf-16') ? 'utf16le' : 'utf8');
  return encoding === 'utf-16be' ? bytes.swap16() : bytes;
};

const LONGEST_MARK = 3;

/**
 * Converts a long file, such as a history or a log, to UTF-8 without a byte order mark. A file
 * without a mark passes unchanged, since a library's decoding stream would turn both `Müller` and
 * `Möller` in Windows-1252 into the same name.
 */
export async function* asUtf8(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let head = Buffer.alloc(0);
  let decoder: InstanceType<typeof TextDecoder> | undefined;
  const converted = (bytes: Uint8Array): Uint8Array =>
    decoder ? Buffer.from(decoder.decode(bytes, { stream: true })) : bytes;
  for await (const chunk of chunks) {
    if (head.length >= LONGEST_MARK) {
      yield converted(chunk);
      continue;
    }
    head = Buffer.concat([head, chunk]);
    if (head.length < LONGEST_MARK) continue;
    const encoding = getBOMEncoding(head);
    if (encoding) decoder = new TextDecoder(encoding);
    yield converted(head);
  }
  if (head.length < LONGEST_MARK) yield head;
}
