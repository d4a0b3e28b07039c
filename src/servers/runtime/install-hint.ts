/**
 * Tells the user how to install a program that a run needs and cannot find, such as
 * `apt-get install redis-server`. The package's name depends on this machine's package manager.
 */
import { existsSync } from 'node:fs';
import { LAYOUTS } from '../layouts.ts';

/**
 * The command that downloads the programs of which there is no package, and names the packages of
 * the rest.
 */
export const SETUP = 'npx redlock-chaos setup';

/**
 * Package managers, each with the file by which it is recognised. If none is found, Debian's names
 * are shown, which still help.
 */
const MANAGERS = [
  { install: 'apt-get install', program: '/usr/bin/apt-get' },
  { install: 'dnf install', program: '/usr/bin/dnf' },
  { install: 'apk add', program: '/sbin/apk' },
] as const;

type Install = (typeof MANAGERS)[number]['install'];

const POSTGRESQL = {
  'apt-get install': 'postgresql',
  'dnf install': 'postgresql-server',
  'apk add': 'postgresql',
};

/**
 * The package that has each program, by package manager. A manager that is not listed has none that
 * works for us.
 */
const PACKAGES: Readonly<Record<string, Readonly<Partial<Record<Install, string>>>>> = {
  'redis-server': { 'apt-get install': 'redis-server', 'dnf install': 'redis', 'apk add': 'redis' },
  unshare: {
    'apt-get install': 'util-linux',
    'dnf install': 'util-linux',
    'apk add': 'util-linux-misc',
  },
  setpriv: { 'apt-get install': 'util-linux', 'dnf install': 'util-linux', 'apk add': 'setpriv' },
  etcd: { 'apt-get install': 'etcd-server', 'dnf install': 'etcd', 'apk add': 'etcd' },
  postgres: POSTGRESQL,
  initdb: POSTGRESQL,
  pg_basebackup: POSTGRESQL,
  mariadbd: {
    'apt-get install': 'mariadb-server-core',
    'dnf install': 'mariadb-server',
    'apk add': 'mariadb',
  },
  pgbouncer: { 'apt-get install': 'pgbouncer', 'dnf install': 'pgbouncer', 'apk add': 'pgbouncer' },
  java: {
    'apt-get install': 'default-jre-headless',
    'dnf install': 'java-latest-openjdk-headless',
    'apk add': 'openjdk21-jre-headless',
  },
  'zookeeper.jar': { 'apt-get install': 'libzookeeper-java' },
};

/** Pairs of a program and its download page. */
const DOWNLOADS = LAYOUTS.flatMap(({ downloads = {} }) => Object.entries(downloads));

/** What to do for programs of which no system has a package. */
const WITHOUT_PACKAGE: Readonly<Record<string, string>> = {
  'toxiproxy-server': SETUP,
  ...Object.fromEntries(
    DOWNLOADS.map(([name, url]) => [name, `download it from ${url}, and put it on the PATH`]),
  ),
};

/**
 * The command that installs a program, or what else to do.
 * @param fileExists Replaced in tests.
 */
export const installHint = (
  name: string,
  fileExists: (path: string) => boolean = existsSync,
): string => {
  const { install } = MANAGERS.find(({ program }) => fileExists(program)) ?? MANAGERS[0];
  const packages = PACKAGES[name]?.[install];
  return packages === undefined
    ? (WITHOUT_PACKAGE[name] ?? 'use --infra docker')
    : `${install} ${packages}`;
};
