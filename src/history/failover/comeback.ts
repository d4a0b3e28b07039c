/**
 * Follows one instance after a failover, and decides when it works again.
 *
 * One piece of work would prove too little. A worker may have fetched that job before the fault,
 * and a pool may still have broken connections beside a good one. So the instance must first have
 * been served by each new primary that it needs. It must then keep completing *rounds*, in which it
 * shows every sign of its routine, without a failed request or an error such as READONLY.
 */

import type { Nanos } from '../../model/time.ts';
import { STEADY_WORK } from '../../model/tolerances.ts';
import type { Moment } from '../time-span.ts';
import { HOLD, type Routine } from './routine.ts';

export class Comeback {
  readonly routine: Routine;
  roundCount = 0;
  /** When the last of the servers that it needs had served it. */
  reconnectedAt: Nanos | undefined;
  /** When its steady work began. */
  workedAt: Nanos | undefined;
  /** When it last showed each sign, even without having reconnected. */
  readonly lastSeen = new Map<string, Nanos>();
  #unreachedShards: readonly (readonly string[])[];
  readonly #signsOfRound = new Set<string>();
  #steadySince: Nanos | undefined;

  /** @param shards for each shard that it needs, the nodes that may serve it, with its primary last */
  constructor(routine: Routine, shards: readonly (readonly string[])[]) {
    this.routine = routine;
    this.#unreachedShards = shards;
  }

  /** The new primaries that it needs, and that have not served it. */
  get unreachedPrimaries(): string[] {
    return this.#unreachedShards.flatMap((shard) => shard.at(-1) ?? []);
  }

  servedBy(node: string, at: Nanos): void {
    this.#unreachedShards = this.#unreachedShards.filter((shard) => !shard.includes(node));
    if (this.#unreachedShards.length === 0) this.reconnectedAt ??= at;
  }

  /** @param steadyTime is 0 for the election of a leader whose log shows nothing after that */
  show(sign: string, moment: Moment, steadyTime = STEADY_WORK): void {
    if (!this.routine.signs.has(sign)) return;
    this.lastSeen.set(sign, moment.at);
    // A hold may be for a job from before the fault. But a service that answers from its cache
    // meanwhile is not slow for asking Redis late.
    if (this.reconnectedAt === undefined && sign === HOLD) return;
    this.#signsOfRound.add(sign);
    if (this.#signsOfRound.size < this.routine.signs.size) return;
    this.#signsOfRound.clear();
    this.#steadySince ??= moment.at;
    if (this.reconnectedAt === undefined) return;
    this.roundCount += 1;
    if (moment.at - Math.max(this.#steadySince, this.reconnectedAt) >= steadyTime)
      this.workedAt ??= this.#steadySince;
  }

  fail(): void {
    this.#signsOfRound.clear();
    this.#steadySince = undefined;
  }
}
