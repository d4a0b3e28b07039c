/**
 * Recognises Django, Rails, Spring Boot, Go and Node.js by their usual files, and knows how each
 * is started on the user's machine. `init` uses this for a project without containers.
 */

import { databaseVariables } from '../../servers/data-server.ts';
import { WORKER_COMMAND } from '../../servers/runtime/stack/purposes.ts';
import { manifestsIn } from '../../testbed/manifests.ts';
import { nearestOf, type ProjectFiles, packageSectionIn } from '../../testbed/project-files.ts';
import {
  dependenciesIn,
  hasAnyServer,
  isNodeService,
  isSpringBoot,
  NODE_SERVER,
  type Servers,
} from './dependencies.ts';
import type { Framework } from './framework.ts';
import { goService } from './go-service.ts';
import { managePyIn, type Python } from './migrations.ts';
import {
  moduleOf,
  type PackagedDjango,
  packagedDjangoIn,
  VIRTUAL_PYTHONS,
} from './packaged-django.ts';
import { commandOfScript, partsOf } from './parallel-commands.ts';

type Recogniser = (files: ProjectFiles, servers: Servers) => Framework | undefined;

/** A job queue: the library's name in the dependencies, its name for people, and its worker. */
type Queue = readonly [library: string, name: string, command: string | undefined];

const withQueue = (
  framework: Framework,
  libraries: readonly string[],
  queues: readonly Queue[],
) => {
  const [, name, worker] =
    queues.find(([library, , command]) => command && libraries.includes(library)) ?? [];
  if (worker === undefined) return framework;
  const processes = { ...framework.processes, worker };
  return { ...framework, name: `${framework.name} with ${name}`, processes };
};

/**
 * The placeholder for the address of the SQL server. If there is a Redis too, `{server}` stands for
 * the Redis, and the SQL server is the one of `--data`.
 */
const sqlAddress = ({ hasRedis }: Servers): string => (hasRedis ? '{data}' : '{server}');

export const localPython = (files: ProjectFiles): Python => {
  const python = nearestOf(files, VIRTUAL_PYTHONS);
  if (python) return { prefix: python.replace(/python$/, ''), program: 'python' };
  const tools = { 'uv.lock': 'uv run ', 'poetry.lock': 'poetry run ', Pipfile: 'pipenv run ' };
  const [, prefix] = Object.entries(tools).find(([file]) => nearestOf(files, [file])) ?? [];
  return prefix ? { prefix, program: 'python' } : { prefix: '', program: 'python3' };
};

/** The module that makes the Celery application, such as `shop` for `shop/celery.py`. */
const celeryModuleIn = (files: ProjectFiles, installed: PackagedDjango['installed']) => {
  const own = installed && files.within(`${installed.folder}/${installed.name}`);
  const paths = own
    ? own
        .list(1)
        .filter((path) => path.includes('celery') && /^\w+ = \w*Celery\b/m.test(own.read(path)))
        .map((path) => `${installed.name}/${path}`)
    : files.list(2).filter((path) => /(^|\/)celery(_?app)?\.py$/.test(path));
  return paths.map((path) => moduleOf(path).replace(/\.(celery|__init__)$/, ''))[0];
};

const DJANGO_SERVERS = [
  ['gunicorn', '.wsgi', ' --bind 127.0.0.1:$PORT'],
  ['uvicorn', '.asgi', ':application --port $PORT'],
  ['daphne', '.asgi', ':application --port $PORT'],
] as const;

/** A package is run as in production, if its environment has a server for that. */
const productionServerOf = ({ entries, libraries }: PackagedDjango): string | undefined =>
  DJANGO_SERVERS.filter(([server]) => libraries.includes(server)).flatMap(([server, kind, rest]) =>
    entries.filter((entry) => entry.endsWith(kind)).map((entry) => `${server} ${entry}${rest}`),
  )[0];

const django: Recogniser = (files, { hasRedis }) => {
  const packaged = packagedDjangoIn(files);
  if (!packaged && managePyIn(files) !== 'manage.py') return undefined;
  const { prefix, program } = localPython(files);
  const manage = `${prefix}${program} ${packaged ? `-m ${packaged.manager}` : 'manage.py'}`;
  const { installed, settings, libraries = [] } = packaged ?? {};
  const module = celeryModuleIn(files, installed);
  const celery = module && `${prefix}celery -A ${module} worker --concurrency 1`;
  const server = packaged && productionServerOf(packaged);
  const framework = {
    name: installed ? `the installed Django project ${installed.name}` : 'Django',
    processes: { web: server ? prefix + server : `${manage} runserver --noreload 127.0.0.1:$PORT` },
    env: {
      ...(settings && { DJANGO_SETTINGS_MODULE: settings }),
      ...(celery && hasRedis && { CELERY_BROKER_URL: 'redis://{server}' }),
    },
    addressCaveat: 'Django does not read DATABASE_URL by itself, but dj-database-url does.',
    isSurelyService: true,
    ...(packaged && { migration: `${manage} migrate` }),
    todo:
      packaged && !settings
        ? ['Found no module with its settings. Name yours in DJANGO_SETTINGS_MODULE under `env`.']
        : [],
  };
  return withQueue(
    framework,
    [...dependenciesIn(files), ...libraries],
    [
      ['celery', 'Celery', celery],
      ['django-rq', 'RQ', `${manage} rqworker`],
      ['huey', 'Huey', `${manage} run_huey`],
      ['django-dramatiq', 'Dramatiq', `${manage} rundramatiq --processes 1`],
      ['django-q2', 'Django Q', `${manage} qcluster`],
    ],
  );
};

