/**
 * Holds the rival back before one of its writes, so that both calls have read, and the first one
 * then writes first.
 */

import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import type { RaceLine } from '../../../../model/stored/data-lines.ts';
import type { Millis, Nanos } from '../../../../model/time.ts';
import type { Trap, TrappedQuery } from '../../../../model/trap.ts';
import { type AppCall, CALL_LIMIT } from '../../service/calls/calls.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';
import { LOOK_INTERVAL, obstacleOf } from './call-progress.ts';

/**
 * A call that has lost its session or its connections is silent while its client backs off and
 * connects again. It gets this long for that, before it is taken to wait for the rival.
 */
const RECONNECTING: Millis = 8_000;

/** The first call, and its query that was held back. */
interface FirstCall {
  readonly call: AppCall;
  readonly profile: CallProfile;
  readonly instance: string;
  readonly query: TrappedQuery;
  /** It was held before it had touched its data, and must get there before the rival goes on. */
  readonly mayReconnect: boolean;
}

export class RivalHold {
  /** Undefined until the rival is released, and if it never sent the query. */
  record: RaceLine['rivalHeld'];
  readonly #bed: DataBed;
  readonly #at: CallQuery;
  readonly #first: FirstCall;
  #traps: readonly Trap[] = [];
  #caught: TrappedQuery | undefined;

  constructor(bed: DataBed, at: CallQuery, first: FirstCall) {
    this.#bed = bed;
    this.#at = at;
    this.#first = first;
  }

  get hasCaught(): boolean {
    return this.#caught !== undefined;
  }

  async #lift(): Promise<void> {
    await Promise.all(this.#traps.map((trap) => trap.lift()));
  }

  /** Call it before each try of the rival, since a trap counts queries from the start of a call. */
  async setTraps(): Promise<void> {
    if (this.hasCaught) return;
    const bed = this.#bed;
    await this.#lift();
    const senders = bed.instances.filter(
      (instance) => instance !== this.#first.instance && bed.workerOf(instance) === this.#at.worker,
    );
    this.#traps = await Promise.all(senders.map((instance) => bed.setTrap(instance, this.#at)));
    for (const { sprung } of this.#traps) {
      void sprung.then((query) => {
        this.#caught ??= query;
      });
    }
  }

  /** Whether the first call has done all that it can do while the rival stands still. */
  async #hasFirstCallStopped(releasedAt: Nanos): Promise<boolean> {
    const bed = this.#bed;
    const { call, profile, instance, query, mayReconnect } = this.#first;
    const released = bed.run.traffic.exchange(query.id);
    const isAnswered = !released || !bed.isPending(released);
    if (isAnswered && call.isOver()) return true;
    // If work goes on after the reply, the rival's held query counts among those of the first call.
    const ownPart = {
      ...call,
      queries: () => call.queries().filter(({ by }) => by === instance),
      possibleQueries: () => call.possibleQueries().filter(({ by }) => by === instance),
    };
    const obstacle = await obstacleOf(bed, ownPart, profile);
    const isPatient = mayReconnect && bed.since(releasedAt) < RECONNECTING;
    return isAnswered && !isPatient ? obstacle !== undefined : obstacle?.how === 'blocked';
  }

  /** Call it when the first call has been released. It lets that call go ahead, and then the rival. */
  async release(): Promise<void> {
    if (this.#caught) {
      const { now, news } = this.#bed;
      await news.until(() => this.#hasFirstCallStopped(now), CALL_LIMIT, LOOK_INTERVAL);
      this.record = { request: this.#caught.id, releasedAt: this.#bed.now };
    }
    await this.#lift();
  }
}
