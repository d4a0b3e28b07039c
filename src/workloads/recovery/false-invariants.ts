/**
 * Decides whether an invariant that is false after a failover proves a bug. It must hold after the
 * same stream of requests without a fault, and must be false after a second failover too.
 */

import type { CountLine } from '../../model/stored/recovery-lines.ts';
import type { RecoveryResult } from '../../model/stored/recovery-result.ts';

const OUT_OF_TIME = 'the test ended before it could confirm that';

/** The control sends more requests than the first failing run, so that it serves later ones too. */
const MARGIN = 1.3;

type Sighting = NonNullable<RecoveryResult['falseInvariant']>;

export interface Experiments {
  /** Undefined if the run has not got as far as its count. */
  readonly playControl: (requests: number) => Promise<CountLine | undefined>;
  /** Plays the same kind of failover again. */
  readonly playAgain: () => Promise<Sighting | undefined>;
}

interface Control {
  readonly requests: number;
  readonly count: Promise<CountLine | undefined>;
}

export class FalseInvariants {
  readonly #signal: AbortSignal;
  /** By the invariant: in how many runs it was false. */
  readonly #sightings = new Map<string, number>();
  /** From the shortest to the longest. */
  readonly #controls: Control[] = [];

  constructor(signal: AbortSignal) {
    this.#signal = signal;
  }

  #note({ invariant }: Sighting): void {
    this.#sightings.set(invariant, (this.#sightings.get(invariant) ?? 0) + 1);
  }

  /**
   * Starts a control unless a long enough one exists. A run calls it as soon as an invariant is
   * false, so that the control plays while that run still waits for late work.
   */
  controlFor(sent: number, playControl: Experiments['playControl']): Control['count'] {
    const known = this.#controls.find(({ requests }) => requests >= sent);
    if (known) return known.count;
    const requests = Math.ceil(MARGIN * sent);
    const count = playControl(requests);
    this.#controls.push({ requests, count });
    return count;
  }

  /** @returns why it proves no bug, as a clause. Undefined if it does. */
  async whyUnconfirmed(sighting: Sighting, experiments: Experiments): Promise<string | undefined> {
    this.#note(sighting);
    const control = await this.controlFor(sighting.requests, experiments.playControl);
    if (!control)
      return this.#signal.aborted
        ? OUT_OF_TIME
        : 'the same requests gave no answer without a fault';
    if (control.falseInvariant) return 'as many requests make it false without a fault too';

    const hasRecurred = (): boolean => Number(this.#sightings.get(sighting.invariant)) > 1;
    const repeat = hasRecurred() ? undefined : await experiments.playAgain();
    if (repeat) this.#note(repeat);
    if (hasRecurred()) return undefined;
    return this.#signal.aborted ? OUT_OF_TIME : 'not again when the failover was repeated';
  }
}
