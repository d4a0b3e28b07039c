/**
 * Detects whether a text file is UTF-8 or UTF-16, and decodes it. Users' files are not always
 * UTF-8: for example, `>` in Windows PowerShell writes UTF-16.
 */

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
