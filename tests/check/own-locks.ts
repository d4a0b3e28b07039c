/** Builds the starters that `init` writes, as users would, and installs lock libraries. If one cannot be built, its tests are skipped. */
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { STARTERS } from '../../src/cli/commands/starters.ts';
import { ownLocks } from '../../src/cli/own-locks.fixture.ts';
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
const QUICK_LANGUAGES = ['python', 'module'];

/** Go builds client-go faster without optimisation and debug information. */
const QUICK_BUILD = { GOFLAGS: `${process.env['GOFLAGS'] ?? ''} '-gcflags=all=-N -l -dwarf=false'`, GOGC: '400', CGO_ENABLED: '0' };

export const makeOwnLock = async (language: string): Promise<void> => {
  const folder = join(ownLocks(), language);
  if (existsSync(folder)) return;
  const half = `${folder}.half`;
  rmSync(half, { recursive: true, force: true });
  mkdirSync(half, { recursive: true });
  // Not into the machine's own Python, and not into the project's own node_modules.
  const prepare = STARTERS[language]?.prepare.replace('pip install', 'pip install --quiet --target lib') ?? '';
  const script = `echo '{}' >package.json && "${process.execPath}" "${COMMAND}" init ${language} && { ${prepare}\n}`;
  const result = await runCommand(['sh', '-c', `cd "${half}" && ${script}`], QUICK_BUILD);
  if (result.ok) renameSync(half, folder);
  else say(`The starter ${language} cannot be built: ${lastLineOf(result)}`);
};

/** For the modules in tests/libraries. */
const installLibraries = async (): Promise<void> => {
  const result = await runCommand(['npm', 'install', '--prefix', 'tests/libraries', '--no-package-lock', '--no-audit', '--no-fund']);
  if (!result.ok) say(`The lock libraries cannot be installed: ${lastLineOf(result)}`);
};

/** Python clients for the workers in tests/other-servers. */
const installClients = async (): Promise<void> => {
  const folder = 'tests/other-servers';
  if (existsSync(`${folder}/lib`)) return;
  const result = await runCommand(['sh', '-c', `cd ${folder} && pip install --quiet --target lib --requirement requirements.txt`]);
  if (!result.ok) say(`The clients of other servers cannot be installed: ${lastLineOf(result)}`);
};

const PIP = 'pip install --quiet --target lib --requirement requirements.txt';

/** The samples in tests/services: what each needs, and the command that makes it. */
const SERVICES: Readonly<Record<string, readonly [result: string, command: string]>> = {
  fastapi: ['lib', PIP],
  celery: ['lib', PIP],
  postgres: ['lib', PIP],
  express: ['node_modules', 'npm install --no-package-lock --no-audit --no-fund'],
  go: ['shop', 'go build -o shop .'],
  spring: ['target/dependency', 'mvn -q compile dependency:copy-dependencies'],
};

const buildService = async (name: string, [made, command]: readonly [string, string]): Promise<void> => {
  const folder = `tests/services/${name}`;
  if (existsSync(`${folder}/${made}`)) return;
  const result = await runCommand(['sh', '-c', `cd ${folder} && ${command}`], QUICK_BUILD);
  if (!result.ok) say(`The service ${name} cannot be built: ${lastLineOf(result)}`);
};

const INSTALLS: Readonly<Record<string, () => Promise<void>>> = {
  'tests/libraries/': installLibraries,
  'tests/other-servers/': installClients,
  ...Object.fromEntries(Object.entries(SERVICES).map(([name, needs]) => [`tests/services/${name}/`, () => buildService(name, needs)])),
};

/** Folders of `INSTALLS`, and starters. A file that does not name its starters needs them all. */
const needsOf = ({ file, quick }: FileJob): readonly string[] => {
  if (!hasTag(file, 'prepared')) return [];
  const folders = Object.keys(INSTALLS).filter((folder) => file.startsWith(folder));
  const named = startersNamedIn(file);
  const starters = named.length + folders.length > 0 ? named : LANGUAGES;
  return [...folders, ...starters.filter((language) => !quick || QUICK_LANGUAGES.includes(language))];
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
