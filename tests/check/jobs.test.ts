import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { codeJobsOfChanges, jobsOfFile } from './jobs.ts';

/** Built from parts, since vitest would take the whole text for a tag of this file. */
const NIGHTLY = ['// @module-tag', 'nightly'].join(' ');
const QUICK_TEST = "it('starts', { tags: ['quick'] }, () => {});";

/** What the default, the full and the nightly check select of a file with these lines. */
const selectionsOf = (...lines: string[]) => {
  const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const path = join(folder, 'shop.e2e.test.ts');
  writeFileSync(path, lines.join('\n'));
  return (['default', 'full', 'nightly'] as const).map((breadth) =>
    jobsOfFile(path, breadth).map(({ project, file, ...selection }) => selection),
  );
};

it('runs an ordinary file from the full check on', () => {
  expect(selectionsOf()).toEqual([[], [{ without: 'nightly' }], [{}]]);
});

it('runs a nightly file without samples only in the nightly check', () => {
  expect(selectionsOf(NIGHTLY)).toEqual([[], [], [{}]]);
});

it('keeps the quick tests of a nightly file in the full check, beside its samples', () => {
  expect(selectionsOf(NIGHTLY, '// @sample pays twice', '// @sample refunds', QUICK_TEST)).toEqual([
    [{ quick: true }],
    [{ quick: true }, { samples: ['pays twice', 'refunds'] }],
    [{}],
  ]);
});

const SOURCES = new Map([['src/model/time.test.ts', "import './time.ts';"]]);
const MODULE_LINTS = [
  { script: 'lint:types' },
  { script: 'lint:imports' },
  { script: 'lint:unused' },
];

it('runs the related unit tests of a changed module, and checks the style of that file alone', () => {
  expect(codeJobsOfChanges(['src/model/time.ts'], SOURCES)).toEqual([
    { project: 'unit', paths: ['src/model/time.test.ts'] },
    ...MODULE_LINTS,
    { script: 'lint:style', paths: ['src/model/time.ts'] },
  ]);
});

// Without paths, vitest and Biome would take all files.
it('starts no job for which it has no files', () => {
  expect(codeJobsOfChanges([], SOURCES)).toEqual([]);
  expect(codeJobsOfChanges(['tests/net/removed.ts'], SOURCES)).toEqual(MODULE_LINTS);
});

it('reads no module after a change to a page', () => {
  expect(codeJobsOfChanges(['README.md'], SOURCES)).toEqual([
    { script: 'lint:style', paths: ['README.md'] },
  ]);
});

it.each([
  'package.json',
  'vitest.config.ts',
  'docker-compose.yml',
  'packaging/notice-plugins.ts',
  'tests/check/one-declaration.grit',
])('runs all unit tests and linters after a change to %s', (path) => {
  expect(codeJobsOfChanges([path], SOURCES)).toEqual([
    { project: 'unit' },
    ...MODULE_LINTS,
    { script: 'lint:style' },
  ]);
});
