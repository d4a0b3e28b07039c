/**
 * Helps an application's preflight to find a lock on PostgreSQL. Redis, etcd, ZooKeeper and Consul
 * report the changes of every key, but on PostgreSQL the test can only follow rows and advisory
 * locks that it knows by name. So this looks at the database during a hold, and has everything
 * watched that may be a lock. The recorded changes during the next holds then show which one it is.
 */

import type { EventOf } from '../../../model/event.ts';
import type { PreflightBed } from '../../lock/preflight/preflight-bed.ts';
import type { ServiceWitness } from '../witness/witnesses.ts';

/**
 * Looks and keys are limited, since each watched name costs a query at every poll, and a row also
 * costs a trigger.
 */
const MOST_LOOKS = 12;
const MOST_KEYS = 16;

export class RowScout implements Disposable {
  readonly #bed: PreflightBed;
  readonly #witness: ServiceWitness;
  readonly #stopListening: () => void;
  readonly #watchedKeys = new Set<string>();
  /**
   * The names of the work, such as `order-7`, during which the database was or is being looked at.
   */
  readonly #scoutedWork = new Set<string>();
  #looks = 0;

  /**
   * From now on, looks at the database whenever a piece of work is entered for the second time or
   * later.
   */
  constructor(bed: PreflightBed, witness: ServiceWitness) {
    this.#bed = bed;
    this.#witness = witness;
    this.#stopListening = bed.history.watch.onEvent((event) => {
      // A job that never comes again has no later hold that could confirm its lock.
      const recurs =
        event.type === 'enter' &&
        bed.run.turns.held.filter(({ key }) => key === event.key).length > 1;
      if (recurs) void this.look(event);
    });
  }

  /**
   * Looks at the database during this hold. It never rejects: a look that fails only leaves the
   * lock unfound.
   */
  async look({ key, op }: EventOf<'enter'>): Promise<void> {
    const { servers, history } = this.#bed;
    // Scouting is needed only on servers where a lock may hide among ordinary rows.
    if (!servers.hasRecords || this.#scoutedWork.has(key)) return;
    this.#looks += 1;
    if (this.#looks > MOST_LOOKS) return;
    this.#scoutedWork.add(key);
    const names = await servers.possibleLocks().catch(() => []);
    // Brings the record of the holds up to date.
    this.#witness.look();
    const hasHoldEnded = !history.workLog.inside.has(op);
    if (hasHoldEnded) {
      // Its lock may have been missed, so a later hold of this work gets another look.
      this.#scoutedWork.delete(key);
      return;
    }
    const added = names
      .filter((name) => !this.#watchedKeys.has(name))
      .slice(0, MOST_KEYS - this.#watchedKeys.size);
    for (const name of added) this.#watchedKeys.add(name);
    if (added.length > 0) await this.#bed.watchKeys(added).catch(() => {});
  }

  [Symbol.dispose](): void {
    this.#stopListening();
  }
}
