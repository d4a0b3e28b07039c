/** The turns of a run, indexed by process and time. follow-turns.ts begins and ends them. */

import { blockersOf, type Claim } from '../model/contract.ts';
import type { Contract } from '../model/stored/contract.ts';
import type { Nanos } from '../model/time.ts';
import { SpanIndex } from './span-index.ts';
import type { Moment } from './time-span.ts';
import { type HeldTurn, isKeyOf, type Turn } from './turn.ts';

export class Turns {
  /** In the order of their first lines. */
  all: Turn[] = [];
  /** The turns with a hold, in the order of their `enter` lines. */
  held: HeldTurn[] = [];
  readonly deaths: (Moment & { readonly contender: string })[] = [];
  /** Some holder has tried to extend its lease. */
  hasExtensions = false;
  readonly #open = new Set<Turn>();
  #byProcess = new SpanIndex<Turn>();

  /** The turns of this process for this key on the servers, in a window of time. */
  ofOwner(
    { owner = '', key }: { readonly owner: string | undefined; readonly key: string },
    from: Nanos,
    to: Nanos = from,
  ): Turn[] {
    return this.ofProcess(owner, from, to).filter((turn) => isKeyOf(turn, key));
  }

  firstDeathAfter(process: string, time: Nanos): Moment | undefined {
    return this.deaths.find(({ contender, at }) => contender === process && at > time);
  }

  ofProcess(process: string, from: Nanos, to: Nanos): Turn[] {
    return this.#byProcess.touching(process, from, to);
  }

  add(turn: Turn): void {
    this.all.push(turn);
    this.#byProcess.add(turn.process, turn);
    this.#open.add(turn);
  }

  end(turn: Turn, at: Nanos): void {
    turn.to = at;
    this.#open.delete(turn);
  }

  /**
   * Replaces all turns by inferred ones. `ofHold` maps each present turn to the one that takes its
   * place. Several holds may share one.
   */
  replace(turns: readonly Turn[], ofHold: ReadonlyMap<HeldTurn, HeldTurn>): void {
    this.all = turns.toSorted((a, b) => a.from - b.from);
    this.#byProcess = new SpanIndex();
    for (const turn of this.all) this.#byProcess.add(turn.process, turn);
    for (const [{ hold }, turn] of ofHold) hold.turn = turn;
    this.held = [...new Set(this.held.map((turn) => ofHold.get(turn) ?? turn))];
  }

  get open(): Turn[] {
    return [...this.#open];
  }

  /** The turns whose askers are in the critical section now. */
  get inside(): Turn[] {
    return this.open.filter(({ entered, exited }) => entered && !exited);
  }

  isInside(name: string): boolean {
    return this.inside.some(({ asker }) => asker === name);
  }

  /**
   * The holders that must keep this asker out now, in a run with one key. Empty if there is room
   * for it.
   */
  blockersOf(name: string, contract: Contract, claim: Claim = {}): readonly Turn[] {
    return blockersOf(
      contract,
      claim,
      this.inside.filter(({ asker }) => asker !== name),
    );
  }

  /** Whether some key has no room left now. */
  isFull(contract: Contract): boolean {
    const { inside } = this;
    const ordinaryClaim: Claim = {};
    return inside.some(({ key }) => {
      const holders = inside.filter((turn) => turn.key === key);
      return blockersOf(contract, ordinaryClaim, holders).length > 0;
    });
  }
}
