import { expect, it } from 'vitest';
import { MonitorReader, monitorLineOf } from './monitor-line.ts';
import { encodeCommand, RespReader, textsOf } from './resp-reader.ts';

const linesIn = (text: string, size: number) => {
  const reader = new RespReader('server', { status: new MonitorReader() });
  const stream = Buffer.from(text);
  const pieces = Array.from({ length: Math.ceil(stream.length / size) }, (_, at) =>
    reader.push(stream.subarray(at * size, (at + 1) * size)),
  );
  return pieces.flat().flatMap(({ value }) => (value ? [monitorLineOf(value) ?? value.text] : []));
};

it.each([1, 3, 1_000])('reads the escapes of MONITOR in chunks of %i bytes', (size) => {
  const line = String.raw`17.5 [3 [::1]:50412] "SET" "gr\xc3\xb6\xc3\x9fe" "a\"b\\\n" ""`;
  expect(linesIn(`+${line}\r\n+OK\r\n`, size)).toEqual([
    { at: 17_500, db: '3', client: '[::1]:50412', words: ['SET', 'größe', 'a"b\\\n', ''] },
    'OK',
  ]);
});

it('gives a long command the words of its query', () => {
  const [query] = new RespReader('client').push(
    encodeCommand('MSET', 'report', `a${'ö'.repeat(1_200_000)}`, 'orders', 'c1'),
  );
  const line = `1.5 [0 lua] "MSET" "report" "a${String.raw`\xc3\xb6`.repeat(1_200_000)}" "orders" "c1"`;
  expect(linesIn(`+${line}\r\n`, 65_536)).toMatchObject([{ words: textsOf(query?.value) }]);
});
