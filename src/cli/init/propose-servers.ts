/** Proposes the servers that the test starts for an application that runs on this machine. */
import type { Database } from '../../model/data.ts';
import { list } from '../../model/phrases.ts';
import { PRODUCT_NAMES } from '../../model/topology.ts';
import { BLANK } from '../configuration/blanks.ts';
import { hasAnyServer, isOnMongo, type Servers } from './dependencies.ts';
import { type Failover, NO_DATABASE, type Proposal, type Setting } from './proposal.ts';

const MANAGED_REDIS: Setting = {
  key: 'on',
  value: 'managed',
  comment:
    'The test starts a Redis with a replica behind one address, as a hosted Redis has, and passes REDIS_URL.\nIf your production is different, write `single`, `sentinel` or `cluster`.',
};

const SENTINEL: Setting = {
  key: 'on',
  value: 'sentinel',
  comment: 'The test starts three Redis and three sentinels.',
};

const UNKNOWN_SERVERS: Proposal = {
  findings: ['Found no sign of PostgreSQL, MySQL, MongoDB or Redis.'],
  settings: [
    {
      key: 'on',
      value: BLANK,
      comment:
        'Write the server that has your data: postgresql, mysql, mongodb or managed (Redis).\nFor another server, replace the line by `server: COMMAND`. SQLite cannot be tested.',
    },
  ],
  todo: [],
};

const databaseOf = (servers: Servers): Database | undefined =>
  isOnMongo(servers) ? 'mongodb' : servers.sql;

const settingsFor = (
  database: Database | undefined,
  { hasRedis, hasSentinel }: Servers,
): Setting[] => {
  const redis = hasSentinel ? SENTINEL : MANAGED_REDIS;
  if (database === undefined) return [redis];
  const variable = database === 'mongodb' ? 'MONGODB_URL and MONGODB_URI' : 'DATABASE_URL';
  const standby = database === 'postgresql' ? ' with a standby' : '';
  return hasRedis
    ? [
        redis,
        { key: 'data', value: database, comment: `The database beside Redis, in ${variable}.` },
      ]
    : [
        {
          key: 'on',
          value: database,
          comment: `The test starts its own database${standby}, and passes ${variable}.`,
        },
      ];
};

const MONGO_BESIDE_SQL =
  'It also has a client for MongoDB. If it uses both databases, name the SQL one under `on`, and write `data: mongodb`.';

export const proposeServers = (servers: Servers): Proposal => {
  if (!hasAnyServer(servers)) return UNKNOWN_SERVERS;
  const { sql, hasRedis, hasMongo, guessedFrom } = servers;
  const database = databaseOf(servers);
  const names = [
    ...(database && !guessedFrom ? [PRODUCT_NAMES[database]] : []),
    ...(hasRedis ? ['Redis'] : []),
  ];
  const guess = `${guessedFrom} names DATABASE_URL, but not its product, so the test starts PostgreSQL. For another database, change \`${hasRedis ? 'data' : 'on'}\`.`;
  return {
    findings: [
      ...(names.length > 0 ? [`Its files show that it uses ${list(names)}.`] : []),
      ...(guessedFrom ? [guess] : []),
      ...(sql && hasMongo ? [MONGO_BESIDE_SQL] : []),
    ],
    settings: settingsFor(database, servers),
    todo: database ? [] : [NO_DATABASE],
  };
};

export const failoverOf = (servers: Servers): Failover => {
  const database = databaseOf(servers);
  const names = database ? [PRODUCT_NAMES[database]] : [];
  const redis = servers.hasRedis ? ['Redis'] : [];
  return database !== 'mongodb'
    ? { promoted: [...redis, ...names], interrupted: [] }
    : { promoted: redis, interrupted: names };
};
