/**
 * Keeps the list of faults that a run has injected and not yet healed. It heals them in reverse
 * order, proves each healing, and records both in the run's history. Each healing has a deadline of
 * its own, so that it still happens after the run was interrupted.
 */

import type { AimedFault } from '../../faults/fault.ts';
import { within } from '../../model/deadline.ts';
import { messageOf } from '../../model/errors.ts';
import type { Millis } from '../../model/time.ts';
import type { InjectedFault, NemesisLog } from './nemesis-log.ts';

/** The time for a healing, and again for its proof. A fault may ask for more with `healLimit`. */
const HEAL_LIMIT: Millis = 15_000;

export const healInTime = (fault: AimedFault): Promise<void> =>
  within(Math.max(HEAL_LIMIT, fault.healLimit ?? 0), `healing ${fault.words}`, fault.heal());

export class InjectedFaults {
  readonly #log: NemesisLog;
  /** Faults that are not healed yet, in the order of their injection. */
  readonly #faults: InjectedFault[] = [];
  /**
   * The healings in progress. A `heal` step and a fault's own timer may ask for the same healing.
   * The fault is then healed once, and both callers wait for that.
   */
  readonly #underWay = new Map<InjectedFault, Promise<boolean>>();
  readonly #failures = new Map<InjectedFault, unknown>();

  constructor(log: NemesisLog) {
    this.#log = log;
  }

  /** The error of the first healing that failed, and has not succeeded since. */
  get failure(): unknown {
    return [...this.#failures.values()][0];
  }

  /** Faults whose healing has not begun. */
  get active(): readonly InjectedFault[] {
    return this.#faults.filter((injected) => !this.#underWay.has(injected));
  }

  /** Must be called before the injection, so that an incomplete one is healed too. */
  push(injected: InjectedFault): void {
    this.#faults.push(injected);
  }

  /**
   * Heals the faults of these steps, or all faults; last first. Never throws: the history has a
   * failed healing as `unhealed`. A fault whose healing throws stays in the list, so a later call
   * tries again.
   * @returns whether every healing was proved
   */
  async heal(steps?: readonly string[]): Promise<boolean> {
    const selected = this.#faults
      .filter(({ step }) => steps === undefined || steps.includes(step))
      .reverse();
    let allHealed = true;
    for (const injected of selected) {
      // Another caller may have healed it during an earlier wait of this loop.
      if (this.#faults.includes(injected)) {
        allHealed = (await this.#healOnce(injected)) && allHealed;
      }
    }
    return allHealed;
  }

  #healOnce(injected: InjectedFault): Promise<boolean> {
    const runningHealing = this.#underWay.get(injected);
    if (runningHealing) return runningHealing;
    const healing = this.#heal(injected).finally(() => this.#underWay.delete(injected));
    this.#underWay.set(injected, healing);
    return healing;
  }

  async #heal(injected: InjectedFault): Promise<boolean> {
    const { fault } = injected;
    this.#log.fault(injected, 'heal');
    try {
      await healInTime(fault);
    } catch (error) {
      if (!this.#failures.has(injected)) this.#failures.set(injected, error);
      this.#log.fault(injected, 'unhealed', messageOf(error));
      return false;
    }
    this.#faults.splice(this.#faults.indexOf(injected), 1);
    this.#failures.delete(injected);
    const proof = await within(
      HEAL_LIMIT,
      `proving that ${fault.words} is healed`,
      fault.proveHealed(),
    ).catch((error: unknown) => ({
      proved: false,
      detail: messageOf(error),
    }));
    this.#log.fault(injected, proof.proved ? 'healed' : 'unhealed', proof.detail);
    return proof.proved;
  }
}
