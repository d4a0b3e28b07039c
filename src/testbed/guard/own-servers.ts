/** Knows the databases and the Redis of a run, and tells how an application reaches them. */

import { DATA_NODE } from '../../model/data.ts';
import { hasAbility } from '../../model/topology.ts';
import { knownServersOf } from '../../servers/known-servers.ts';
import { SIGNS } from '../../servers/product-signs.ts';
import type { ClusterPlan } from '../../servers/runtime/plan.ts';
import type { UsersProgram } from '../instance-resources.ts';

export interface OwnServer {
  /** What its placeholders begin with, such as `data.` for `{data.port}`. */
  readonly prefix: string;
  /** Whether the test sets a usual variable, such as DATABASE_URL, to it. */
  readonly setsUrl: boolean;
}

const isSql = (name: string | undefined): boolean => name === 'postgresql' || name === 'mysql';

/**
 * The server is that of `--data`, or else that of `--on`, or else one in the user's compose file.
 * Undefined if the run has none, or only one that a command of the user starts.
 */
export const ownSqlServerOf = (
  { source, on }: UsersProgram,
  plan: ClusterPlan,
): OwnServer | undefined => {
  if (isSql(source.data)) {
    return { prefix: `${DATA_NODE}.`, setsUrl: true };
  }
  if (on.startsWith('postgresql') || plan.nodes.some(({ database }) => database === 'mysql')) {
    return { prefix: '', setsUrl: true };
  }
  const [name] =
    Object.entries(knownServersOf(plan)).find(([, { product }]) => isSql(product)) ?? [];
  return name === undefined ? undefined : { prefix: `${name}.`, setsUrl: false };
};

/** How to point the application at the test's database, as sentences for a hint. */
const sqlAdviceFor = (server: OwnServer | undefined): string => {
  if (!server) {
    return 'Give the application a database of the test, with --data postgresql or --data mysql, and let it read the address from DATABASE_URL.';
  }
  const { prefix, setsUrl } = server;
  const example = `The test replaces the names in braces with the address of its own database, as in --env 'DB_HOST={${prefix}host}' --env 'DB_PORT={${prefix}port}'.`;
  return setsUrl
    ? `Let the application read its database from DATABASE_URL in the settings that it uses here, or set the variables that it does read. ${example}`
    : `Give the application the address of the test's copy in the variables that it reads. ${example}`;
};

/** The MongoDB of `--on` or `--data`, of the user's compose file, or of a command. */
export const ownMongoOf = (plan: ClusterPlan): OwnServer | undefined => {
  const known = knownServersOf(plan);
  const node = [...plan.nodes, plan.dataNode ?? []]
    .flat()
    .find(({ name }) => known[name]?.product === 'mongodb');
  return node && { prefix: `${node.name}.`, setsUrl: node.database !== undefined };
};

/** How to point the application at a MongoDB of the test, as sentences for a hint. */
const mongoAdviceFor = (server: OwnServer | undefined): string => {
  if (!server) {
    return 'Give the application a MongoDB of the test, with --data mongodb, and let it read the address from MONGODB_URL or MONGODB_URI.';
  }
  const { prefix, setsUrl } = server;
  const example = `as in --env 'DB_URL=mongodb://{${prefix}host}:{${prefix}port}/app'`;
  return setsUrl
    ? `Let the application read its MongoDB from MONGODB_URL or MONGODB_URI, or set the variable that it does read, ${example}.`
    : `Give the application the address of the test's MongoDB in the variable that it reads, ${example}.`;
};

const REDIS_PROGRAM = new RegExp(`\\b(${SIGNS.redis.programs.join('|')})\\b`);

/**
 * The Redis of `--on` or `--data`, of the user's compose file, or of a command in `--server`. The
 * ledger does not count, since the application cannot use it.
 */
export const ownRedisOf = (
  { source, on }: UsersProgram,
  plan: ClusterPlan,
): OwnServer | undefined => {
  if (hasAbility(on, 'redis')) return { prefix: '', setsUrl: true };
  if (source.data === 'redis') return { prefix: `${DATA_NODE}.`, setsUrl: true };
  const known = knownServersOf(plan);
  const node = [...plan.nodes, plan.dataNode ?? []]
    .flat()
    .find(({ name, service }) =>
      service.userCommand
        ? REDIS_PROGRAM.test([...(service.entrypoint ?? []), ...service.command].join(' '))
        : known[name]?.product === 'redis',
    );
  return node && { prefix: `${node.name}.`, setsUrl: false };
};

/** How to point the application at a Redis of the test, as sentences for a hint. */
const redisAdviceFor = (server: OwnServer | undefined): string => {
  if (!server) {
    return 'Give the application a Redis of the test, as with --on single --data postgresql, and let it read the address from REDIS_URL.';
  }
  const { prefix, setsUrl } = server;
  const example = `as in --env 'REDIS_HOST={${prefix}host}' --env 'REDIS_PORT={${prefix}port}'`;
  return setsUrl
    ? `Let the application read its Redis from REDIS_URL, or set the variables that it does read, ${example}.`
    : `Give the application the address of the test's Redis in the variables that it reads, ${example}.`;
};

/** How to lead the application to each server of the test, as sentences. */
export type Advice = Readonly<Record<'sql' | 'documents' | 'redis', string>>;

const USE_ARGUMENTS =
  "A module gets the addresses of the test's servers as the argument of its function. Let it import only code that connects nowhere when it is loaded.";
export const ADVICE_FOR_MODULE: Advice = {
  sql: USE_ARGUMENTS,
  documents: USE_ARGUMENTS,
  redis: USE_ARGUMENTS,
};

export const adviceFor = (program: UsersProgram, plan: ClusterPlan): Advice => ({
  sql: sqlAdviceFor(ownSqlServerOf(program, plan)),
  documents: mongoAdviceFor(ownMongoOf(plan)),
  redis: redisAdviceFor(ownRedisOf(program, plan)),
});
