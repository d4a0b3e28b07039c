/** Finds the versions of the packages that a project has installed or pinned. */

import { readdirSync } from 'node:fs';
import { basename, delimiter, dirname, join } from 'node:path';
import { SaxesParser } from 'saxes';
import { parse as parseToml } from 'smol-toml';
import { isOlder } from '../model/clients/versions.ts';
import { isRecord } from '../model/is-record.ts';
import { orEmpty, orUndefined } from '../model/or-undefined.ts';
import { nearestOf, type ProjectFiles, packageSectionIn } from './project-files.ts';

export interface Package {
  readonly version: string;
  /** The file or the folder that has it. */
  readonly file: string;
  /** `file` is a virtual environment, which has all packages that the application can import. */
  readonly isInEnvironment?: true;
}

export type FindPackage = (name: string) => Package | undefined;

const tableIn = (text: string, parse: (text: string) => unknown): Record<string, unknown> => {
  const value = orUndefined(() => parse(text));
  return isRecord(value) ? value : {};
};

const jsonIn = (text: string): Record<string, unknown> => tableIn(text, JSON.parse);

const namesIn = (folder: string): readonly string[] => orEmpty(() => readdirSync(folder));

/** Each match of `pin` has a name and a version. */
const pinsIn = (
  files: ProjectFiles,
  file: string,
  pin: RegExp,
  text = files.read(file),
): [string, Package][] =>
  [...text.matchAll(pin)].map(([, name = '', version = '']) => [name, { version, file }]);

/** The part of a version that a range fixes, such as `4` for `^4.6.0` and `5.3` for `~5.3.1`. */
const FIXED_BY_RANGE = /^(?:\^(\d+)|~(\d+(?:\.\d+)?)|=?(\d+(?:\.\d+)*))[\d.x]*$/;

export const nodePackagesIn = (files: ProjectFiles): FindPackage => {
  const { packages: locked } = jsonIn(files.read('package-lock.json'));
  const ranges = packageSectionIn(files, 'dependencies');
  return (name) => {
    const folder = `node_modules/${name}`;
    // In a workspace, the packages are installed in an enclosing folder.
    const { version } = jsonIn(files.read(nearestOf(files, [`${folder}/package.json`]) ?? ''));
    if (typeof version === 'string') return { version, file: 'node_modules' };
    const entry = isRecord(locked) ? locked[folder] : undefined;
    if (isRecord(entry) && typeof entry['version'] === 'string') {
      return { version: entry['version'], file: 'package-lock.json' };
    }
    const fixed = FIXED_BY_RANGE.exec(ranges.get(name) ?? '')
      ?.slice(1)
      .find(Boolean);
    return fixed === undefined ? undefined : { version: fixed, file: 'package.json' };
  };
};

const installedIn = (files: ProjectFiles, environment: string): [string, Package][] => {
  const libraries = files.readablePathOf(join(environment, 'lib'));
  const settings = files.read(join(environment, 'pyvenv.cfg'));
  const isWhole = !/^include-system-site-packages *= *true/im.test(settings);
  const origin = { file: environment, ...(isWhole && { isInEnvironment: true as const }) };
  return namesIn(libraries)
    .flatMap((python) => namesIn(join(libraries, python, 'site-packages')))
    .flatMap((entry): [string, Package][] => {
      const [, name, version] = /^(.+)-(\d[^-]*)\.dist-info$/.exec(entry) ?? [];
      return name && version ? [[name, { version, ...origin }]] : [];
    });
};

const REQUIREMENT = /^\s*([\w.-]+)(?:\[[^\]]*\])?\s*==\s*(\d[\w.]*)/gm;

/** Each tool has its own table for requirements, so all lists count. */
const listedIn = (value: unknown): string[] => {
  if (Array.isArray(value)) return value.filter((item) => typeof item === 'string');
  return isRecord(value) ? Object.values(value).flatMap(listedIn) : [];
};

const lockedIn = (files: ProjectFiles, file: string): [string, Package][] =>
  [tableIn(files.read(file), parseToml)['package']]
    .flat()
    .filter(isRecord)
    .flatMap(({ name, version }): [string, Package][] =>
      typeof version === 'string' ? [[String(name), { version, file }]] : [],
    );

const requiredIn = (files: ProjectFiles, file: string): [string, Package][] => {
  const text = files.read(file);
  const lines = file.endsWith('.toml') ? listedIn(tableIn(text, parseToml)).join('\n') : text;
  return pinsIn(files, file, REQUIREMENT, lines);
};

