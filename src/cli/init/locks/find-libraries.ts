/** Finds the lock libraries that a project uses, from its sources and its lists of dependencies. */
import { posix } from 'node:path';
import type { ProjectFiles } from '../../../testbed/project-files.ts';
import { type LanguageName, LIBRARIES, type Library, type Variant } from './libraries.ts';
import { TOOLCHAINS, type Toolchain } from './toolchains.ts';

/** The search must not hold up `init`, however large the project is. */
const MOST_SOURCES = 20_000;
const NOT_THE_PRODUCT =
  /(^|\/)(tests?|__tests__|__mocks__|fixtures|testdata|lock-test(-\d+)?)\/|(^|\/)test_[^/]*$|[._](test|spec)\.\w+$/;
/** Below `src`, such a name belongs to a package, as in `com/example`. */
const EXAMPLE = /^(?:(?!src\/)[^/]+\/)*(examples?|samples?|demos?|docs?)\//;
const COMMENT_LINE = /^[ \t]*(#|\/\/|\*(?![,\w*])).*/gm;
const NAMES_LOCK = /(?<![bc])lock|mutex/i;

export interface Source {
  readonly path: string;
  readonly text: string;
}

export interface FoundLibrary {
  readonly library: Library;
  readonly variant: Variant | undefined;
  /** The file that uses or lists it. */
  readonly evidence: string;
  /** The folder whose dependencies have it. */
  readonly module: string;
  /** The files that use its lock. */
  readonly users: readonly Source[];
}

interface LanguageFiles {
  readonly sources: readonly Source[];
  /** The deepest first, since a parent often lists a package only to fix its version. */
  readonly manifests: readonly string[];
}

export type FilesByLanguage = Readonly<Record<LanguageName, LanguageFiles>>;

/** @param paths the project's own files, the nearest first */
export const filesByLanguage = (
  project: ProjectFiles,
  paths: readonly string[],
): FilesByLanguage => {
  const ownPaths = paths.filter((path) => !NOT_THE_PRODUCT.test(path) && !EXAMPLE.test(path));
  const filesOf = ({ source, manifest }: Toolchain): LanguageFiles => ({
    sources: ownPaths
      .filter((path) => source.test(path))
      .slice(0, MOST_SOURCES)
      .map((path) => ({ path, text: project.read(path).replace(COMMENT_LINE, '') })),
    manifests: ownPaths.filter((path) => manifest.test(posix.basename(path))).toReversed(),
  });
  return Object.fromEntries(
    Object.entries(TOOLCHAINS).map(([language, toolchain]) => [language, filesOf(toolchain)]),
  ) as FilesByLanguage;
};

/** Undefined if the file is in no module, so that nothing says how to build it. */
export const moduleOf = (path: string, manifests: readonly string[]): string | undefined => {
  const folder = manifests
    .map(posix.dirname)
    .find((one) => one === '.' || path.startsWith(`${one}/`));
  // A script can run without a list of dependencies.
  if (folder === undefined) return /\.(py|[cm]?[jt]s)$/.test(path) ? '.' : undefined;
  // A module of Gradle needs no build file of its own.
  const [, ofLayout] = /^(.+?)\/src\/main\/(java|kotlin)\//.exec(path) ?? [];
  return ofLayout ?? folder;
};

const find = (
  library: Library,
  project: ProjectFiles,
  { sources, manifests }: LanguageFiles,
): FoundLibrary | undefined => {
  const { language, packages, imports, locks, variants } = library;
  const listing = manifests.find((path) =>
    packages.some((name) => TOOLCHAINS[language].lists(project.within(posix.dirname(path)), name)),
  );
  const importers = sources.filter(({ text }) => imports.test(text));
  if (listing === undefined && importers.length === 0) return undefined;
  const users = locks ? sources.filter(({ text }) => locks.test(text)) : importers;
  const evidence = users[0]?.path ?? (locks ? undefined : listing);
  const module = evidence && moduleOf(evidence, manifests);
  if (!evidence || !module) return undefined;
  // The lock is often made in one file, and used in others that do not import the library.
  const related = [
    ...[...users, ...importers].map(({ text }) => text),
    ...sources.flatMap(({ text }) => text.split('\n').filter((line) => NAMES_LOCK.test(line))),
  ];
  const variant = variants?.find(({ sign }) => related.some((text) => sign.test(text)));
  return { library, variant, evidence, module, users };
};

/** A library that the sources use comes before one that is only listed. */
export const librariesUsedIn = (project: ProjectFiles, files: FilesByLanguage): FoundLibrary[] => {
  const found = LIBRARIES.flatMap(
    (library) => find(library, project, files[library.language]) ?? [],
  );
  const isOnlyListed = ({ library, evidence }: FoundLibrary): number =>
    Number(TOOLCHAINS[library.language].manifest.test(posix.basename(evidence)));
  return found.toSorted((one, other) => isOnlyListed(one) - isOnlyListed(other));
};
