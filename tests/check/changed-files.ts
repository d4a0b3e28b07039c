/** Chooses the end-to-end files for `--changed`, by the subject of each changed file. */
import { execFileSync } from 'node:child_process';
import { filesBeside, importersIn, isProduct, type Sources } from './sources.ts';

const DATA = ['tests/services/data/'];
const FAILOVERS = ['tests/services/failover/', 'tests/services/recovery/'];
const COMPOSE = ['tests/services/compose/'];
const SCENARIOS = ['tests/scenarios/'];
const CUSTOM_LOCKS = ['src/cli/custom-lock/'];
const WORKERS = ['tests/services/worker/', 'tests/services/celery/'];
const GUIDES = ['tests/documentation/guides.', 'tests/documentation/compose-guide.'];

/**
 * How the paths of the tests begin that exercise a folder from elsewhere. The first entry that fits
 * a changed file counts. Imports cannot tell this, because these tests start the built command.
 */
export const TESTED_BY: Readonly<Record<string, readonly string[]>> = {
  'README.md': ['tests/documentation/readme.'],
  'docs/start/fail-over-a-shop.md': ['tests/documentation/readme.'],
  'docs/concepts/redlock-debate.md': ['tests/documentation/debate.'],
  'docs/start/install.md': ['tests/package/package-managers.'],
  'docs/start/': GUIDES,
  'docs/guides/ci.md': ['tests/documentation/jobs.', 'tests/documentation/nightly-jobs.'],
  'docs/guides/in-a-test-suite.md': [
    'tests/documentation/test-suite.',
    'tests/documentation/jest.',
  ],
  'bin/': ['tests/package/', 'tests/check/'],
  'packaging/': ['tests/package/'],
  'chaos/': SCENARIOS,
  'starters/libraries/': ['src/cli/init/locks/'],
  'starters/': [...CUSTOM_LOCKS, 'tests/services/wallet/'],
  'src/cli/api/': ['tests/test-suite/'],
  'src/cli/init/': ['tests/services/compose/small-project.'],
  'src/workloads/recovery/': FAILOVERS,
  'src/cli/test-command/': [...CUSTOM_LOCKS, ...DATA],
  'src/faults/server-failures/': FAILOVERS,
  'src/faults/': SCENARIOS,
  'src/locks/': SCENARIOS,
  'src/logs/': ['src/cli/commands/check.'],
  'src/run/conductor/chain/': FAILOVERS,
  'src/run/conductor/roll-call/': [...FAILOVERS, ...WORKERS],
  'src/run/nemesis/': [...SCENARIOS, ...FAILOVERS],
  'src/run/': SCENARIOS,
  'src/search/': [...CUSTOM_LOCKS, ...DATA],
  'src/servers/kinds/mongodb/': ['tests/services/mongodb/'],
  'src/servers/kinds/mysql/': ['tests/services/mysql/'],
  'src/servers/kinds/postgresql/': ['tests/services/postgres/', ...FAILOVERS],
  // Each kind of server carries out its own failovers.
  'src/servers/kinds/': [...SCENARIOS, ...FAILOVERS],
  'src/servers/provider.ts': [...SCENARIOS, ...FAILOVERS],
  'src/servers/runtime/docker/': COMPOSE,
  'src/servers/runtime/stack/': [...COMPOSE, 'src/cli/external-servers/'],
  'src/testbed/containers/': COMPOSE,
  'src/testbed/guard/': ['tests/services/own-database/'],
  'src/workloads/application/': WORKERS,
  'src/workloads/data/play/failovers/': FAILOVERS,
  'src/workloads/data/play/stream/': FAILOVERS,
  'src/workloads/data/judge/account/': FAILOVERS,
  'src/workloads/data/judge/failovers/': FAILOVERS,
  'src/workloads/data/learn/recording/': ['tests/services/recording/', 'tests/services/browser/'],
  'src/workloads/data/judge/count/': FAILOVERS,
  'src/workloads/data/': DATA,
  'src/workloads/lock/hunt/': ['tests/hunt/', 'src/cli/hunt/'],
  'src/workloads/lock/': [...CUSTOM_LOCKS, 'tests/libraries/'],
};

const testedBy = (path: string): readonly string[] =>
  Object.entries(TESTED_BY).find(([start]) => path.startsWith(start))?.[1] ?? [];

/**
 * The failover has code on every level, from the history to the command line, so folders cannot
 * hold it all. A module belongs to it if its path says so, if its folder has only the failover's
 * tests, or if only such modules import it.
 */
const failoverCodeIn = (sources: Sources, changed: readonly string[]): ReadonlySet<string> => {
  const importersOf = importersIn(sources);
  const modules = [...sources.keys(), ...changed].filter(
    (path) => path.startsWith('src/') && isProduct(path),
  );
  const code = new Set(
    modules.filter((path) => /failover|recovery/.test(path) || testedBy(path) === FAILOVERS),
  );
  const servesOnlyFailover = (path: string): boolean => {
    const importers = importersOf(path).filter(isProduct);
    return importers.length > 0 && importers.every((importer) => code.has(importer));
  };
  let sizeBefore: number;
  do {
    sizeBefore = code.size;
    for (const path of modules.filter(servesOnlyFailover)) code.add(path);
  } while (code.size > sizeBefore);
  return code;
};

/** Those of the end-to-end `files` that the `changed` paths concern. */
export const filesForChanges = (
  changed: readonly string[],
  files: readonly string[],
  sources: Sources,
): string[] => {
  const failoverCode = failoverCodeIn(sources, changed);
  const filesForChange = (path: string): string[] => {
    if (files.includes(path)) return [path];
    // No end-to-end test runs a unit test, or reads the README of a folder.
    if (/\.test\.ts$|\/README\.md$/.test(path)) return [];
    const starts = [...testedBy(path), ...(failoverCode.has(path) ? FAILOVERS : [])];
    const elsewhere = files.filter((file) => starts.some((start) => file.startsWith(start)));
    return [...filesBeside(path, files), ...elsewhere];
  };
  return [...new Set(changed.flatMap(filesForChange))].sort();
};

/** What differs from the commit at which this branch left `base`, committed or not. */
export const changedPaths = (base: string, cwd = '.'): string[] =>
  [
    ['diff', '-z', '--name-only', '--no-renames', '--merge-base', base, '--'],
    ['ls-files', '-z', '--others', '--exclude-standard'],
  ]
    .flatMap((words) =>
      execFileSync('git', words, { cwd, encoding: 'utf8', stdio: 'pipe' }).split('\0'),
    )
    .filter(Boolean);
