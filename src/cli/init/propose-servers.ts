/** Proposes the servers that the test starts for an application that runs on this machine. */
import type { Database } from '../../model/data.ts';
import { list } from '../../model/phrases.ts';
import { PRODUCT_NAMES } from '../../model/topology.ts';
import { BLANK } from '../configuration/blanks.ts';
import { isOnMongo, type Servers } from './dependencies.ts';
import { NO_DATABASE, type Proposal, type Setting } from './proposal.ts';

const REDIS: Setting = {
  key: 'on',
  value: 'single',
  comment: 'The test starts its own Redis, and passes REDIS_URL. `single` is one server.',
};

const UNKNOWN_SERVERS: Proposal = {
  findings: ['Found no sign of PostgreSQL, MySQL, MongoDB or Redis.'],
  settings: [
    {
      key: 'on',
      value: BLANK,
      comment:
        'Write the server that has your data: postgresql-single, mysql, mongodb or single (one Redis).\nFor another server, replace the line by `server: COMMAND`. SQLite cannot be tested.',
    },
  ],
  todo: [],
};

const ON_DATABASE: Readonly<Record<Database, string>> = {
  postgresql: 'postgresql-single',
  mysql: 'mysql',
  mongodb: 'mongodb',
};

const settingsFor = (database: Database | undefined, hasRedis: boolean): Setting[] => {
  if (database === undefined) return [REDIS];
  const variable = database === 'mongodb' ? 'MONGODB_URL and MONGODB_URI' : 'DATABASE_URL';
  return hasRedis
    ? [
        REDIS,
        { key: 'data', value: database, comment: `The database beside Redis, in ${variable}.` },
      ]
    : [
        {
          key: 'on',
          value: ON_DATABASE[database],
          comment: `The test starts its own database, and passes ${variable}.`,
        },
      ];
};

const MONGO_BESIDE_SQL =
  'It also has a client for MongoDB. If it uses both databases, name the SQL one under `on`, and write `data: mongodb`.';

export const proposeServers = (servers: Servers): Proposal => {
  const { sql, hasRedis, hasMongo } = servers;
  const database = isOnMongo(servers) ? 'mongodb' : sql;
  const names = [...(database ? [PRODUCT_NAMES[database]] : []), ...(hasRedis ? ['Redis'] : [])];
  if (names.length === 0) return UNKNOWN_SERVERS;
  return {
    findings: [
      `Its dependencies and settings show that it uses ${list(names)}.`,
      ...(sql && hasMongo ? [MONGO_BESIDE_SQL] : []),
    ],
    settings: settingsFor(database, hasRedis),
    todo: database ? [] : [NO_DATABASE],
  };
};
