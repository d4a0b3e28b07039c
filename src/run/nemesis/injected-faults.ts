/** The faults that are in force. Heals them, last first, each with a deadline of its own. */
import { within } from '../../model/deadline.ts';
import { messageOf } from '../../model/errors.ts';
import type { Millis } from '../../model/time.ts';
import type { InjectedFault, NemesisLog } from './nemesis-log.ts';

/** A fault may need more (`healLimit`). */
const LIMIT: Millis = 15_000;

export class InjectedFaults {
  readonly #log: NemesisLog;
  /** Faults that are not healed yet, in the order of their injection. */
  readonly #faults: InjectedFault[] = [];
  /**
   * A step and a fault's own duration may both ask for its healing: it is healed once, and both
   * wait for that.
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
    return this.#faults.filter((named) => !this.#underWay.has(named));
  }

  /** Must be called before the injection, so that an incomplete one is healed too. */
  push(injected: InjectedFault): void {
    this.#faults.push(injected);
  }

  /**
   * Heals the faults of these steps, or all faults; last first. Never throws: the history has a
   * failed healing as `unhealed`. A healing that failed because another fault was in its way is
   * tried again when all are healed.
   */
  async heal(steps?: readonly string[]): Promise<boolean> {
    const selected = this.#faults
      .filter(({ step }) => steps === undefined || steps.includes(step))
      .reverse();
    let allHealed = true;
    for (const named of selected) {
      if (this.#faults.includes(named)) allHealed = (await this.#once(named)) && allHealed;
    }
    return allHealed;
  }

  #once(named: InjectedFault): Promise<boolean> {
    const already = this.#underWay.get(named);
    if (already) return already;
    const healing = this.#heal(named).finally(() => this.#underWay.delete(named));
    this.#underWay.set(named, healing);
    return healing;
  }

  async #heal(named: InjectedFault): Promise<boolean> {
    const { fault } = named;
    this.#log.fault(named, 'heal');
    try {
      await within(Math.max(LIMIT, fault.healLimit ?? 0), `healing ${fault.words}`, fault.heal());
    } catch (error) {
      if (!this.#failures.has(named)) this.#failures.set(named, error);
      this.#log.fault(named, 'unhealed', messageOf(error));
      return false;
    }
    this.#faults.splice(this.#faults.indexOf(named), 1);
    this.#failures.delete(named);
    const proof = await within(
      LIMIT,
      `proving that ${fault.words} is healed`,
      fault.proveHealed(),
    ).catch((error: unknown) => ({
      proved: false,
      detail: messageOf(error),
    }));
    this.#log.fault(named, proof.proved ? 'healed' : 'unhealed', proof.detail);
    return proof.proved;
  }
}
