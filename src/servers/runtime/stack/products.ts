/**
 * Recognises Redis, PostgreSQL, MySQL and MongoDB among the services of the user's compose file, and
 * their compatible forks. The test knows the protocols of these products, so it can see each query,
 * and save and restore the data.
 *
 * The image alone does not decide. A service that runs `pg_dump` in the image `postgres` is no
 * server, but a service that is built `FROM postgres` is.
 */

import { PRODUCTS, type Product } from '../../../model/topology.ts';
import { SIGNS } from '../../product-signs.ts';
import { isAwaitedToExit, type Project, type Service } from './project.ts';
import { redisDirectivesOf, valueAmong } from './redis-directives.ts';
import { hasWord, type Program, programOf, variablesOf, wordsOf } from './service-program.ts';

/** Words that may follow the product's in the name of a server's image: `redis-stack-server`. */
const EDITION =
  /^(server|stack|db|alpine|ha|rs|ssl|tls|dev|local|custom|community|oss|repmgr|bundle|(pg|v|c|el|centos|rhel)?\d+s?)$/;
/** Words in the name of an image or a service that only assists a server. */
const ACCESSORY =
  /^(backups?|dump|restore|exporter|admin|wait|init|setup|seed(er)?|migrat\w*|cli|client|proxy|php|sentinel)$/;
/** Programs that pass a client's connection on to a server, or tell the client where to connect. */
const INTERMEDIARY =
  /pgbouncer|pgpool|pgcat|pgdog|odyssey|supavisor|proxysql|maxscale|mysql-?router|twemproxy|(redis|valkey)[-_]sentinel|--sentinel\b/;

/** Whether the service is a connection pooler, such as PgBouncer, or a Redis Sentinel. */
export const isIntermediary = (project: Project, name: string): boolean => {
  const { image, command } = programOf(project, name);
  // The command is searched only for a Sentinel, since an application's command may mention its
  // pooler, as in `wait-for pgbouncer:6432`.
  const runsSentinel = /^\S*(redis|valkey)-sentinel|--sentinel\b/.test(command);
  return runsSentinel || INTERMEDIARY.test(`${name} ${image}`);
};

const productOfImage = (image: string): Product | undefined => {
  if (hasWord(image, ACCESSORY)) return undefined;
  const productWord = wordsOf(image).findLast((word) => !EDITION.test(word)) ?? '';
  return PRODUCTS.find((product) => SIGNS[product].image.test(productWord));
};

/**
 * Recognises a server whose image has an unknown name. Its variables are not enough, because an
 * application often shares one `env_file` with its database.
 */
const productOfSettings = (name: string, service: Service): Product | undefined =>
  PRODUCTS.find((product) => {
    const { image, variable, dataFolder, port } = SIGNS[product];
    const hasServerVariable = Object.keys(variablesOf(service)).some((key) => variable?.test(key));
    const isBuiltWithServerName =
      service.build && (image.test(name) || /^(db|database)$/.test(name));
    const ownFolder = product === 'postgresql' ? variablesOf(service)['PGDATA'] : undefined;
    const keepsData = service.volumes.some(
      ({ target }) => dataFolder?.test(target) || target === ownFolder,
    );
    const isBuiltWithServerPort =
      service.build && service.ports.some(({ target }) => target === port);
    return hasServerVariable && (isBuiltWithServerName || keepsData || isBuiltWithServerPort);
  });

const runsServer = (project: Project, name: string, product: Product, program: Program) => {
  const { server, client } = SIGNS[product];
  // The image passes a command of options alone, such as `--port 6380`, to its server.
  if (server.test(program.command) || program.command.startsWith('-')) return true;
  if (client.test(program.command) || /^(sleep|tail|true)\b/.test(program.command)) return false;
  const { command, entrypoint, build } = project.services[name] as Service;
  // A script of the user may do anything, so the name of the service has to tell.
  const runsScript = Boolean(command ?? entrypoint ?? build);
  return !(runsScript && hasWord(name, ACCESSORY));
};

/** The product of which this service is a server, if the test knows it. */
export const productOf = (project: Project, name: string): Product | undefined => {
  if (isAwaitedToExit(project, name) || isIntermediary(project, name)) return undefined;
  const program = programOf(project, name);
  const product =
    productOfImage(program.image) ??
    (/^(\S*\/)?(redis|valkey)-server\b/.test(program.command) ? 'redis' : undefined) ??
    productOfSettings(name, project.services[name] as Service);
  return product && runsServer(project, name, product, program) ? product : undefined;
};

/** The port that a server's settings choose, as in `redis-server --port 6380`. */
export const configuredPortOf = (
  project: Project,
  name: string,
  product: Product,
): number | undefined => {
  const { portOption, portVariables } = SIGNS[product];
  const variables = variablesOf(project.services[name] as Service);
  return [
    portOption
      ? portOption.exec(programOf(project, name).command)?.[1]
      : valueAmong(redisDirectivesOf(project, name), 'port'),
    ...portVariables.map((variable) => variables[variable]),
  ]
    .map(Number)
    .find((port) => Number.isInteger(port) && port > 0);
};
