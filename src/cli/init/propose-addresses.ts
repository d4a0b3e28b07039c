/**
 * Tells the user how their application must find the test's servers. This advice is given even if
 * the code mentions DATABASE_URL, since a project often reads that only in production.
 */
import { list } from '../../model/phrases.ts';
import { projectDatabaseInWords, projectDatabases } from '../../testbed/guard/project-databases.ts';
import { isOnMongo, type Servers } from './dependencies.ts';
import type { Framework } from './framework.ts';
import type { Proposal } from './proposal.ts';

const MOST_NAMED = 5;

/** The variables in which the project names each server. Empty if it names none. */
export interface ServerVariables {
  readonly sql: readonly string[];
  readonly redis: readonly string[];
}

const variablesAdvice = (
  { sql, hasRedis }: Servers,
  framework: Framework | undefined,
  named: ServerVariables,
): string => {
  const namesOr = (names: readonly string[], usual: string) => (names.length > 0 ? names : [usual]);
  const frameworkVariables = Object.keys(framework?.env ?? {}).filter((name) =>
    name.endsWith('_URL'),
  );
  const areServersUnknown = sql === undefined && !hasRedis;
  const usualVariables = [
    ...(sql || areServersUnknown ? namesOr(named.sql, 'DATABASE_URL') : []),
    ...(hasRedis ? namesOr(named.redis, 'REDIS_URL') : []),
  ];
  const names = [
    ...new Set([
      ...(framework?.ignoresUsualVariables ? [] : usualVariables),
      ...frameworkVariables,
    ]),
  ];
  const port = hasRedis && sql ? 'data.port' : 'port';
  return [
    `Your application must take its servers from ${list(names.length > 0 ? names : usualVariables)}, in the settings that it uses on this machine.`,
    ...(sql && framework?.addressCaveat ? [framework.addressCaveat] : []),
    `If it reads other variables, they must be under \`env\`, as in DB_PORT: "{${port}}".`,
  ].join(' ');
};

const otherDatabasesAdvice = (): string[] => {
  const found = projectDatabases().map(projectDatabaseInWords);
  if (found.length === 0) return [];
  const more = found.length > MOST_NAMED ? [`${found.length - MOST_NAMED} more`] : [];
  return [
    `Your project also has ${list([...found.slice(0, MOST_NAMED), ...more])}. Make sure that the test's address takes the place of that, or the test will refuse to go on.`,
  ];
};

export const proposeAddresses = (
  servers: Servers,
  framework: Framework | undefined,
  named: ServerVariables,
): Proposal => ({
  findings: [],
  settings: [],
  todo: [
    ...(isOnMongo(servers) && !servers.hasRedis
      ? []
      : [variablesAdvice(servers, framework, named)]),
    ...otherDatabasesAdvice(),
  ],
});
