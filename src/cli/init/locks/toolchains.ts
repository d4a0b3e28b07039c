/**
 * Knows for each language how a project lists its packages, and how a program in the folder of the
 * lock test is built and started with exactly those.
 */
import { posix } from 'node:path';
import { shellWords } from '../../../model/shell-words.ts';
import {
  type FindPackage,
  goPackagesIn,
  javaPackagesIn,
  nodePackagesIn,
  pythonPackagesIn,
} from '../../../testbed/package-versions.ts';
import { nearestOf, type ProjectFiles, packageSectionIn } from '../../../testbed/project-files.ts';
import { commandIn, processIn } from '../application-folder.ts';
import { dependenciesIn } from '../dependencies.ts';
import { buildToolOf, localPython } from '../frameworks.ts';
import type { LanguageName } from './libraries.ts';

/** Where a program is written. */
export interface Place {
  /** The folder of the module that uses the library, from the project's folder. */
  readonly module: string;
  readonly files: ProjectFiles;
  /** The name of the lock test's folder in the module. */
  readonly folder: string;
  readonly program: string;
}

export interface Launch {
  /** The words that start the program from the project's folder. */
  readonly command: readonly string[];
  /** A shell command that writes only into `target`, in the folder of the lock test. */
  readonly build?: string;
  /** The files of `starters/libraries/` that the program needs in this place. */
  readonly files: readonly string[];
  /** What the user must do first, since the project's packages may not be installed. */
  readonly todo?: readonly string[];
}

export interface Toolchain {
  /** Its folder in `starters/libraries/`. */
  readonly folder: string;
  readonly source: RegExp;
  readonly manifest: RegExp;
  /** Whether the module asks for this package itself, and does not only get it with another. */
  readonly lists: (files: ProjectFiles, name: string) => boolean;
  readonly packagesIn: (files: ProjectFiles) => FindPackage;
  readonly launch: (place: Place) => Launch;
}

const pathOf = ({ module, folder }: Place, file: string): string =>
  posix.join(module, folder, file);

const listsWord = (files: ProjectFiles, name: string): boolean =>
  dependenciesIn(files).some((word) => word.replaceAll('_', '-') === name);

/** In a project with several modules, an enclosing one often decides the versions. */
const withOuterFolders =
  (packagesIn: (files: ProjectFiles, words: []) => FindPackage) =>
  (files: ProjectFiles): FindPackage => {
    const finders = ['.', ...files.outerFolders].map((path) => packagesIn(files.within(path), []));
    return (name) => finders.map((find) => find(name)).find(Boolean);
  };

const launchNode = (place: Place): Launch => {
  // With Yarn's Plug'n'Play, there is no node_modules for Node.js to search.
  const node = nearestOf(place.files, ['.pnp.cjs']) ? ['yarn', 'node'] : ['node'];
  const isInstalled = nearestOf(place.files, ['node_modules', '.pnp.cjs']) !== undefined;
  return {
    command: [...node, pathOf(place, place.program)],
    files: ['protocol.mjs'],
    todo: isInstalled ? [] : ['Install your dependencies on this machine, as with `npm install`.'],
  };
};

const launchPython = (place: Place): Launch => {
  const { module, folder } = place;
  const { prefix, program: python } = localPython(place.files);
  const files = ['protocol.py'];
  // A tool such as Poetry finds the environment from the folder in which it runs.
  if (prefix.endsWith(' ') && module !== '.') {
    const command = processIn(module, `${prefix}${python} ${folder}/${place.program}`);
    return { command: ['sh', '-c', command], files };
  }
  const words = prefix.endsWith('/')
    ? [posix.join(module, prefix, python)]
    : `${prefix}${python}`.split(' ');
  const todo = prefix ? [] : ['Activate the environment in which `python3` has your packages.'];
  return { command: [...words, pathOf(place, place.program)], files, todo };
};

