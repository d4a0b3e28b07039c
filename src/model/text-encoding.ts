/**
 * Detects whether a text file is UTF-8 or UTF-16, and decodes it. Users' files are not always
 * UTF-8: for example, `>` in Windows PowerShell writes UTF-16.
 */

import { isUtf8 } from 'node:buffer';

type Encoding = 'utf-8' | 'utf-16le' | 'utf-16be';

/**
 * The first bytes of files that are not plain UTF-8. They are a byte order mark, whose length is
 * `mark`, or the `{` of a JSON file in two bytes.
 */
const FILE_SIGNATURES: readonly {
  readonly bytes: readonly number[];
  readonly mark: number;
  readonly encoding: Encoding;
}[] = [
  { bytes: [0xef, 0xbb, 0xbf], mark: 3, encoding: 'utf-8' },
  { bytes: [0xff, 0xfe], mark: 2, encoding: 'utf-16le' },
  { bytes: [0xfe, 0xff], mark: 2, encoding: 'utf-16be' },
  { bytes: [0x7b, 0x00], mark: 0, encoding: 'utf-16le' },
  { bytes: [0x00, 0x7b], mark: 0, encoding: 'utf-16be' },
];

/** Needs only the first three bytes. `mark`: the length of the byte order mark. */
export const encodingOf = (
  bytes: Uint8Array,
): { readonly encoding: Encoding; readonly mark: number } =>
  FILE_SIGNATURES.find((beginning) => beginning.bytes.every((byte, at) => bytes[at] === byte)) ?? {
    encoding: 'utf-8',
    mark: 0,
  };

/** Decodes a whole file, without its byte order mark. */
export const decodeText = (bytes: Uint8Array): string => {
  const { encoding, mark } = encodingOf(bytes);
  return new TextDecoder(encoding).decode(bytes.subarray(mark));
};

/** The numbers of the lines that lose characters in `decodeText`, as those in Windows-1252 do. */
export const undecodableLines = (bytes: Buffer): number[] =>
  encodingOf(bytes).encoding === 'utf-8'
    ? bytes
        .toString('latin1')
        .split(/\r\n?|\n/)
        .flatMap((line, index) => (isUtf8(Buffer.from(line, 'latin1')) ? [] : [index + 1]))
    : [];

/** Encodes a text with the encoding, the byte order mark and the line ends of an existing file. */
export const encodeLike = (original: Uint8Array, text: string): Buffer => {
  const { encoding, mark } = encodingOf(original);
  const [lineEnd = '\n'] = /\r\n?|\n/.exec(decodeText(original)) ?? [];
  // Without a mark, UTF-16 is recognised only by a `{`, with which the new text may not begin.
  const hasMark = mark > 0 || encoding !== 'utf-8';
  const content = (hasMark ? '\ufeff' : '') + text.replaceAll('\n', lineEnd);
  const bytes = Buffer.from(content, encoding === 'utf-8' ? 'utf8' : 'utf16le');
  return encoding === 'utf-16be' ? bytes.swap16() : bytes;
};
