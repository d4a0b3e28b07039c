/**
 * Sets the traps for one fault of a trial. A trial needs one trap for all servers together, or one
 * for each of several independent servers.
 */

import { type SprungTrap, sideHeldBy } from '../../../faults/at-query.ts';
import { within } from '../../../model/deadline.ts';
import type { Millis } from '../../../model/time.ts';
import type { ProxyControl, Trap, TrapSpec } from '../../../model/trap.ts';
import type { Trial } from '../../../model/trial.ts';

/** Queries to independent servers that are sent together arrive within this time. */
const SIMULTANEOUS_WITHIN: Millis = 30;

export class TrialTraps implements AsyncDisposable {
  /** Whether a sprung trap holds back only its connection, or all connections of the contender. */
  readonly scope: TrapSpec['scope'];
  /** Resolves shortly after the first trap has sprung, with all that have sprung by then. */
  readonly sprung: Promise<readonly SprungTrap[]>;
  readonly #traps: readonly Trap[];

  private constructor(traps: readonly Trap[], scope: TrapSpec['scope']) {
    this.#traps = traps;
    this.scope = scope;
    const caught: SprungTrap[] = [];
    const waits = traps.map(async (trap) => {
      // Undefined if the trap is lifted before its query comes.
      const query = await trap.sprung;
      if (query) caught.push({ trap, query });
    });
    this.sprung = Promise.race(waits).then(async () => {
      // The other traps get a moment to spring too. It is no error if they do not.
      await within(SIMULTANEOUS_WITHIN, 'the other traps', Promise.all(waits)).catch(() => {});
      // The rest are lifted. Otherwise they would hold back a later query, although the history
      // records no fault for it.
      await Promise.all(
        traps
          .filter((trap) => !caught.some((sprungTrap) => sprungTrap.trap === trap))
          .map((trap) => trap.lift()),
      );
      return caught;
    });
  }

  /**
   * Aims at the contender's `count`-th query from now on. If the trial has a `shape`, only such
   * queries count.
   * @param topics the kinds of query that count, such as those about the lock. A trial that aims
   *   at a heartbeat ignores them.
   */
  static async set(
    proxy: ProxyControl,
    contender: string,
    { request: count = 1, heartbeat, shape, nodes, fault, lasts = 'moment' }: Trial,
    topics: TrapSpec['topics'],
  ): Promise<TrialTraps> {
    // A string names a fault of the query itself, such as `late-reply`. Any other fault, such as
    // killing a server, is injected while the reply is held back.
    const isQueryFault = typeof fault === 'string';
    // A brief fault of a query hits only that query's connection. A longer one cuts the contender
    // off on all its connections, including new ones.
    const isBrief = lasts === 'moment';
    const scope = isQueryFault && !isBrief ? 'contender' : 'connection';
    const spec = {
      contender,
      topics: heartbeat ? ['heartbeat'] : topics,
      ...(shape !== undefined && { shape }),
      count,
      holds: isQueryFault ? sideHeldBy(fault) : 'reply',
      scope,
    } as const satisfies TrapSpec;
    const specs = nodes?.map((node) => ({ ...spec, nodes: [node] })) ?? [spec];
    return new TrialTraps(
      await Promise.all(specs.map((nodeSpec) => proxy.setTrap(nodeSpec))),
      scope,
    );
  }

  /** Lets through what the traps hold back. */
  async lift(): Promise<void> {
    await Promise.all(this.#traps.map((trap) => trap.lift()));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.lift();
  }
}
