/** Proposes the test of a project's lock library: a program for it, and the options that run it. */
import { readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { list } from '../../../model/phrases.ts';
import type { TopologyKind } from '../../../model/topology.ts';
import { starterFile } from '../../../servers/runtime/package-root.ts';
import type { ProjectFiles } from '../../../testbed/project-files.ts';
import type { Setting } from '../proposal.ts';
import { variablesOfProject } from '../variables/project-variables.ts';
import { sentinelAddressesIn } from '../variables/sentinel-variables.ts';
import { adapted, type Packages } from './adaptations.ts';
import { type FoundLibrary, librariesUsedIn } from './find-libraries.ts';
import { programOf } from './libraries.ts';
import { TOOLCHAINS } from './toolchains.ts';

export interface LockTest {
  /** A new folder, from the project's folder. */
  readonly folder: string;
  /** The text of each file in it, by name. */
  readonly files: Readonly<Record<string, string>>;
  readonly settings: readonly Setting[];
  readonly findings: readonly string[];
  /** What the user must do before the program can run. */
  readonly todo: readonly string[];
  readonly canFailOver: boolean;
}

const FOLDER = 'lock-test';

const SERVERS: Partial<Record<TopologyKind, string>> = {
  independent:
    'The test starts five independent Redis nodes, which is what Redlock is meant for.\nIf your production gives it only one Redis, add --on managed to test that.',
  managed: 'The test starts a Redis with a replica behind one address, as a hosted Redis has.',
  sentinel: 'The test starts three Redis and three sentinels.',
  postgresql: 'The test starts a PostgreSQL with a standby.',
  etcd: 'The test starts three members of etcd.',
  zookeeper: 'The test starts three ZooKeeper servers.',
  consul: 'The test starts three Consul servers.',
  kubernetes: 'The test starts an API server of Kubernetes.',
};

/** The clients in Python and Java, and the settings of Redisson and of Spring Boot. */
const SENTINEL_IN_CODE =
  /\.master_for\(|\.useSentinelServers\(|\bsentinelServersConfig\b|\bredis\.sentinel\.master\b|^\s+sentinel:\s+(master|nodes):/m;

const usesSentinel = (project: ProjectFiles, paths: readonly string[]): boolean =>
  sentinelAddressesIn(variablesOfProject(project)).length > 0 ||
  paths
    .filter((path) => /\.(py|java|kt|ya?ml|properties)$/.test(path) && !path.includes(FOLDER))
    .some((path) => SENTINEL_IN_CODE.test(project.read(path)));

const packagesOf = ({ library }: FoundLibrary, files: ProjectFiles): Packages => {
  const { lists, packagesIn } = TOOLCHAINS[library.language];
  const find = packagesIn(files);
  const folders = ['.', ...files.outerFolders].map(files.within);
  // In node_modules, a client may belong to any other package.
  const isInstalled = (name: string): boolean =>
    library.language !== 'JavaScript' && find(name) !== undefined;
  return {
    has: (name) =>
      name === library.packages[0] ||
      folders.some((folder) => lists(folder, name)) ||
      isInstalled(name),
    versionOf: (name) => find(name)?.version,
  };
};

const freeFolderIn = (files: ProjectFiles): string => {
  let name = FOLDER;
  for (let number = 2; files.has(name); number++) name = `${FOLDER}-${number}`;
  return name;
};

const missingClient = ({ library: { clients } }: FoundLibrary, packages: Packages): string[] =>
  !clients || clients.some((name) => packages.has(name) || packages.versionOf(name))
    ? []
    : [`The program connects through ${clients[0]}, so add that to your dependencies.`];

/** Undefined if the project uses no library that `init` knows. */
export const proposeLockTest = (
  project: ProjectFiles,
  paths: readonly string[],
): LockTest | undefined => {
  const [found, ...others] = librariesUsedIn(project, paths);
  if (!found) return undefined;
  const { library, variant, evidence, module } = found;
  const toolchain = TOOLCHAINS[library.language];
  const files = project.within(module);
  const packages = packagesOf(found, files);
  const { files: sources, words } = programOf(library, variant);
  const place = {
    module,
    files,
    folder: freeFolderIn(files),
    program: adapted(sources[0], packages),
  };
  const { command, build, files: further, todo = [] } = toolchain.launch(place);
  const folder = posix.join(module, place.folder);
  const texts = [...sources, ...further]
    .map((name) => adapted(name, packages))
    .map((name) => {
      const text = readFileSync(starterFile(`libraries/${toolchain.folder}`, name), 'utf8');
      return [name, adapted(text, packages)];
    });
  const isUnderSentinel = library.knowsSentinel && usesSentinel(project, paths);
  const on = isUnderSentinel ? 'sentinel' : (variant?.on ?? library.on);
  const servers = SERVERS[on] ?? '';
  const allWords = [...command, ...words];
  const otherTitles = list(others.map((other) => other.library.title));
  return {
    folder,
    files: { ...Object.fromEntries(texts), ...(build && { '.gitignore': '/target\n' }) },
    settings: [
      {
        key: 'command',
        // The file reads no quotes in a command, so it takes a list for words that need them.
        value: allWords.some((word) => /[\s"'\\]/.test(word)) ? allWords : allWords.join(' '),
        comment: `A small program that takes and releases the lock of ${library.title}.`,
      },
      ...(build
        ? [{ key: 'build', value: build, comment: "Builds it with your project's own packages." }]
        : []),
      { key: 'on', value: on, comment: servers },
    ],
    findings: [
      `Found the lock library ${library.title} in ${evidence}.`,
      `Wrote ${posix.join(folder, place.program)}, which takes and releases its lock with the version that your project installs. Edit it if your code passes other options.`,
      servers.replace('\n', ' '),
      ...(others.length > 0 ? [`Also found ${otherTitles}, which this test leaves out.`] : []),
    ],
    todo: [...missingClient(found, packages), ...todo],
    canFailOver: on !== 'kubernetes',
  };
};
