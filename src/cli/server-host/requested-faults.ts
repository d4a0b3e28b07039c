/**
 * Injects and heals the faults that a user's own test asks for, such as `servers.kill('primary')`.
 * Every fault is proved: we check that it really took effect before the test goes on, and answer
 * with that evidence.
 */

import { checkFault } from '../../faults/catalogue.ts';
import type { AimedFault, FaultContext, Proof } from '../../faults/fault.ts';
import { successionOf } from '../../faults/target.ts';
import { until } from '../../model/deadline.ts';
import { InfrastructureError, TooLateError, UsageError } from '../../model/errors.ts';
import type { FaultSpec, NodeSelector } from '../../model/scenario.ts';
import type { Millis } from '../../model/time.ts';
import { healInTime } from '../../run/nemesis/injected-faults.ts';

/**
 * How long to wait for a new primary. It is generous: most servers need 2 to 4 s, and more on a
 * busy machine.
 */
const PROMOTION_LIMIT: Millis = 50_000;

export class RequestedFaults {
  readonly #context: FaultContext;
  /** The faults that are not healed yet, in the order of their injection. */
  readonly #active: AimedFault[] = [];
  /** The primary that a fault hit most recently. `promoted` waits for a different one. */
  #formerPrimary: string | undefined;

  /** `primary` is the name of the initial primary, if these servers have one. */
  constructor(context: FaultContext, primary: string | undefined) {
    this.#context = context;
    this.#formerPrimary = primary;
  }

  /**
   * Resolves once the fault has taken effect, to the evidence for that.
   * @throws UsageError for a fault that is not possible here, InfrastructureError if it had no
   *   effect
   */
  async inject(spec: FaultSpec): Promise<string> {
    const { detail } = await this.#injectAndProve(spec);
    return detail;
  }

  async #injectAndProve(
    spec: FaultSpec,
  ): Promise<{ readonly fault: AimedFault; readonly detail: string }> {
    const { needs, kind, aim } = checkFault(spec);
    // Such faults need processes that were prepared for them at their start.
    if (needs.processControls || needs.contenderClocks) {
      throw new UsageError(`${kind}: only a scenario can step a clock or slow a disk`);
    }
    const primary = await this.#context.cluster.succession?.primary();
    const fault = await aim(this.#context);
    if (primary !== undefined && fault.nodes.includes(primary)) this.#formerPrimary = primary;
    // Listed before the injection, so that a fault that fails halfway is healed too.
    this.#active.push(fault);
    await fault.inject();
    return { fault, detail: await evidenceOrThrow(fault.words, fault.prove()) };
  }

  async restart(nodes: NodeSelector): Promise<string> {
    const { fault } = await this.#injectAndProve({ kind: 'kill', nodes });
    return this.#heal(fault);
  }

  /** Ends all faults, the last one first. Servers that were killed start again. */
  async heal(): Promise<string> {
    const healed: string[] = [];
    for (const fault of [...this.#active].reverse()) healed.push(await this.#heal(fault));
    return healed.join('; ') || 'there was no fault';
  }

  async #heal(fault: AimedFault): Promise<string> {
    await healInTime(fault);
    this.#active.splice(this.#active.indexOf(fault), 1);
    return evidenceOrThrow(`healing ${fault.words}`, fault.proveHealed());
  }

  /**
   * Waits until another server has replaced the primary (or leader) that the latest fault hit, and
   * resolves to its name.
   */
  async promoted(): Promise<string> {
    const succession = successionOf(this.#context);
    const newPrimary = async (): Promise<string | undefined> => {
      const primary = await succession.primary();
      return primary === this.#formerPrimary ? undefined : primary;
    };
    try {
      return await until(PROMOTION_LIMIT, 'promotion', newPrimary, this.#context.signal);
    } catch (cause) {
      if (!(cause instanceof TooLateError)) throw cause;
      const currentPrimary = (await succession.primary()) ?? 'none';
      const why = await succession.whyNoPromotion();
      throw new TooLateError(
        `nothing took the place of the ${succession.title} within ${PROMOTION_LIMIT / 1_000} s: it is ${currentPrimary}${why}`,
      );
    }
  }
}

const evidenceOrThrow = async (words: string, proof: Promise<Proof>): Promise<string> => {
  const { proved, detail } = await proof;
  if (!proved) throw new InfrastructureError(`${words} had no effect: ${detail}`);
  return detail;
};