const rails: Recogniser = (files, servers) => {
  if (!files.has('bin/rails')) return undefined;
  const adapter = dependenciesIn(files).includes('trilogy') ? 'trilogy' : 'mysql2';
  const developmentSettings = ['config/application.rb', 'config/environments/development.rb'];
  const framework = {
    name: 'Rails',
    // Each instance needs a pid file of its own, or the second refuses to start.
    processes: { web: 'bin/rails server --port $PORT --pid {folder}/server.pid' },
    env: {
      // Otherwise `db:prepare` would also change the user's own test database.
      SKIP_TEST_DATABASE: 'true',
      ...(servers.sql === 'mysql' && {
        DATABASE_URL: `${adapter}://app@${sqlAddress(servers)}/app`,
      }),
    },
    addressCaveat: 'Rails reads DATABASE_URL by itself, unless config/database.yml has a `url`.',
    isSurelyService: true,
  };
  // A new application has the gem for Solid Queue, but uses it only in production.
  const usesSolidQueue = developmentSettings.some((file) =>
    files.read(file).includes(':solid_queue'),
  );
  return withQueue(framework, dependenciesIn(files), [
    ['sidekiq', 'Sidekiq', 'bundle exec sidekiq'],
    ['good_job', 'GoodJob', 'bundle exec good_job start'],
    ['resque', 'Resque', "env QUEUE='*' bin/rails resque:work"],
    ['delayed_job_active_record', 'Delayed Job', 'bin/rails jobs:work'],
    ['solid_queue', 'Solid Queue', usesSolidQueue ? 'bin/jobs' : undefined],
  ]);
};

const springDatasource = (files: ProjectFiles, servers: Servers): Framework['env'] => {
  if (servers.sql === undefined) return {};
  const libraries = dependenciesIn(files);
  const isMariaDb = libraries.some((name) => /^(mariadb-java-client|r2dbc-mariadb)$/.test(name));
  const userAndDatabase = servers.sql === 'postgresql' ? 'postgres' : 'app';
  const driver = isMariaDb && servers.sql === 'mysql' ? 'mariadb' : servers.sql;
  const url = `${driver}://${sqlAddress(servers)}/${userAndDatabase}`;
  const connectionVariables = (prefix: string, protocol: string) => ({
    [`SPRING_${prefix}_URL`]: `${protocol}:${url}`,
    [`SPRING_${prefix}_USERNAME`]: userAndDatabase,
    [`SPRING_${prefix}_PASSWORD`]: '',
  });
  if (!libraries.some((library) => library.includes('r2dbc')))
    return connectionVariables('DATASOURCE', 'jdbc');
  // Beside R2DBC there is no data source, so each migration tool has an address of its own.
  const [tool] = libraries.flatMap((library) => /^(flyway|liquibase)/.exec(library)?.[1] ?? []);
  const prefix = `SPRING_${tool?.toUpperCase()}`;
  return {
    ...connectionVariables('R2DBC', 'r2dbc'),
    ...(tool && { [`${prefix}_URL`]: `jdbc:${url}`, [`${prefix}_USER`]: userAndDatabase }),
  };
};

export const buildToolOf = (files: ProjectFiles, wrapper: string, program: string): string =>
  nearestOf(files, [wrapper])?.replace(/^\w/, './$&') ?? program;

const spring: Recogniser = (files, servers) => {
  const hasBuildFile = ['pom.xml', 'build.gradle', 'build.gradle.kts'].some(files.has);
  if (!hasBuildFile || !isSpringBoot(files)) return undefined;
  const isMaven = files.has('pom.xml');
  // A module may need its siblings, which only the build of their parent makes.
  const parent = files.outerFolders.findLast((folder) => files.has(`${folder}/pom.xml`));
  // Gradle also builds a jar without the dependencies, whose name ends with `-plain`.
  const web = isMaven
    ? 'java -jar target/*.jar'
    : 'exec java -jar "$(ls build/libs/*.jar | grep -v -e -plain.jar)"';
  return {
    name: 'Spring Boot',
    processes: { web },
    env: {
      SERVER_PORT: '{listen}',
      ...springDatasource(files, servers),
      ...(servers.hasRedis && { SPRING_DATA_REDIS_URL: 'redis://{server}' }),
    },
    ignoresUsualVariables: true,
    addressCaveat: 'Spring Boot does that by itself, unless your code makes its own connections.',
    isSurelyService: files
      .within('src/main/resources')
      .list(1)
      .some((path) => /\bapplication/.test(path)),
    build: isMaven
      ? `${buildToolOf(files, 'mvnw', 'mvn')}${parent ? ` -f ${parent}` : ''} -DskipTests package`
      : `${buildToolOf(files, 'gradlew', 'gradle')} bootJar`,
  };
};

