import { expect, it } from 'vitest';
import { drawOne, randomFrom } from '../../../../model/random.ts';
import {
  encodeCommand,
  type RespPiece,
  RespReader,
  type RespValue,
  textsOf,
} from './resp-reader.ts';

type Encoded = readonly [bytes: string, value: RespValue];

const TEXTS = ['', 'orders', 'a\r\nb', '*1\r\n$3\r\n', 'größe', 'x'.repeat(300)];

const drawValue = (random: () => number, depth: number): Encoded => {
  const kind = drawOne(random, [...'+-:_#,$=!', 'nil', ...(depth > 0 ? '*~>%|' : '')]);
  if (kind === 'nil') return ['$-1\r\n', { kind: '$' }];
  if (kind === '_') return ['_\r\n', { kind }];
  if ('+-:#,'.includes(kind)) return [`${kind}12\r\n`, { kind, text: '12' }];
  if ('$=!'.includes(kind)) {
    const text = drawOne(random, TEXTS);
    return [`${kind}${Buffer.byteLength(text)}\r\n${text}\r\n`, { kind, text }];
  }
  const size = Math.floor(random() * 3);
  const items = Array.from({ length: '%|'.includes(kind) ? 2 * size : size }, () =>
    drawValue(random, depth - 1),
  );
  const bytes = `${kind}${size}\r\n${items.map(([item]) => item).join('')}`;
  if (kind !== '|') return [bytes, { kind, items: items.map(([, value]) => value) }];
  const [attributed, value] = drawValue(random, depth - 1);
  return [bytes + attributed, value];
};

it('finds the same messages and bytes wherever the stream is cut', () => {
  for (let seed = 0; seed < 300; seed += 1) {
    const random = randomFrom('resp', seed);
    const sent = Array.from({ length: 8 }, () => drawValue(random, 3));
    const stream = Buffer.from(sent.map(([bytes]) => bytes).join(''));
    const reader = new RespReader('server');
    const read: Encoded[] = [];
    for (let at = 0; at < stream.length;) {
      const next = at + 1 + Math.floor(random() * drawOne(random, [1, 8, 400]));
      read.push(
        ...reader
          .push(stream.subarray(at, next))
          .map(({ bytes, value }): Encoded => [String(bytes), value as RespValue]),
      );
      at = next;
    }
    expect(read, `seed ${seed}`).toEqual(sent);
    expect(reader.unread()).toHaveLength(0);
  }
});

const inChunks = (reader: RespReader, stream: Buffer): RespPiece[] =>
  Array.from({ length: Math.ceil(stream.length / 65_536) }, (_, at) =>
    reader.push(stream.subarray(at * 65_536, (at + 1) * 65_536)),
  ).flat();

it('hands a long string on as it comes, and reads the words and commands after it', () => {
  const stream = Buffer.concat([
    encodeCommand('SET', 'report', 'x'.repeat(9_000_000), 'NX'),
    encodeCommand('GET', 'orders'),
  ]);
  const pieces = inChunks(new RespReader('client'), stream);
  expect(Buffer.concat(pieces.map(({ bytes }) => bytes)).equals(stream)).toBe(true);
  expect(Math.max(...pieces.map(({ bytes }) => bytes.length))).toBeLessThan(400_000);
  expect(
    pieces.flatMap(({ value }) => (value ? [textsOf(value).map(({ length }) => length)] : [])),
  ).toEqual([
    [3, 6, 4_096, 2],
    [3, 6],
  ]);
});

it('keeps the whole source of a script', () => {
  const [piece] = inChunks(
    new RespReader('client'),
    encodeCommand('EVAL', 'x'.repeat(100_000), '0', 'x'.repeat(100_000)),
  );
  expect(textsOf(piece?.value).map(({ length }) => length)).toEqual([4, 100_000, 1, 4_096]);
});

it('keeps the first items of a long list, and finds its end', () => {
  const pieces = inChunks(
    new RespReader('server', { maxItems: 2 }),
    Buffer.from(`*100000\r\n${':7\r\n'.repeat(100_000)}+OK\r\n`),
  );
  expect(pieces.flatMap(({ value }) => (value ? [value.text ?? textsOf(value)] : []))).toEqual([
    ['7', '7'],
    'OK',
  ]);
});

it('reads inline commands', () => {
  const messages = new RespReader('client').push(Buffer.from('SET orders "a b"\r\n\r\nping\n'));
  expect(messages.map(({ value }) => textsOf(value))).toEqual([
    ['SET', 'orders', 'a b'],
    [],
    ['ping'],
  ]);
});

it.each([
  ['client', '\x16\x03\x01'],
  ['client', '*1\r\n:1\r\n'],
  ['server', 'HTTP/1.1 400'],
  ['server', '$?\r\n'],
] as const)('hands back all bytes from a %s that sends %j', (side, text) => {
  const reader = new RespReader(side);
  reader.push(Buffer.from('*1\r\n$1'));
  expect(() => reader.push(Buffer.from(`\r\na\r\n${text}`))).toThrow();
  expect(String(reader.unread())).toBe(`*1\r\n$1\r\na\r\n${text}`);
});
