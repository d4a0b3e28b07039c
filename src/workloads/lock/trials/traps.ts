/**
 * The traps of one fault of a trial: one for all servers together, or one for each of several
 * independent ones.
 */

import { heldFor, type SprungTrap } from '../../../faults/at-request.ts';
import { within } from '../../../model/deadline.ts';
import type { Millis } from '../../../model/time.ts';
import type { TapControl, Trap, TrapSpec } from '../../../model/trap.ts';
import type { Trial } from '../../../model/trial.ts';

/** Requests to independent servers that are sent together arrive within this time. */
const TOGETHER: Millis = 30;

export class TrialTraps implements AsyncDisposable {
  readonly scope: TrapSpec['scope'];
  /** Resolves when the first has sprung, and the others have had their moment. */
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
      await within(TOGETHER, 'the other traps', Promise.all(springs)).catch(() => {});
      // A request that comes later would be held back without a fault in the history.
      await Promise.all(
        traps.filter((trap) => !sprung.some((one) => one.trap === trap)).map((trap) => trap.lift()),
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
    const isOfTap = typeof fault === 'string';
    const scope = isOfTap && lasts !== 'moment' ? 'contender' : 'connection';
    const spec = {
      contender,
      topics: heartbeat ? ['heartbeat'] : topics,
      ...(shape !== undefined && { shape }),
      count,
      holds: isOfTap ? heldFor(fault) : 'reply',
      scope,
    } as const satisfies TrapSpec;
    const specs = nodes?.map((node) => ({ ...spec, nodes: [node] })) ?? [spec];
    return new TrialTraps(await Promise.all(specs.map((one) => tap.setTrap(one))), scope);
  }

  /** Lets through what the traps hold back. */
  async lift(): Promise<void> {
    await Promise.all(this.#traps.map((trap) => trap.lift()));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.lift();
  }
}
