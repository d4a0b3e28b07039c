// @module-tag repository
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { changedPaths, filesForChanges, TESTED_BY } from './changed-files.ts';

const HOST = 'src/testbed/host.e2e.test.ts';
const STACK = 'tests/services/compose/stack.e2e.test.ts';
const RACES = 'tests/services/data/races.e2e.test.ts';
const RECORDING = 'tests/services/recording/recording.e2e.test.ts';
const ROLES = 'tests/services/data/roles.e2e.test.ts';

it.each([
  ['src/workloads/data/search/races/walk.ts', [RACES, ROLES]],
  ['src/workloads/data/learn/recording/replayer.ts', [RECORDING]],
  ['src/testbed/containers/containers.ts', [HOST, STACK]],
  ['tests/services/data/shop/web.mjs', [RACES, ROLES]],
  [RACES, [RACES]],
  ['src/workloads/data/search/races/walk.test.ts', []],
  ['src/testbed/README.md', []],
  ['src/judge/check-history.ts', []],
])('chooses the end-to-end files for a change of %s', (path, expected) => {
  expect(filesForChanges([path], [HOST, STACK, RACES, RECORDING, ROLES], new Map())).toEqual(
    expected,
  );
});

const FAILOVER = 'tests/services/failover/failover.e2e.test.ts';
const SOURCES = new Map([
  ['src/run/conductor/roll-call/roll-call.ts', ''],
  [
    'src/run/conductor/chain/chain.ts',
    "import '../../../model/lap.ts';\nimport '../../../model/time.ts';",
  ],
  ['src/model/lap.ts', "import './lap-count.ts';"],
  ['src/model/lap.test.ts', "import './lap.ts';"],
  ['src/model/lap-count.ts', ''],
  ['src/model/time.ts', ''],
  ['src/judge/judge.ts', "import '../model/time.ts';"],
]);

it.each([
  ['a module in one of its folders', 'src/run/conductor/roll-call/roll-call.ts', true],
  ['a module with its name', 'src/history/failover/failover-record.ts', true],
  ['a module with the name of the recovery', 'src/run/planning/recovery-scenario.ts', true],
  ['a server that fails over', 'src/servers/provider.ts', true],
  ['a database that fails over', 'src/servers/kinds/postgresql/server.ts', true],
  ['a module that only it imports', 'src/model/lap.ts', true],
  ['a module that only it imports, through another', 'src/model/lap-count.ts', true],
  ['a module that others import too', 'src/model/time.ts', false],
  ['a module that nobody imports', 'src/judge/judge.ts', false],
  ['a fixture with its name', 'src/report/failover.fixture.ts', false],
  ['a page with its name', 'docs/guides/failover.md', false],
])("decides on the failover's tests after a change to %s", (_, path, isChosen) => {
  expect(filesForChanges([path], [FAILOVER], SOURCES)).toEqual(isChosen ? [FAILOVER] : []);
});

it('names only folders and tests that exist', () => {
  const files = ['src', 'tests'].flatMap((folder) =>
    readdirSync(folder, { recursive: true, encoding: 'utf8' })
      .filter((name) => name.endsWith('.e2e.test.ts'))
      .map((name) => join(folder, name)),
  );
  const isUnused = (start: string): boolean => !files.some((file) => file.startsWith(start));
  expect(Object.keys(TESTED_BY).filter((path) => !existsSync(path))).toEqual([]);
  expect(Object.values(TESTED_BY).flat().filter(isUnused)).toEqual([]);
});

it('sees the commits, edits and new files of a branch, but no later commit of its base', () => {
  const cwd = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const git = (...words: string[]) =>
    execFileSync('git', ['-c', 'user.name=test', '-c', 'user.email=test@example.com', ...words], {
      cwd,
      stdio: 'pipe',
    });
  const commit = (name: string): void => {
    writeFileSync(join(cwd, name), '');
    git('add', name);
    git('commit', '--no-gpg-sign', '--no-verify', '--message', name);
  };
  git('init', '--initial-branch', 'main');
  commit('edited');
  git('branch', 'work');
  commit('later');
  git('switch', 'work');
  commit('committed');
  writeFileSync(join(cwd, 'edited'), 'text');
  writeFileSync(join(cwd, 'new'), '');
  expect(changedPaths('main', cwd)).toEqual(['committed', 'edited', 'new']);
});
