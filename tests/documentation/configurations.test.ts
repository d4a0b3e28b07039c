/** Every configuration that the project shows or ships fits the JSON schema. */
// @module-tag repository
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { schemaMistakesIn } from '../../src/cli/configuration/schema.fixture.ts';
import { isRecord } from '../../src/model/is-record.ts';
import { examplesIn, PAGES, ROOT } from './pages.fixture.ts';

const FILES = execFileSync('git', ['ls-files', '-z', '*/redlock-chaos.yaml'], { cwd: ROOT })
  .toString()
  .split('\0')
  .slice(0, -1);

it.each(FILES)('%s', (path) => {
  expect(schemaMistakesIn(readFileSync(join(ROOT, path), 'utf8'))).toEqual([]);
});

/** The other YAML of the manual has one of these keys, or a map under `jobs` or `services`. */
const OTHER_FILES = ['stories', 'steps', 'accepted', 'apiVersion'];

const isConfiguration = (yaml: string): boolean => {
  const content: unknown = parse(yaml, { logLevel: 'error' });
  if (!isRecord(content)) return false;
  const isJobOfGitLab = Object.values(content).some(
    (value) => isRecord(value) && 'script' in value,
  );
  const hasOtherMap = isRecord(content['jobs']) || isRecord(content['services']);
  return !isJobOfGitLab && !hasOtherMap && !OTHER_FILES.some((key) => key in content);
};

const EXAMPLES = PAGES.flatMap(({ path }) =>
  examplesIn(path, 'yaml')
    .filter(isConfiguration)
    .map((yaml) => ({ path, yaml })),
);

it.each(EXAMPLES)('a configuration in $path', ({ yaml }) => {
  expect(schemaMistakesIn(yaml), yaml).toEqual([]);
});

it('has found the starters and the pages', () => {
  expect(FILES).toContain('starters/checkout/redlock-chaos.yaml');
  expect(EXAMPLES.map(({ path }) => path)).toContain('docs/reference/commands.md');
});
