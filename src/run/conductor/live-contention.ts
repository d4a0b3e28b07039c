/**
 * Whether a contender has asked for the lock while another was inside. Without that, a run proves
 * nothing.
 */

import { RunPeriods } from '../../history/run-periods.ts';
import type { Turns } from '../../history/turns.ts';
import { Handovers } from '../../judge/checkers/coverage/handovers.ts';
import { LateCopies } from '../../judge/checkers/coverage/late-copies.ts';
import type { Begin, HistoryEvent } from '../../model/event.ts';

export class LiveContention {
  #hasAsked = false;
  #hasEntered = false;
  #seen = false;
  /** Set for self-driven programs that choose their own keys. */
  readonly #handovers: Handovers | undefined;

  /** Set if the work is due once in each period. */
  readonly #lateCopies: LateCopies | undefined;

  /** The modes of a read-write lock that have not been granted yet. */
  readonly #unusedModes: Set<'shared' | 'exclusive'>;

  constructor({ lockPer, contract, work, startedAt = '' }: Partial<Begin> = {}) {
    this.#lateCopies =
      contract?.oncePer &&
      new LateCopies(new RunPeriods(contract.oncePer, { startedAt }), work === true);
    this.#unusedModes = new Set(contract?.readWrite ? ['shared', 'exclusive'] : []);
    this.#handovers = lockPer === 'key' ? new Handovers() : undefined;
  }

  /** `turns` must have this line already. */
  observe(event: HistoryEvent, turns: Turns): void {
    this.#lateCopies?.see(event);
    if (event.type === 'exit') this.#handovers?.exited(event);
    if (event.type === 'enter') {
      this.#handovers?.entered(event);
      this.#hasEntered = true;
      this.#unusedModes.delete(event.shared ? 'shared' : 'exclusive');
    } else if (event.type === 'invoke' && event.f === 'acquire') {
      this.#hasAsked = true;
    } else {
      return;
    }
    this.#seen ||= turns.inside.some(({ key }) =>
      turns.open.some((turn) => turn.key === key && !turn.entered),
    );
  }

  /** Never true for a job queue, nor for an optimistic lock, which has no holder. */
  get isMissing(): boolean {
    if (this.#unusedModes.size > 0) return true;
    if (this.#lateCopies) return this.#lateCopies.contendedPeriods === 0;
    if (this.#handovers) return this.#handovers.contended === 0;
    return this.#hasAsked && this.#hasEntered && !this.#seen;
  }
}
