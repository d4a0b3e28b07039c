/**
 * The keys that a holder has left behind on the nodes, and whether they kept other contenders out.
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
      .filter(([node, at]) => at < this.#since(node) && at < this.#since(EVERYWHERE))
      .map(([node]) => node);
    return refusing.length >= needed || refusing.includes(EVERYWHERE);
  }

  #since(node: string): Nanos {
    return this.#grantedSince.get(node) ?? Number.POSITIVE_INFINITY;
  }
}

const keepEarliest = (times: Map<string, Nanos>, node: string, at: Nanos): void => {
  times.set(node, Math.min(times.get(node) ?? at, at));
};
