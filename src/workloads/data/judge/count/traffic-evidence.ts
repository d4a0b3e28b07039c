/** Reads from the proxy's record what the count cannot see in the data. */

import { lastingWrites, mayWrite } from '../../../../history/call-effects.ts';
import {
  failingProductOf,
  failingTopologyOf,
} from '../../../../history/failover/failing-server.ts';
import { plainName } from '../../../../history/queries/sql-names.ts';
import { keepsAllWrites } from '../../../../model/failovers.ts';
import type { QueryTraits } from '../../../../model/stored/query-traits.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';
import type { ShortfallEvidence } from './shortfall.ts';

/** One query of each shape with which these instances have written to a table. */
export const tableWritesOf = (bed: DataBed, instances: readonly string[]): QueryTraits[] => {
  // Each look at the data asks for this, and a stream sends a hundred thousand queries.
  const byShape = new Map<string, QueryTraits>();
  for (const instance of instances) {
    for (const { shape, traits } of bed.sentBy(instance, 0)) {
      if (traits.writes?.length) byShape.set(`${shape} ${traits.sets}`, traits);
    }
  }
  return [...byShape.values()];
};

export const workersTablesOf = (bed: DataBed): ((table: string) => boolean) => {
  const tables = new Set(tableWritesOf(bed, bed.workers).flatMap(({ writes = [] }) => writes));
  return (table) => tables.has(plainName(table));
};

/** How many of these requests have failed in the present failover before they sent any write. */
export const unwritingAmong = (bed: DataBed, requests: readonly string[]): number => {
  const record = bed.run.rollCall.failover;
  if (!record || record.blindness) return 0;
  return record.loads.filter(
    ({ request, outcome, instance, from, at }) =>
      outcome !== 'accepted' &&
      requests.includes(request) &&
      !record.traffic.sentBy(instance, from, at).some(mayWrite),
  ).length;
};

export const trafficEvidenceOf = (
  bed: DataBed,
): Pick<ShortfallEvidence, 'losesNothing' | 'unwritten' | 'isWrittenByWorker'> => {
  const { begin, rollCall } = bed.run;
  const record = rollCall.failover;
  const isWrittenByWorker = workersTablesOf(bed);
  if (!record || !begin.failover || record.blindness) {
    return { losesNothing: false, unwritten: 0, isWrittenByWorker };
  }
  const confirmed = record.loads.filter(({ outcome }) => outcome === 'accepted');
  const hasWritten = ({ instance, from, at }: (typeof confirmed)[number]): boolean =>
    lastingWrites(record.traffic.sentBy(instance, from, at)).some(
      ({ node, reply }) => begin.nodes.includes(node) && reply !== undefined && reply.at <= at,
    );
  // A request that never writes before its reply shows nothing by not doing so.
  const writesAsRule = confirmed.filter(({ at }) => at < record.faultAt).every(hasWritten);
  const unwritten = confirmed.filter((load) => load.at > record.faultAt && !hasWritten(load));
  // Redis hands a job out only once, so one that is on its way dies with its connection.
  const isRedis = failingProductOf(begin, record.traffic) === 'redis';
  return {
    losesNothing: !isRedis && keepsAllWrites(failingTopologyOf(begin), begin.failover),
    unwritten: writesAsRule ? unwritten.length : 0,
    isWrittenByWorker,
  };
};
