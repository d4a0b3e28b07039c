/**
 * Converts a text file from UTF-16, or from UTF-8 with a byte-order mark, to plain UTF-8. Histories
 * and logs may have been saved by other tools, so their readers pass them through here.
 */

import { isUtf8 } from 'node:buffer';
import { TextDecoder } from 'node:util';
import { encodingOf } from '../model/text-encoding.ts';

/** Bytes in an unknown encoding pass unchanged. */
export async function* asUtf8(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let decoder: TextDecoder | undefined;
  let head = Buffer.alloc(0);
  let isDetected = false;
  for await (const chunk of chunks) {
    if (isDetected) {
      yield decoder ? Buffer.from(decoder.decode(chunk, { stream: true })) : chunk;
      continue;
    }
    head = Buffer.concat([head, chunk]);
    // Three bytes are enough to recognise the encoding.
    if (head.length < 3) continue;
    isDetected = true;
    const { encoding, mark: markLength } = encodingOf(head);
    if (encoding !== 'utf-8') decoder = new TextDecoder(encoding);
    const rest = head.subarray(markLength);
    yield decoder ? Buffer.from(decoder.decode(rest, { stream: true })) : rest;
  }
  if (!isDetected) yield head;
}

const REPLACEMENT = '\ufffd';
const singleByteDecoder = new TextDecoder('windows-1252');

/**
 * Decodes a line as UTF-8. An invalid line is decoded with one character for each byte instead,
 * because replacement characters would make different names look equal.
 */
export const textOf = (line: Buffer): string => {
  const text = line.toString('utf8');
  return text.includes(REPLACEMENT) && !isUtf8(line) ? singleByteDecoder.decode(line) : text;
};
