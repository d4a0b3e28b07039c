/**
 * Faults that a test asks for, one by one, on the servers that it uses. Each is proved before the
 * test goes on.
 */

import { checkFault } from '../../faults/catalogue.ts';
import type { AimedFault, FaultContext, Proof } from '../../faults/fault.ts';
import { successionOf } from '../../faults/target.ts';
import { until, within } from '../../model/deadline.ts';
import { InfrastructureError, TooLateError, UsageError } from '../../model/errors.ts';
import type { FaultSpec, NodeSelector } from '../../model/scenario.ts';
import type { Millis } from '../../model/time.ts';

/** A fault may need more (`healLimit`). */
const HEAL_LIMIT: Millis = 15_000;
/** Other servers need 2 to 4 s, and a busy machine more. */
const PROMOTION_LIMIT: Millis = 50_000;

export class RequestedFaults {
  readonly #context: FaultContext;
  /** The faults that are not healed yet, in the order of their injection. */
  readonly #active: AimedFault[] = [];
  /** The primary that the latest fault met: another one takes its place. */
  #formerPrimary: string | undefined;

  /** `primary`: that of the start. */
  constructor(context: FaultContext, primary: string | undefined) {
    this.#context = context;
    this.#formerPrimary = primary;
  }

  /**
   * Resolves when the fault has taken effect, to what shows it.
   * @throws UsageError for a fault that is not possible here, InfrastructureError if it had no
   *   effect
   */
  async inject(spec: FaultSpec): Promise<string> {
    const { detail } = await this.#injected(spec);
    return detail;
  }

  async #injected(
    spec: FaultSpec,
  ): Promise<{ readonly fault: AimedFault; readonly detail: string }> {
    const { needs, kind, aim } = checkFault(spec);
    if (needs.processControls || needs.contenderClocks) {
      throw new UsageError(`${kind}: only a scenario can step a clock or slow a disk`);
    }
    const primary = await this.#context.cluster.succession?.primary();
    const fault = await aim(this.#context);
    if (primary !== undefined && fault.nodes.includes(primary)) this.#formerPrimary = primary;
    this.#active.push(fault);
    await fault.inject();
    return { fault, detail: await provedBy(fault.words, fault.prove()) };
  }

  /** Ends these servers, and starts them again. */
  async restart(nodes: NodeSelector): Promise<string> {
    const { fault } = await this.#injected({ kind: 'kill', nodes });
    return this.#heal(fault);
  }

  /** Ends all faults, the last one first. Servers that were killed start again. */
  async heal(): Promise<string> {
    const healed: string[] = [];
    for (const fault of [...this.#active].reverse()) healed.push(await this.#heal(fault));
    return healed.join('; ') || 'there was no fault';
  }

  async #heal(fault: AimedFault): Promise<string> {
    await within(
      Math.max(HEAL_LIMIT, fault.healLimit ?? 0),
      `healing ${fault.words}`,
      fault.heal(),
    );
    this.#active.splice(this.#active.indexOf(fault), 1);
    return provedBy(`healing ${fault.words}`, fault.proveHealed());
  }

  /**
   * Resolves to the server that has taken the place of the primary, or leader, since the latest
   * fault that met it.
   */
  async promoted(): Promise<string> {
    const succession = successionOf(this.#context);
    const next = async (): Promise<string | undefined> => {
      const primary = await succession.primary();
      return primary === this.#formerPrimary ? undefined : primary;
    };
    try {
      return await until(PROMOTION_LIMIT, 'promotion', next, this.#context.signal);
    } catch (cause) {
      if (!(cause instanceof TooLateError)) throw cause;
      const now = (await succession.primary()) ?? 'none';
      const why = await succession.whyNoPromotion();
      throw new TooLateError(
        `nothing took the place of the ${succession.title} within ${PROMOTION_LIMIT / 1_000} s: it is ${now}${why}`,
      );
    }
  }
}

const provedBy = async (words: string, proof: Promise<Proof>): Promise<string> => {
  const { proved, detail } = await proof;
  if (!proved) throw new InfrastructureError(`${words} had no effect: ${detail}`);
  return detail;
};
