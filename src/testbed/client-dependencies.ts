/** Finds the clients of Redis and PostgreSQL among the dependencies of the user's project. */

import { basename, dirname, relative } from 'node:path';
import { CLIENTS, type ClientId } from '../model/clients/clients.ts';
import { commandOf, type Source } from '../model/custom-lock.ts';
import type { DependenciesLine } from '../model/recovery-advice.ts';
import { runsInContainers } from '../model/roles.ts';
import { type Manifest, manifestsIn } from './manifests.ts';
import { filesInFolder, nearestOf, type ProjectFiles } from './project-files.ts';

type Clients = DependenciesLine['clients'];

interface Language {
  readonly manifest: RegExp;
  /** Matches a word of a command that starts a program in this language. */
  readonly program: RegExp;
  readonly measured: Partial<Record<ClientId, RegExp>>;
  /** By product: the clients that the benchmark lacks. Beside one of them, no client is certain. */
  readonly others: Readonly<Record<string, RegExp>>;
}

const LANGUAGES: readonly Language[] = [
  {
    manifest: /^package\.json$/,
    program: /^(node|npm|npx|pnpm|yarn|tsx|bun)$|\.[cm]?[jt]s$/,
    measured: {
      ioredis: /^ioredis$/,
      'node-redis': /^(redis|@redis\/client)$/,
      bullmq: /^(@nestjs\/)?bullmq$/,
      'node-postgres': /^pg$/,
    },
    others: {
      redis: /^(bull|bee-queue|iovalkey)$/,
      postgresql: /^(postgres|@prisma\/client|knex|sequelize|typeorm|pg-promise)$/,
    },
  },
  {
    manifest: /^(requirements|pyproject|Pipfile)/,
    program: /^(python[\d.]*|uv|poetry|gunicorn|uvicorn|celery|flask)$|\.py$/,
    measured: {
      'redis-py': /^redis$/,
      celery: /^celery$/,
      sqlalchemy: /^((flask[-_])?sqlalchemy|sqlmodel)$/,
    },
    others: { redis: /^(valkey|aioredis)$/, postgresql: /^(django|asyncpg|peewee)$/ },
  },
  {
    manifest: /^go\.mod$/,
    program: /^go$/,
    measured: { 'go-redis': /^go-redis$/ },
    others: { redis: /^(redigo|rueidis)$/, postgresql: /^(pgx|pq)$/ },
  },
  {
    manifest: /^(pom\.xml|build\.gradle)/,
    program: /^(java|mvnw?|gradlew?)$/,
    measured: {
      lettuce: /^(lettuce-core|spring-boot-starter-data-redis(-reactive)?)$/,
      redisson: /^redisson/,
      hikaricp: /^(hikaricp|spring-boot-starter-(jdbc|jooq|data-jdbc|data-jpa))$/,
    },
    others: { redis: /^jedis$/, postgresql: /^(r2dbc-postgresql|c3p0|commons-dbcp2|tomcat-jdbc)$/ },
  },
  {
    manifest: /^(Gemfile|composer\.json|mix\.exs)$/,
    program: /^(ruby|bundle|rails|php|mix)$/,
    measured: {},
    others: { redis: /^(redis|predis|redix)$/, postgresql: /^(pg|postgrex)$/ },
  },
];

const clientsOf = (
  { manifest, measured, others }: Language,
  manifests: readonly Manifest[],
): Clients =>
  manifests
    .filter(({ file }) => manifest.test(file))
    .flatMap(({ file, words }) => [
      ...Object.entries(measured)
        .filter(([, library]) => words.some((word) => library.test(word)))
        .map(([name]) => ({ name, product: CLIENTS[name as ClientId].product, file })),
      ...Object.entries(others).flatMap(([product, library]) =>
        words.filter((word) => library.test(word)).map((name) => ({ name, product, file })),
      ),
    ]);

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

/** Only the language of the instance's command counts, if the command shows it. */
export const clientDependenciesOf = (
  source: Source,
  instance: string,
  files: ProjectFiles = filesInFolder('.'),
): Clients => {
  const command = source.kind === 'module' ? [source.file] : commandOf(source, instance);
  // The command of a role is one text for the shell. For a container, it is only the role's name.
  const words = runsInContainers(source)
    ? []
    : command.flatMap((word) => [word, ...word.split(/\s+/)]);
  const named = LANGUAGES.filter(({ program }) =>
    words.some((word) => program.test(basename(word))),
  );
  const manifests = manifestsIn(filesNear(words, files));
  return (named.length > 0 ? named : LANGUAGES)
    .flatMap((language) => clientsOf(language, manifests))
    .filter(({ name }, index, all) => all.findIndex((other) => other.name === name) === index);
};
