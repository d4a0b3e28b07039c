/** The rounds of the probes in a run. Each lasts from its milestone to the next one. */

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

  /** A round that was cut short is left out. */
  of(kind: RoundKind): Round[] {
    return this.#ended.filter((round) => round.kind === kind);
  }
}
