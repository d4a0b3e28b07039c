/**
 * Finds a Django project that has no `manage.py`, since it is installed as a package. The folder then
 * has a virtual environment, or a module that extends the package's settings.
 */
import { posix } from 'node:path';
import type { ProjectFiles } from '../../testbed/project-files.ts';
import { captures } from './clients/client.ts';
import { dependenciesIn } from './dependencies.ts';

export const VIRTUAL_PYTHONS = ['.venv/bin/python', 'venv/bin/python', 'env/bin/python'];

/** As in `python3.14/site-packages/shop/core/wsgi.py`. */
const ENTRY_DEPTH = 4;
const ENTRY = /^[^/]+\/site-packages\/((\w+)\/(?:\w+\/)?[aw]sgi)\.py$/;
/** Libraries have such a module for their tests, or as a template for new projects. */
const NO_APPLICATION = /test|example|demo|sample|template|sandbox/;
const SETTINGS_MODULE = /DJANGO_SETTINGS_MODULE["'](?:,|\] ?=)\s*["']([\w.]+)["']/g;

export interface PackagedDjango {
  /** The module that runs Django's commands, as in `python -m shop migrate`. */
  readonly manager: string;
  readonly settings: string | undefined;
  /** Modules such as `shop.wsgi`. */
  readonly entries: readonly string[];
  /** The folder of the installed packages, and the name of this one. */
  readonly installed?: { readonly folder: string; readonly name: string };
  /** The names of all installed packages. */
  readonly libraries: readonly string[];
}

export const moduleOf = (path: string): string => path.replace(/\.py$/, '').replaceAll('/', '.');

/** The team's own module with settings, which must import the package's or set a database. */
const ownSettingsIn = (files: ProjectFiles, name?: string): string | undefined => {
  const sign = name
    ? new RegExp(`^from ${name}\\.[\\w.]*settings[\\w.]* import \\*`, 'm')
    : /^from \w[\w.]*settings[\w.]* import \*.*\b(DATABASES|ALLOWED_HOSTS|INSTALLED_APPS)\b/ms;
  const paths = files
    .list(1)
    .filter((path) => /^[\w/]+\.py$/.test(path) && !NO_APPLICATION.test(path))
    .filter((path) => sign.test(files.read(path)));
  return paths.map(moduleOf)[0];
};

const installedIn = (files: ProjectFiles, python: string): PackagedDjango | undefined => {
  const lib = posix.join(python, '../../lib');
  const paths = files.within(lib).list(ENTRY_DEPTH);
  const found = paths.flatMap((path) => {
    const [, entry, name = ''] = ENTRY.exec(path) ?? [];
    const text = entry && !NO_APPLICATION.test(entry) ? files.read(`${lib}/${path}`) : '';
    const isEntry = /^\s*application = /m.test(text) && /^\s*from django\b/m.test(text);
    return entry && isEntry ? { name, text, path, module: moduleOf(entry) } : [];
  });
  const listed = dependenciesIn(files).map((word) => word.replaceAll('-', '_'));
  const names = [...new Set(found.map(({ name }) => name))];
  const [name, ...rivals] = names.length > 1 ? names.filter((one) => listed.includes(one)) : names;
  const own = found.filter((entry) => entry.name === name);
  if (name === undefined || rivals.length > 0) return undefined;
  const folder = `${lib}/${own[0]?.path.split('/')[0]}/site-packages`;
  const hasManager = files.read(`${folder}/${name}/__main__.py`).includes('execute_from_command');
  // Some packages name a module that their user must write.
  const packageSettings = own
    .flatMap(({ text }) => captures(text, SETTINGS_MODULE))
    .find((module) => {
      const path = module.replaceAll('.', '/');
      return [`${folder}/${path}.py`, `${folder}/${path}`, `${path}.py`].some(files.has);
    });
  return {
    manager: hasManager ? name : 'django',
    settings: ownSettingsIn(files, name) ?? packageSettings,
    entries: own.map(({ module }) => module),
    installed: { folder, name },
    libraries: paths
      .flatMap((path) => captures(path, /site-packages\/([\w.]+)-[^/]+\.dist-info\/METADATA$/g))
      .map((library) => library.toLowerCase().replaceAll('_', '-')),
  };
};

export const packagedDjangoIn = (files: ProjectFiles): PackagedDjango | undefined => {
  // An environment in an enclosing folder would make an application of every subfolder.
  const python = VIRTUAL_PYTHONS.find(files.has);
  if (files.list(2).some((path) => posix.basename(path) === 'manage.py')) return undefined;
  const installed = python && installedIn(files, python);
  if (installed) return installed;
  const settings = ownSettingsIn(files);
  return settings ? { manager: 'django', settings, entries: [], libraries: [] } : undefined;
};

/** Only the package's files of settings, since the rest is large, and names no server. */
export const settingsFilesOf = (
  files: ProjectFiles,
  { installed }: PackagedDjango,
): ProjectFiles => {
  const folder = installed && `${installed.folder}/${installed.name}`;
  const paths = folder ? files.within(folder).list(2) : [];
  const settings = paths.filter((path) => /(settings|conf).*\.py$/.test(path));
  return { ...files, list: () => settings.map((path) => `${folder}/${path}`) };
};
