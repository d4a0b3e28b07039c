/**
 * Which entry was on which server, whose it was, and until when, as the watches of the servers
 * report it. An entry is a key, a field, a member or a place in a queue. It ends when it is
 * removed, gets another owner, or is marked as free. Where nothing watches, snapshots.ts stands in.
 */
import { TAP } from '../model/conversation.ts';
import type { Begin, EventOf, HistoryEvent } from '../model/event.ts';
import { millis, type Nanos, nanos } from '../model/time.ts';
import { CLOCK_ERROR, RECORDING_LAG } from '../model/tolerances.ts';
import type { Pauses } from './pauses.ts';
import { SpanIndex } from './span-index.ts';
import {
  decodeLock,
  fieldsOf,
  isLease,
  type StoredFields,
  type StoredLock,
} from './stored-lock.ts';
import { NEVER } from './time-span.ts';
import type { Change, Traffic } from './traffic.ts';
import { isKeyOf, type Turn } from './turns.ts';

export interface Entry {
  /** `STORE` where the servers keep one store by consensus. */
  readonly node: string;
  /**
   * The lock's first key, also for an entry of its other keys. `created` has the key on the server.
   */
  readonly key: string;
  /** The process that wrote it, if the tap can tell. */
  readonly owner: string | undefined;
  readonly created: Change;
  /** Later changes that left it with its owner. */
  readonly updates: Change[];
  /** Its owner has replaced its value. */
  isRewritten?: true;
  /**
   * Absent if it was still there when the watch ended. A write that marks it as free counts as
   * `deleted`.
   */
  ended?: Change;
  /**
   * What its owner's fields of the key said when one of them was last written. Absent if no value
   * is recorded.
   */
  stored?: StoredLock & { readonly at: Nanos };
  readonly from: Nanos;
  to: Nanos;
}

export const STORE = '';

const PLAIN_WRITES = ['SET', 'SETEX', 'PSETEX'];

const latestOf = ({ created, updates }: Entry): Change => updates.at(-1) ?? created;

/** The owner's own updates. */
export const renewalsOf = ({ updates, owner }: Entry): Change[] =>
  updates.filter(({ by }) => by === owner);

/** The change by which its owner removed it. */
export const releaseOf = ({ ended, owner }: Entry): Change | undefined =>
  ended?.what === 'deleted' && ended.by === owner ? ended : undefined;

/** The latest change that its owner made to the entry before this time. */
export const lastWrite = (entry: Entry, before: Nanos): Change =>
  entry.updates.findLast(({ by, at }) => by === entry.owner && at <= before) ?? entry.created;

/** No contender's request ended it. Its lease or its session ran out, or its server lost it. */
export const endedWithoutRequest = ({ ended }: Entry): boolean =>
  ended !== undefined && ended.by === undefined;

export const storesOf = (entries: readonly Entry[]): Set<string> =>
  new Set(entries.map(({ node }) => node));

/** When its time to live runs out. Heartbeats prolong the entry of a session without a change. */
export const expiryOf = (entry: Entry): Nanos => {
  const { at, ttl } = latestOf(entry);
  return ttl === undefined || entry.created.ephemeral ? NEVER : at + nanos(ttl);
};

/** A busy watch reports a write late, so its time to live may run out as early as this. */
export const earliestExpiryOf = (entry: Entry): Nanos => {
  const { at, earliestAt } = latestOf(entry);
  return expiryOf(entry) - (at - earliestAt);
};

/** When the lease in its value ends. No server knows of that end. */
export const storedEndOf = (entry: Entry): Nanos | undefined => {
  const { stored } = entry;
  return stored?.end && isLease(stored.end, latestOf(entry).ttl)
    ? stored.at + nanos(stored.end.ahead)
    : undefined;
};

/**
 * A new watch lists entries without their owners. A place in a queue is recognised by its name, and
 * any other entry by its value and expiry.
 */
const isListedAgain = (listed: Change, entry: Entry): boolean => {
  const { at, ttl, value } = latestOf(entry);
  if (listed.queued) return true;
  if (ttl === undefined || listed.ttl === undefined || listed.value !== value) return false;
  return Math.abs(listed.at + nanos(listed.ttl) - at - nanos(ttl)) < CLOCK_ERROR;
};

