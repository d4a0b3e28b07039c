/**
 * Finds contention in a service from its recorded queries to the servers. A hold is contended if
 * another instance asked for its key meanwhile, and got an answer.
 *
 * For the report, it also measures how near the holds came to the end of their leases.
 */

import { leaseOf } from '../../../history/held-key.ts';
import type { Hold } from '../../../history/hold.ts';
import type { RunState } from '../../../history/run-state.ts';
import { NEVER } from '../../../history/time-span.ts';
import type { Exchange } from '../../../history/traffic.ts';
import { type Nanos, nanosToMillis } from '../../../model/time.ts';
import { instanceOf } from './handovers.ts';

/** For each hold: the queries of other instances for its key that were sent while it lasted. */
export type RivalQueries = ReadonlyMap<Hold, readonly Exchange[]>;

/** Empty unless the run tests a service. */
export const rivalQueriesIn = ({ subject, traffic, holds }: RunState): RivalQueries => {
  const byHold = new Map<Hold, Exchange[]>();
  for (const query of subject.witness ? traffic.all : []) {
    const { keys = [], by, line } = query;
    const hold = keys
      .flatMap((key) => holds.between(key, line))
      .find((open) => instanceOf(open) !== by);
    if (hold) byHold.getOrInsert(hold, []).push(query);
  }
  return byHold;
};

export const isAnsweredBy = ({ reply }: Exchange, until: Nanos): boolean =>
  reply !== undefined && !reply.error && reply.at < until;

/** When a rival sent the first query that created the held key. The holder had lost it by then. */
export const takenAt = (hold: Hold, queries: readonly Exchange[], run: RunState): Nanos => {
  // A lock that needs several servers is not granted by one of them.
  if (run.servers.grantsNeeded > 1) return NEVER;
  const createsKey = ({ changes }: Exchange): boolean =>
    changes.some(({ what, key }) => what === 'created' && key === hold.key);
  return queries.find(createsKey)?.at ?? NEVER;
};

const countKeys = (holds: readonly Hold[]): number => new Set(holds.map(({ key }) => key)).size;

/** The figures for the report: the keys, and the longest hold that was not renewed. */
export const keyFiguresOf = (contended: readonly Hold[], run: RunState): Record<string, number> => {
  const { begin, faults, holds } = run;
  const { ttl } = begin;
  // From the grant to the exit. 0 unless the hold ended regularly, and the servers showed a lease
  // without renewals.
  const unrenewedLength = (hold: Hold): Nanos => {
    const lease = hold.end === 'exit' && !hold.abandoned ? leaseOf(hold, run) : undefined;
    return lease?.renewals.length === 0 ? hold.certainAt - lease.grantedAt : 0;
  };
  // In a run with faults, the test makes holds longer, so their length says nothing about the
  // service.
  const longest =
    faults.all.length > 0
      ? 0
      : holds.all.reduce((max, hold) => Math.max(max, unrenewedLength(hold)), 0);
  return {
    keys: countKeys(holds.all),
    contendedKeys: countKeys(contended),
    ...(ttl !== undefined &&
      longest > 0 && { longestHoldMillis: Math.round(nanosToMillis(longest)), leaseMillis: ttl }),
  };
};
