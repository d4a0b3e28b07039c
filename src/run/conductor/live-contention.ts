/** Whether a contender has asked for the lock while another was inside. Without that, a run proves nothing. */

import { RunPeriods } from '../../history/run-periods.ts';
import { Handovers } from '../../judge/checkers/coverage/handovers.ts';
import { LateCopies } from '../../judge/checkers/coverage/late-copies.ts';
import type { Begin, HistoryEvent } from '../../model/event.ts';

export class LiveContention {
  /** The key that each contender holds. */
  readonly #inside = new Map<string, string>();
  /** The key that each contender is acquiring. */
  readonly #asking = new Map<string, string>();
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
    this.#lateCopies = contract?.oncePer && new LateCopies(new RunPeriods(contract.oncePer, { startedAt }), work === true);
    this.#unusedModes = new Set(contract?.readWrite ? ['shared', 'exclusive'] : []);
    this.#handovers = lockPer === 'key' ? new Handovers() : undefined;
  }

  observe(event: HistoryEvent): void {
    this.#lateCopies?.see(event);
    if (event.type === 'enter') this.#handovers?.entered(event);
    if (event.type === 'exit') this.#handovers?.exited(event);
    if (event.type === 'death') this.#ended(event.contender);
    else if (event.type === 'exit') this.#inside.delete(event.writer);
    else if (event.type === 'enter') {
      this.#hasEntered = true;
      this.#unusedModes.delete(event.shared ? 'shared' : 'exclusive');
      this.#meet(event.writer, event.key, this.#inside, this.#asking);
    } else if (event.type === 'invoke' && event.f === 'acquire') {
      this.#hasAsked = true;
      this.#meet(event.writer, event.key, this.#asking, this.#inside);
    } else if ((event.type === 'ok' || event.type === 'fail' || event.type === 'info') && event.f === 'acquire')
      this.#asking.delete(event.writer);
  }

  /** Never true for a job queue, nor for an optimistic lock, which has no holder. */
  get isMissing(): boolean {
    if (this.#unusedModes.size > 0) return true;
    if (this.#lateCopies) return this.#lateCopies.contendedPeriods === 0;
    if (this.#handovers) return this.#handovers.contended === 0;
    return this.#hasAsked && this.#hasEntered && !this.#seen;
  }

  #meet(contender: string, key: string, own: Map<string, string>, rivals: ReadonlyMap<string, string>): void {
    own.set(contender, key);
    this.#seen ||= [...rivals].some(([other, otherKey]) => other !== contender && otherKey === key);
  }

  #ended(contender: string): void {
    this.#inside.delete(contender);
    this.#asking.delete(contender);
  }
}
