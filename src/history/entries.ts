/**
 * Reconstructs what the lock had stored on each server over time, so that the judge can ask who
 * owned a key at any moment.
 *
 * An entry ends when it is removed, gets another owner, or is marked as free.
 *
 * The input is the proxy's `change` lines, which are complete only during a watch. Where there is
 * no watch, unwatched-entries.ts fills in what is known.
 */

import { PROXY } from '../model/conversation.ts';
import type { EventOf, HistoryEvent } from '../model/event.ts';
import { millisToNanos, type Nanos, nanosToMillis } from '../model/time.ts';
import { CLOCK_ERROR, RECORDING_LAG } from '../model/tolerances.ts';
import type { Pauses } from './pauses.ts';
import type { RunDescription } from './run-description.ts';
import { SpanIndex } from './span-index.ts';
import {
  decodeLock,
  fieldsOf,
  isLease,
  type StoredFields,
  type StoredLock,
} from './stored-lock.ts';
import { NEVER } from './time-span.ts';
import { type Change, shapesOf, type Traffic } from './traffic.ts';
import { isKeyOf, type Turn } from './turn.ts';

export interface Entry {
  /** The server, or `STORE` if the servers keep one shared store by consensus. */
  readonly node: string;
  /**
   * The key that the entry counts for. If a lock has several keys, this is always the first one,
   * and `created.key` is the real key on the server.
   */
  readonly key: string;
  /** The process that wrote it, if the proxy can tell. */
  readonly owner: string | undefined;
  readonly created: Change;
  /** Later changes that left it with its owner. */
  readonly updates: Change[];
  /**
   * The change that ended the entry. Absent if it was still there when the watch ended. A write
   * that marks the lock as free counts as `deleted`.
   */
  ended?: Change;
  /**
   * The holder and the lease that are encoded in the owner's fields of this key, as of the last
   * write to one of them. Absent if no value is recorded.
   */
  stored?: StoredLock & { readonly at: Nanos };
  readonly from: Nanos;
  /** When it or its watch ended. `NEVER` while it exists. */
  to: Nanos;
  /**
   * Set if the watch of a shared store broke off. Its server may have fallen behind the others before,
   * so the entry was certainly there only until the last change that it reported.
   */
  seenUntil?: Nanos;
}

/** The server name for the one store that a consensus cluster, such as etcd, shares. */
export const STORE = '';

/** Redis commands that write a key whoever owns it. */
const PLAIN_WRITES = ['SET', 'SETEX', 'PSETEX'];

export const latestChangeOf = ({ created, updates }: Entry): Change => updates.at(-1) ?? created;

export const renewalsOf = ({ updates, owner }: Entry): Change[] =>
  updates.filter(({ by }) => by === owner);

/** The shapes of the queries that renewed these entries, except shapes that also take the lock. */
export const renewalShapesOf = (
  entries: readonly Entry[],
  acquires: readonly string[] | undefined,
): ReadonlySet<string> => shapesOf(entries.flatMap(renewalsOf), acquires);

/**
 * The change by which the owner removed the entry. Undefined if it ended in another way, or not at
 * all.
 */
export const releaseOf = ({ ended, owner }: Entry): Change | undefined =>
  ended?.what === 'deleted' && ended.by === owner ? ended : undefined;

/** Whether another contender's query has replaced or removed the entry. */
export const wasTakenOver = ({ ended, owner }: Entry): boolean =>
  ended?.by !== undefined && ended.by !== owner;

/** The latest change that its owner made to the entry before this time. */
export const lastWrite = (entry: Entry, before: Nanos): Change =>
  entry.updates.findLast(({ by, at }) => by === entry.owner && at <= before) ?? entry.created;

/**
 * Whether the entry ended without any contender's query: its lease or its session ran out, or its
 * server lost it.
 */
export const endedWithoutQuery = ({ ended }: Entry): boolean =>
  ended !== undefined && ended.by === undefined;

/** A waiter in a queue has the lock only once the entries before its own have ended. */
export const grantedAt = ({ created, from }: Entry, entries: readonly Entry[]): Nanos => {
  const isAhead = (other: Entry): boolean =>
    other.created.key === created.key && other.created.line < created.line;
  return created.queued ? Math.max(from, ...entries.filter(isAhead).map(({ to }) => to)) : from;
};

export const storesOf = (entries: readonly Entry[]): Set<string> =>
  new Set(entries.map(({ node }) => node));

/**
 * When the entry's time to live runs out. `NEVER` if it has none, or if it belongs to a session
 * (`ephemeral`), because heartbeats prolong a session without a recorded change.
 */
