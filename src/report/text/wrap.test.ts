import { describe, expect, it } from 'vitest';
import { wrapUnderColumns } from './wrap.ts';

describe('wrapUnderColumns', () => {
  it('goes on under the column in which a sentence begins, and leaves what fits as it is', () => {
    const text = [
      'Title',
      '  short      one two',
      '  long-name  one two three four five',
      '   1. first: and then some more of it',
    ].join('\n');
    expect(wrapUnderColumns(text, 28).split('\n')).toEqual([
      'Title',
      '  short      one two',
      '  long-name  one two three',
      '             four five',
      '   1. first: and then some',
      '      more of it',
    ]);
  });

  it('puts a sentence below a name that leaves it no room', () => {
    expect(wrapUnderColumns('  a-name-of-twenty-one  one two three', 30)).toBe(
      '  a-name-of-twenty-one\n      one two three',
    );
  });
});
