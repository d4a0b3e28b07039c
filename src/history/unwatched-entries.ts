/**
 * Reconstructs the entries of a run without a watch, from the servers' answers that the lock has
 * reported and from the readings of its key. Such an entry lasts from the first to the last time
 * that it was seen, so the time between two entries is unknown, and not free.
 *
 * For example, redis-1 grants the key to c2, and then answers 1 to c1's release while c2's lease is
 * running. So c1 has deleted c2's entry.
 */

import { type EventOf, FOR_EVER, type HistoryEvent, type Outcome } from '../model/event.ts';
import { processOf } from '../model/incarnation.ts';
import type { Nanos } from '../model/time.ts';
import { type Entry, earliestExpiryOf, STORE } from './entries.ts';
import { type Grant, grantingNodes } from './grant.ts';
import { isStored } from './key-readings.ts';
import { NEVER } from './time-span.ts';
import type { Timeline } from './timeline.ts';
import type { Change } from './traffic.ts';
import type { Turn } from './turn.ts';

interface SeenEntry extends Entry {
  /** Undefined if its attempt failed, or is unknown. */
  readonly grant: Grant | undefined;
  value: string | undefined;
}

type ChangeFields = Omit<Change, keyof HistoryEvent | 'exchange'> & { readonly at: Nanos };

const changeOf = (event: HistoryEvent, fields: ChangeFields): Change => {
  const { writer, incarnation, seq } = event;
  return { type: 'change', writer, incarnation, seq, exchange: undefined, ...fields };
};

export class UnwatchedEntries {
  readonly #run: Timeline;
  readonly #all: SeenEntry[] = [];
  /** By key and store: the entry that was seen there last. */
  readonly #latest = new Map<string, SeenEntry>();
  /** By key: the entries without an expiry that its last reading has shown. */
  readonly #endless = new Map<string, SeenEntry[]>();

  constructor(run: Timeline) {
    this.#run = run;
  }

  see(event: HistoryEvent, line: number): void {
    if (event.type === 'observed') this.#read(event, line);
    if (event.type === 'ok' || event.type === 'fail' || event.type === 'info')
      this.#answered(event, line);
  }

