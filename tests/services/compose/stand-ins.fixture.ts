/**
 * Makes stand-ins for the public images `node:26-slim`, `redis:7`, `postgres:15`, `mysql:8`,
 * `mariadb:10` and `mongo:8` from the programs of this machine, so that tests of compose files need
 * no registry. A stand-in has the entrypoint, users, ports, volumes and stop signal of its public
 * image, and a shell with the usual tools. The scripts in the images are in `stand-in-scripts/`.
 *
 * They differ from the public images in these ways:
 * - The versions are those that are installed here, and there is no apt.
 * - `npm install` and `npm ci` can install only pg, mysql2, mongodb and ioredis, in our own versions.
 * - MariaDB has no client, and runs no scripts on a new database.
 * - MongoDB has no shell, and runs no scripts on a new database.
 * - PostgreSQL asks for the password on 127.0.0.1 too, and its locale is C.UTF-8.
 */
import { existsSync, readdirSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import type { Readable } from 'node:stream';
import { fileURLToPath } from 'node:url';
import type Docker from 'dockerode';
import type { Millis } from '../../../src/model/time.ts';
import { mysqlFolderOf } from '../../../src/servers/kinds/mysql/real-mysql.fixture.ts';
import { followToEnd } from '../../../src/servers/runtime/docker/progress-lines.ts';
import { versionOf } from '../../../src/servers/runtime/program-version.ts';
import { findProgram } from '../../../src/servers/runtime/programs.ts';
import { ImageFiles } from './image-files.fixture.ts';

const IMPORT_LIMIT: Millis = 120_000;

const SCRIPTS = fileURLToPath(new URL('stand-in-scripts', import.meta.url));
const NODE_MODULES = fileURLToPath(new URL('../../../node_modules', import.meta.url));

const PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

/** Debian's slim images have these too. Like them, the stand-ins have no curl, wget or ps. */
const TOOLS = `[ awk basename bash cat chgrp chmod chown cp cut date dd df dirname du echo env expr
  false find getent grep gzip head hostname id ln ls mkdir mkfifo mktemp mv nproc printenv printf
  pwd readlink realpath rm rmdir sed seq setpriv sh sleep sort stat tail tar tee test timeout touch
  tr true uname uniq wc whoami xargs`.split(/\s+/);

/** Adds the files of one stand-in, and returns its settings as lines of a Dockerfile. */
type Recipe = (files: ImageFiles) => Promise<readonly string[]>;

const addScript = (files: ImageFiles, name: string, script: string): void =>
  files.copy(`/usr/local/bin/${name}`, join(SCRIPTS, script));

/** Adds what every stand-in has, and the one user that its public image adds to Debian's. */
const addSystem = (files: ImageFiles, user: string, id: number, home: string): void => {
  for (const tool of TOOLS) files.binary(`/usr/bin/${tool}`, findProgram(tool));
  files.text(
    '/etc/passwd',
    `root:x:0:0::/root:/bin/bash\nnobody:x:65534:65534::/nonexistent:/bin/false\n${user}:x:${id}:${id}::${home}:/bin/bash\n`,
  );
  files.text('/etc/group', `root:x:0:\nnogroup:x:65534:\n${user}:x:${id}:\n`);
  files.text('/etc/nsswitch.conf', 'passwd: files\ngroup: files\nhosts: files dns\n');
  files.folder('/root', { mode: 0o700 });
  files.folder(home, { owner: id });
  files.folder('/tmp', { mode: 0o1777 });
  files.folder('/run');
  files.link('/var/run', '/run');
};

/** The folders of a package and of all that it needs, as Node finds them from the folder `from`. */
const packageFolders = (name: string, from: string): string[] => {
  const folder = join(from, 'node_modules', name);
  if (!existsSync(folder)) return packageFolders(name, parentOf(from, name));
  const { dependencies = {} } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  return [folder, ...Object.keys(dependencies).flatMap((other) => packageFolders(other, folder))];
};

const parentOf = (folder: string, wanted: string): string => {
  if (folder === '/') throw new Error(`The package ${wanted} is not installed. Run: npm ci`);
  return dirname(folder);
};

const node: Recipe = async (files) => {
  addSystem(files, 'node', 1000, '/home/node');
  // Some builds find their libraries by a relative path, so the program keeps its place.
  files.folder('/root'); // it may lie there, so every user must be able to enter it
  files.link('/usr/local/bin/node', process.execPath);
  files.binary(process.execPath);
  files.copy('/usr/local/lib/node_modules/npm', join(realpathSync(findProgram('npm')), '../..'));
  for (const name of ['pg', 'mysql2', 'mongodb', 'ioredis']) {
    for (const folder of packageFolders(name, dirname(NODE_MODULES))) {
      files.copy(join('/usr/local/share/offline-packages', relative(NODE_MODULES, folder)), folder);
    }
  }
  addScript(files, 'npm', 'npm.sh');
  addScript(files, 'docker-entrypoint.sh', 'node-entrypoint.sh');
  return [`ENV PATH=${PATH}`, `ENV NODE_VERSION=${process.versions.node}`, 'CMD ["node"]'];
};

const redis: Recipe = async (files) => {
  const server = findProgram('redis-server');
  addSystem(files, 'redis', 999, '/data');
  files.binary('/usr/local/libexec/redis-server', server);
  files.binary('/usr/local/bin/redis-cli', findProgram('redis-cli'));
  addScript(files, 'redis-server', 'redis-server.sh');
  addScript(files, 'docker-entrypoint.sh', 'redis-entrypoint.sh');
  return [
    `ENV PATH=${PATH}`,
    `ENV REDIS_VERSION=${await versionOf(server)}`,
    'VOLUME /data',
    'WORKDIR /data',
    'EXPOSE 6379',
    'CMD ["redis-server"]',
  ];
};

const POSTGRES_PROGRAMS =
  'postgres initdb pg_ctl psql pg_isready createdb dropdb createuser pg_dump pg_restore'.split(' ');

/** PostgreSQL's programs look for their files in fixed places, so these keep Debian's paths. */
const postgres: Recipe = async (files) => {
  const server = findProgram('postgres');
  const version = await versionOf(server);
  const major = Number.parseInt(version, 10);
  const programs = dirname(server);
  const plugIns = join(programs, '../lib');
  addSystem(files, 'postgres', 999, '/var/lib/postgresql');
  for (const name of POSTGRES_PROGRAMS) files.binary(join(programs, name));
  // The just-in-time compiler is optional, and would bring 150 MB of LLVM.
  for (const name of readdirSync(plugIns).filter((file) => /^(?!llvmjit).*\.so$/.test(file))) {
    files.binary(join(plugIns, name));
  }
  files.copy(`/usr/share/postgresql/${major}`);
  files.copy('/usr/share/zoneinfo');
  files.copy('/usr/lib/locale/C.utf8');
  files.folder('/var/lib/postgresql/data', { mode: 0o1777, owner: 999 });
  files.folder('/run/postgresql', { mode: 0o3777, owner: 999 });
  files.folder('/docker-entrypoint-initdb.d');
  addScript(files, 'docker-entrypoint.sh', 'postgres-entrypoint.sh');
  return [
    `ENV PATH=${PATH}:${programs}`,
    'ENV LANG=C.UTF-8',
    `ENV PG_MAJOR=${major}`,
    `ENV PG_VERSION=${version}`,
    'ENV PGDATA=/var/lib/postgresql/data',
    'VOLUME /var/lib/postgresql/data',
    'EXPOSE 5432',
    'CMD ["postgres"]',
  ];
};

/** The settings of the public image, and its default character set, which this build lacks. */
const MY_CNF = `[mysqld]
host-cache-size=0
skip-name-resolve
datadir=/var/lib/mysql
socket=/run/mysqld/mysqld.sock
character-set-server=utf8mb4
collation-server=utf8mb4_0900_ai_ci
[client]
socket=/run/mysqld/mysqld.sock
`;

/** MySQL's programs find their libraries by relative paths, so these keep this machine's paths. */
const mysql: Recipe = async (files) => {
  const folder = mysqlFolderOf('mysqld-8');
  addSystem(files, 'mysql', 999, '/var/lib/mysql');
  files.folder('/root'); // the programs may lie in it, so every user must be able to enter it
  for (const name of ['mysqld', 'mysql', 'mysqladmin']) files.binary(join(folder, 'bin', name));
  for (const name of ['component_reference_cache', 'semisync_source', 'semisync_replica']) {
    files.binary(join(folder, `lib/plugin/${name}.so`));
  }
  files.copy(join(folder, 'share/mysql'));
  files.text('/etc/my.cnf', MY_CNF);
  files.folder('/run/mysqld', { owner: 999 });
  files.folder('/docker-entrypoint-initdb.d');
  addScript(files, 'docker-entrypoint.sh', 'mysql-entrypoint.sh');
  return [
    `ENV PATH=${PATH}:${folder}/bin`,
    'VOLUME /var/lib/mysql',
    'EXPOSE 3306 33060',
    'CMD ["mysqld"]',
  ];
};

const mariadb: Recipe = async (files) => {
  addSystem(files, 'mysql', 999, '/var/lib/mysql');
  files.binary('/usr/sbin/mariadbd', realpathSync(findProgram('mariadbd')));
  for (const share of ['/usr/share/mysql', '/usr/share/mariadb'].filter(existsSync))
    files.copy(share);
  files.text('/etc/mysql/my.cnf', MY_CNF.replace(/collation.*\n/, ''));
  files.folder('/run/mysqld', { owner: 999 });
  addScript(files, 'docker-entrypoint.sh', 'mariadb-entrypoint.sh');
  return [`ENV PATH=${PATH}`, 'VOLUME /var/lib/mysql', 'EXPOSE 3306', 'CMD ["mariadbd"]'];
};

/** It has Node.js and the driver in place of `mongosh`, to create the root account. */
const mongo: Recipe = async (files) => {
  await node(files);
  const server = realpathSync(findProgram('mongod'));
  files.binary(server);
  files.folder('/data/db');
  addScript(files, 'docker-entrypoint.sh', 'mongo-entrypoint.sh');
  return [
    `ENV PATH=${PATH}:${dirname(server)}`,
    'ENV NODE_PATH=/usr/local/share/offline-packages',
    'VOLUME /data/db',
    'EXPOSE 27017',
    'CMD ["mongod"]',
  ];
};

const RECIPES = { node, redis, postgres, mysql, mariadb, mongo };

/** The tag for each stand-in that is wanted. */
export type StandInTags = Readonly<Partial<Record<keyof typeof RECIPES, string>>>;

const importImage = async (docker: Docker, recipe: Recipe, tag: string): Promise<void> => {
  const files = new ImageFiles();
  const changes = [...(await recipe(files)), 'ENTRYPOINT ["docker-entrypoint.sh"]'];
  const archive = await files.archive();
  const progress = await docker.importImage(archive, { repo: tag, changes });
  await followToEnd(`importing ${tag}`, progress as Readable, IMPORT_LIMIT);
};

/** Docker 20.10 refuses STOPSIGNAL in an import, but keeps the signal of a committed container. */
const setStopSignal = async (docker: Docker, tag: string, signal: string): Promise<void> => {
  const container = await docker.createContainer({ Image: tag, StopSignal: signal });
  try {
    await container.commit({ repo: tag });
  } finally {
    await container.remove({ v: true });
  }
};

/**
 * Makes the stand-ins that `tags` names, as in `{ node: 'node:26-slim', redis: 'redis:7' }`. An
 * image that had one of these tags loses it, so choose tags of your own in an engine that may have
 * the public images. The caller removes the stand-ins.
 */
export const buildStandIns = async (docker: Docker, tags: StandInTags): Promise<void> => {
  for (const [name, recipe] of Object.entries(RECIPES)) {
    const tag = tags[name as keyof StandInTags];
    if (tag !== undefined) await importImage(docker, recipe, tag);
  }
  if (tags.postgres !== undefined) await setStopSignal(docker, tags.postgres, 'SIGINT');
};
