/**
 * Looks for the addresses of SQL databases in the settings of the user's project. That is a guess,
 * since it cannot know which settings the application loads. It serves to warn in `init`, to ask
 * where no guard can run, and to name the file behind a connection that the guard has stopped.
 */

import { closeSync, openSync, readSync } from 'node:fs';
import { basename, join } from 'node:path';
import { filesInFolder } from '../project-files.ts';
import { addressInWords, type DatabaseAddress } from './database-address.ts';
import { databasesInSettings } from './settings-patterns.ts';

export interface ProjectDatabase {
  readonly address: DatabaseAddress;
  /** The file that names it. A SQLite file stands for itself. */
  readonly file: string;
  readonly isSqlite?: boolean;
}

const FOLDER_DEPTH = 5;
const MOST_FILES = 3_000;
const SETTINGS_FILE =
  /^(\.env.*|Makefile|Procfile.*|Rakefile)$|\.(env|py|[cm]?[jt]s|rb|go|java|kt|cs|php|exs?|rs|sh|prisma|ya?ml|toml|json|ini|cfg|conf|xml|properties)$/;
/**
 * Templates, tests and lock files, our own settings, and the files of Compose and CI, whose
 * addresses belong to other networks.
 */
const IGNORED_FILE =
  /example|sample|template|\.dist$|[._-](test|spec)\.|^test_|compose|-lock\.|^redlock-chaos\.|^\.gitlab-ci/i;
const SQLITE_FILE = /\.(sqlite3?|db3?)$/i;

const hasSqliteHeader = (path: string): boolean => {
  const head = Buffer.alloc(15);
  try {
    const file = openSync(path, 'r');
    readSync(file, head);
    closeSync(file);
  } catch {} // `head` stays empty
  return head.toString('latin1') === 'SQLite format 3';
};

/** An address comes once for each place that names it. */
export const mentionsOfDatabases = (folder = '.'): ProjectDatabase[] => {
  const files = filesInFolder(folder);
  const paths = files.list(FOLDER_DEPTH).filter((path) => !IGNORED_FILE.test(basename(path)));
  return [
    ...paths
      .filter((path) => SETTINGS_FILE.test(basename(path)))
      .slice(0, MOST_FILES)
      .flatMap((file) =>
        databasesInSettings(files.read(file)).map((address) => ({ address, file })),
      ),
    ...paths
      .filter((path) => SQLITE_FILE.test(path) && hasSqliteHeader(join(folder, path)))
      .map((path) => ({ address: { path }, file: path, isSqlite: true })),
  ];
};

/** Each address once, with the first file that names it. */
export const projectDatabases = (folder = '.'): ProjectDatabase[] => {
  const mentions = mentionsOfDatabases(folder);
  const addresses = mentions.map(({ address }) => addressInWords(address));
  return mentions.filter((_, index) => addresses.indexOf(addresses[index] ?? '') === index);
};

/** Such as `localhost:5432 (knexfile.js)`. */
export const projectDatabaseInWords = ({ address, file, isSqlite }: ProjectDatabase): string =>
  isSqlite ? `the SQLite file ${file}` : `${addressInWords(address)} (${file})`;
