/** Finds the clients of each server in the user's project, and how it sets them up. */

import { basename, dirname, relative } from 'node:path';
import { CLIENTS, type ClientId } from '../model/clients/clients.ts';
import { POOLS_ABOVE_DRIVERS } from '../model/clients/drivers.ts';
import { commandOf, type Source } from '../model/custom-lock.ts';
import { runsInContainers } from '../model/roles.ts';
import type {
  DependenciesLine,
  Dependency,
  ProjectTraits,
} from '../model/stored/recovery-lines.ts';
import { urlOf } from '../servers/addresses.ts';
import { SIGNS } from '../servers/product-signs.ts';
import {
  type ClientSigns,
  DJANGO_DATABASES,
  LANGUAGES,
  type Language,
} from './client-languages.ts';
import { manifestsIn } from './manifests.ts';
import { filesInFolder, nearestOf, type ProjectFiles } from './project-files.ts';

/** The search for source files must not hold up a run, however large the project is. */
const SOURCE_DEPTH = 4;
const MOST_SOURCES = 1_500;

const ASYNCIO_CLIENT = /\bredis\.asyncio\b|^[ \t]*from redis import .*\basyncio\b/m;

interface SourceFile {
  readonly file: string;
  readonly text: string;
}

/** What a project shows of one client. */
interface Traces {
  readonly id: ClientId;
  /** The manifest that lists it. Django's caches are chosen in a source file instead. */
  readonly namedIn: string | undefined;
  readonly installed: { readonly version: string; readonly file: string } | undefined;
  readonly version: string | undefined;
  readonly isInCode: boolean;
}

const sourcesIn = ({ source, measured }: Language, files: ProjectFiles): SourceFile[] =>
  (Object.keys(measured).length > 0 ? files.list(SOURCE_DEPTH) : [])
    .filter((file) => source.test(file))
    .slice(0, MOST_SOURCES)
    .map((file) => ({ file, text: files.read(file) }));

const dependencyOf = (name: ClientId, file: string | undefined): Dependency[] =>
  file === undefined ? [] : [{ name, product: CLIENTS[name].product, file }];

const readLanguage = (language: Language, files: ProjectFiles, command: readonly string[]) => {
  const manifests = manifestsIn(files).filter(({ file }) => language.manifest.test(file));
  const sources = sourcesIn(language, files);
  const findPackage = language.packagesIn?.(files, command);
  const manifestWith = (name: string) => manifests.find(({ words }) => words.includes(name))?.file;
  const hasPackage = (name: string): boolean =>
    (manifestWith(name) ?? findPackage?.(name)) !== undefined;
  const hasEnvironment = (): boolean =>
    manifests.some(({ words }) => words.some((word) => findPackage?.(word)?.isInEnvironment));
  const measured = (Object.entries(language.measured) as [ClientId, ClientSigns][]).filter(
    ([, { drivers }]) => drivers?.some(hasPackage) ?? true,
  );
  const traces = measured.map(([id, signs]): Traces => {
    const { listed, code, creates, predecessor, package: name } = signs;
    const source = sources.find(({ text }) => code.test(text) && (creates?.test(text) ?? true));
    const installed = name === undefined ? undefined : findPackage?.(name);
    // A word may mislead: `celery[redis]` installs redis-py, but `matrix-synapse[redis]` another client.
    const naming = manifests.find(({ words }) => words.some((word) => listed?.test(word)));
    const isAbsent = naming && name !== undefined && !installed && hasEnvironment();
    const manifest = isAbsent ? undefined : naming;
    const hasOnlyPredecessor = !manifest && predecessor?.packages.some(hasPackage);
    return {
      id,
      namedIn: (listed ? manifest : source)?.file,
      installed,
      version: installed?.version ?? (hasOnlyPredecessor ? predecessor?.version : undefined),
      isInCode: source !== undefined,
    };
  });
  const othersIn = (fileOf: (name: string) => string | undefined): Dependency[] =>
    Object.entries(language.others).flatMap(([product, names]) =>
      names.flatMap((name) => {
        const file = fileOf(name);
        return file === undefined ? [] : { name, product, file };
      }),
    );
  const others = othersIn(manifestWith);
  const named = traces.flatMap(({ id, namedIn }) => dependencyOf(id, namedIn));
  // A project that only installs an application lists no client, and gets them with that package.
  const installedClients = traces
    .filter(({ id }) => language.measured[id]?.listed)
    .flatMap(({ id, installed }) => dependencyOf(id, installed?.file))
    .concat(othersIn((name) => findPackage?.(name)?.file));
  const listed = [...named, ...others];
  // A framework may ask for a driver among the dependencies, and bring the pool above it itself.
  const isDriverOnly = ({ name }: Dependency): boolean =>
    traces.some(
      ({ id, isInCode }) => id === name && !isInCode && !POOLS_ABOVE_DRIVERS.includes(id),
    );
  const unlisted = installedClients.filter(({ name, product }) => {
    const own = listed.filter((dependency) => dependency.product === product);
    const isPool = POOLS_ABOVE_DRIVERS.some((pool) => pool === name);
    return own.length === 0 || (isPool && own.every(isDriverOnly));
  });
  return { clients: [...listed, ...unlisted], traces, sources };
};

