/**
 * Names the servers of a run that its topology does not tell, for the run's result. Without them, a
 * report would say "on one Redis" of a service whose data is in PostgreSQL.
 */

import type { Source } from '../../model/custom-lock.ts';
import { PRODUCT_NAMES } from '../../model/topology.ts';
import type { RunResult } from '../../model/verdict.ts';
import type { Deployment } from '../../testbed/deployment.ts';

/** The server behind `--data mysql` is MariaDB. Any other value is the command of a server. */
const dataServerOf = (data: string): string => {
  if (data === 'postgresql') return PRODUCT_NAMES.postgresql;
  return data === 'mysql' ? 'MariaDB' : 'your data server';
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
    ...(usersServers?.kind === 'mysql' && { on: 'mysql' }),
    ...(source?.data !== undefined && { dataServer: dataServerOf(source.data) }),
  };
};
