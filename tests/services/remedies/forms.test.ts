import { expect, it } from 'vitest';
import { REMEDIES } from '../../../src/judge/data/remedies.ts';
import { formsOf, SUITES, type Suite } from './forms.ts';

it('has a mended form for each fix of each remedy', () => {
  const offered = Object.entries(REMEDIES).flatMap(([name, { fixes }]) =>
    Object.keys(fixes).map((fix) => `${name}.${fix}`),
  );
  const applied = Object.keys(SUITES)
    .flatMap((suite) => formsOf(suite as Suite, 'mended'))
    .map(({ remedy, fix }) => `${remedy.name}.${fix}`);
  expect(new Set(applied)).toEqual(new Set(offered));
});