const fieldsIn = ({ entry, value, score }: Change): StoredFields => {
  if (score !== undefined) return { '': score };
  if (value === undefined) return {};
  return entry === undefined ? fieldsOf(value) : { [entry]: value };
};

/** The open entries of one key on one server, by their names. */
type OpenEntries = Map<string | undefined, Entry>;

export class Entries {
  /** In the order of their creation, and without the copies that replicas keep. */
  readonly all: Entry[] = [];
  /** The history has no changes after this time. Until the last line is read, `NEVER`. */
  end: Nanos = NEVER;
  readonly #nodes: readonly string[];
  readonly #firstKeyOf: (key: string) => string;
  /** Whether a new entry only shares its key with the lock. */
  readonly #isData: (created: Change) => boolean;
  readonly #wallAtOrigin: number;
  readonly #traffic: Traffic;
  readonly #pauses: Pauses;
  readonly #byKey = new SpanIndex<Entry>();
  readonly #byOwner = new SpanIndex<Entry>();
  /** By key: the entries that no contender wrote on their server. */
  readonly #copies = new SpanIndex<Entry>();
  /** By server: the times in which its changes were recorded. */
  readonly #watches = new Map<string, { readonly from: Nanos; to: Nanos }[]>();
  /** By watched server, then by key. */
  readonly #open = new Map<string, Map<string, OpenEntries>>();
  /** The entries that were open when their watch ended. */
  readonly #unwatched = new Map<string, Entry>();
  #lastOfTap = { seq: 0, at: 0 };

  constructor(
    { nodes, keys, otherKeys = [], contract, startedAt, foundLock }: Begin,
    traffic: Traffic,
    pauses: Pauses,
  ) {
    this.#isData = ({ exchange }) =>
      foundLock?.isField === true &&
      exchange !== undefined &&
      !foundLock.acquires.includes(exchange.shape);
    this.#nodes = nodes;
    this.#firstKeyOf = (key) =>
      otherKeys.includes(key) || contract?.oncePer ? (keys[0] ?? key) : key;
    this.#wallAtOrigin = Date.parse(startedAt) || 0;
    this.#traffic = traffic;
    this.#pauses = pauses;
  }

  /** The servers as the watches name them. */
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

  ofKey(key: string, from: Nanos, to: Nanos = from): Entry[] {
    return this.#byKey.touching(key, from, to);
  }

  ofProcess(process: string, from: Nanos, to: Nanos = from): Entry[] {
    return this.#byOwner.touching(process, from, to);
  }

  /** The entries of the turn's process for its key. */
  ofTurn(turn: Turn, from: Nanos, to: Nanos = from): Entry[] {
    return this.ofProcess(turn.process, from, to).filter(({ key }) => isKeyOf(turn, key));
  }

  /**
   * The entries of a key that this server got from another one, or already had when its watch
   * began.
   */
  copiesOn(node: string, key: string, from: Nanos, to: Nanos = from): Entry[] {
    return this.#copies.touching(key, from, to).filter((entry) => entry.node === node);
  }

  /** Since when this server has been watched at this time; `NEVER` if it is not. */
  watchedSince(store: string, at: Nanos): Nanos {
    return (
      this.#watches.get(store)?.find(({ from, to }) => from <= at && to >= Math.min(at, this.end))
        ?.from ?? NEVER
    );
  }

  see(event: HistoryEvent, line: number): void {
    if (event.writer !== TAP) return;
    // A missing line may have been a change.
    if (event.seq > this.#lastOfTap.seq + 1) this.#endWatches(this.#lastOfTap.at);
    this.#lastOfTap = event;
    if (event.type === 'change') this.#changed(event, line);
    else if (event.type === 'watch') this.#watched(event);
    else if (event.type === 'tap-full') this.finish(event.at);
  }

  /** No further change will be recorded. */
  finish(at: Nanos): void {
    this.end = Math.min(this.end, at);
    this.#endWatches(this.end);
  }

  #watched({ node = STORE, state, at }: EventOf<'watch'>): void {
    this.#endWatches(at, [node]);
    if (state === 'off') return;
    this.#watches.set(node, [...(this.#watches.get(node) ?? []), { from: at, to: NEVER }]);
    this.#open.set(node, new Map());
  }

