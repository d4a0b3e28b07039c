/** Who is in the critical section of a running test, and whether the contract leaves room for another. */
import { blockersOf, type Claim, type Contract, MUTEX } from '../model/contract.ts';
import type { HistoryEvent } from '../model/event.ts';

export interface Occupant extends Claim {
  readonly name: string;
  readonly key: string;
}

export class Occupancy {
  readonly #contract: Contract;
  readonly #occupants = new Map<string, Occupant>();

  constructor(contract: Contract = MUTEX) {
    this.#contract = contract;
  }

  see(event: HistoryEvent): void {
    if (event.type === 'enter') this.#occupants.set(event.writer, { name: event.writer, key: event.key, shared: event.shared });
    else if (event.type === 'exit') this.#occupants.delete(event.writer);
    else if (event.type === 'death') this.#occupants.delete(event.contender);
  }

  has(name: string): boolean {
    return this.#occupants.has(name);
  }

  /** The others that must keep this contender out, in a run with one key. Empty if there is room for it. */
  blockersOf(name: string, claim: Claim = {}): readonly Occupant[] {
    return blockersOf(
      this.#contract,
      claim,
      [...this.#occupants.values()].filter((occupant) => occupant.name !== name),
    );
  }

  /** Whether some key has no room left. */
  get isFull(): boolean {
    const occupants = [...this.#occupants.values()];
    const holdersOf = (key: string): Occupant[] => occupants.filter((occupant) => occupant.key === key);
    return occupants.some(({ key }) => blockersOf(this.#contract, {}, holdersOf(key)).length > 0);
  }
}