const NODE_QUEUES = {
  bullmq: 'BullMQ',
  bull: 'Bull',
  'bee-queue': 'Bee-Queue',
  'pg-boss': 'pg-boss',
};

/**
 * Prisma migrates through `directUrl`, whose variable in `.env` often leads to a hosted database.
 * So that variable is set to the test's database too.
 */
const prismaDirectUrl = (files: ProjectFiles, servers: Servers): Framework['env'] => {
  const [, name = 'DATABASE_URL'] =
    /^\s*directUrl\s*=\s*env\("(\w+)"\)/m.exec(files.read('prisma/schema.prisma')) ?? [];
  if (name === 'DATABASE_URL' || servers.sql === undefined) return {};
  const [host, port] = servers.hasRedis ? ['{data.host}', '{data.port}'] : ['{host}', '{port}'];
  return { [name]: databaseVariables(servers.sql, host, port)['DATABASE_URL'] ?? '' };
};

/** These hand the application to a daemon, where the test can neither start it twice nor end it. */
const DAEMON = /\b(pm2|forever) start\b/;

const LISTENS = /\.listen\(|\bcreate(Secure)?Server\b|\bserve\(|\bport\b.*\bPORT\b|\.PORT\b/;
const SOURCE_DEPTH = 3;

/**
 * Whether the script that a command starts is a worker. A command such as `next start` names no
 * script of the project, and is taken for a web server.
 */
const isWorker = (command: string, files: ProjectFiles): boolean => {
  const isScript = (path: string): boolean => /\.[cm]?[jt]s$/.test(path);
  const scripts = command.split(/\s+/).filter(isScript).map(files.read).filter(Boolean);
  if (scripts.some((text) => LISTENS.test(text))) return false;
  if (WORKER_COMMAND.test(command)) return true;
  return (
    scripts.length > 0 &&
    !dependenciesIn(files).some((name) => NODE_SERVER.test(name)) &&
    !files.list(SOURCE_DEPTH).some((path) => isScript(path) && LISTENS.test(files.read(path)))
  );
};

/** @param start the command that starts the application */
const processesOf = (start: string, worker: string | undefined, files: ProjectFiles) => {
  if (worker !== undefined && worker !== start) return { web: start, worker };
  const isOneProgram = partsOf(start, files.locate('.')).length <= 1;
  return isOneProgram && isWorker(start, files) ? { worker: start } : { web: start };
};

const node: Recogniser = (files, servers) => {
  if (!files.has('package.json')) return undefined;
  // Beside another language, a package.json without a server is that of the assets.
  const hasOtherLanguage = manifestsIn(files).some(({ file }) => file !== 'package.json');
  if (hasOtherLanguage && hasAnyServer(servers) && !isNodeService(files)) return undefined;
  const scripts = packageSectionIn(files, 'scripts');
  const commandFor = (script: RegExp, file: RegExp): string | undefined => {
    const [name] =
      [...scripts].find(([candidate, line]) => script.test(candidate) && !DAEMON.test(line)) ?? [];
    if (name) return commandOfScript(name, scripts);
    const paths = files.list(1).filter((candidate) => file.test(candidate));
    // An app.js often only exports the application, and another file starts it.
    const path = paths.find((one) => files.read(one).includes('.listen(')) ?? paths[0];
    return path && `node ${path}`;
  };
  // `nest start` builds anew, so one instance would delete the files that the other is loading.
  const rebuilds = /\bnest start\b/.test(scripts.get('start') ?? '') && scripts.has('start:prod');
  const web = commandFor(
    rebuilds ? /^start:prod$/ : /^(start|web|start:web)$/,
    /^(src\/)?(web|server|app|index|main)\.[cm]?js$/,
  );
  if (web === undefined) return undefined;
  const parts = partsOf(web, files.locate('.'));
  const startsWorker =
    parts.length > 1 && parts.some(({ label, command }) => WORKER_COMMAND.test(label + command));
  const worker =
    !startsWorker && commandFor(/^(start:)?workers?(:start)?$/, /^(src\/)?worker\.[cm]?js$/);
  const libraries = dependenciesIn(files);
  const [, queue] = Object.entries(NODE_QUEUES).find(([name]) => libraries.includes(name)) ?? [];
  return {
    name: queue ? `Node.js with ${queue}` : 'Node.js',
    processes: processesOf(web, worker || undefined, files),
    env: prismaDirectUrl(files, servers),
    isSurelyService: isNodeService(files),
    isNode: true,
    ...(scripts.has('build') && { build: 'npm run build' }),
  };
};

/** Node.js comes last, since the others often have a `package.json` for their assets. */
export const frameworkIn = (files: ProjectFiles, servers: Servers): Framework | undefined =>
  django(files, servers) ??
  rails(files, servers) ??
  spring(files, servers) ??
  goService(files) ??
  node(files, servers);
