/** Turns the bytes of a reply into the text that `--refused-if` is matched against. */

import { isUtf8 } from 'node:buffer';
import type { IncomingHttpHeaders } from 'node:http';
import type { Transform } from 'node:stream';
import zlib from 'node:zlib';
import { decodeText } from '../../../../model/text-encoding.ts';
import type { HttpAnswer } from './reply.ts';

/**
 * How many bytes of a body are kept. A refusal shows near the start, and a download must not fill
 * the memory.
 */
export const KEPT_BODY = 1_000_000;

/** Only the start of a long body is kept, so a missing end is no error. */
const ALLOW_MISSING_END = { finishFlush: zlib.constants.Z_SYNC_FLUSH };

const DECOMPRESSORS = new Map<string, (bytes: Buffer) => Transform>([
  ['gzip', () => zlib.createGunzip(ALLOW_MISSING_END)],
  ['x-gzip', () => zlib.createGunzip(ALLOW_MISSING_END)],
  // Some servers leave out zlib's header, whose first byte has 8 in its lower four bits.
  [
    'deflate',
    ([first = 0]) =>
      (first & 0x0f) === 8
        ? zlib.createInflate(ALLOW_MISSING_END)
        : zlib.createInflateRaw(ALLOW_MISSING_END),
  ],
  ['br', () => zlib.createBrotliDecompress({ finishFlush: zlib.constants.BROTLI_OPERATION_FLUSH })],
  ['zstd', () => zlib.createZstdDecompress()],
]);

/** Undefined if the bytes are damaged. */
const decompressed = async (bytes: Buffer, coding: string): Promise<Buffer | undefined> => {
  const stream = DECOMPRESSORS.get(coding)?.(bytes);
  if (!stream) return undefined;
  const chunks: Buffer[] = [];
  let length = 0;
  try {
    for await (const chunk of stream.end(bytes) as AsyncIterable<Buffer>) {
      chunks.push(chunk);
      length += chunk.length;
      if (length >= KEPT_BODY) break;
    }
  } catch {
    return undefined;
  }
  return Buffer.concat(chunks);
};

const textOf = async (bytes: Buffer, contentType = ''): Promise<string> => {
  // Servers often declare ISO-8859-1 but send UTF-8, for which the library would give `Ã©` for `é`.
  if (isUtf8(bytes) && !bytes.includes(0)) return decodeText(bytes);
  // Its tables of characters are large, and few replies need them.
  const { decodeBuffer } = await import('encoding-sniffer');
  const [, charset = ''] = /charset=["']?([\w-]+)/i.exec(contentType) ?? [];
  return decodeBuffer(bytes, { transportLayerEncodingLabel: charset, defaultEncoding: 'utf-8' });
};

/** Codings that are no compression, such as `identity` or a misplaced `UTF-8`, change nothing. */
export const replyTextOf = async (
  received: Buffer,
  headers: IncomingHttpHeaders,
): Promise<Pick<HttpAnswer, 'body' | 'unreadCoding'>> => {
  if (received.length === 0) return { body: '' };
  const codings = `${headers['content-encoding']},${headers['transfer-encoding']}`
    .toLowerCase()
    .split(/\s*,\s*/)
    .filter((coding) => DECOMPRESSORS.has(coding));
  let bytes = received;
  for (const coding of codings.toReversed()) {
    const plain = await decompressed(bytes, coding);
    if (!plain) return { body: '', unreadCoding: coding };
    bytes = plain;
  }
  return { body: await textOf(bytes, headers['content-type']) };
};
