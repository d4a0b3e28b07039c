/**
 * Chooses the shard of a Redis Cluster that a step is about, from the traffic that the proxy has
 * recorded. Other servers have no shards, so nothing is ever chosen there.
 *
 * Once a fault has hit a shard, later steps stay with it until there is a new holder or trial.
 */

import type { RunState } from '../../history/run-state.ts';
import { NEVER } from '../../history/time-span.ts';
import type { Exchange } from '../../history/traffic.ts';
import { sum } from '../../model/sum.ts';
import type { Shard } from '../../servers/cluster.ts';

/** Any node answers these commands, so they do not show where the keys are. */
const WITHOUT_SLOT =
  /^(?:PUBLISH|PUBSUB|P?(?:UN)?SUBSCRIBE|READONLY|READWRITE|TIME|DBSIZE|SCAN|KEYS)\b/;

const usesKey = ({ traits, shape, reply }: Exchange): boolean => {
  const isRedirected = reply?.error && reply.text.startsWith('MOVED');
  return (
    ['read', 'write', 'unknown'].includes(traits.use) && !WITHOUT_SLOT.test(shape) && !isRedirected
  );
};

export class ShardChoice {
  readonly #shards: readonly Shard[];
  readonly #run: Pick<RunState, 'entries' | 'traffic'>;
  /** The shard that each number of a step has stood for, so that all its steps agree. */
  readonly #numbered = new Map<number, Shard | undefined>();
  #holder: { readonly name: string; readonly key: string | undefined } | undefined;
  #chosen: Shard | undefined;
  #lastHit: Shard | undefined;

  constructor(shards: readonly Shard[], run: Pick<RunState, 'entries' | 'traffic'>) {
    this.#shards = shards;
    this.#run = run;
  }

  /** The shard for the next fault. */
  get current(): Shard | undefined {
    if (this.#shards.length <= 1) return this.#shards[0];
    return this.#chosen ?? this.#shardOfLock() ?? this.#busiestFirst()[0] ?? this.#shards[0];
  }

  /** The shard in which a promotion or demotion is due. */
  get lastHit(): Shard | undefined {
    return this.#lastHit ?? this.current;
  }

  /** `key` is the name that the holder's event has for its lock. */
  followHolder(name: string, key?: string): void {
    this.#holder = { name, key };
    this.#chosen = undefined;
  }

  followFault(nodes: readonly string[]): void {
    const hit = this.#shards.filter((shard) => shard.nodes.some((node) => nodes.includes(node)));
    if (hit.length !== 1) return;
    this.#chosen = hit[0];
    this.#lastHit = hit[0];
  }

  /**
   * Turns to the shard with this number, as `Step.shard` defines it.
   * @returns false if the instances use fewer shards
   */
  turnTo(number: number): boolean {
    if (!this.#numbered.has(number)) {
      const taken = [...this.#numbered.values()];
      this.#numbered.set(
        number,
        [...this.#busiestFirst(), ...this.#withSubscriptions()].find(
          (shard) => !taken.includes(shard),
        ),
      );
    }
    // There is always a first shard, so that even an idle application sees a failover.
    const shard = this.#numbered.get(number) ?? (number === 1 ? this.#shards[0] : undefined);
    this.#numbered.set(number, shard);
    this.followFault(shard?.nodes ?? []);
    return shard !== undefined || number === 1;
  }

  /** A client may subscribe on any node, even in a shard that has none of its keys. */
  #withSubscriptions(): Shard[] {
    const { subscribedNodes } = this.#run.traffic;
    return this.#shards.filter(({ nodes }) => nodes.some((node) => subscribedNodes.includes(node)));
  }

  /** Only the shards whose keys were used. */
  #busiestFirst(): Shard[] {
    const queries = this.#run.traffic.all.filter(usesKey);
    const countOf = ({ nodes }: Shard): number =>
      sum(queries.map(({ node, omitted = 0 }) => (nodes.includes(node) ? 1 + omitted : 0)));
    return this.#shards
      .filter((shard) => countOf(shard) > 0)
      .sort((one, other) => countOf(other) - countOf(one));
  }

  /**
   * The holder may name its work, such as `7`, and not its key, such as `order:7:lock`. If no key
   * has that name, its lock is taken to be the newest key that it has set with a condition.
   */
  #shardOfLock(): Shard | undefined {
    if (!this.#holder) return undefined;
    const { name, key } = this.#holder;
    const own = this.#run.entries.open
      .filter(({ owner }) => owner === name)
      .sort((one, other) => other.from - one.from);
    // Of `order:7` and `order:17`, the shorter one is the closer match for `7`.
    const [named] = own
      .filter(({ created }) => key !== undefined && created.key.includes(key))
      .sort((one, other) => one.created.key.length - other.created.key.length);
    const entry = named ?? own.find(({ created }) => created.exchange?.traits?.takesLock) ?? own[0];
    // A server may report the key only after the holder has entered, but the query is never late.
    const trace = entry ?? this.#run.traffic.lockQueriesOf(name, 0, NEVER).findLast(usesKey);
    return trace && this.#shards.find(({ nodes }) => nodes.includes(trace.node));
  }
}
