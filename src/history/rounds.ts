/**
 * Records when each round of a probe began and ended. A probe is an experiment that tests a lock by
 * its behaviour alone, for example by timing how soon another process takes over from a killed
 * holder. It has several rounds, which the judge compares. A round lasts from the `milestone` line
 * that names it to the next milestone.
 */

import type { EventOf } from '../model/event.ts';
import type { Nanos } from '../model/time.ts';
import type { RoundKind } from '../model/trial.ts';

export interface Round {
  readonly kind: RoundKind;
  readonly from: Nanos;
  readonly to: Nanos;
}

export class Rounds {
  readonly #ended: Round[] = [];
  #open: Omit<Round, 'to'> | undefined;

  see({ round, at }: EventOf<'milestone'>): void {
    if (this.#open) this.#ended.push({ ...this.#open, to: at });
    this.#open = round && { kind: round, from: at };
  }

  /** The finished rounds of this kind. A round that was cut short is left out. */
  of(kind: RoundKind): Round[] {
    return this.#ended.filter((round) => round.kind === kind);
  }
}
