/** Follows which connections were open when a fault made them go silent. */

import type { HistoryEvent } from '../../model/event.ts';
import { effectsOf } from '../../model/fault-kinds.ts';

export class SilencedConnections {
  readonly #nodes: readonly string[];
  readonly #open = new Set<number>();
  readonly #silenced = new Set<number>();

  /** @param nodes the failing servers */
  constructor(nodes: readonly string[]) {
    this.#nodes = nodes;
  }

  see(event: HistoryEvent): void {
    if (event.type === 'connection' && this.#nodes.includes(event.node)) {
      if (event.state === 'open') this.#open.add(event.connection);
      else this.#open.delete(event.connection);
    }
    if (event.type !== 'fault' || event.phase !== 'proved') return;
    if (!effectsOf(event.fault).silencesConnections) return;
    for (const connection of this.#open) this.#silenced.add(connection);
  }

  has(connection: number): boolean {
    return this.#silenced.has(connection);
  }
}
