/**
 * Works out how an application creates its tables. Every test starts with an empty database, so
 * `init` must either find a command for `setup`, or see that the application migrates when it
 * starts.
 */

import { type ProjectFiles, packageSectionIn } from '../../testbed/project-files.ts';
import { dependenciesIn, isNodeService, isSpringBoot } from './dependencies.ts';
import { DEEPEST_SCRIPT } from './invocations.ts';

/**
 * Matches a step that creates tables. Unlike `SETUP_COMMAND` in `stack/purposes.ts`, it matches
 * neither seeding nor making a migration file, since those leave the database without tables.
 */
const MIGRATES =
  /(?<!make|[\w/]-)\b(migrate\b(?!:(make|create|generate|rollback|undo|down))|migrations?:(run|up|latest)\b|db:(prepare|setup|push|schema:load)\b|db (push|upgrade)\b|alembic\b.* upgrade\b|create[-_](db|tables)\b|ecto\.setup\b|(flyway|liquibase|dbmate)\b|goose\b.* up\b)/;

const PACKAGE_SCRIPT = /\b(?:npm|yarn|pnpm|bun)(?: run)? ([\w:.-]+)/g;

/**
 * A script that offers several commands has them in a `case` or in functions, and runs only one.
 * These parts are ignored, since a migration in them may never run.
 */
const OPTIONAL_PART = /^\s*case\b.*?^\s*esac\b|^(function +)?[\w:-]+ *(\(\))? *\{ *$.*?^\}/gms;

/**
 * The shell scripts and the scripts of `package.json` that a command calls, and the settings of a
 * process manager such as uWSGI.
 */
