/** Answers the questions of the duties about a whole run: who had which entry when, what each contender sent, and what was in its way. */
import { type FaultSpan, linksOf, sourceOf } from '../../history/fault-spans.ts';
import type { RunState } from '../../history/run-state.ts';
import { hasOneHolder } from '../../model/contract.ts';
import { TAP } from '../../model/conversation.ts';
import { grouped } from '../../model/grouped.ts';
import { namingsIn } from '../../model/job-lock.ts';
import { isContenderName } from '../../model/scenario.ts';
import type { Nanos } from '../../model/time.ts';
import { RECORDING_LAG } from '../../model/tolerances.ts';
import { type Change, type Entries, type Entry, type Exchange, STORE } from './entries.ts';
import { SpanIndex } from './span-index.ts';
import { type HeldTurn, NEVER, type Turn, wasHeld } from './turns.ts';

const indexBy = <T extends { from: Nanos; to: Nanos }>(all: readonly T[], name: (one: T) => string): Map<string, SpanIndex<T>> =>
  new Map([...grouped(all, name)].map(([key, spans]) => [key, new SpanIndex(spans)]));

export class Evidence {
  readonly run: RunState;
  /** The end of the tap's record. */
  readonly end: Nanos;
  readonly turns: readonly Turn[];
  readonly holds: readonly HeldTurn[];
  readonly entries: readonly Entry[];
  /** The servers as the watches name them. */
  readonly stores: readonly string[];
  /** How many of them must have a holder's entry. */
  readonly quorum: number;
  readonly #record: Entries;
  readonly #entriesByKey: Map<string, SpanIndex<Entry>>;
  readonly #entriesByOwner: Map<string, SpanIndex<Entry>>;
  readonly #turnsByProcess: Map<string, SpanIndex<Turn>>;
  readonly #exchangesByProcess: Map<string, SpanIndex<Exchange>>;

  constructor(run: RunState, turns: readonly Turn[], record: Entries, end: Nanos) {
    this.run = run;
    this.end = end;
    this.turns = turns;
    this.holds = turns.filter(wasHeld);
    this.entries = record.all.filter(({ created }) => !created.replicated);
    this.stores = record.watches.has(STORE) ? [STORE] : run.servers.nodes;
    this.quorum = run.servers.grantsNeeded;
    this.#record = record;
    this.#entriesByKey = indexBy(this.entries, ({ key }) => key);
    this.#entriesByOwner = indexBy(this.entries, ({ owner = '' }) => owner);
    this.#turnsByProcess = indexBy(turns, ({ process }) => process);
    this.#exchangesByProcess = indexBy([...record.exchanges.values()], ({ by }) => by);
  }

  /** Only one asker may hold a key, so every other entry is in its way. */
  get isMutex(): boolean {
    return hasOneHolder(this.run.begin.contract);
  }

  entriesOfKey(key: string, from: Nanos, to: Nanos = from): Entry[] {
    return this.#entriesByKey.get(key)?.touching(from, to) ?? [];
  }

