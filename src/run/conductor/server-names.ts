/**
 * Names the servers of a run that its topology does not tell, for the run's result. Without them, a
 * report would say "on one Redis" of a service whose data is in PostgreSQL.
 */

import type { Source } from '../../model/custom-lock.ts';
import { DATABASE_NAMES, DATABASES } from '../../model/data.ts';
import { PRODUCT_NAMES } from '../../model/topology.ts';
import type { RunResult } from '../../model/verdict.ts';
import type { Deployment } from '../../testbed/deployment.ts';

const dataServerOf = (data: string): string => {
  if (data === 'redis') return PRODUCT_NAMES.redis;
  const database = DATABASES.find((name) => name === data);
  return database ? DATABASE_NAMES[database] : 'your data server';
};

export const serversBesideTopology = (
  { usersServers }: Deployment,
  source: Source | undefined,
): Pick<RunResult, 'on' | 'dataServer' | 'composeServers'> => {
  if (usersServers?.kind === 'compose') {
    // MariaDB counts as the product `mysql`, whose protocol it speaks. So it goes by the name of
    // its service, as an unknown product does.
    const names = usersServers.servers.map(({ name, product }) =>
      product === undefined || name.includes('maria') ? name : PRODUCT_NAMES[product],
    );
    return { composeServers: [...new Set(names)] };
  }
  return {
    ...(usersServers?.kind === 'database' && { on: usersServers.servers[0].name }),
    ...(source?.data !== undefined && { dataServer: dataServerOf(source.data) }),
  };
};
