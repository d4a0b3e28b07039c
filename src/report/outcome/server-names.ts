/** Names the server of a failover as its user calls it. */

import { DATA_NODE } from '../../model/data.ts';
import type { FailoverCase } from '../../model/failovers.ts';
import { PRODUCT_NAMES, productOfOn } from '../../model/topology.ts';
import type { RunResult } from '../../model/verdict.ts';

/**
 * The heading of a failover's column, such as `Redis`, or the name of a service in a compose file.
 * @param results any runs of the test, which all know its servers
 */
export const serverNameOf = ({ server }: FailoverCase, results: readonly RunResult[]): string => {
  if (server !== undefined && server !== DATA_NODE) return server;
  const nameOf = (wanted: string | undefined): string | undefined => {
    const products = results.flatMap(({ recovery, topology, on }) => [
      recovery?.server === wanted ? recovery?.product : undefined,
      wanted === undefined ? productOfOn(on ?? topology) : undefined,
    ]);
    const product = products.find(Boolean);
    return product && PRODUCT_NAMES[product];
  };
  const first = nameOf(undefined) ?? 'the server';
  if (server === undefined) return first;
  const ofData = results.find(({ dataServer }) => dataServer)?.dataServer ?? nameOf(DATA_NODE);
  return ofData === first ? `${ofData} of --data` : (ofData ?? 'the database');
};

/** By its row and its column, as in `demoted on Redis`. */
export const cellNameOf = (failover: FailoverCase, results: readonly RunResult[]): string =>
  `${failover.failover} on ${serverNameOf(failover, results)}`;
