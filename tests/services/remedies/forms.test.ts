import { expect, it } from 'vitest';
import { DOCUMENT_REMEDIES } from '../../../src/judge/data/document-remedies.ts';
import { REMEDIES } from '../../../src/judge/data/remedies.ts';
import { formsOf, SUITES, type Suite } from './forms.ts';

it.each([
  ['SQL and Redis', REMEDIES, undefined],
  ['documents', DOCUMENT_REMEDIES, true],
])('has a mended form for each fix of each remedy on %s', (_, remedies, isOnDocuments) => {
  const offered = Object.entries(remedies).flatMap(([name, { fixes }]) =>
    Object.keys(fixes).map((fix) => `${name}.${fix}`),
  );
  const applied = Object.keys(SUITES)
    .flatMap((suite) => formsOf(suite as Suite, 'mended'))
    .filter(({ remedy }) => remedy.isOnDocuments === isOnDocuments)
    .map(({ remedy, fix }) => `${remedy.name}.${fix}`);
  expect(new Set(applied)).toEqual(new Set(offered));
});