  #endWatches(at: Nanos, nodes: readonly string[] = [...this.#open.keys()]): void {
    for (const node of nodes) {
      const watch = this.#watches.get(node)?.at(-1);
      if (watch?.to === NEVER) watch.to = at;
      for (const ofKey of this.#open.get(node)?.values() ?? []) {
        for (const entry of ofKey.values()) {
          this.#unwatched.set(placeOf(entry.created), Object.assign(entry, { to: at }));
        }
      }
      this.#open.delete(node);
    }
  }

  #changed(event: EventOf<'change'>, line: number): void {
    const { node = STORE, key, at } = event;
    const keys = this.#open.get(node);
    // Without a watch, a removal may be missing.
    if (!keys) return;
    const exchange = this.#traffic.exchange(event.request);
    const earliestAt =
      exchange?.at ?? at - RECORDING_LAG - this.#pauses.longest(TAP, at - 2 * RECORDING_LAG, at);
    const open: OpenEntries = keys.get(key) ?? new Map();
    // Holders may all write the same value. Then a watch takes one's write over another's key for a
    // renewal.
    const present = open.get(event.entry);
    const startsLease =
      present?.owner !== undefined &&
      present.owner !== event.by &&
      (event.ttl ?? 0) >= (latestOf(present).ttl ?? 0);
    const isTakenOver =
      event.what === 'renewed' && startsLease && PLAIN_WRITES.includes(exchange?.shape ?? '');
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

  #apply(change: Change, open: OpenEntries): void {
    const { what, by, adds, score, entry: name } = change;
    const entry = open.get(name);
    if (!entry && this.#isData(change)) return;
    const isUpdate =
      entry && (what === 'renewed' || (what === 'overwritten' && (by === entry.owner || adds)));
    const isWrite = what === 'created' || what === 'overwritten';
    if (isWrite && isFreeing(change)) {
      for (const own of [...open.values()]) {
        if (own.owner === entry?.owner) close(own, { ...change, what: 'deleted' }, open);
      }
      return;
    }
    const hasNewContent =
      isWrite || (entry !== undefined && score !== undefined && score !== latestOf(entry).score);
    if (isUpdate && isWrite && !adds) entry.isRewritten = true;
    if (isUpdate) entry.updates.push(change);
    else if (entry) close(entry, change, open);
    if (isWrite && !isUpdate) open.set(name, this.#create(change));
    if (hasNewContent) this.#decode(change, open);
  }

  #create(created: Change): Entry {
    const { node = STORE, by, at, replicated } = created;
    const key = this.#firstKeyOf(created.key);
    const before = by === undefined ? this.#unwatched.get(placeOf(created)) : undefined;
    const owner = before && isListedAgain(created, before) ? before.owner : by;
    const entry: Entry = { node, key, owner, created, updates: [], from: at, to: NEVER };
    if (this.#unwatched.size > 0) this.#unwatched.delete(placeOf(created));
    if (by === undefined) this.#copies.add(key, entry);
    if (replicated) return entry;
    this.all.push(entry);
    this.#byKey.add(key, entry);
    this.#byOwner.add(owner ?? '', entry);
    return entry;
  }

  /**
   * The fields that one owner has in a key form one record. Each member of a sorted set is a record
   * of its own.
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
      ...record.map((entry) => fieldsIn(latestOf(entry))),
    );
    const stored = { ...decodeLock(fields, this.#wallAtOrigin + millis(at)), at };
    for (const entry of record) entry.stored = stored;
  }
}

const placeOf = ({ node, key, entry }: Change): string => JSON.stringify([node, key, entry]);

const isFreeing = (change: Change): boolean => decodeLock(fieldsIn(change), 0).isFree;

const close = (entry: Entry, change: Change, open: OpenEntries): void => {
  entry.ended = change;
  entry.to = change.at;
  open.delete(entry.created.entry);
};
