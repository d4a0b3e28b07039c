/**
 * Builds the starters that `init` writes, as users would, and installs lock libraries. If one
 * cannot be built, its tests are skipped.
 */
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { ownLocks } from '../../src/cli/own-locks.fixture.ts';
import { STARTERS } from '../../src/cli/starters.ts';
import { forEach } from './for-each.ts';
import type { FileJob } from './jobs.ts';
import { say } from './output.ts';
import { lastLineOf, runCommand } from './run-command.ts';
import { hasTag, startersNamedIn } from './test-file.ts';

const COMMAND = resolve('dist/bin/redlock-chaos.js');
/** The starters that have tests. */
const LANGUAGES = [
  'leader-election',
  'leader-election-python',
  'python',
  'node',
  'module',
  'shell',
  'go',
  'java',
  'queue',
  'etcd',
  'cluster',
  'postgres',
  'zookeeper',
  'consul',
  'php',
  'predis',
];

/** The starters that tests with the tag `quick` run. */
const QUICK_LANGUAGES = ['python'];

/** The starters of the full check. Some of the others take minutes to build. */
const FULL_LANGUAGES = [...QUICK_LANGUAGES, 'module', 'wallet', 'postgres'];

/** Go builds client-go faster without optimisation and debug information. */
const QUICK_BUILD = {
  GOFLAGS: `${process.env['GOFLAGS'] ?? ''} '-gcflags=all=-N -l -dwarf=false'`,
  GOGC: '400',
  CGO_ENABLED: '0',
};

export const makeOwnLock = async (language: string): Promise<void> => {
  const folder = join(ownLocks(), language);
  if (existsSync(folder)) return;
  const half = `${folder}.half`;
  rmSync(half, { recursive: true, force: true });
  mkdirSync(half, { recursive: true });
  // Not into the machine's own Python, and not into the project's own node_modules.
  const prepare =
    STARTERS[language]?.prepare.replace('pip install', 'pip install --quiet --target lib') ?? '';
  const script = `echo '{}' >package.json && "${process.execPath}" "${COMMAND}" init ${language} && { ${prepare}\n}`;
  const result = await runCommand(['sh', '-c', `cd "${half}" && ${script}`], QUICK_BUILD);
  if (result.ok) renameSync(half, folder);
  else say(`The starter ${language} cannot be built: ${lastLineOf(result)}`);
};

/** For the modules in tests/libraries. */
const installLibraries = async (): Promise<void> => {
  const result = await runCommand([
    'npm',
    'install',
    '--prefix',
    'tests/libraries',
    '--no-package-lock',
    '--no-audit',
    '--no-fund',
  ]);
  if (!result.ok) say(`The lock libraries cannot be installed: ${lastLineOf(result)}`);
};

/**
 * Installs a sample's Python packages in its `lib`. A `lib` of other requirements is replaced: the
 * machine's own packages would hide its gaps.
 */
const PIP = `cmp -s requirements.txt lib/requirements.txt ||
  { rm -rf lib && pip install --quiet --target lib --requirement requirements.txt && cp requirements.txt lib; }`;

/** The folder of each sample, and the command that prepares it unless it is ready. */
const SAMPLES: Readonly<Record<string, string>> = {
  'tests/other-servers/': PIP,
  'tests/services/fastapi/': PIP,
  'tests/services/celery/': PIP,
  'tests/services/postgres/': PIP,
  // npm writes that file last, so an install that was interrupted lacks it.
  'tests/services/express/':
    '[ -e node_modules/.package-lock.json ] || npm install --no-package-lock --no-audit --no-fund',
  'tests/services/go/': '[ -e shop ] || go build -o shop .',
  'tests/services/own-database/': 'cd static && { [ -e migrate ] || go build -o migrate .; }',
  'tests/services/spring/':
    '[ -e target/dependency ] || mvn -q compile dependency:copy-dependencies',
};

const prepareSample = async (folder: string, command: string): Promise<void> => {
  const result = await runCommand(['sh', '-c', `cd ${folder} && { ${command}; }`], QUICK_BUILD);
  if (!result.ok) say(`The sample in ${folder} cannot be prepared: ${lastLineOf(result)}`);
};

const INSTALLS: Readonly<Record<string, () => Promise<void>>> = {
  'tests/libraries/': installLibraries,
  ...Object.fromEntries(
    Object.entries(SAMPLES).map(([folder, command]) => [
      folder,
      () => prepareSample(folder, command),
    ]),
  ),
};

/** Folders of `INSTALLS`, and starters. A file that does not name its starters needs them all. */
const needsOf = ({ file, quick, samples, without }: FileJob): readonly string[] => {
  if (!hasTag(file, 'prepared')) return [];
  const folders = Object.keys(INSTALLS).filter((folder) => file.startsWith(folder));
  const named = startersNamedIn(file);
  const starters = named.length + folders.length > 0 ? named : LANGUAGES;
  const hasNightlyTests = without !== 'nightly' && samples === undefined;
  const isUsed = (language: string): boolean =>
    quick
      ? QUICK_LANGUAGES.includes(language)
      : hasNightlyTests || FULL_LANGUAGES.includes(language);
  return [...folders, ...starters.filter(isUsed)];
};

/** Starts to build and install what these files need, two things at a time. */
export class Preparations {
  readonly #done = new Set<string>();
  readonly finished: Promise<void>;

  constructor(jobs: readonly FileJob[]) {
    const needs = new Set(jobs.flatMap(needsOf));
    this.finished = forEach([...needs], 2, async (need) => {
      await (INSTALLS[need]?.() ?? makeOwnLock(need));
      this.#done.add(need);
    });
  }

  areDoneFor(job: FileJob): boolean {
    return needsOf(job).every((need) => this.#done.has(need));
  }
}