export const expiryOf = (entry: Entry): Nanos => {
  const { at, ttl } = latestChangeOf(entry);
  return ttl === undefined || entry.created.ephemeral ? NEVER : at + millisToNanos(ttl);
};

/**
 * The earliest time at which the time to live may run out. It is earlier than `expiryOf`, because a
 * busy watch reports a write late.
 */
export const earliestExpiryOf = (entry: Entry): Nanos => {
  const { at, earliestAt } = latestChangeOf(entry);
  return expiryOf(entry) - (at - earliestAt);
};

/**
 * The end of the lease that is written in the entry's value, if any. The server does not enforce
 * that end.
 */
export const storedEndOf = (entry: Entry): Nanos | undefined => {
  const { stored } = entry;
  // `ahead` is how far the stored end lay in the future when it was written. It is a lease of its
  // own only if the key lives clearly longer. Otherwise it just repeats the time to live.
  return stored?.end && isLease(stored.end, latestChangeOf(entry).ttl)
    ? stored.at + millisToNanos(stored.end.ahead)
    : undefined;
};

/**
 * Whether `listed` is the same entry as one from an earlier watch. A new watch lists the existing
 * entries without their owners, so a place in a queue is recognised by its name, and any other
 * entry by its value and expiry.
 */
const isListedAgain = (listed: Change, entry: Entry): boolean => {
  const { at, ttl, value } = latestChangeOf(entry);
  if (listed.queued) return true;
  if (ttl === undefined || listed.ttl === undefined || listed.value !== value) return false;
  return Math.abs(listed.at + millisToNanos(listed.ttl) - at - millisToNanos(ttl)) < CLOCK_ERROR;
};

/**
 * The written value as named fields, from which `decodeLock` reads a holder and a lease. `entry` is
 * the name of a hash field. The score of a member of a sorted set becomes a field without a name.
 */
const fieldsIn = ({ entry, value, score }: Change): StoredFields => {
  if (score !== undefined) return { '': score };
  if (value === undefined) return {};
  return entry === undefined ? fieldsOf(value) : { [entry]: value };
};

/**
 * The entries that exist now in one key on one server, by the name of their field or member. The
 * name is undefined if the whole key is the entry.
 */
type OpenEntries = Map<string | undefined, Entry>;

export class Entries {
  /** In the order of their creation, and without the copies that replicas keep. */
  all: Entry[] = [];
  /** The history has no changes after this time. Until the last line is read, `NEVER`. */
  end: Nanos = NEVER;
  readonly #nodes: readonly string[];
  readonly #firstKeyOf: (key: string) => string;
  /** Whether a new entry is the user's data, which only shares a hash with the lock. */
  readonly #isData: (created: Change) => boolean;
  readonly #wallAtOrigin: number;
  readonly #traffic: Traffic;
  readonly #pauses: Pauses;
  readonly #byKey = new SpanIndex<Entry>();
  readonly #byOwner = new SpanIndex<Entry>();
  /** By key: the entries that no contender wrote on that server, such as those of a replica. */
  readonly #authorless = new SpanIndex<Entry>();
  /** By server: the times in which its changes were recorded. */
  readonly #watches = new Map<string, { readonly from: Nanos; to: Nanos }[]>();
  /** By watched server, then by key. */
  readonly #open = new Map<string, Map<string, OpenEntries>>();
  /** By `identityOf`: the entries that were open when their watch ended. */
  readonly #openAtWatchEnd = new Map<string, Entry>();
  #lastProxyLine = { seq: 0, at: 0 };
  #lastChangeAt: Nanos = 0;

  constructor({ begin, subject }: RunDescription, traffic: Traffic, pauses: Pauses) {
    const { nodes, keys, otherKeys = [], contract, startedAt } = begin;
    const { foundLock } = subject;
    // If the lock is one field of a hash, only the kinds of query that were seen to acquire it
    // create entries of the lock.
    this.#isData = ({ exchange }) =>
      foundLock?.isField === true &&
      exchange !== undefined &&
      !foundLock.acquires.includes(exchange.shape);
    this.#nodes = nodes;
    // A lock may have further keys, such as one for its writer, or a new key for each period
    // (`oncePer`). All of them count as its first key.
    this.#firstKeyOf = (key) =>
      otherKeys.includes(key) || contract?.oncePer ? (keys[0] ?? key) : key;
    this.#wallAtOrigin = Date.parse(startedAt) || 0;
    this.#traffic = traffic;
    this.#pauses = pauses;
  }

  /** The names under which the servers are watched: one for each, or only `STORE`. */
  get stores(): readonly string[] {
    return this.#watches.has(STORE) ? [STORE] : this.#nodes;
  }

  get wereWatched(): boolean {
    return this.#watches.size > 0;
  }

