/**
 * Tracks whether the servers can grant a lock, given the faults and promotions so far in a history.
 *
 * There are two answers, because each accusation needs its own certainty. To blame a lock for
 * stalling, the servers must have been free of faults: that is `enoughSince`. To blame it for
 * entering without a grant, the servers must certainly have been down: that is `tooFewSince`. If
 * neither is set, the history cannot tell.
 */

import type { EventOf } from '../model/event.ts';
import { effectsOf } from '../model/fault-kinds.ts';
import { isContenderName } from '../model/scenario.ts';
import type { Nanos } from '../model/time.ts';
import type { QuorumRule } from '../model/topology.ts';
import type { FaultSpan, FaultSpans } from './fault-spans.ts';
import { grantsNeeded, isReplicatedQuorum } from './quorum.ts';
import type { RunSettings } from './run-description.ts';
import { NEVER } from './time-span.ts';

export interface Promotion {
  readonly node: string;
  readonly at: Nanos;
  readonly line: number;
}

export class ServerState {
  readonly nodes: readonly string[];
  readonly needs: QuorumRule['needs'];
  /** How many nodes must grant a lock or an extension. */
  readonly grantsNeeded: number;
  readonly isReplicatedQuorum: boolean;
  /** Each server grants independently. */
  readonly areIndependent: boolean;
  readonly promotions: Promotion[] = [];
  /**
   * Since when no fault of any kind has touched the servers that the lock needs; undefined while
   * one does.
   */
  enoughSince: Nanos | undefined = 0;
  /**
   * Since when too many servers have certainly been killed or frozen; undefined while enough may
   * run.
   */
  tooFewSince: Nanos | undefined;
  /** The times without `enoughSince`. */
  readonly shortages: { readonly from: Nanos; to: Nanos }[] = [];
  readonly #faults: FaultSpans;

  constructor(begin: RunSettings, faults: FaultSpans) {
    this.nodes = begin.nodes;
    this.needs = begin.deciding.needs;
    this.grantsNeeded = grantsNeeded(begin);
    this.isReplicatedQuorum = isReplicatedQuorum(begin.deciding);
    this.areIndependent = begin.deciding.grants === 'majority';
    this.#faults = faults;
  }

  get promotion(): Promotion | undefined {
    return this.promotions.at(-1);
  }

  /**
   * The node promoted last before this line. Undefined while any node may be the primary: before
   * the first promotion, and after a fault of that node, since no line need show its successor.
   */
  primaryAt(line: number): string | undefined {
    const promotion = this.promotions.findLast((candidate) => candidate.line <= line);
    if (!promotion) return undefined;
    const wasHit = this.#faults
      .between(promotion.line, line)
      .some(
        (fault) => fault.injectLine > promotion.line && this.hitBy(fault).includes(promotion.node),
      );
    return wasHit ? undefined : promotion.node;
  }

  get primary(): string | undefined {
    return this.primaryAt(NEVER);
  }

  hadEnoughAt(at: Nanos): boolean {
    return !this.shortages.some(({ from, to }) => from <= at && at < to);
  }

  /** Whether enough servers are free of faults now. */
  get enough(): boolean {
    return this.enoughSince !== undefined;
  }

  /** For majority locks: the number of refusals that prevents a grant. */
  get refusalsToBlock(): number | undefined {
    return this.needs === 'majority' ? Math.ceil(this.nodes.length / 2) : undefined;
  }

  /**
   * The nodes that a fault affects. A fault that names no node, and is not aimed only at clients,
   * affects every node. An example is a fault of the Redis sentinels, without which clients cannot
   * find the primary.
   */
  hitBy({ nodes, targets }: FaultSpan): readonly string[] {
    return nodes.length === 0 && !targets.every(isContenderName) ? this.nodes : nodes;
  }

  fault({ at }: EventOf<'fault'>): void {
    this.#update(at);
  }

  milestone({ what, node, at }: EventOf<'milestone'>, line: number): void {
    if (what !== 'promoted' || node === undefined) return;
    this.promotions.push({ node, at, line });
    this.#update(at);
  }

  #update(at: Nanos): void {
    const areEnough = this.#areEnoughUntouched();
    const shortage = this.shortages.at(-1);
    if (this.enough && !areEnough) this.shortages.push({ from: at, to: NEVER });
    if (!this.enough && areEnough && shortage) shortage.to = at;
    this.enoughSince = areEnough ? (this.enoughSince ?? at) : undefined;
    this.tooFewSince = this.#areTooManyStopped() ? (this.tooFewSince ?? at) : undefined;
  }

  #areEnoughUntouched(): boolean {
    const hit = this.#faults.lasting.flatMap((fault) => this.hitBy(fault));
    if (this.needs === 'majority') return this.#countExcept(hit) > this.nodes.length / 2;
    // While the primary is unknown, a fault of any node may have hit it.
    return this.primary === undefined ? hit.length === 0 : !hit.includes(this.primary);
  }

  #areTooManyStopped(): boolean {
    const certainlyStopsNodes = ({ kind, provedAt, healAt }: FaultSpan): boolean =>
      effectsOf(kind).stopsNode === true && provedAt < NEVER && healAt === NEVER;
    const stopped = this.#faults.lasting.filter(certainlyStopsNodes).flatMap(({ nodes }) => nodes);
    return (
      stopped.length > 0 &&
      this.#countExcept(stopped) <= (this.needs === 'majority' ? this.nodes.length / 2 : 0)
    );
  }

  #countExcept(nodes: readonly string[]): number {
    return this.nodes.filter((node) => !nodes.includes(node)).length;
  }
}
