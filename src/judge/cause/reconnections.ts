/** Finds holders that replaced a closed connection and worked on, although their lock belonged to a connection. */

import type { Hold } from '../../history/holds.ts';
import type { RunState } from '../../history/run-state.ts';
import { processOf } from '../../model/life.ts';
import type { Nanos } from '../../model/time.ts';
import { REACTION_TIME } from '../../model/tolerances.ts';
import type { Handlers } from '../checkers/checker.ts';

export interface Reconnection {
  readonly closedAt: Nanos;
  readonly reopenedAt: Nanos;
}

export class Reconnections {
  readonly #run: RunState;
  readonly #closedAt = new WeakMap<Hold, Nanos>();
  readonly #first = new WeakMap<Hold, Reconnection>();

  constructor(run: RunState) {
    this.#run = run;
  }

  readonly on: Handlers = {
    connection: ({ by, state, at }) => {
      const { lock, holds } = this.#run;
      if (lock.timeout !== undefined || lock.hiddenLease !== undefined) return;
      for (const hold of holds.unfinished().holds.filter(({ contender }) => processOf(contender) === by)) {
        const closedAt = this.#closedAt.get(hold);
        if (state === 'closed') this.#closedAt.set(hold, closedAt ?? at);
        else if (closedAt !== undefined && !this.#first.has(hold)) this.#first.set(hold, { closedAt, reopenedAt: at });
      }
    },
  };

  /** Undefined if the holder left in time, or was paused meanwhile. */
  of(hold: Hold): Reconnection | undefined {
    const found = this.#first.get(hold);
    if (!found) return undefined;
    const paused = this.#run.pauses.longest(processOf(hold.contender), found.reopenedAt, hold.certainAt);
    return hold.certainAt - found.reopenedAt - paused > REACTION_TIME ? found : undefined;
  }
}