  /** The entries that are on the servers now. */
  get open(): Entry[] {
    const entries = [...this.#open.values()].flatMap((keys) =>
      [...keys.values()].flatMap((ofKey) => [...ofKey.values()]),
    );
    return entries.filter(({ created }) => !created.replicated);
  }

  /** The entries of this key that existed at some time between `from` and `to`. */
  ofKey(key: string, from: Nanos, to: Nanos = from): Entry[] {
    return this.#byKey.touching(key, from, to);
  }

  ofProcess(process: string, from: Nanos, to: Nanos = from): Entry[] {
    return this.#byOwner.touching(process, from, to);
  }

  ofTurn(turn: Turn, from: Nanos, to: Nanos = from): Entry[] {
    return this.ofProcess(turn.process, from, to).filter(({ key }) => isKeyOf(turn, key));
  }

  /**
   * The entries of a key that this server got from another one, or already had when its watch
   * began.
   */
  copiesOn(node: string, key: string, from: Nanos, to: Nanos = from): Entry[] {
    return this.#authorless.touching(key, from, to).filter((entry) => entry.node === node);
  }

  /** The start of the watch that covers this server at this time; `NEVER` if none does. */
  watchedSince(store: string, at: Nanos): Nanos {
    return (
      this.#watches.get(store)?.find(({ from, to }) => from <= at && to >= Math.min(at, this.end))
        ?.from ?? NEVER
    );
  }

