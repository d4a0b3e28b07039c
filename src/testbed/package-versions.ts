/** Finds the versions of the packages that a project has installed or pinned. */

import { readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { isRecord } from '../model/is-record.ts';
import type { ProjectFiles } from './project-files.ts';

export interface Package {
  readonly version: string;
  /** The file or the folder that has it. */
  readonly file: string;
}

export type FindPackage = (name: string) => Package | undefined;

const jsonIn = (text: string): Record<string, unknown> => {
  try {
    const value: unknown = JSON.parse(text);
    return isRecord(value) ? value : {};
  } catch {
    return {};
  }
};

const namesIn = (folder: string): string[] => {
  try {
    return readdirSync(folder);
  } catch {
    return [];
  }
};

/** Each match of `pin` has a name and a version. */
const pinsIn = (files: ProjectFiles, file: string, pin: RegExp): [string, Package][] =>
  [...files.read(file).matchAll(pin)].map(([, name = '', version = '']) => [
    name,
    { version, file },
  ]);

export const nodePackagesIn = (files: ProjectFiles): FindPackage => {
  const { packages: locked } = jsonIn(files.read('package-lock.json'));
  return (name) => {
    const folder = `node_modules/${name}`;
    const { version } = jsonIn(files.read(`${folder}/package.json`));
    if (typeof version === 'string') return { version, file: 'node_modules' };
    const entry = isRecord(locked) ? locked[folder] : undefined;
    return isRecord(entry) && typeof entry['version'] === 'string'
      ? { version: entry['version'], file: 'package-lock.json' }
      : undefined;
  };
};

const installedIn = (files: ProjectFiles, environment: string): [string, Package][] => {
  const libraries = files.locate(join(environment, 'lib'));
  return namesIn(libraries)
    .flatMap((python) => namesIn(join(libraries, python, 'site-packages')))
    .flatMap((entry): [string, Package][] => {
      const [, name, version] = /^(.+)-(\d[^-]*)\.dist-info$/.exec(entry) ?? [];
      return name && version ? [[name, { version, file: environment }]] : [];
    });
};

const REQUIREMENT = /^\s*"?([\w.-]+)(?:\[[^\]]*\])?\s*==\s*(\d[\w.]*)/gm;
const LOCKED = /^name = "(.+)"\nversion = "(.+)"$/gm;

/** @param words those of the instance's command, which may name its virtual environment */
export const pythonPackagesIn = (files: ProjectFiles, words: readonly string[]): FindPackage => {
  const environments = words
    .filter((word) => /\/bin\/[^/]+$/.test(word))
    .map((word) => dirname(dirname(word)))
    .filter((folder) => files.has(join(folder, 'pyvenv.cfg')));
  const requirements = files
    .list(1)
    .filter((file) => /^(requirements.*\.txt|pyproject\.toml)$/.test(file));
  const packages = [
    ...environments.flatMap((environment) => installedIn(files, environment)),
    ...['uv.lock', 'poetry.lock'].flatMap((file) => pinsIn(files, file, LOCKED)),
    ...requirements.flatMap((file) => pinsIn(files, file, REQUIREMENT)),
  ];
  return (name) => packages.find(([own]) => own.toLowerCase().replaceAll('_', '-') === name)?.[1];
};

export const goPackagesIn = (files: ProjectFiles): FindPackage => {
  const modules = new Map(pinsIn(files, 'go.mod', /^(?:require)?\s*(\S+) v(\d\S*)/gm));
  return (name) => modules.get(name);
};