  #answered(event: Outcome, line: number): void {
    const earliestAt = this.#run.grants.endedOperation?.event.at;
    if (earliestAt === undefined) return;
    const granted = this.#run.grants.all.at(-1);
    for (const { node, said, at } of event.answers ?? []) {
      const { key, writer } = event;
      const { ttl } = this.#run.begin;
      const fields = {
        node,
        key,
        by: processOf(writer),
        line,
        at,
        earliestAt,
        ...(ttl && { ttl }),
      };
      if (said === 'granted')
        this.#create(
          changeOf(event, { ...fields, what: 'created' }),
          granted?.okLine === line ? granted : undefined,
        );
      if (said !== '1' || (event.f !== 'extend' && event.f !== 'release')) continue;
      const what = event.f === 'extend' ? 'renewed' : 'deleted';
      this.#apply(changeOf(event, { ...fields, what }), event);
    }
  }

  /** Call it after the last line. An entry that cannot expire has stayed until then. */
  finish(at: Nanos): readonly Entry[] {
    // A value that every holder writes may be the next one's as soon as the lock is released.
    for (const entry of this.#run.grants.sharesTokens ? this.#all : []) {
      entry.to = Math.min(entry.to, Math.max(entry.from, entry.grant?.releaseConfirmedAt ?? NEVER));
    }
    for (const entry of [...this.#endless.values()].flat()) {
      const isUntouched = !entry.ended && (entry.grant?.releaseInvokedAt ?? 0) < entry.to;
      if (isUntouched) entry.to = at;
    }
    return this.#all;
  }

  /** The nodes of a consensus cluster share one state. */
  #slotOf(key: string, node = STORE): string {
    return `${key}\n${this.#run.servers.isReplicatedQuorum ? STORE : node}`;
  }

  #create(created: Change, grant: Grant | undefined): SeenEntry {
    const { key, node = STORE, by: owner, at } = created;
    const entry = { node, key, owner, created, updates: [], from: at, to: at };
    const seen: SeenEntry = { ...entry, grant, value: grant?.token };
    this.#all.push(seen);
    // Two contenders may write their lines in either order, so the later answer decides.
    const slot = this.#slotOf(key, node);
    if ((this.#latest.get(slot)?.from ?? at) <= at) this.#latest.set(slot, seen);
    return seen;
  }

  /**
   * A release or an extension has taken effect. It has certainly hit another contender's entry only
   * if that was granted before it was sent, and was still in use when the answer came.
   */
  #apply(change: Change, { key }: Outcome): void {
    const { what, node, by, at, earliestAt } = change;
    const entry = this.#latest.get(this.#slotOf(key, node));
    if (!entry || entry.ended || entry.from > earliestAt) return;
    const { leaseEnd = 0, releaseInvokedAt = NEVER } = entry.grant ?? {};
    const isInUse = at < Math.min(earliestExpiryOf(entry), leaseEnd, releaseInvokedAt);
    // After an `enter` without a known grant, the key may be the contender's own.
    const turn = this.#run.turns.ofOwner({ owner: by, key }, earliestAt).at(-1);
    const mayHaveUnknownKey = turn?.hold && !turn.hold.grant && !turn.hold.keylessSince;
    if (by !== entry.owner && (!isInUse || mayHaveUnknownKey || this.#hasGrantedBoth(turn, entry)))
      return;
    entry.to = Math.max(entry.to, at);
    if (what === 'renewed') entry.updates.push(change);
    else entry.ended = change;
  }

  /**
   * Whether the server granted the entry although nothing can have ended that of this turn. It then
   * keeps no single owner, so its answer to a release does not say whose key is gone.
   */
  #hasGrantedBoth(turn: Turn | undefined, { node, from, value }: SeenEntry): boolean {
    const grant = turn?.grant;
    // With one token, the two have one key.
    if (grant?.token === value) return false;
    const own = this.#all.findLast(
      (entry) => grant && entry.grant === grant && entry.node === node,
    );
    const isUndisturbed = this.#run.faults.all.length === 0;
    return isUndisturbed && own !== undefined && !own.ended && earliestExpiryOf(own) > from;
  }

  #read(event: EventOf<'observed'>, line: number): void {
    const { key, nodes, from, at } = event;
    // A replica may lag behind, so the primary decides whether the key is free.
    const { servers, grants } = this.#run;
    const primary = servers.primary ?? grantingNodes(grants.all.at(-1) ?? { answers: [] })[0];
    const isFree = servers.needs === 'primary' && nodes[primary ?? ''] === null;
    const endless: SeenEntry[] = [];
    for (const [node, stored] of Object.entries(nodes)) {
      if (!isStored(stored) || isFree) continue;
      const { value, pttl } = stored;
      const lifetime = pttl === undefined ? { ephemeral: true as const } : { ttl: pttl };
      const fields = { node, key, line, at, earliestAt: from, ...(pttl !== FOR_EVER && lifetime) };
      const entry = this.#entryWith(value, changeOf(event, { ...fields, what: 'created' }));
      entry.to = Math.max(entry.to, from);
      entry.updates.push(changeOf(event, { ...fields, what: 'renewed' }));
      if (pttl === FOR_EVER) endless.push(entry);
    }
    this.#endless.set(key, endless);
  }

  /** The entry whose value a reading shows. If no answer has told of it, the reading creates it. */
  #entryWith(value: string, sighting: Change): SeenEntry {
    const slot = this.#slotOf(sighting.key, sighting.node);
    const latest = this.#latest.get(slot);
    const hasEnded = latest?.ended && latest.to < sighting.earliestAt;
    if (latest?.value === value && !hasEnded) return latest;
    // Some locks write the same value for everybody, which then names no owner.
    const { grants } = this.#run;
    const grant = grants.sharesTokens ? undefined : grants.withToken(sighting.key, value);
    const origin = grant && {
      by: processOf(grant.contender),
      at: grant.okAt,
      earliestAt: grant.invokedAt,
    };
    const entry = Object.assign(this.#create({ ...sighting, ...origin }, grant), { value });
    // A reading may be older than the last answer.
    if (!latest || latest.to <= sighting.earliestAt) this.#latest.set(slot, entry);
    return entry;
  }
}
