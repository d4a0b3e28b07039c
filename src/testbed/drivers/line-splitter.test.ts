import { expect, it } from 'vitest';
import { OutputSplitter } from './line-splitter.ts';

const linesOf = (chunks: readonly Buffer[]): string[] => {
  const lines = new OutputSplitter();
  return [...chunks.flatMap((chunk) => lines.push(chunk)), ...lines.end()];
};

it('finds the same lines in any chunks, with any line ending', () => {
  for (const end of ['\n', '\r\n']) {
    const bytes = Buffer.from(['try orders', '', 'größer', 'the last'].join(end));
    for (let at = 0; at <= bytes.length; at += 1) {
      expect(linesOf([bytes.subarray(0, at), bytes.subarray(at)]), `cut at ${at}`).toEqual([
        'try orders',
        '',
        'größer',
        'the last',
      ]);
    }
  }
});

it('passes on an endless line in pieces', () => {
  const lines = new OutputSplitter();
  const pieces = Array.from({ length: 10 }, () => lines.push(Buffer.alloc(50_000, 'x'))).flat();
  expect(pieces.join('')).toHaveLength(500_000);
});