const launchGo = (place: Place): Launch => {
  const { module, folder } = place;
  const binary = `target/${posix.parse(place.program).name}`;
  return {
    command: [pathOf(place, binary)],
    // Go builds a file with the constraint `ignore` only if it is named.
    build: commandIn(module, `go build -o ${folder}/${binary} ${folder}/*.go`),
    files: ['protocol.go'],
  };
};

/** A module may need its siblings, which Maven finds only once their parent has compiled them. */
const listJarsWithMaven = ({ module, files, folder }: Place): string => {
  const parent = files.outerFolders.findLast((path) =>
    files.read(`${path}/pom.xml`).includes('<module>'),
  );
  const below = parent && posix.relative(posix.join(module, parent), module);
  const reactor = parent && below ? ['-f', parent, '-pl', below, '-am', 'compile'] : [];
  const maven = shellWords([buildToolOf(files, 'mvnw', 'mvn'), '-q', ...reactor]);
  return `${maven} dependency:build-classpath -DincludeScope=runtime -Dmdep.outputFile="$PWD/${folder}/target/jars"`;
};

const launchJava = (place: Place): Launch => {
  const { module, files, folder, program } = place;
  const isMaven = files.has('pom.xml');
  const listJars = isMaven
    ? listJarsWithMaven(place)
    : `${buildToolOf(files, 'gradlew', 'gradle')} -q -I ${folder}/list-jars.gradle listJars`;
  return {
    command: ['java', `@${pathOf(place, 'target/args')}`, posix.parse(program).name],
    build: commandIn(module, `${listJars} && sh ${folder}/compile.sh`),
    files: ['Protocol.java', 'compile.sh', ...(isMaven ? [] : ['list-jars.gradle'])],
  };
};

const launchRust = (place: Place): Launch => {
  const { module, files, folder } = place;
  const lockFile = nearestOf(files, ['Cargo.lock']);
  const build = `cargo build -q --manifest-path ${folder}/Cargo.toml --target-dir ${folder}/target`;
  const steps = [
    ...(lockFile ? [] : ['cargo generate-lockfile']),
    `cp ${lockFile ?? 'Cargo.lock'} ${folder}`,
    build,
  ];
  return {
    command: [pathOf(place, 'target/debug/lock-test')],
    build: commandIn(module, steps.join(' && ')),
    files: ['Cargo.toml'],
  };
};

export const TOOLCHAINS: Readonly<Record<LanguageName, Toolchain>> = {
  JavaScript: {
    folder: 'node',
    source: /\.[cm]?[jt]sx?$/,
    manifest: /^package\.json$/,
    lists: (files, name) => packageSectionIn(files, 'dependencies').has(name),
    packagesIn: withOuterFolders(nodePackagesIn),
    launch: launchNode,
  },
  Python: {
    folder: 'python',
    source: /\.py$/,
    manifest: /^(requirements[\w-]*\.(txt|in)|pyproject\.toml|Pipfile|setup\.(py|cfg))$/,
    lists: listsWord,
    packagesIn: withOuterFolders(pythonPackagesIn),
    launch: launchPython,
  },
  Go: {
    folder: 'go',
    source: /\.go$/,
    manifest: /^go\.mod$/,
    lists: (files, name) => new RegExp(`\\s${name} v\\S+$`, 'm').test(files.read('go.mod')),
    packagesIn: goPackagesIn,
    launch: launchGo,
  },
  Java: {
    folder: 'java',
    source: /\.(java|kt)$/,
    manifest: /^(pom\.xml|build\.gradle(\.kts)?)$/,
    lists: listsWord,
    packagesIn: withOuterFolders(javaPackagesIn),
    launch: launchJava,
  },
  Rust: {
    folder: 'rust',
    source: /\.rs$/,
    manifest: /^Cargo\.toml$/,
    lists: listsWord,
    packagesIn: () => () => undefined,
    launch: launchRust,
  },
};
