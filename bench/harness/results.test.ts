import { expect, it } from 'vitest';
import { resultOf } from './results.fixture.ts';
import { newestWholeSeries, type Result } from './results.ts';

const at = (build: string, ...subjects: string[]): Result[] =>
  subjects.map((subject) => resultOf(subject, [], { build }));

const buildsShown = (...results: Result[]) =>
  ['a', 'b'].map(newestWholeSeries(results, ['a', 'b'])).map((result) => result?.build);

it('keeps the earlier series on the page until a later one has every row', () => {
  const earlier = at('earlier', 'a', 'b');
  expect(buildsShown(...earlier, ...at('later', 'a'))).toEqual(['earlier', 'earlier']);
  expect(buildsShown(...earlier, ...at('later', 'a', 'b'))).toEqual(['later', 'later']);
});

it('does not join results that were measured with different options', () => {
  const quick = resultOf('b', [], { build: 'same', options: ['--for', '1s'] });
  expect(buildsShown(...at('same', 'a'), quick)).toEqual([undefined, undefined]);
});