const scriptsCalledBy = (command: string, files: ProjectFiles): string[] => {
  const packageScripts = packageSectionIn(files, 'scripts');
  const ofPackage = [...command.matchAll(PACKAGE_SCRIPT)].flatMap(([, name = '']) => [
    packageScripts.get(`pre${name}`) ?? '',
    packageScripts.get(name) ?? '',
  ]);
  const ofShell = [...new Set(command.match(/[\w./-]+/g))].flatMap((word) =>
    [word, `/usr/local/bin/${word}`]
      .map((path) => files.read(path))
      .filter((text) => /\.(sh|ini|conf)$/.test(word) || /^#!.*sh\b/.test(text))
      .map((text) => text.replace(OPTIONAL_PART, '')),
  );
  return [...ofPackage, ...ofShell].filter(Boolean);
};

/** Whether this command migrates, by itself or in a script that it calls. */
export const migrates = (command: string, files: ProjectFiles, depth = 0): boolean => {
  const code = command.replace(/(^|\s)(#|echo\s)[^\n;&]*/g, ' ');
  if (MIGRATES.test(code)) return true;
  if (depth === DEEPEST_SCRIPT) return false;
  return scriptsCalledBy(code, files).some((script) => migrates(script, files, depth + 1));
};

/** Spring Boot runs Flyway, Liquibase, `schema.sql` or Hibernate's schema update when it starts. */
export const springMigrates = (files: ProjectFiles, variables: object = {}): boolean => {
  if (!isSpringBoot(files)) return false;
  const resources = files.list(3).filter((path) => path.startsWith('src/main/resources/'));
  const settings = resources.filter((path) => path.includes('/application')).map(files.read);
  return (
    dependenciesIn(files).some((name) => /flyway|liquibase/.test(name)) ||
    resources.some((path) => /\/schema.*\.sql$/.test(path)) ||
    /ddl[-_]?auto\W+(create|update)/i.test(settings.join('\n') + JSON.stringify(variables))
  );
};

/** The path of Django's `manage.py`, which may be one folder down. */
export const managePyIn = (files: ProjectFiles): string | undefined =>
  ['manage.py', ...files.list(1).filter((path) => path.endsWith('/manage.py'))].find((path) =>
    /django/i.test(files.read(path)),
  );

const MIGRATION_SCRIPT =
  /^((db|prisma|typeorm|knex)[:-])?(migrate|migrations?)([:-](deploy|run|up|latest|prod|db))?$/;
const MIGRATION_FILE = /^((scripts?|bin|db|src)\/)?migrate\.([cm]?js|py|rb|sh)$/;

const nodeMigration = (files: ProjectFiles): string | undefined => {
  // `prisma migrate dev` may ask questions, and writes new migrations.
  const [script] =
    [...packageSectionIn(files, 'scripts')].find(
      ([name, text]) => MIGRATION_SCRIPT.test(name) && !/migrate dev\b/.test(text),
    ) ?? [];
  if (script !== undefined) return `npm run ${script}`;
  if (files.has('prisma/migrations')) return 'npx prisma migrate deploy';
  if (files.has('prisma/schema.prisma')) return 'npx prisma db push';
  const has = (name: RegExp): boolean => files.list(0).some((path) => name.test(path));
  if (has(/^knexfile\./)) return 'npx knex migrate:latest';
  if (has(/^drizzle\.config\./)) return 'npx drizzle-kit migrate';
  return has(/^\.sequelizerc$/) ? 'npx sequelize-cli db:migrate' : undefined;
};

/** How the project runs Python's programs, such as `uv run ` and `python`. */
export interface Python {
  readonly prefix: string;
  readonly program: string;
}

const ownMigration = (files: ProjectFiles, python: Python): string | undefined => {
  const path = files.list(1).find((candidate) => MIGRATION_FILE.test(candidate));
  if (path === undefined) return undefined;
  if (path.endsWith('.py')) return `${python.prefix}${python.program} ${path}`;
  if (path.endsWith('.sh')) return `sh ${path}`;
  return `${path.endsWith('.rb') ? 'ruby' : 'node'} ${path}`;
};

/** The command that creates the tables, by the conventions of the project's framework. */
export const migrationIn = (files: ProjectFiles, python: Python): string | undefined => {
  const managePy = managePyIn(files);
  // In a subfolder of another framework's project, `manage.py` belongs to a tool or to a second
  // service.
  const isOtherFramework = files.has('bin/rails') || isNodeService(files) || isSpringBoot(files);
  const isDjango = managePy === 'manage.py' || (managePy !== undefined && !isOtherFramework);
  if (isDjango) return `${python.prefix}${python.program} ${managePy} migrate`;
  if (files.has('bin/rails')) return 'bin/rails db:prepare';
  if (files.has('artisan')) return 'php artisan migrate --force';
  if (files.has('mix.exs')) return 'mix ecto.migrate';
  if (files.has('alembic.ini')) return `${python.prefix}alembic upgrade head`;
  if (files.has('migrations/alembic.ini')) return `${python.prefix}flask db upgrade`;
  if (files.has('Rakefile') && files.has('db/migrate')) return 'bundle exec rake db:migrate';
  return nodeMigration(files) ?? ownMigration(files, python);
};

/**
 * A match must reach the end of its line, so that a command with a variable of a Makefile is not
 * cut in two.
 */
const COMPOSE_CALL =
  /docker[ -]compose(?: -f \S+)* (run|exec)(?: -[\w-]+)* ([\w.-]+) ([^\n`#|$&;<\\]+)(?=[`#]|$)/gm;
const UNFIT_FOR_SETUP = /\b(down|zero|reset|fresh|drop|test)\b|--(fake|check|plan)|migrate dev/;

export interface ComposeCall {
  /** `run` passes the command to the service's entrypoint, and `exec` does not. */
  readonly verb: string;
  readonly command: string;
}

/**
 * The commands that the team has written down for this service, in lines such as
 * `docker compose run --rm web ./shop migrate`. Commands that destroy data, or only pretend to
 * migrate, are left out.
 */
export const documentedCalls = (text: string, service: string): ComposeCall[] =>
  [...text.matchAll(COMPOSE_CALL)]
    .filter(([, , name]) => name === service)
    .map(([, verb = '', , command = '']) => ({ verb, command: command.trim() }))
    .filter(({ command }) => !UNFIT_FOR_SETUP.test(command));

/** A command that only creates a seed file does not count. */
export const addsExampleRows = (command: string): boolean =>
  /\b(seed|loaddata|fixtures:load)\b/.test(command) && !/\b(make|create|generate)\b/.test(command);
