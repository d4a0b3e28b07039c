/**
 * Redis, etcd, ZooKeeper and Consul report every key, but the watch of PostgreSQL follows only
 * locks that it knows by name. So this looks at the database during a hold, and names all that may
 * be a lock. The record of the next holds then shows which one is.
 */

import type { EventOf } from '../../../model/event.ts';
import type { PreflightBed } from '../../lock/preflight/preflight-bed.ts';
import type { ServiceWitness } from '../witness/witnesses.ts';

/** Each name costs the watch a query at every look, and a row also costs a trigger. */
const MOST_LOOKS = 12;
const MOST_KEYS = 16;

export class RowScout implements Disposable {
  readonly #bed: PreflightBed;
  readonly #witness: ServiceWitness;
  readonly #stopListening: () => void;
  readonly #watched = new Set<string>();
  /** The keys of the work that were looked at, or are being looked at. */
  readonly #scouted = new Set<string>();
  #looks = 0;

  constructor(bed: PreflightBed, witness: ServiceWitness) {
    this.#bed = bed;
    this.#witness = witness;
    this.#stopListening = bed.history.watch.onEvent((event) => {
      // A job that never comes again has no later hold that could confirm its lock.
      const recurs =
        event.type === 'enter' &&
        bed.history.watch.run.turns.held.filter(({ key }) => key === event.key).length > 1;
      if (recurs) void this.look(event);
    });
  }

  /** It never rejects: a look that fails only leaves the lock unfound. */
  async look({ key, op }: EventOf<'enter'>): Promise<void> {
    const { servers, history } = this.#bed;
    if (!servers.hasRecords || this.#scouted.has(key) || ++this.#looks > MOST_LOOKS) return;
    this.#scouted.add(key);
    const names = await servers.possibleLocks().catch(() => []);
    this.#witness.look();
    if (!history.workLog.inside.has(op)) return void this.#scouted.delete(key);
    const added = names
      .filter((name) => !this.#watched.has(name))
      .slice(0, MOST_KEYS - this.#watched.size);
    for (const name of added) this.#watched.add(name);
    if (added.length > 0) await this.#bed.watchKeys(added).catch(() => {});
  }

  [Symbol.dispose](): void {
    this.#stopListening();
  }
}
