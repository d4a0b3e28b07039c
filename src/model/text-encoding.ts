/** Which encoding a text file is in, as people and their tools save it. */

type Encoding = 'utf-8' | 'utf-16le' | 'utf-16be';

/**
 * How files begin that are not plain UTF-8: with a mark, or with a first character that takes two
 * bytes.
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

/** `>` in Windows PowerShell writes UTF-16. */
export const decodeText = (bytes: Uint8Array): string => {
  const { encoding, mark } = encodingOf(bytes);
  return new TextDecoder(encoding).decode(bytes.subarray(mark));
};
