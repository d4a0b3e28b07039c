/** Works out which servers `--on` and `--data` imply together. */

import { DATA_NODE, DATABASES, standaloneDatabaseIn } from '../model/data.ts';
import { UsageError } from '../model/errors.ts';
import type { ParsedOptions } from '../model/options/table.ts';
import { productOfOn } from '../model/topology.ts';
import { databaseVariables } from '../servers/data-server.ts';

type ServerChoice = Pick<ParsedOptions, 'on' | 'data' | 'infra' | 'server' | 'stack' | 'ownRedis'>;

const hasOwnServers = ({ server, stack, ownRedis }: ServerChoice): boolean =>
  Boolean(server ?? stack ?? ownRedis);

/** Turns an option such as `--on mysql` into the special `--server mysql`. */
const withDatabaseAsServer = <Flags extends ServerChoice>(flags: Flags): Flags => {
  const { on, data, ...rest } = flags;
  const database = standaloneDatabaseIn(on);
  if (!database || hasOwnServers(flags)) return flags;
  return { ...rest, ...(data && { data }), server: [database] } as unknown as Flags;
};

/** Handles a `--data` that is a start command. Its server runs as a process of this machine. */
const withDataCommand = <Flags extends ServerChoice>(flags: Flags): Flags => {
  const { on, data, ...rest } = flags;
  if (flags.infra === 'docker' || flags.stack) {
    throw new UsageError(
      '--data: a command starts its server on this machine, and the others are in Docker',
      { hint: 'Leave out --infra, or make it a service of --stack.' },
    );
  }
  // The lock has no server of its own, so the data's server becomes the only `--server`.
  if (on === undefined && !hasOwnServers(flags)) {
    return { ...rest, server: [`${DATA_NODE}=${data}`] } as unknown as Flags;
  }
  const isInfraUndecided = (flags.infra ?? 'auto') === 'auto';
  return withDatabaseAsServer(isInfraUndecided ? { ...flags, infra: 'local' } : flags);
};

const setsDatabaseUrl = (value: string | undefined): boolean =>
  DATABASES.some((name) => name === value && 'DATABASE_URL' in databaseVariables(name, '', ''));

const withDatabase = <Flags extends ServerChoice>(flags: Flags): Flags => {
  const { on, data, ...rest } = flags;
  const lockDatabase = DATABASES.find((name) => on?.startsWith(name));
  const isSameDatabase = lockDatabase === data;
  if (!isSameDatabase && [lockDatabase, data].every(setsDatabaseUrl)) {
    throw new UsageError(`--on ${on} and --data ${data} would both be DATABASE_URL`, {
      hint: 'Leave out one of them.',
    });
  }
  const hasOtherLockServer = hasOwnServers(flags) || (on !== undefined && !isSameDatabase);
  if (hasOtherLockServer) return withDatabaseAsServer(flags);
  // One database serves both the lock and the data, so `--data` is dropped in favour of `--on`.
  const defaultServers = standaloneDatabaseIn(data) ?? 'postgresql-single';
  return withDatabaseAsServer({ ...rest, on: on ?? defaultServers } as Flags);
};

/** As with a database, one Redis serves for both options. */
const withRedis = <Flags extends ServerChoice>(flags: Flags): Flags => {
  const { on = 'single', data: _, ...rest } = flags;
  if (hasOwnServers(flags) || productOfOn(on) !== 'redis') return withDatabaseAsServer(flags);
  return { ...rest, on } as Flags;
};

/**
 * Rewrites the options so that they name exactly the servers to start. If the data's server is the
 * only one, it holds the lock too: `--data postgresql` alone becomes `--on postgresql-single`.
 * @throws UsageError if the options contradict each other
 */
export const withImpliedServers = <Flags extends ServerChoice>(flags: Flags): Flags => {
  if (flags.data === undefined) return withDatabaseAsServer(flags);
  if (flags.data === 'redis') return withRedis(flags);
  const isKnownDatabase = DATABASES.some((name) => name === flags.data);
  return isKnownDatabase ? withDatabase(flags) : withDataCommand(flags);
};
