/**
 * Tracks whether the keys of one holder still kept other contenders out after a fault. If they did,
 * the lock has survived the fault, and fault-on-lock.ts counts the fault as tested.
 *
 * The keys themselves are not seen. The evidence is that a node refused another contender before
 * that node had granted the lock to anybody else.
 */
import type { Nanos } from '../../../model/time.ts';

/**
 * Stands for all nodes, if they decide as one or the lock does not report which of them answered.
 */
export const EVERYWHERE = '';

export class LeftoverKeys {
  /** By node: the first refusal. */
  readonly #refusedAt = new Map<string, Nanos>();
  /**
   * By node: the start of the first attempt that was granted there. Later refusals may be due to
   * that attempt's key.
   */
  readonly #grantedSince = new Map<string, Nanos>();

  refused(node: string, at: Nanos): void {
    keepEarliest(this.#refusedAt, node, at);
  }

  granted(node: string, since: Nanos): void {
    keepEarliest(this.#grantedSince, node, since);
  }

  /** Whether refusals came from this many nodes before anybody else was granted the lock there. */
  keptOut(needed: number): boolean {
    const refusing = [...this.#refusedAt]
      .filter(([node, at]) => at < this.#firstGrantOn(node) && at < this.#firstGrantOn(EVERYWHERE))
      .map(([node]) => node);
    return refusing.length >= needed || refusing.includes(EVERYWHERE);
  }

  #firstGrantOn(node: string): Nanos {
    return this.#grantedSince.get(node) ?? Number.POSITIVE_INFINITY;
  }
}

const keepEarliest = (times: Map<string, Nanos>, node: string, at: Nanos): void => {
  times.set(node, Math.min(times.get(node) ?? at, at));
};
