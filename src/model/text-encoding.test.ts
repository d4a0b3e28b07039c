import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { expect, it } from 'vitest';
import { asUtf8, decodeText } from './text-encoding.ts';

const TEXT = '{ name: Müller }\r\n';
const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le');

it.each([
  ['UTF-8', Buffer.from(TEXT)],
  ['UTF-8 with a mark', Buffer.from(`\ufeff${TEXT}`)],
  ['UTF-16 with a mark', utf16(`\ufeff${TEXT}`)],
  ['UTF-16, the high byte first', utf16(`\ufeff${TEXT}`).swap16()],
])('%s is read as what it says, whole or byte by byte', async (_, bytes) => {
  expect(decodeText(bytes)).toBe(TEXT);
  const chunks = Readable.from([...bytes].map((byte) => Buffer.of(byte)));
  expect(String(await buffer(Readable.from(asUtf8(chunks))))).toBe(TEXT);
});
