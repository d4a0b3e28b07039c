/** Decides from `--on`, `--data` and `--server` which server holds the lock, and which the data. */

import { DATA_NODE, standaloneDatabaseIn } from '../model/data.ts';
import { UsageError } from '../model/errors.ts';
import type { ParsedOptions } from '../model/options/table.ts';
import { PRODUCTS, type Product, productOfOn } from '../model/topology.ts';
import { databaseVariables } from '../servers/data-server.ts';

interface ServerFlags<On>
  extends Pick<ParsedOptions, 'data' | 'infra' | 'server' | 'stack' | 'ownRedis'> {
  readonly on?: On;
}

/** The topology in which a product runs alone. The others are standalone databases. */
const ALONE = { redis: 'single', postgresql: 'postgresql-single' } as const;

/** `on` or `server` is the lock's server, and `data` is a second one. */
type Placement<On> = ServerFlags<On | (typeof ALONE)[keyof typeof ALONE]>;

const setsDatabaseUrl = (product: Product | undefined): boolean =>
  product !== undefined && 'DATABASE_URL' in databaseVariables(product, '', '');

/** @param dataProduct undefined if `--data` is a start command */
const checkAgreement = (
  { on, data, infra, stack }: ServerFlags<string>,
  dataProduct: Product | undefined,
): void => {
  if (dataProduct === undefined && (infra === 'docker' || stack)) {
    throw new UsageError(
      '--data: a command starts its server on this machine, and the others are in Docker',
      { hint: 'Leave out --infra, or make it a service of --stack.' },
    );
  }
  const lockProduct = productOfOn(on);
  if (lockProduct !== dataProduct && [lockProduct, dataProduct].every(setsDatabaseUrl)) {
    throw new UsageError(`--on ${on} and --data ${data} would both be DATABASE_URL`, {
      hint: 'Leave out one of them.',
    });
  }
};

/** A standalone database has no topology, so `--on mysql` is stored as `--server mysql`. */
const serverOfOn = <On extends string>(on: On): Placement<On> =>
  standaloneDatabaseIn(on) ? { server: [on] } : { on };

const serverOfData = (data: string): Placement<never> => {
  if (data === 'redis' || data === 'postgresql') return { on: ALONE[data] };
  return { server: [standaloneDatabaseIn(data) ?? `${DATA_NODE}=${data}`] };
};

/**
 * Returns the options that take the place of `--on` and `--data`, as a run's folder stores them.
 *
 * The lock is on the user's own servers, or else on that of `--on`, or else on that of `--data`.
 * `data` remains only if it means a second server. So `--data postgresql` alone becomes
 * `--on postgresql-single`, and `--on managed --data redis` becomes `--on managed`.
 * @throws UsageError if the options contradict each other
 */
export const serversToStart = <On extends string>(flags: ServerFlags<On>): Placement<On> => {
  const { on, data, infra = 'auto' } = flags;
  const dataProduct = PRODUCTS.find((product) => product === data);
  if (data !== undefined) checkAgreement(flags, dataProduct);

  const hasOwnServers = Boolean(flags.server ?? flags.stack ?? flags.ownRedis);
  if (!hasOwnServers && on === undefined) return data === undefined ? {} : serverOfData(data);
  const lockServer = on && (hasOwnServers ? { on } : serverOfOn(on));

  const isOneServer =
    !hasOwnServers && dataProduct !== undefined && dataProduct === productOfOn(on);
  if (data === undefined || isOneServer) return { ...lockServer };
  // A command starts its server on this machine, so the lock's server must run here too.
  const mustBeLocal = dataProduct === undefined && infra === 'auto';
  return { ...lockServer, data, ...(mustBeLocal && { infra: 'local' }) };
};
