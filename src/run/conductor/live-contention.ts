/**
 * Tells, while a run is still going, whether its contenders have really competed for the lock. If
 * nobody has asked while another was inside, the run proves nothing. So the run waits a little
 * longer at its end while contention is missing. The final decision is made later, from the
 * recorded events.
 */

import type { RunDescription } from '../../history/run-description.ts';
import { RunPeriods } from '../../history/run-periods.ts';
import type { Turns } from '../../history/turns.ts';
import { Handovers } from '../../judge/checkers/coverage/handovers.ts';
import { LateInstances } from '../../judge/checkers/coverage/late-instances.ts';
import type { HistoryEvent } from '../../model/event.ts';

export class LiveContention {
  #hasAsked = false;
  #hasEntered = false;
  #hasSeenWaiter = false;
  /**
   * Counts the times that a key passed to another contender so promptly that it must have been
   * waiting. It is set only for programs that choose their own keys, and report no attempts.
   */
  readonly #handovers: Handovers | undefined;

  /** Counts the periods in which a second contender asked. It is set only for periodic work. */
  readonly #lateInstances: LateInstances | undefined;

  /** The modes of a read-write lock that have not been granted yet. */
  readonly #unusedModes: Set<'shared' | 'exclusive'>;

  constructor({ begin, subject }: RunDescription) {
    const { contract } = begin;
    this.#lateInstances =
      contract?.oncePer &&
      new LateInstances(new RunPeriods(contract.oncePer, begin), subject.isSelfDriven);
    this.#unusedModes = new Set(contract?.readWrite ? ['shared', 'exclusive'] : []);
    this.#handovers = subject.choosesKeys ? new Handovers() : undefined;
  }

  /** @param turns must already include this event */
  observe(event: HistoryEvent, turns: Turns): void {
    this.#lateInstances?.see(event);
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
    // Somebody is inside, and another attempt on the same key has not got in yet.
    this.#hasSeenWaiter ||= turns.inside.some(({ key }) =>
      turns.open.some((turn) => turn.key === key && !turn.entered),
    );
  }

  /**
   * Whether contention has not been seen yet, and is worth waiting for. That is never so for a job
   * queue, which reports no attempts, nor for an optimistic lock, which has no holder.
   */
  get isMissing(): boolean {
    if (this.#unusedModes.size > 0) return true;
    if (this.#lateInstances) return this.#lateInstances.contendedPeriods === 0;
    if (this.#handovers) return this.#handovers.contended === 0;
    return this.#hasAsked && this.#hasEntered && !this.#hasSeenWaiter;
  }
}
