/** Describes what the old primary had confirmed when it died, for the comparison and the history. */

import { lastingWrites } from '../../../../history/call-effects.ts';
import { deletesKeys, usesRows } from '../../../../history/call-queries.ts';
import type { Exchange } from '../../../../history/traffic.ts';
import { coversKey } from '../../../../model/data-names.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import { SHORT_LIFE } from '../../../../model/table-changes.ts';
import type { AppCall } from '../../service/calls/calls.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';
import {
  familiesOfWrite,
  familyOfKey,
  isOnAny,
  type KeyFamily,
  keysOfWrite,
} from './forgotten-keys.ts';

/** Whether a query went to the server whose replica lags, since only that can forget a write. */
export type IsReplicated = (query: { readonly node: string }) => boolean;

export const replicatedIn =
  ({ run: { begin } }: Pick<DataBed, 'run'>): IsReplicated =>
  ({ node }) =>
    node === begin.failingServer || begin.nodes.includes(node);

export interface Loss {
  /** The shapes of the writes that the failover has forgotten. */
  readonly shapes: readonly string[];
  /** Whether the failover has forgotten confirmed work in this table or family of keys. */
  readonly hasForgotten: (table: string) => boolean;
}

export interface Forgotten {
  /** The families that the rehearsal has found to do the harm, or else all of them. */
  readonly blamed: readonly KeyFamily[];
  readonly writes: readonly Exchange[];
  readonly families: readonly KeyFamily[];
  readonly isConfirmed: boolean;
  /**
   * What became of the job that was to wait for the failover. It has `escaped` if it was done by then,
   * and is `not-enqueued` if the request has written nothing. Undefined if there is no such job.
   */
  readonly job: 'forgotten' | 'escaped' | 'not-enqueued' | undefined;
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

type LostKeys = Pick<Forgotten, 'writes' | 'blamed'>;

export const isUsualWrite = ({ shape }: Exchange, { writes }: Pick<Forgotten, 'writes'>): boolean =>
  writes.some((write) => write.shape === shape);

export const blamedNamesOf = ({ blamed }: LostKeys): string[] => blamed.map(({ name }) => name);

/** The writes with which the application puts a key back, as by seeding a counter from its rows. */
export const repairsAmong = (queries: readonly Exchange[], forgotten: LostKeys): Exchange[] =>
  lastingWrites(queries).filter(
    (write) =>
      isOnAny(write, blamedNamesOf(forgotten)) &&
      !isUsualWrite(write, forgotten) &&
      !deletesKeys(write),
  );

/**
 * The blamed families in which a try has claimed a key or drawn a number. One that the application
 * has repaired meanwhile is left out, since putting it back would undo that repair too. What the try
 * writes there after its claim, such as a mark of its failure, is no repair.
 * @param meanwhile what all instances have sent since the try began
 */
export const familiesSpentBy = (
  ofTry: readonly Exchange[],
  meanwhile: readonly Exchange[],
  forgotten: LostKeys,
): string[] =>
  blamedNamesOf(forgotten).filter((family) => {
    const claim = ofTry.find((query) => isOnAny(query, [family]) && isUsualWrite(query, forgotten));
    return (
      claim !== undefined &&
      !repairsAmong(meanwhile, forgotten).some(
        (write) => isOnAny(write, [family]) && (write.by !== claim.by || write.line < claim.line),
      )
    );
  });
