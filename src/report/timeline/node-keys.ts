/**
 * Works out, for the HTML timeline, whose key each server stored, and when. The recorded changes
 * say that exactly. Some servers cannot be watched, so the readings of the key fill in whatever the
 * changes do not show.
 */
import { type Entry, grantedAt, STORE } from '../../history/entries.ts';
import type { Grant } from '../../history/grant.ts';
import { isStored } from '../../history/key-readings.ts';
import type { RunState } from '../../history/run-state.ts';
import { NEVER, type TimeSpan } from '../../history/time-span.ts';
import { grouped } from '../../model/grouped.ts';
import type { Nanos } from '../../model/time.ts';

export interface NodeKey extends TimeSpan {
  /** The server, or `STORE` if the servers keep one shared store by consensus. */
  readonly node: string;
  /** Undefined if the history does not say whose it is. */
  readonly contender: string | undefined;
  /**
   * - `changes`: the key was there for this time.
   * - `readings`: it was there at both ends of this time, and may have been there for longer.
   */
  readonly source: 'changes' | 'readings';
}

/** Names the contender that has written this content. Several may write the same one. */
type AuthorOf = (content: string) => string | undefined;

/** A field of a hash, or a member of a set, tells its holder by its name. */
const contentOf = ({ created: { entry = '', value = '' } }: Entry): string => entry + value;

const authorsOf = (grants: readonly Grant[], entries: readonly Entry[]): AuthorOf => {
  const writes = [
    ...grants.map(({ token, contender }) => ({ content: token, author: contender })),
    ...entries.map((entry) => ({ content: contentOf(entry), author: entry.owner })),
  ].filter(({ content, author }) => content !== '' && author !== undefined);
  const writesByContent = grouped(writes, ({ content }) => content);
  return (content) => {
    const [first, ...others] = writesByContent.get(content) ?? [];
    return others.every(({ author }) => author === first?.author) ? first?.author : undefined;
  };
};

const fromChanges = (key: string, authorOf: AuthorOf, { entries }: RunState): NodeKey[] => {
  const onReplicas = entries.stores.flatMap((node) => entries.copiesOn(node, key, 0, NEVER));
  return [...new Set([...entries.ofKey(key, 0, NEVER), ...onReplicas])].flatMap((entry) => {
    const { node, owner: contender = authorOf(contentOf(entry)), to } = entry;
    const from = grantedAt(entry, entries.ofKey(key, entry.from));
    // A waiter that has left the queue before its turn never had the lock.
    return from > to ? [] : { node, contender, from, to, source: 'changes' };
  });
};

const fromReadings = (key: string, authorOf: AuthorOf, run: RunState): NodeKey[] => {
  const isShownByChanges = (node: string, { from, to }: TimeSpan): boolean =>
    [...run.entries.ofKey(key, from, to), ...run.entries.copiesOn(node, key, from, to)].some(
      (entry) => entry.node === node,
    );
  // A consensus cluster has one lane, and the readings of its members would only repeat that.
  const isOneStore = run.entries.stores.includes(STORE) && run.entries.all.length > 0;
  const sightings: { node: string; value: string; from: Nanos; to: Nanos }[] = [];
  const latestByNode = new Map<string, (typeof sightings)[number]>();
  for (const reading of isOneStore ? [] : run.readings.within(key, 0, NEVER)) {
    for (const [node, stored] of Object.entries(reading.nodes)) {
      const latest = latestByNode.get(node);
      if (!isStored(stored) || isShownByChanges(node, reading)) {
        latestByNode.delete(node);
      } else if (latest?.value === stored.value) {
        latest.to = reading.to;
      } else {
        const sighting = { node, value: stored.value, from: reading.from, to: reading.to };
        sightings.push(sighting);
        latestByNode.set(node, sighting);
      }
    }
  }
  return sightings.map(({ value, ...seen }) => ({
    ...seen,
    contender: authorOf(value),
    source: 'readings',
  }));
};

/** @param run has read the whole history, including the proxy's lines */
export const nodeKeysIn = (run: RunState): ((key: string) => NodeKey[]) => {
  const grantsByKey = grouped(run.grants.all, ({ key }) => key);
  return (key) => {
    const authorOf = authorsOf(grantsByKey.get(key) ?? [], run.entries.ofKey(key, 0, NEVER));
    return [...fromChanges(key, authorOf, run), ...fromReadings(key, authorOf, run)];
  };
};
