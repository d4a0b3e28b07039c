import { expect, it } from 'vitest';
import { relatedTests } from './related-tests.ts';
import { readSources } from './sources.ts';

const FS = "import { readFileSync } from 'node:fs';";

const SOURCES = new Map([
  ['src/lock/lease.ts', "import rows from './rows.json' with { type: 'json' };"],
  ['src/lock/lock.ts', "export { lease } from './lease.ts';\nimport './removed.ts';"],
  ['src/lock/lock.test.ts', "import {\n  lease,\n} from './lock.ts';"],
  ['src/lock/lock.e2e.test.ts', "import './lock.ts';"],
  ['src/lock/program/main.ts', ''],
  ['src/cli/lazy.test.ts', "await import('../lock/lease.ts');"],
  ['src/cli/types.test.ts', "import type {\n  Lease,\n} from '../lock/lease.ts';"],
  ['src/cli/help.ts', `${FS}\nconst HINT = 'docs/start.md';`],
  ['src/cli/help.test.ts', "import './help.ts';"],
  ['src/cli/init.test.ts', "import '../servers/runtime/package-root.ts';"],
  ['tests/net/histories.ts', FS],
  ['tests/net/net.test.ts', "import './histories.ts';"],
  ['tests/net/pins.test.ts', 'await expect(pin).toMatchFileSnapshot(path);'],
  ['bench/page.test.ts', `${FS}\nimport '../src/cli/help.ts';\nread(join(ROOT, 'docs', name));`],
]);

it.each([
  ['a module', 'src/lock/lease.ts', ['src/cli/lazy.test.ts', 'src/lock/lock.test.ts']],
  ['imported data', 'src/lock/rows.json', ['src/cli/lazy.test.ts', 'src/lock/lock.test.ts']],
  ['a module that is gone', 'src/lock/removed.ts', ['src/lock/lock.test.ts']],
  ['a unit test', 'src/cli/types.test.ts', ['src/cli/types.test.ts']],
  ['an end-to-end test', 'src/lock/lock.e2e.test.ts', []],
  ['a program that no test imports', 'src/lock/program/main.ts', ['src/lock/lock.test.ts']],
  [
    'a history',
    'tests/net/mended/late.jsonl.br',
    ['tests/net/net.test.ts', 'tests/net/pins.test.ts'],
  ],
  ['a page', 'docs/start.md', ['bench/page.test.ts']],
  ['a starter', 'starters/node/worker.mjs', ['src/cli/init.test.ts']],
])('chooses the unit tests for a change to %s', (_, path, expected) => {
  expect(relatedTests([path], SOURCES)).toEqual(expected);
});

it('adds the tests that read the whole repository to any change', () => {
  // Built from parts, since vitest would take the whole text for a tag of this file.
  const sources = new Map([['tests/links.test.ts', ['// @module-tag', 'repository'].join(' ')]]);
  expect(relatedTests(['src/lock/lock.ts'], sources)).toEqual(['tests/links.test.ts']);
  expect(relatedTests([], sources)).toEqual([]);
});

it('follows the imports of this repository', () => {
  const tests = relatedTests(['tests/check/sources.ts'], readSources());
  expect(tests).toContain('tests/check/jobs.test.ts');
  expect(tests).not.toContain('tests/net/net.test.ts');
});
