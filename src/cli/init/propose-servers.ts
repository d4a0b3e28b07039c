/** Proposes the servers that the test starts for an application that runs on this machine. */
import { list } from '../../model/phrases.ts';
import { PRODUCT_NAMES } from '../../model/topology.ts';
import { BLANK } from '../configuration/blanks.ts';
import { isOnMongo, type Servers } from './dependencies.ts';
import { BLANK_STATE, NO_SQL, type Proposal, type Setting } from './proposal.ts';

const COMMENT = 'The test starts its own servers, and passes DATABASE_URL or REDIS_URL.';
const REDIS: Setting = {
  key: 'on',
  value: 'single',
  comment: `${COMMENT}\n\`single\` is one Redis.`,
};

const MONGO: Setting = {
  key: 'data',
  value: 'mongod --bind_ip {host} --port {port} --dbpath {folder} --nounixsocket',
  comment: 'The test starts its own MongoDB with this command.',
};

const UNKNOWN_SERVERS: Proposal = {
  findings: ['Found no sign of PostgreSQL, MySQL or Redis.'],
  settings: [
    {
      key: 'on',
      value: BLANK,
      comment:
        'Write the server that has your data: postgresql-single, mysql or single (one Redis).\nFor another server, replace the line by `server: COMMAND`. SQLite cannot be tested.',
    },
  ],
  todo: [],
};

const settingsFor = ({ sql, hasRedis }: Servers): Setting[] => {
  if (sql === undefined) return hasRedis ? [REDIS] : [];
  return hasRedis
    ? [REDIS, { key: 'data', value: sql, comment: 'The database beside Redis.' }]
    : [{ key: 'on', value: sql === 'mysql' ? 'mysql' : 'postgresql-single', comment: COMMENT }];
};

export const proposeServers = (servers: Servers): Proposal => {
  const { sql, hasRedis, hasMongo } = servers;
  const names = [
    ...(sql ? [PRODUCT_NAMES[sql]] : []),
    ...(isOnMongo(servers) ? ['MongoDB'] : []),
    ...(hasRedis ? ['Redis'] : []),
  ];
  if (names.length === 0) return UNKNOWN_SERVERS;
  const findings = [`Its dependencies and settings show that it uses ${list(names)}.`];
  const settings = settingsFor(servers);
  if (isOnMongo(servers)) {
    return {
      findings,
      settings: [...settings, MONGO, BLANK_STATE],
      todo: ['Install `mongod`, unless it is on your PATH.'],
      unrestorable: ['MongoDB'],
    };
  }
  const mongoNote =
    'It also has a client for MongoDB. The test starts none, and does not keep your application away from your own.';
  return {
    findings: hasMongo ? [...findings, mongoNote] : findings,
    settings,
    todo: sql ? [] : [NO_SQL],
  };
};
