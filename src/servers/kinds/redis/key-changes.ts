/**
 * Compares the keys of several Redis at two moments. It does not matter which server has a key,
 * because a failover moves it, and Redlock writes it to all of them.
 */

import type { KeyChange, StoredKey } from '../../../model/table-changes.ts';
import { differenceOf } from '../../row-changes.ts';

export interface PrimaryKeys {
  /** By `database:key`. */
  readonly keys: ReadonlyMap<string, StoredKey>;
  readonly replicationId: string | undefined;
  /** If it was promoted, this is the replication id of the primary that it has replaced. */
  readonly replacedId: string | undefined;
}

/** The primaries that have answered, by the name of the server. */
export type Primaries = ReadonlyMap<string, PrimaryKeys>;

/**
 * Leaves out each primary that a promoted replica has replaced. For some seconds after a failover,
 * it still calls itself a primary, and keeps its outdated keys.
 */
const withoutReplaced = (primaries: Primaries): Primaries => {
  const replacedIds = [...primaries.values()].map(({ replacedId }) => replacedId);
  return new Map(
    [...primaries].filter(([, { replicationId: id }]) => !id || !replacedIds.includes(id)),
  );
};

/**
 * Leaves out each primary that is missing at the other moment, since its keys would seem to have
 * been created or deleted when it was only down. The exception is a failover: if the other moment
 * has a primary that is missing here, that one has the keys, and nothing is left out.
 */
const comparablePrimaries = (primaries: Primaries, atOtherMoment: Primaries): PrimaryKeys[] => {
  const hasSubstitute = [...atOtherMoment.keys()].some((name) => !primaries.has(name));
  return [...primaries]
    .filter(([name]) => hasSubstitute || atOtherMoment.has(name))
    .map(([, primary]) => primary);
};

/** The time to live shrinks all the time, so it counts only whether the key has one. */
const identityOf = ({ value, ttl }: StoredKey): string => `${ttl === undefined} ${value}`;

/** The distinct versions of a key. There are several only if the servers disagree. */
const versionsOf = (dbAndKey: string, primaries: readonly PrimaryKeys[]): StoredKey[] => {
  const versions = primaries.flatMap(({ keys }) => keys.get(dbAndKey) ?? []);
  return [...new Map(versions.map((version) => [identityOf(version), version])).values()];
};

/** The keys that the primary at the same position in `others` lacks, or has in another version. */
const differingKeys = (
  primaries: readonly PrimaryKeys[],
  others: readonly PrimaryKeys[],
): string[] => {
  const dbsAndKeys: string[] = [];
  for (const [index, { keys }] of primaries.entries()) {
    for (const [dbAndKey, { value, ttl }] of keys) {
      const other = others[index]?.keys.get(dbAndKey);
      const isSame = other?.value === value && (other.ttl === undefined) === (ttl === undefined);
      if (!isSame) dbsAndKeys.push(dbAndKey);
    }
  }
  return dbsAndKeys;
};

/** The result is sorted by the number of the database, as text, and then by the key. */
export const keyChangesBetween = (earlier: Primaries, later: Primaries): KeyChange[] => {
  const oldPrimaries = comparablePrimaries(withoutReplaced(earlier), withoutReplaced(later));
  const newPrimaries = comparablePrimaries(withoutReplaced(later), withoutReplaced(earlier));
  const dbsAndKeys = [
    ...differingKeys(oldPrimaries, newPrimaries),
    ...differingKeys(newPrimaries, oldPrimaries),
  ];
  return [...new Set(dbsAndKeys)].sort().flatMap((dbAndKey) => {
    const oldVersions = versionsOf(dbAndKey, oldPrimaries);
    const newVersions = versionsOf(dbAndKey, newPrimaries);
    const { added, removed } = differenceOf(oldVersions, newVersions, identityOf);
    if (added.length === 0 && removed.length === 0) return [];
    // If the servers disagree, prefer the version that has changed.
    const before = removed[0] ?? oldVersions[0];
    const after = added[0] ?? newVersions[0];
    const key = dbAndKey.slice(dbAndKey.indexOf(':') + 1);
    return { key, ...(before && { before }), ...(after && { after }) };
  });
};
