/** Remembers each contender's last grant that the servers showed to expire. A program that enters after that is late, and no intruder. */
import type { EventOf } from '../../../model/event.ts';
import type { Nanos } from '../../../model/time.ts';

type Change = EventOf<'change'>;

export class LapsedGrants {
  readonly #grantsNeeded: number;
  /** By key and server: the lines that created its entries, the oldest first. */
  readonly #entries = new Map<string, readonly Change[]>();
  /** By key and contender, then by server: when the expired entry was created. */
  readonly #lapsed = new Map<string, ReadonlyMap<string | undefined, Nanos>>();

  constructor(grantsNeeded: number) {
    this.#grantsNeeded = grantsNeeded;
  }

  changed(change: Change): void {
    const { key, node, entry, what } = change;
    if (what === 'renewed' || what === 'overwritten') return;
    const id = `${key}\n${node}`;
    const entries = this.#entries.get(id) ?? [];
    const others = entries.filter((one) => one.entry !== entry);
    this.#entries.set(id, what === 'created' ? [...others, change] : others);
    const created = entries.find((one) => one.entry === entry);
    // A place in a queue is a grant only once it is the first.
    if (what !== 'expired' || created?.by === undefined || (created.queued && created !== entries[0])) return;
    const ofOwner = `${key}\n${created.by}`;
    this.#lapsed.set(ofOwner, new Map(this.#lapsed.get(ofOwner)).set(node, created.at));
  }

  /** When the contender got such a grant, if that was after `since`. */
  grantedAt(contender: string, key: string, since: Nanos): Nanos | undefined {
    const times = [...(this.#lapsed.get(`${key}\n${contender}`)?.values() ?? [])].filter((at) => at >= since);
    return times.length >= this.#grantsNeeded ? Math.min(...times) : undefined;
  }
}
