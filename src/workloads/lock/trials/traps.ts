/**
 * Sets the traps for one fault of a trial, which is a test of one fault at one request of a lock.
 *
 * A trap is a rule in the tap, the relay between a contender and its servers. It waits for a
 * certain request, such as the second one of an acquire, and then "springs": it holds that request
 * or its reply back until it is lifted. A trial needs one trap for all servers together, or one for
 * each of several independent servers.
 */

import { heldFor, type SprungTrap } from '../../../faults/at-request.ts';
import { within } from '../../../model/deadline.ts';
import type { Millis } from '../../../model/time.ts';
import type { TapControl, Trap, TrapSpec } from '../../../model/trap.ts';
import type { Trial } from '../../../model/trial.ts';

/** Requests to independent servers that are sent together arrive within this time. */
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
    const sprung: SprungTrap[] = [];
    const springs = traps.map(async (trap) => {
      const request = await trap.sprung;
      if (request) sprung.push({ trap, request });
    });
    this.sprung = Promise.race(springs).then(async () => {
      await within(SIMULTANEOUS_WITHIN, 'the other traps', Promise.all(springs)).catch(() => {});
      // The rest are lifted. They would hold a later request back without a fault in the history.
      await Promise.all(
        traps
          .filter((trap) => !sprung.some((sprungTrap) => sprungTrap.trap === trap))
          .map((trap) => trap.lift()),
      );
      return sprung;
    });
  }

  static async set(
    tap: TapControl,
    contender: string,
    { request: count = 1, heartbeat, shape, nodes, fault, lasts = 'moment' }: Trial,
    topics: TrapSpec['topics'],
  ): Promise<TrialTraps> {
    // A string names a fault of the request itself, such as `late-reply`. Any other fault, such as
    // killing a server, is injected while the reply is held back.
    const isRequestFault = typeof fault === 'string';
    const scope = isRequestFault && lasts !== 'moment' ? 'contender' : 'connection';
    const spec = {
      contender,
      topics: heartbeat ? ['heartbeat'] : topics,
      ...(shape !== undefined && { shape }),
      count,
      holds: isRequestFault ? heldFor(fault) : 'reply',
      scope,
    } as const satisfies TrapSpec;
    const specs = nodes?.map((node) => ({ ...spec, nodes: [node] })) ?? [spec];
    return new TrialTraps(await Promise.all(specs.map((nodeSpec) => tap.setTrap(nodeSpec))), scope);
  }

  /** Lets through what the traps hold back. */
  async lift(): Promise<void> {
    await Promise.all(this.#traps.map((trap) => trap.lift()));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.lift();
  }
}
