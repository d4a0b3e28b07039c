/** Describes what the old primary had confirmed when it died, for the comparison and the history. */

import { lastingWrites } from '../../../history/call-effects.ts';
import { usesRows } from '../../../history/call-queries.ts';
import type { Exchange } from '../../../history/traffic.ts';
import type { CallProfile } from '../../../model/data.ts';
import { coversKey } from '../../../model/data-names.ts';
import type { AppCall } from '../calls/calls.ts';
import type { DataBed } from '../calls/data-bed.ts';
import { SHORT_LIFE } from '../stream/quantities.ts';
import type { Blame } from './comparer.ts';
import { familiesOfWrite, familyOfKey, type KeyFamily, keysOfWrite } from './forgotten-keys.ts';
import type { Loss } from './harm.ts';

/** Whether a query went to the server whose replica lags, since only that can forget a write. */
export type IsReplicated = (query: { readonly node: string }) => boolean;

export const replicatedIn =
  ({ run: { begin } }: Pick<DataBed, 'run'>): IsReplicated =>
  ({ node }) =>
    node === begin.failingServer || begin.nodes.includes(node);

/** `blamed` has the families that the rehearsal has found to do the harm, or else all of them. */
export interface Forgotten extends Blame {
  readonly writes: readonly Exchange[];
  readonly families: readonly KeyFamily[];
  readonly isConfirmed: boolean;
  /** The request was refused or has failed, and the lag was not the reason. */
  readonly isRefusedAnyway: boolean;
  /** The request was refused because the replica that was not cut off has lagged too. */
  readonly hasOtherReplicaLagged: boolean;
  /**
   * Undefined unless the request has enqueued a job that was to wait for the failover. It has `escaped`
   * if it was done by then.
   */
  readonly job: 'forgotten' | 'escaped' | undefined;
  /** The request was confirmed, but the relay that usually enqueues its job has not done so. */
  readonly isRelayStalled: boolean;
}

export const replicatedWritesOf = (call: AppCall, isReplicated: IsReplicated): Exchange[] =>
  lastingWrites(call.possibleQueries()).filter(
    (write) => isReplicated(write) && (usesRows(write) || keysOfWrite(write).length > 0),
  );

/** Even if Redis is the application's only store, a cache or a rate limit is no work. */
export const lossOf = (
  { writes, families }: Forgotten,
  { requests: places }: CallProfile,
): Loss => {
  const caches = places.flatMap(({ role, touches = [] }) => (role === 'cache' ? touches : []));
  const work = families.filter(
    ({ name, lifetime }) => lifetime >= SHORT_LIFE && !caches.includes(name),
  );
  const keys = writes
    .flatMap(keysOfWrite)
    .filter((key) => work.some(({ name }) => name === familyOfKey(key)));
  const tables = writes.flatMap(({ traits }) => traits.writes ?? []);
  return {
    shapes: writes.map(({ shape }) => shape),
    hasForgotten: (table) =>
      keys.some((key) => coversKey(table, key)) ||
      table.split('.').some((name) => tables.includes(name)),
  };
};

/** The first write to the one family that is to blame. Undefined if several may be. */
export const decidingWriteOf = ({ writes, blamed }: Forgotten): Exchange | undefined => {
  const [family, ...others] = blamed;
  if (!family || others.length > 0) return undefined;
  return writes.find((write) => familiesOfWrite(write).includes(family.name));
};
