/**
 * When the preflight sees two holders at once, this tells a lock that is meant to have several,
 * such as a semaphore, from a mutex that has failed. It compares readings of a server, taken as two
 * instances acquire and release the lock.
 *
 * For a semaphore, the server stores an entry for each holder, or a count of them. For a mutex it
 * stores one value, which the second holder has overwritten or never written.
 */

/**
 * Everything that one server stores for locks: keys, and members or fields of keys, with their
 * values.
 */
export type LockEntries = ReadonlyMap<string, string>;

/** The entries of one server at four moments, each named after who holds the lock. */
export interface EntryReadings {
  readonly first: LockEntries;
  readonly both: LockEntries;
  readonly second: LockEntries;
  readonly nobody: LockEntries;
}

const isUnchanged = (entry: string, before: LockEntries, after: LockEntries): boolean =>
  before.has(entry) && before.get(entry) === after.get(entry);

/** The entry's value as an integer, or NaN. A missing entry counts as zero. */
const countIn = (entries: LockEntries, entry: string): number => {
  const value = entries.get(entry) ?? '0';
  return /^-?\d+$/.test(value) ? Number(value) : Number.NaN;
};

/**
 * Whether the entry changes by the same amount with each holder, and changes back when the holder
 * leaves. For example, a count of free permits goes from 2 to 1 and 0, and then back to 1 and 2.
 */
const countsHolders = (entry: string, { first, both, second, nobody }: EntryReadings): boolean => {
  const withNone = countIn(nobody, entry);
  const withOne = countIn(first, entry);
  return (
    withOne !== withNone &&
    countIn(both, entry) - withOne === withOne - withNone &&
    countIn(second, entry) === withOne
  );
};

/** The entries that prove that this server knew of both holders. Empty for a mutex. */
export const entriesOfHolders = (readings: EntryReadings): readonly string[] => {
  const { first, both, second, nobody } = readings;
  const entries = [...both.keys()];
  // A holder's own entry stays the same throughout its hold, and is missing at the other moments.
  const firstHoldersEntry = entries.find(
    (entry) => isUnchanged(entry, first, both) && !second.has(entry) && !nobody.has(entry),
  );
  const secondHoldersEntry = entries.find(
    (entry) => isUnchanged(entry, both, second) && !first.has(entry) && !nobody.has(entry),
  );
  if (firstHoldersEntry !== undefined && secondHoldersEntry !== undefined)
    return [firstHoldersEntry, secondHoldersEntry];
  // Otherwise one entry may count the holders. The other readings are searched too, since a count
  // of free permits may be zero, and its key missing, while both hold the lock.
  const possibleCounters = new Set([...entries, ...first.keys(), ...nobody.keys()]);
  return [...possibleCounters].filter((entry) => countsHolders(entry, readings)).slice(0, 1);
};