  /** The entries of its process for the key of this turn. */
  ownEntries(turn: Turn, from: Nanos, to: Nanos = from): Entry[] {
    return (this.#entriesByOwner.get(turn.process)?.touching(from, to) ?? []).filter(({ key }) => isKeyOf(turn, key));
  }

  /** The turns of the entry's owner for that key. */
  turnsAt({ owner = '', key }: Pick<Entry, 'owner' | 'key'>, from: Nanos, to: Nanos = from): Turn[] {
    return (this.#turnsByProcess.get(owner)?.touching(from, to) ?? []).filter((turn) => isKeyOf(turn, key));
  }

  /** What the process sent in this time. */
  exchanges(process: string, from: Nanos, to: Nanos): Exchange[] {
    return this.#exchangesByProcess.get(process)?.touching(from, to) ?? [];
  }

  lockExchanges(process: string, from: Nanos, to: Nanos): Exchange[] {
    return this.exchanges(process, from, to).filter(({ topic }) => topic === 'lock');
  }

  /** A place in a queue is named after its owner's session. This process has asked for a place of the same name. */
  sharesSession(process: string, { created: { queued, entry = '', exchange } }: Entry, before: Nanos): boolean {
    const place = queued && exchange?.keys?.find((key) => key.endsWith(entry));
    return !!place && this.lockExchanges(process, 0, before).some(({ shape, keys }) => shape === exchange?.shape && keys?.includes(place));
  }

  isWatched(store: string, from: Nanos, to: Nanos): boolean {
    return this.#record.watches.get(store)?.some((watch) => watch.from <= from && watch.to >= Math.min(to, this.end)) ?? false;
  }

  /** Whether every change before this time is recorded: the record goes on for long enough, or each store has shown the effect of a later request. */
  isRecordedUntil(at: Nanos): boolean {
    if (at + RECORDING_LAG <= this.end) return true;
    const isLater = (change: Change | undefined): boolean => (change?.exchange?.at ?? 0) > at;
    return storesOf(this.entries.filter(({ created, ended }) => isLater(created) || isLater(ended))).size >= this.stores.length;
  }

  /** Whether the node got an entry of this key from another node in this time. A new watch may show that only later. */
  hasReceived(node: string, key: string, from: Nanos, to: Nanos): boolean {
    const isCopy = (entry: Entry): boolean => entry.node === node && entry.key === key && entry.created.by === undefined;
    return this.#record.all.some((entry) => isCopy(entry) && entry.from >= from && entry.from <= to);
  }

  /** Since when all stores have been watched at this time; `NEVER` if one is not. */
  watchedSince(at: Nanos): Nanos {
    const watchOf = (store: string) => this.#record.watches.get(store)?.find(({ from, to }) => from <= at && to >= Math.min(at, this.end));
    return Math.max(...this.stores.map((store) => watchOf(store)?.from ?? NEVER));
  }

  /** When a connection of the process last ended in this time. */
  lastLostConnection(process: string, from: Nanos, to: Nanos): Nanos | undefined {
    return this.#record.connections.findLast(({ by, state, at }) => by === process && state === 'closed' && at >= from && at <= to)?.at;
  }

  hasLostConnection(process: string, from: Nanos, to: Nanos): boolean {
    return this.lastLostConnection(process, from, to) !== undefined;
  }

  /** The earliest time at which a change can have happened. Its line has the latest. */
  earliest({ exchange, at }: Change): Nanos {
    return exchange?.at ?? at - RECORDING_LAG - this.run.pauses.longest(TAP, at - 2 * RECORDING_LAG, at);
  }

  /** The earliest time at which a request can have reached its server. */
  earliestArrival({ by, node, at, reply }: Exchange): Nanos {
    const links = linksOf(by, [node]);
    // Before its proof a cut may not act yet. But if it lets replies pass, a reply that comes after the healing shows that it did.
    const hasHeld = ({ direction, injectAt, provedAt, healAt }: FaultSpan): boolean =>
      ((direction === 'upstream' || direction === 'both') && provedAt <= at) ||
      (direction === 'upstream' && injectAt <= at && provedAt + RECORDING_LAG < healAt && (reply?.at ?? NEVER) > healAt);
    const cuts = this.run.faults.all.filter((fault) => hasHeld(fault) && fault.targets.some((link) => links.includes(link)));
    return Math.max(at, ...cuts.map(({ healAt }) => healAt));
  }

  /** The faults that may have acted on the process, its links or the servers. */
  faultsOn(process: string, from: Nanos, to: Nanos): FaultSpan[] {
    const concerns = (source: string): boolean => source === process || !isContenderName(source);
    return this.run.faults.all.filter(
      (fault) => fault.injectAt <= to && fault.healedAt >= from && fault.targets.map(sourceOf).some(concerns),
    );
  }

  /** For how long the machine, or a fault, kept the process or the tap from running. Pauses that overlap count twice. */
  paused(process: string, from: Nanos, to: Nanos): Nanos {
    const gaps = [...this.run.pauses.of(process), ...this.run.pauses.of(TAP)];
    return gaps.reduce((sum, gap) => sum + Math.max(0, Math.min(gap.to, to) - Math.max(gap.from, from)), 0);
  }

  /** How long the holder was certainly at work after this moment, without a report of a lost lock. */
  workedOnAfter({ process, exited }: Turn, moment: Nanos): Nanos {
    if (exited?.how === 'left') return 0;
    const end = exited?.since ?? exited?.at ?? this.end;
    return end - moment - this.paused(process, moment, end);
  }
}

/** A self-driven program has its own word for a key. */
const isKeyOf = ({ key: word, asker, asked }: Turn, key: string): boolean =>
  word === key || (!asked && namingsIn([key], { writer: asker, key: word }).length > 0);

/** The owner's own renewals. */
export const renewalsOf = ({ updates, owner }: Entry): Change[] => updates.filter(({ by }) => by === owner);

/** The latest change that its owner made to the entry before this time. */
export const lastWrite = (entry: Entry, before: Nanos): Change => renewalsOf(entry).findLast(({ at }) => at <= before) ?? entry.created;

export const storesOf = (entries: readonly Entry[]): Set<string> => new Set(entries.map(({ node }) => node));