  /** Whether the changes that this server made at this time are recorded. */
  isWatched(node: string, at: Nanos): boolean {
    return this.watchedSince(this.#watches.has(STORE) ? STORE : node, at) < NEVER;
  }

  see(event: HistoryEvent, line: number): void {
    if (event.writer !== PROXY) return;
    // A missing line may have been a change, so the watches are no longer complete.
    if (event.seq > this.#lastProxyLine.seq + 1) this.#endWatches(this.#lastProxyLine.at);
    this.#lastProxyLine = event;
    if (event.type === 'change') this.#changed(event, line);
    else if (event.type === 'watch') this.#watched(event);
    // The proxy has reached its limit, and records nothing more.
    else if (event.type === 'tap-full') this.finish(event.at);
  }

  /** Forgets the entries that have ended before this time, and the outdated updates of the rest. */
  forgetBefore(time: Nanos): void {
    const hasEnded = ({ to }: Entry): boolean => to < time;
    for (const index of [this.#byKey, this.#byOwner, this.#authorless]) index.remove(hasEnded);
    this.all = this.all.filter((entry) => !hasEnded(entry));
    for (const { updates } of this.all) {
      const lastEarlier = updates.findLastIndex(({ at }) => at < time);
      if (lastEarlier > 0) updates.splice(0, lastEarlier);
    }
  }

  /** No further change will be recorded. */
  finish(at: Nanos): void {
    this.end = Math.min(this.end, at);
    this.#endWatches(this.end);
  }

  #watched({ node = STORE, state, at }: EventOf<'watch'>): void {
    if (node === STORE) for (const entry of this.open) entry.seenUntil = this.#lastChangeAt;
    this.#endWatches(at, [node]);
    if (state === 'off') return;
    this.#watches.getOrInsert(node, []).push({ from: at, to: NEVER });
    this.#open.set(node, new Map());
  }

  #endWatches(at: Nanos, nodes: readonly string[] = [...this.#open.keys()]): void {
    for (const node of nodes) {
      const watch = this.#watches.get(node)?.at(-1);
      if (watch?.to === NEVER) watch.to = at;
      for (const ofKey of this.#open.get(node)?.values() ?? []) {
        for (const entry of ofKey.values()) {
          this.#openAtWatchEnd.set(identityOf(entry.created), Object.assign(entry, { to: at }));
        }
      }
      this.#open.delete(node);
    }
  }

  #changed(event: EventOf<'change'>, line: number): void {
    const { node = STORE, key, at } = event;
    const keys = this.#open.get(node);
    // A change outside a watch is ignored, because the entry's removal might never be recorded.
    if (!keys) return;
    const exchange = this.#traffic.exchange(event.request);
    // A change cannot precede its query. Without a known query, allow for the usual delay of the
    // recording, and for a recent pause of the proxy itself.
    const earliestAt =
      exchange?.at ?? at - RECORDING_LAG - this.#pauses.longest(PROXY, at - 2 * RECORDING_LAG, at);
    this.#lastChangeAt = earliestAt;
    const open: OpenEntries = keys.get(key) ?? new Map();
    // If all holders write the same value, a watch reports a write over another holder's key as a
    // renewal. It is really a takeover.
    const present = open.get(event.entry);
    const isFreshLeaseOfOther =
      present?.owner !== undefined &&
      present.owner !== event.by &&
      (event.ttl ?? 0) >= (latestChangeOf(present).ttl ?? 0);
    const isTakenOver =
      event.what === 'renewed' &&
      isFreshLeaseOfOther &&
      PLAIN_WRITES.includes(exchange?.shape ?? '');
    const change: Change = {
      ...event,
      ...(isTakenOver && { what: 'overwritten' }),
      line,
      exchange,
      earliestAt,
    };
    exchange?.changes.push(change);
    this.#apply(change, open);
    if (open.size > 0) keys.set(key, open);
    else keys.delete(key);
  }

  /** Ends, updates or creates the entry that the change names. */
  #apply(change: Change, open: OpenEntries): void {
    const { what, entry: name } = change;
    const entry = open.get(name);
    if (!entry && this.#isData(change)) return;
    const isWrite = what === 'created' || what === 'overwritten';
    if (isWrite && isFreeing(change)) {
      closeAllOf(entry?.owner, change, open);
      return;
    }
    const hasNewContent = isWrite || hasNewScore(entry, change);
    if (entry && isUpdateOf(entry, change)) {
      update(entry, change);
    } else {
      if (entry) close(entry, change, open);
      if (isWrite) open.set(name, this.#create(change));
    }
    if (hasNewContent) this.#decode(change, open);
  }

  #create(created: Change): Entry {
    const { node = STORE, by, at, replicated } = created;
    const key = this.#firstKeyOf(created.key);
    // An entry without an author may be an old one that a new watch lists. It then keeps its owner.
    const fromEarlierWatch =
      by === undefined ? this.#openAtWatchEnd.get(identityOf(created)) : undefined;
    const owner =
      fromEarlierWatch && isListedAgain(created, fromEarlierWatch) ? fromEarlierWatch.owner : by;
    const entry: Entry = { node, key, owner, created, updates: [], from: at, to: NEVER };
    if (this.#openAtWatchEnd.size > 0) this.#openAtWatchEnd.delete(identityOf(created));
    if (by === undefined) this.#authorless.add(key, entry);
    // A replica only repeats its primary's entry, which must not be counted twice.
    if (!replicated) this.add(entry);
    return entry;
  }

  add(entry: Entry): void {
    this.all.push(entry);
    this.#byKey.add(entry.key, entry);
    this.#byOwner.add(entry.owner ?? '', entry);
  }

  /**
   * Updates `stored` after a write. The fields that one owner has in a key are decoded together, as
   * one record. Each member of a sorted set is a record of its own.
   */
  #decode({ entry: name, at, value, score }: Change, open: OpenEntries): void {
    const written = open.get(name);
    if (!written || (value ?? score) === undefined) return;
    const record =
      score === undefined
        ? [...open.values()].filter(({ owner }) => owner === written.owner)
        : [written];
    const fields: StoredFields = Object.assign(
      {},
      ...record.map((entry) => fieldsIn(latestChangeOf(entry))),
    );
    const stored = { ...decodeLock(fields, this.#wallAtOrigin + nanosToMillis(at)), at };
    for (const entry of record) entry.stored = stored;
  }
}

/** Identifies an entry across watches. */
const identityOf = ({ node, key, entry }: Change): string => JSON.stringify([node, key, entry]);

/**
 * Whether the written value marks the lock as free, for example with an empty holder. The answer
 * does not depend on the current time, so `decodeLock` gets 0 for that.
 */
const isFreeing = (change: Change): boolean => decodeLock(fieldsIn(change), 0).isFree;

/**
 * Whether the change leaves the entry with its owner. A write that `adds` to the value, such as an
 * increment, does so whoever sends it.
 */
const isUpdateOf = (entry: Entry, { what, by, adds }: Change): boolean =>
  what === 'renewed' || (what === 'overwritten' && (by === entry.owner || Boolean(adds)));

const hasNewScore = (entry: Entry | undefined, { score }: Change): boolean =>
  entry !== undefined && score !== undefined && score !== latestChangeOf(entry).score;

/** Ends all of this owner's entries of one key, as if the write had deleted them. */
const closeAllOf = (owner: string | undefined, write: Change, open: OpenEntries): void => {
  for (const entry of [...open.values()]) {
    if (entry.owner === owner) close(entry, { ...write, what: 'deleted' }, open);
  }
};

const update = (entry: Entry, change: Change): void => {
  entry.updates.push(change);
};

const close = (entry: Entry, change: Change, open: OpenEntries): void => {
  entry.ended = change;
  entry.to = change.at;
  open.delete(entry.created.entry);
};
