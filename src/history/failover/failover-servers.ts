/** Follows what a failover does to its servers, and says which of them an instance must reach. */

import type { EventOf, HistoryEvent } from '../../model/event.ts';
import { isInterruption } from '../../model/failovers.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import { arrangementOf } from '../../model/topology.ts';
import type { RunSettings } from '../run-description.ts';
import type { Moment } from '../time-span.ts';
import { failingTopologyOf } from './failing-server.ts';

export class FailoverServers {
  readonly promotions: (EventOf<'milestone'> & Moment)[] = [];
  /** True for the members of etcd, and after an interruption. False if clients need the primary. */
  readonly servesOnAnyNode: boolean;
  readonly #nodes: readonly string[];
  /** The servers that are dead or frozen, until the roll call begins. */
  readonly #downNodes = new Set<string>();
  #hasRollCallBegun = false;

  constructor(begin: RunSettings) {
    const { servedBy } = arrangementOf(failingTopologyOf(begin))?.failover ?? {};
    this.#nodes = begin.nodes;
    this.servesOnAnyNode = isInterruption(begin.failover) || servedBy === 'any-server';
  }

  see(event: HistoryEvent, line: number): void {
    if (event.type === 'milestone' && event.what === 'promoted') {
      this.promotions.push({ ...event, line });
    }
    this.#hasRollCallBegun ||= event.type === 'roll-call' && event.step === 'begin';
    if (event.type !== 'fault' || this.#hasRollCallBegun) return;
    for (const node of effectsOf(event.fault).stopsNode ? event.targets : []) {
      if (event.phase === 'inject') this.#downNodes.add(node);
      if (event.phase === 'healed') this.#downNodes.delete(node);
    }
  }

  /** The nodes that have been replaced, and that clients must leave. */
  get formerPrimaries(): string[] {
    return this.#shards.flatMap((shard) => shard.filter((node) => node !== shard.at(-1)));
  }

  /** Whether a former primary is dead or frozen, and so cannot be the replica of its successor. */
  get hasFailedPrimary(): boolean {
    return this.formerPrimaries.some((node) => this.#downNodes.has(node));
  }

  get newPrimaries(): string[] {
    return this.#shards.flatMap((shard) => shard.at(-1) ?? []);
  }

  /** The servers to which the instances must get through after the fault. */
  get workingNodes(): readonly string[] {
    return this.servesOnAnyNode
      ? this.#nodes.filter((node) => !this.#downNodes.has(node))
      : this.newPrimaries;
  }

  /** An instance has reconnected once a node of each group that it uses has served it. */
  get servingGroups(): (readonly string[])[] {
    return this.servesOnAnyNode ? [this.#nodes] : this.#shards;
  }

  /** For each shard whose clients must follow a new primary, its primaries in their order. */
  get #shards(): string[][] {
    const shards: string[][] = [];
    for (const { node = '', replaces = '' } of this.servesOnAnyNode ? [] : this.promotions) {
      const shard = shards.find((primaries) => primaries.at(-1) === replaces);
      if (shard) shard.push(node);
      else shards.push([replaces, node]);
    }
    return shards;
  }
}
