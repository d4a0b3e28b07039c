import { expect, it } from 'vitest';
import { SCENARIOS } from '../../../chaos/catalogue.ts';
import { findByName, findByWords } from './find-by-name.ts';

it.each([
  ['gc-pause', 'pause-holder'],
  ['fencing', 'fenced-holder'],
  ['Kleppmann', 'clock-jump'],
  ['maxmemory', 'eviction'],
])('%s finds %s, and not every scenario', (words, name) => {
  const names = findByWords(words, SCENARIOS).map((scenario) => scenario.name);
  expect(names).toContain(name);
  expect(names).not.toContain('deploy');
});

it('finds nothing for a query without a word', () => {
  expect(findByWords('--', SCENARIOS)).toEqual([]);
});

it('suggests what a word describes, if no name is similar', () => {
  expect(() => findByName('scenario', 'gc-pause', SCENARIOS)).toThrow(
    expect.objectContaining({ sentence: expect.stringContaining('Did you mean pause-holder') }),
  );
});