const djangoSettingsIn = (
  sources: readonly SourceFile[],
): Pick<ProjectTraits, 'cacheSettings' | 'databaseSettings' | 'celerySettings'> => {
  const fileWith = (pattern: RegExp) => sources.find(({ text }) => pattern.test(text))?.file;
  const cacheSettings = fileWith(/^[ \t]*CACHES\b[^=\n]*=/m);
  const databaseSettings = fileWith(DJANGO_DATABASES);
  const hasPrefix = fileWith(/namespace\s*=\s*['"]CELERY['"]/) !== undefined;
  // A setting with the prefix would hide the options that the code gives to the application itself.
  const hasOptionsInCode = fileWith(/\b(broker_transport_options|task_publish_retry_policy)\b/);
  const celerySettings =
    hasPrefix &&
    !hasOptionsInCode &&
    (fileWith(/^[ \t]*CELERY_BROKER_TRANSPORT_OPTIONS\b[^=\n]*=/m) ??
      fileWith(/^[ \t]*CELERY_BROKER_URL\b[^=\n]*=/m) ??
      fileWith(/^CELERY_\w+ =/m));
  return {
    ...(cacheSettings && { cacheSettings }),
    ...(databaseSettings && { databaseSettings }),
    ...(celerySettings && { celerySettings }),
  };
};

/** Only their names are kept, since a URL may have a password. */
const urlVariablesIn = (variables: Readonly<Record<string, unknown>>) =>
  Object.entries(variables).flatMap(([name, value]) => {
    const { wrapper, scheme = '', product } = urlOf(String(value)) ?? {};
    // The remedies add parameters only to the plain URLs of these two.
    if (wrapper !== '' || (product !== 'redis' && product !== 'postgresql')) return [];
    return SIGNS[product].scheme.test(scheme) ? { name, product } : [];
  });

/** The files from the folder of the script that a command names, such as `api/server.js`. */
const filesNear = (words: readonly string[], files: ProjectFiles): ProjectFiles => {
  const script = words.findLast(
    (word) => /\.([cm]?[jt]s|py|go|jar|java)$/.test(word) && files.has(word),
  );
  if (script === undefined) return files;
  const folder = dirname(files.locate(script));
  const path = relative(files.locate('.'), folder) || '.';
  if (path.startsWith('..')) return filesInFolder(folder);
  const near = files.within(path);
  const isJavaScript = /[jt]s$/.test(script);
  return isJavaScript ? near.within(dirname(nearestOf(near, ['package.json']) ?? '.')) : near;
};

/**
 * Only the language of the instance's command counts, if the command shows it.
 * @param variables the instance's environment variables, from `--env` and from the compose file
 */
export const clientDependenciesOf = (
  source: Source,
  instance: string,
  variables: Readonly<Record<string, unknown>>,
  files: ProjectFiles = filesInFolder('.'),
): Required<Pick<DependenciesLine, 'clients' | 'project'>> => {
  const command = source.kind === 'module' ? [source.file] : commandOf(source, instance);
  // The command of a role is one text for the shell. For a container, it is only the role's name.
  const words = runsInContainers(source)
    ? []
    : command.flatMap((word) => [word, ...word.split(/\s+/)]);
  const named = LANGUAGES.filter(({ program }) =>
    words.some((word) => program.test(basename(word))),
  );
  const near = filesNear(words, files);
  const findings = (named.length > 0 ? named : LANGUAGES).map((language) =>
    readLanguage(language, near, words),
  );
  const traces = findings.flatMap((finding) => finding.traces);
  const sources = findings.flatMap((finding) => finding.sources);
  return {
    clients: findings
      .flatMap(({ clients }) => clients)
      .filter(
        ({ name, product }, index, all) =>
          all.findIndex((other) => other.name === name && other.product === product) === index,
      ),
    project: {
      clientsInCode: traces.flatMap(({ id, isInCode }) => (isInCode ? id : [])),
      ...(sources.some(({ text }) => ASYNCIO_CLIENT.test(text)) && { usesAsyncio: true }),
      versions: Object.fromEntries(
        traces.flatMap(({ id, version }) => (version ? [[id, version]] : [])),
      ),
      urlVariables: urlVariablesIn(variables),
      ...djangoSettingsIn(sources),
    },
  };
};
