/**
 * Guesses what each service of a team's compose file is for, from its name, its image and its
 * command. For example, `celery -A shop beat` is a scheduler, and `python manage.py migrate` is a
 * setup.
 */
import { labelledKindOf } from './labels.ts';
import { productOf } from './products.ts';
import { builderOf, imageOf, isAwaitedToExit, type Project, type Service } from './project.ts';
import { hasWord, type Program, programOf } from './service-program.ts';
import type { Stack } from './stack.ts';

export type Purpose =
  /** A server of a known product, or a service that the user has labelled as a server. */
  | 'server'
  /** Another database, such as Cassandra. */
  | 'store'
  /** A broker, a search engine, a mail server or the like. */
  | 'backing'
  /** It runs once and prepares the data, as a migration does. */
  | 'setup'
  /** It enqueues jobs by the clock, so a second instance would enqueue each job twice. */
  | 'scheduler'
  /** It is there for people: a test runner, a shell, a dashboard, or a compiler of assets. */
  | 'tool'
  /** A reverse proxy, such as nginx. */
  | 'proxy'
  /** Any other service whose image the project builds. */
  | 'own code'
  /** Any other service. */
  | 'unknown';

const STORE_IMAGE =
  /^(mongodb-atlas-local|cassandra|scylla|couchdb|cockroach|neo4j|arangodb|rethinkdb|surrealdb|dynamodb-local|etcd|azure-sql-edge)$/;
const BACKING_IMAGE =
  /^(rabbitmq|(cp-)?(kafka|zookeeper)|redpanda|nats|activemq.*|(eclipse-)?mosquitto|memcached|minio|localstack|azurite|elasticsearch|opensearch|solr|meilisearch|typesense|qdrant|clickhouse(-server)?|keycloak|mailhog|mailpit|maildev|mailcatcher)$/;
const PROXY_IMAGE = /^(nginx(-unprivileged|-proxy)?|traefik|caddy|haproxy|envoy|httpd|varnish)$/;
const TOOL_IMAGE =
  /flower|adminer|pgadmin|pgweb|phpmyadmin|commander|insight|mongo-express|exporter|backup|grafana|prometheus|kibana|dashboard|portainer|watchtower|certbot|selenium|cypress|-ui$/;

const TOOL_WORD =
  /^(tests?|testing|e2e|specs?|rspec|pytest|cypress|playwright|lint(er)?|shell|console|cli|docs|storybook|backups?|(celery)?flower|webpack(er)?|vite|tailwind(css)?|assets|css|makemigrations|rollback|locust|k6)$/;
const TOOL_COMMAND =
  /\b(pytest|rspec|jest|vitest|phpunit|eslint|rubocop|flake8|mypy|flower|mkdocs|sphinx-\w+|storybook|webpack(er)?-dev-server|shakapacker-dev-server|tailwindcss|(npm|yarn|pnpm|go|mvnw?|gradlew?|rails|manage\.py|mix)( run)? (test|lint)|build(:\w+)? (-- )?--watch)\b/;
/** A command that only keeps the container running, so that a person can open a shell in it. */
const IDLE_COMMAND =
  /(^|\s)((\/usr)?(\/bin\/)?((ba|z|a)?sh|true)|sleep \w+|tail -[fF] \/dev\/null)$/;

const SETUP_WORD =
  /^(init(db|ializer?)?|\w*(db|app)(init|setup)|setup|bootstrap|(db)?migrat\w*|seed(s|er)?|fixtures|prestart|release|create(buckets?|db|topics?)?|flyway|liquibase|dbmate)$/;
/** A command that migrates or seeds a database. */
const SETUP_COMMAND =
  /\b(migrate|migrations?:(run|up|latest)|db:(prepare|setup|create|seed|push|schema:load)|db (push|seed|upgrade)|alembic\b.* upgrade|loaddata|seed|ecto\.setup|flyway|liquibase|goose\b.* up|dbmate)\b/;

