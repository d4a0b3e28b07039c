/** Proposes the test of a project's lock library: a program for it, and the options that run it. */
import { posix } from 'node:path';
import type { ProjectFiles } from '../../../testbed/project-files.ts';
import { variablesOfProject } from '../variables/project-variables.ts';
import { sentinelAddressesIn } from '../variables/sentinel-variables.ts';
import { adapted, type Packages } from './adaptations.ts';
import type { FoundLibrary } from './find-libraries.ts';
import { programOf } from './libraries.ts';
import {
  commandSetting,
  FOLDER,
  freeFolderIn,
  type LockTest,
  serversSetting,
  starterText,
} from './lock-test.ts';
import { TOOLCHAINS } from './toolchains.ts';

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

const missingClient = ({ library: { clients } }: FoundLibrary, packages: Packages): string[] =>
  !clients || clients.some((name) => packages.has(name) || packages.versionOf(name))
    ? []
    : [`The program connects through ${clients[0]}, so add that to your dependencies.`];

/** The programs in Go and Java have this comment above the call that takes the lock. */
const MARK = 'To test your own function';

const howToTestOwnCode = (program: string): string[] => {
  const line = program.split('\n').findIndex((text) => text.includes(MARK)) + 2;
  return line > 1 ? [`To test your own function, call it in line ${line}.`] : [];
};

export const proposeLibraryTest = (
  found: FoundLibrary,
  project: ProjectFiles,
  paths: readonly string[],
): LockTest => {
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
  const texts = Object.fromEntries(
    [...sources, ...further]
      .map((name) => adapted(name, packages))
      .map((name) => [name, adapted(starterText(toolchain, name), packages)]),
  );
  const isUnderSentinel = library.knowsSentinel && usesSentinel(project, paths);
  const on = isUnderSentinel ? 'sentinel' : (variant?.on ?? library.on);
  const servers = serversSetting(on);
  return {
    folder,
    files: { ...texts, ...(build && { '.gitignore': '/target\n' }) },
    settings: [
      commandSetting(
        [...command, ...words],
        `A small program that takes and releases the lock of ${library.title}.`,
      ),
      ...(build
        ? [{ key: 'build', value: build, comment: "Builds it with your project's own packages." }]
        : []),
      servers,
    ],
    findings: [
      `Found the lock library ${library.title} in ${evidence}.`,
      `Wrote ${posix.join(folder, place.program)}, which runs only that library, in the version that your project installs. It runs none of your own code, so edit it if your code passes other options.`,
      ...howToTestOwnCode(texts[place.program] ?? ''),
      servers.comment.replace('\n', ' '),
    ],
    todo: [...missingClient(found, packages), ...todo],
    canFailOver: on !== 'kubernetes',
  };
};
