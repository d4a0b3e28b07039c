import { expect, it } from 'vitest';
import { shard } from './parsers.ts';

it('a part is one of several, from 1', () => {
  expect(shard('2/4')).toEqual({ index: 2, total: 4 });
  expect(shard('1/1')).toEqual({ index: 1, total: 1 });
});

it.each([
  [
    '0/4',
    /parts are counted from 1\. Add 1 to an index that begins with 0: --shard \$\(\(INDEX \+ 1\)\)\/4/,
  ],
  ['5/4', /not a part\. Such as --shard 2\/4/],
  ['0/0', /not a part/],
  ['/4', /not a part/],
  ['2', /not a part/],
  ['-1/4', /not a part/],
  ['1/4/2', /not a part/],
])('%s is none', (text, message) =>
  expect(() => shard(text)).toThrow(
    expect.objectContaining({ exitCode: 64, sentence: expect.stringMatching(message) }),
  ),
);