export const SCHEDULER_WORD =
  /^((celery)?beat|cron(tab|jobs?)?|clock(work)?|housekeeping|(rq)?schedul(er|e))$/;
export const SCHEDULER_COMMAND =
  /\bcelery\b.* beat\b|\b(crond?|supercronic|clockwork|rqscheduler|schedule:work)\b/;

export const WEB_COMMAND =
  /\b(gunicorn|uvicorn|daphne|hypercorn|granian|uwsgi|runserver(_plus)?|puma|unicorn|rails s(erver)?|(flask|fastapi)\b.* (run|dev)|phx\.server|artisan (serve|octane)|(next|nest) (start|dev))\b/;
export const WORKER_COMMAND =
  /worker|\b(sidekiq|resque|good_job|solid_queue|bin\/jobs|jobs:work|queue:work|horizon|dramatiq|huey|qcluster|consumer?)\b/;
export const WORKER_WORD = /worker|^(celery|sidekiq|resque|jobs?|queue|consumer|tasks?|processor)$/;

/** The step that a command ends with, which decides whether it keeps running. */
const lastStepOf = (command: string): string =>
  command
    .split(/&&|;|\n/)
    .findLast((step) => step.trim() !== '' && !/^\s*(echo|exit)\b/.test(step))
    ?.trim() ?? '';

const purposeOfImage = (image: string): Purpose | undefined => {
  if (STORE_IMAGE.test(image)) return 'store';
  if (BACKING_IMAGE.test(image)) return 'backing';
  if (PROXY_IMAGE.test(image)) return 'proxy';
  return undefined;
};

/**
 * Recognises a tool, a scheduler or a setup. Undefined for anything else, such as a web service.
 */
const purposeOfNameAndCommand = (
  name: string,
  service: Service,
  program: Program,
): Purpose | undefined => {
  const step = lastStepOf(program.command);
  if (hasWord(name, TOOL_WORD) || TOOL_COMMAND.test(step)) return 'tool';
  // Except for tools, the command counts for more than the name, so the other names are checked
  // later.
  if (SCHEDULER_COMMAND.test(step)) return 'scheduler';
  if (WEB_COMMAND.test(step) || WORKER_COMMAND.test(step)) return undefined;
  // An application may migrate and then serve, as in `./shop --migrate`. So options do not count,
  // and a service that publishes a port is no setup.
  const migrates = SETUP_COMMAND.test(step.replace(/\s--?\S+/g, ''));
  if ((migrates || hasWord(name, SETUP_WORD)) && service.ports.length === 0) return 'setup';
  if (IDLE_COMMAND.test(step)) return 'tool';
  return hasWord(name, SCHEDULER_WORD) ? 'scheduler' : undefined;
};

/** @throws UsageError for a label that is not known */
export const purposeOf = (project: Project, name: string): Purpose => {
  const label = labelledKindOf(project, name);
  if (label === 'setup' || isAwaitedToExit(project, name)) return 'setup';
  if (label === 'server' || productOf(project, name) !== undefined) return 'server';
  const program = programOf(project, name);
  const purposeOfPulledImage = TOOL_IMAGE.test(program.image) ? 'tool' : 'unknown';
  return (
    purposeOfNameAndCommand(name, project.services[name] as Service, program) ??
    purposeOfImage(program.image) ??
    // A team may build its own image of nginx or RabbitMQ, and then names the service after it.
    purposeOfImage(name) ??
    (builderOf(project, name) === undefined ? purposeOfPulledImage : 'own code')
  );
};

/** Whether a service of the stack runs the team's code, and not a product such as RabbitMQ. */
export const runsOwnCode = ({ project, application, servers }: Stack, name: string): boolean =>
  !servers.some((server) => server.name === name) &&
  (application.some((role) => imageOf(project, role.name) === imageOf(project, name)) ||
    ['own code', 'scheduler', 'setup'].includes(purposeOf(project, name)));
