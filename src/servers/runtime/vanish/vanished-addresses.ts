/** Lets each hop of this process vanish for as long as the address to which it leads has vanished. */

import pLimit from 'p-limit';
import type { Millis } from '../../../model/time.ts';
import type { Address } from '../../../model/topology.ts';

/** An address that follows the primary leaves a vanished server without any message. */
const MOVE_CHECK_INTERVAL: Millis = 100;

/** By who has reported them, since several runs can share this process. */
const vanished = new Map<object | string, readonly Address[]>();
const hops = new Set<Hop>();

const hasVanished = ({ host, port }: Address): boolean =>
  [...vanished.values()].flat().some((address) => address.host === host && address.port === port);

/**
 * Replaces what this reporter has said before, and resolves when all hops have followed.
 * @throws Error if one of them cannot drop its packets
 */
export const reportVanished = async (
  reporter: object | string,
  addresses: readonly Address[],
): Promise<void> => {
  if (addresses.length > 0) vanished.set(reporter, addresses);
  else if (!vanished.delete(reporter)) return;
  await Promise.all([...hops].map((hop) => hop.follow()));
};

interface HopOptions {
  /** Absent if no other hop can lead to it. */
  readonly address?: Address;
  /** The address to which a new connection would be forwarded now. */
  readonly target: () => Promise<Address>;
  readonly port: { vanish(): unknown; reappear(): unknown };
}

export class Hop implements Disposable {
  readonly #options: HopOptions;
  readonly #inOrder = pLimit(1);
  #hasVanished = false;
  #moveCheck: NodeJS.Timeout | undefined;

  constructor(options: HopOptions) {
    this.#options = options;
    hops.add(this);
  }

  async follow(): Promise<void> {
    const { address } = this.#options;
    const hasChanged = await this.#inOrder(() =>
      this.#switchPort().finally(() => this.#awaitMove()),
    );
    if (hasChanged && address)
      await reportVanished(this, this.#hasVanished && hops.has(this) ? [address] : []);
  }

  /** @returns whether it had to */
  async #switchPort(): Promise<boolean> {
    const { target, port } = this.#options;
    // During an election there may be no target, and the hop then stays as it is.
    const mustVanish =
      vanished.size > 0 && (await target().then(hasVanished, () => this.#hasVanished));
    if (mustVanish === this.#hasVanished || !hops.has(this)) return false;
    await (mustVanish ? port.vanish() : port.reappear());
    this.#hasVanished = mustVanish;
    return true;
  }

  #awaitMove(): void {
    clearTimeout(this.#moveCheck);
    if (!this.#hasVanished || !hops.has(this)) return;
    // If this check fails, the next one does its job.
    this.#moveCheck = setTimeout(() => this.follow().catch(() => {}), MOVE_CHECK_INTERVAL);
  }

  [Symbol.dispose](): void {
    clearTimeout(this.#moveCheck);
    hops.delete(this);
    vanished.delete(this);
  }
}