/** @param words those of the instance's command, which may name its virtual environment */
export const pythonPackagesIn = (files: ProjectFiles, words: readonly string[]): FindPackage => {
  const environments = words
    .filter((word) => /\/bin\/[^/]+$/.test(word))
    .map((word) => dirname(dirname(word)))
    .concat('.venv', 'venv')
    .filter((folder) => files.has(join(folder, 'pyvenv.cfg')));
  const requirements = files
    .list(1)
    .filter((file) => /^(requirements.*\.txt|pyproject\.toml)$/.test(file));
  const packages = [
    ...environments.flatMap((environment) => installedIn(files, environment)),
    ...['uv.lock', 'poetry.lock'].flatMap((file) => lockedIn(files, file)),
    ...requirements.flatMap((file) => requiredIn(files, file)),
  ];
  return (name) => packages.find(([own]) => own.toLowerCase().replaceAll('_', '-') === name)?.[1];
};

export const goPackagesIn = (files: ProjectFiles): FindPackage => {
  const modules = new Map(pinsIn(files, 'go.mod', /^(?:require)?\s*(\S+) v(\d\S*)/gm));
  return (name) => modules.get(name);
};

const IN_GRADLE = /:([\w.-]+):(\d[\w.]*)['"]/g;
const BOOT_PLUGIN = /org\.springframework\.(boot)['")]+ version ['"](\d[\w.]*)/g;
const BOOT = ['spring-boot-starter-parent', 'spring-boot-dependencies', 'boot'];

/** What an older Spring Boot brings at most. With a newer one, these packages fit our settings. */
const BY_SPRING_BOOT: Readonly<Record<string, { before: string; version: string }[]>> = {
  hikaricp: [
    { before: '3', version: '4' },
    { before: '3.5', version: '5' },
  ],
  'lettuce-core': [{ before: '3', version: '6.1' }],
};

const CLASS_PATH_OPTION = /^(-cp|-classpath|--class-path)$/;

const jarsIn = (files: ProjectFiles, words: readonly string[]): [string, Package][] =>
  words
    .filter((_, index) => CLASS_PATH_OPTION.test(words[index - 1] ?? ''))
    // The command of a role is a text for the shell, and still has its quotes.
    .flatMap((path) => path.replace(/['"]/g, '').split(delimiter))
    .flatMap((entry) =>
      entry.endsWith('*') ? namesIn(files.readablePathOf(dirname(entry))) : basename(entry),
    )
    .flatMap((jar): [string, Package][] => {
      const [, name, version] = /^(.+?)-(\d.*)\.jar$/.exec(jar) ?? [];
      return name && version ? [[name, { version, file: 'the class path' }]] : [];
    });

/** For each element of an XML file, the texts of its children by their names in lower case. */
const elementsIn = (xml: string): Map<string, string>[] => {
  const elements = [new Map<string, string>()];
  const open = [...elements];
  let text = '';
  const parser = new SaxesParser({ fragment: true });
  // A flaw, such as an unknown entity, must not hide the other elements.
  parser.on('error', () => {});
  parser.on('text', (more) => {
    text += more;
  });
  parser.on('opentag', () => {
    const children = new Map<string, string>();
    elements.push(children);
    open.push(children);
    text = '';
  });
  parser.on('closetag', ({ name }) => {
    open.pop();
    open.at(-1)?.set(name.toLowerCase(), text.trim());
  });
  parser.write(xml.replace(/^<\?xml.*?>/s, '')).close();
  return elements;
};

/** @param words those of the instance's command, which may have a class path */
export const javaPackagesIn = (files: ProjectFiles, words: readonly string[]): FindPackage => {
  const pom = elementsIn(files.read('pom.xml'));
  const property = (name: string) => pom.find((children) => children.has(name))?.get(name);
  const pins = [
    ...jarsIn(files, words),
    ...pom.flatMap((children): [string, Package][] => {
      const name = children.get('artifactid');
      const version = children.get('version');
      return name && version ? [[name, { version, file: 'pom.xml' }]] : [];
    }),
    ...['build.gradle', 'build.gradle.kts'].flatMap((file) =>
      [IN_GRADLE, BOOT_PLUGIN].flatMap((pin) => pinsIn(files, file, pin)),
    ),
  ];
  const pinned: FindPackage = (name) => {
    const pin = pins.find(([own]) => own.toLowerCase() === name)?.[1];
    const [, reference] = /^\$\{(.+)\}$/.exec(pin?.version.toLowerCase() ?? '') ?? [];
    if (pin && reference === undefined) return pin;
    // Under Spring Boot, a property alone changes the version.
    const version = property(reference ?? `${name.replace(/-core$/, '')}.version`);
    return version === undefined ? undefined : { version, file: 'pom.xml' };
  };
  const boot = BOOT.map(pinned).find(Boolean);
  const byBoot: FindPackage = (name) => {
    const entry = BY_SPRING_BOOT[name]?.find(({ before }) => boot && isOlder(boot.version, before));
    return boot && entry && { version: entry.version, file: boot.file };
  };
  return (name) => pinned(name) ?? byBoot(name);
};
