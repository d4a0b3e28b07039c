/**
 * Looks for the addresses of databases in the settings of the user's project. That is a guess,
 * since it cannot know which settings the application loads. It serves to warn in `init`, to ask
 * where no guard can run, and to name the file behind a connection that the guard has stopped.
 */

import { statSync } from 'node:fs';
import { basename, join, relative, resolve } from 'node:path';
import { bytesAt } from '../../model/file-part.ts';
import { orUndefined } from '../../model/or-undefined.ts';
import { foldersUpToRoot } from '../env-files.ts';
import { filesInFolder } from '../project-files.ts';
import { addressInWords, type DatabaseAddress } from './address.ts';
import { databasesInSettings, redisInSettings } from './settings-patterns.ts';

export interface ProjectDatabase {
  readonly address: DatabaseAddress;
  /** The file that names it. A SQLite file stands for itself. */
  readonly file: string;
  readonly isSqlite?: boolean;
}

const FOLDER_DEPTH = 5;
const OUTER_DEPTH = 2;
const MOST_FILES = 3_000;
export const SETTINGS_FILE =
  /^(\.env.*|Makefile|Procfile.*|Rakefile)$|\.(env|py|[cm]?[jt]s|rb|go|java|kt|cs|php|exs?|rs|sh|prisma|ya?ml|toml|json|ini|cfg|conf|xml|properties)$/;
/**
 * Templates, tests and lock files, our own settings, and the files of Compose and CI, whose
 * addresses belong to other networks.
 */
const IGNORED_FILE =
  /example|sample|template|\.dist$|[._-](test|spec)\.|^test_|compose|-lock\.|^redlock-chaos\.|^\.gitlab-ci/i;
const SQLITE_FILE = /\.(sqlite3?|db3?)$/i;

export const hasSqliteHeader = (path: string): boolean => {
  // Opening a named pipe would wait for its writer.
  const head = orUndefined(() => (statSync(path).isFile() ? bytesAt(path, 0, 15) : undefined));
  return head?.toString('latin1') === 'SQLite format 3';
};

/** In a monorepo, the settings may lie above the application, or in a package beside it. */
export const searchedPathsIn = (folder: string, depth = FOLDER_DEPTH): string[] => {
  const start = resolve(folder);
  const paths = foldersUpToRoot(start).flatMap((one) =>
    filesInFolder(one)
      .list(one === start ? depth : OUTER_DEPTH)
      .map((path) => relative(start, join(one, path))),
  );
  return [...new Set(paths)].filter((path) => !IGNORED_FILE.test(basename(path)));
};

const mentionsIn = (
  folder: string,
  paths: readonly string[],
  addressesIn: (text: string) => DatabaseAddress[],
): ProjectDatabase[] =>
  paths
    .filter((path) => SETTINGS_FILE.test(basename(path)))
    .slice(0, MOST_FILES)
    .flatMap((file) =>
      addressesIn(filesInFolder(folder).read(file)).map((address) => ({ address, file })),
    );

/** The databases other than Redis. An address comes once for each place that names it. */
export const mentionsOfDatabases = (folder = '.'): ProjectDatabase[] => {
  const paths = searchedPathsIn(folder);
  return [
    ...mentionsIn(folder, paths, databasesInSettings),
    ...paths
      .filter((path) => SQLITE_FILE.test(path) && hasSqliteHeader(join(folder, path)))
      .map((path) => ({ address: { path }, file: path, isSqlite: true })),
  ];
};

/**
 * Captures the name in a line of `.env`, in `${NAME:default}`, and in code such as
 * `process.env.NAME` or `os.environ.get('NAME')`.
 */
const VARIABLE = /^(?:export )?(\w+)=|(?:\$\{|(?:[eE]nv|ENV|config)[a-z_.]*[([.]["']?)([A-Z]\w+)/g;

/**
 * @param setVariables The variables that the test sets. A line that only gives one of them its
 *   default is left out, as is `process.env.REDIS_URL ?? 'redis://localhost'`.
 */
export const mentionsOfRedis = (
  setVariables: readonly string[] = [],
  folder = '.',
): ProjectDatabase[] => {
  const applies = (line: string): boolean =>
    ![...line.matchAll(VARIABLE)].some(([, set, read = '']) => setVariables.includes(set ?? read));
  return mentionsIn(folder, searchedPathsIn(folder), (text) =>
    redisInSettings(text.split('\n').filter(applies).join('\n')),
  );
};

/** Each address once, with the first file that names it. */
export const firstMentionsOf = <Mention extends ProjectDatabase>(
  mentions: readonly Mention[],
): Mention[] => {
  const addresses = mentions.map(({ address }) => addressInWords(address));
  return mentions.filter((_, index) => addresses.indexOf(addresses[index] ?? '') === index);
};

export const projectDatabases = (folder = '.'): ProjectDatabase[] =>
  firstMentionsOf(mentionsOfDatabases(folder));

/** Such as `localhost:5432 (knexfile.js)`. */
export const projectDatabaseInWords = ({ address, file, isSqlite }: ProjectDatabase): string =>
  isSqlite ? `the SQLite file ${file}` : `${addressInWords(address)} (${file})`;
