/**
 * Finds the addresses in a command that may lead to a server with the user's data. The guard allows
 * whatever address a command has, so `init` must not copy one of these into the configuration.
 */

import { posix } from 'node:path';
import { DATABASE_PORTS, productOfScheme } from '../../servers/product-signs.ts';
import { procfileLinesIn } from '../procfile.ts';
import { filesInFolder, packageSectionIn } from '../project-files.ts';
import { addressInWords, type DatabaseAddress, isLocalhost, REDIS_PORT } from './address.ts';
import { databaseUrlsIn, redisUrlsIn } from './database-urls.ts';
import { type PassedSettings, passedDatabases } from './passed-databases.ts';
import { hasSqliteHeader } from './project-databases.ts';
import { urlHostsIn } from './variable-addresses.ts';

const WEB_URL = /\b(https?|wss?):\/\/[^\s"'`;&|]*/g;
/** As deep as `init` looks for the application. */
const DEEPEST_FOLDER = 2;

/**
 * Such an address is the program's own, or that of a service which keeps none of its data. The whole
 * label must fit, since `--mail-queue` and `mail.js` may well be followed by a Redis.
 */
const HARMLESS_LABEL =
  /^(-[bS]|runserver|(APP|SERVER|WEB|API)_(HOST|PORT))$|^(--|(?=[A-Z]+_))(bind|listen|https?|inspect|debug|metrics|statsd|prometheus|health|smtp|e?mail)([-_](host|port|addr|address|socket|server|brk))?$/i;
const ALL_INTERFACES = /^(0\.0\.0\.0|\[::\]):/;
const SERVER_LABEL = /redis|valkey|db|database|queue|broker|cache|store/i;
const FIRST_UNPRIVILEGED_PORT = 1_024;

const hasDatabasePort = (text: string): boolean =>
  [REDIS_PORT, ...DATABASE_PORTS].some((port) => new RegExp(`(^|:)${port}\\b`).test(text));

/** A word with its label, which is a variable, an option, or the word before it. */
const LABELLED_WORD = /(?<=(?:^|[\s"'])([\w.-]+)[=\s]+["']?)[^\s"';&|=]+(?![^\s"';&|])/g;

const withoutHarmless = (command: string): string =>
  command.replace(WEB_URL, '').replace(LABELLED_WORD, (word, label: string) => {
    const isHarmless =
      HARMLESS_LABEL.test(label) || (ALL_INTERFACES.test(word) && !SERVER_LABEL.test(label));
    return isHarmless && !hasDatabasePort(word) ? '""' : word;
  });

/** The guard also takes `web.js` for a file, and `postgres:16` or `03:00` for a host with a port. */
const isPlausible = (address: DatabaseAddress): boolean => {
  if ('path' in address) {
    return hasSqliteHeader(address.path) || /\.sock(et)?$|\.s\.PGSQL\./.test(address.path);
  }
  const { host, port = FIRST_UNPRIVILEGED_PORT } = address;
  return isLocalhost(host) || (port >= FIRST_UNPRIVILEGED_PORT && !/^\d+$/.test(host));
};

/** @param test by default it has no server, so that `localhost` counts without a port too */
export const serverAddressesIn = (
  command: string,
  test: Pick<PassedSettings, 'hasDatabase' | 'hasRedis'> = { hasDatabase: false, hasRedis: false },
): DatabaseAddress[] => {
  const texts = [withoutHarmless(command)];
  const addresses = [
    ...databaseUrlsIn(command),
    ...redisUrlsIn(command),
    ...urlHostsIn(command).flatMap(({ scheme, address }) =>
      productOfScheme(scheme)?.category === 'broker' ? address : [],
    ),
    ...passedDatabases({ ...test, texts, variables: {} }).filter(isPlausible),
  ];
  return [...new Map(addresses.map((address) => [addressInWords(address), address])).values()];
};

const commandsIn = (file: string): string[] => {
  const files = filesInFolder(posix.dirname(file));
  const name = posix.basename(file);
  if (name === 'Procfile') return procfileLinesIn(files.read(name)).map(({ command }) => command);
  return name === 'package.json' ? [...packageSectionIn(files, 'scripts').values()] : [];
};

/** The commands that `init` may have copied: those of a Procfile, and the scripts of package.json. */
export const commandsInProject = (): { readonly command: string; readonly file: string }[] =>
  filesInFolder('.')
    .list(DEEPEST_FOLDER)
    .flatMap((file) => commandsIn(file).map((command) => ({ command, file })));
