/** Follows the requests of contenders, and the entries that they make on the servers: each key, field or place in a queue, from creation to removal. */
import type { TimeSpan } from '../../history/time-span.ts';
import type { EventOf } from '../../model/event.ts';
import { type Nanos, nanos } from '../../model/time.ts';
import { CLOCK_ERROR } from '../../model/tolerances.ts';
import type { Handlers } from '../checkers/checker.ts';
import { NEVER } from './turns.ts';

type Numbered<T> = T & { readonly line: number };

/** A request, with its reply and its effects. Its span is the moment when it was sent. */
export interface Exchange extends Numbered<EventOf<'request'>>, TimeSpan {
  reply?: EventOf<'reply'>;
  readonly changes: Change[];
}

export interface Change extends Numbered<EventOf<'change'>> {
  readonly exchange: Exchange | undefined;
}

export interface Entry {
  /** `STORE` where the servers keep one store by consensus. */
  readonly node: string;
  readonly key: string;
  /** The contender that wrote it, if the tap can tell. */
  readonly owner: string | undefined;
  readonly created: Change;
  /** Later changes that left it with its owner. */
  readonly updates: Change[];
  /** Absent if it was still there when the watch ended. */
  ended?: Change;
  readonly from: Nanos;
  to: Nanos;
}

export const STORE = '';

const changesOwner = ({ what, by, adds }: Change, { owner }: Entry): boolean => what === 'overwritten' && by !== owner && !adds;

/** A new watch lists entries without their owners. A place in a queue is recognised by its name, and any other entry by its value and expiry. */
const isListedAgain = (listed: Change, { created, updates }: Entry): boolean => {
  const { at, ttl, value } = updates.at(-1) ?? created;
  if (listed.queued) return true;
  if (ttl === undefined || listed.ttl === undefined || listed.value !== value) return false;
  return Math.abs(listed.at + nanos(listed.ttl) - at - nanos(ttl)) < CLOCK_ERROR;
};

export class Entries {
  readonly all: Entry[] = [];
  readonly exchanges = new Map<number, Exchange>();
  /** By node: the times in which its changes were recorded. */
  readonly watches = new Map<string, { readonly from: Nanos; to: Nanos }[]>();
  readonly connections: EventOf<'connection'>[] = [];
  readonly #open = new Map<string, Entry>();
  /** The entries that were open when their watch ended. */
  readonly #unwatched = new Map<string, Entry>();

  readonly on: Handlers = {
    connection: (event) => void this.connections.push(event),
    request: (event, line) => void this.exchanges.set(event.id, { ...event, line, from: event.at, to: event.at, changes: [] }),
    reply: (event) => {
      const exchange = this.exchanges.get(event.request ?? -1);
      if (exchange) exchange.reply ??= event;
    },
    change: (event, line) => this.#changed({ ...event, line, exchange: this.exchanges.get(event.request ?? -1) }),
    watch: ({ node = STORE, state, at }) => {
      this.#endWatch(node, at);
      if (state === 'on') this.watches.set(node, [...(this.watches.get(node) ?? []), { from: at, to: NEVER }]);
    },
  };

  /** The history has no changes after this time. */
  end(at: Nanos): void {
    for (const node of this.watches.keys()) this.#endWatch(node, at);
  }

  #endWatch(node: string, at: Nanos): void {
    const watch = this.watches.get(node)?.at(-1);
    if (watch?.to === NEVER) watch.to = at;
    for (const [id, entry] of this.#open) {
      if (entry.node !== node) continue;
      entry.to = at;
      this.#open.delete(id);
      this.#unwatched.set(id, entry);
    }
  }

  #changed(change: Change): void {
    const { node = STORE, key, entry: name, what, by, at } = change;
    // Without a watch, a removal may be missing.
    if (this.watches.get(node)?.at(-1)?.to !== NEVER) return;
    change.exchange?.changes.push(change);
    const id = JSON.stringify([node, key, name]);
    const entry = this.#open.get(id);
    if (entry && (what === 'renewed' || what === 'overwritten') && !changesOwner(change, entry)) return void entry.updates.push(change);
    if (entry) {
      entry.ended = change;
      entry.to = at;
      this.#open.delete(id);
    }
    if (what !== 'created' && what !== 'overwritten') return;
    const before = this.#unwatched.get(id);
    this.#unwatched.delete(id);
    const owner = by ?? (before && isListedAgain(change, before) ? before.owner : undefined);
    const created: Entry = { node, key, owner, created: change, updates: [], from: at, to: NEVER };
    this.all.push(created);
    this.#open.set(id, created);
  }
}
