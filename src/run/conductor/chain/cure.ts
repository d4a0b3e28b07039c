/**
 * Gets the instances of a chain back to work after a lap in which some were stuck. That is cheaper
 * than a new start, which needs all instances and their servers.
 */

import type { FailoverRecord } from '../../../history/failover/failover-record.ts';
import { type Millis, nanosToMillis } from '../../../model/time.ts';
import { TIME_TO_FOLLOW } from '../../../model/tolerances.ts';
import { NemesisLog } from '../../nemesis/nemesis-log.ts';
import { Roster } from '../roll-call/roster.ts';
import type { StoryContext } from '../story-context.ts';

const TIME_TO_RECONNECT: Millis = nanosToMillis(TIME_TO_FOLLOW);

export class Cure {
  readonly #context: StoryContext;
  readonly #roster: Roster;
  /** The instances that have worked before the fault. */
  readonly #instances: readonly string[];

  constructor(context: StoryContext, record: FailoverRecord) {
    const { history, clock } = context;
    const { watch } = history;
    const log = new NemesisLog(history.nemesisWriter, clock, () => watch.look());
    this.#context = context;
    this.#roster = new Roster({ ...context, watch, log });
    this.#instances = [...record.comebacks.keys()];
  }

  /**
   * Call it when the stale connections have been closed, and any lock that was left behind has been
   * deleted. Neither was in the way before the fault, so an instance that works without them was
   * held up by this failover, and not by an earlier one.
   * @returns whether each stuck instance works again without a restart
   */
  async awaitReconnection(): Promise<boolean> {
    const roster = this.#roster;
    roster.progress('closing the stale connections');
    const hasEachAnswered = await roster.until(() => roster.idle.length === 0, TIME_TO_RECONNECT);
    return hasEachAnswered && roster.run.rollCall.killedIdle.size === 0;
  }

  /**
   * Restarts the instances that are still stuck, and those that the roll call has killed.
   * @param startTime how long the first start of the instances has taken
   * @param isNeedless ends the waits, once other chains have taken all failovers
   * @returns whether the next lap can begin as it would on fresh processes
   */
  async complete(startTime: Millis, isNeedless: () => boolean): Promise<boolean> {
    const roster = this.#roster;
    const { stage, contenders } = this.#context;
    const gone = (): string[] => this.#instances.filter((name) => !roster.alive.includes(name));
    const restartAll = async (): Promise<boolean> => {
      for (const name of roster.idle) await contenders.kill(name, 'it is stuck');
      const names = gone();
      if (names.length > 0) roster.progress(`restarting ${roster.inWords(names)}`);
      for (const name of names) await roster.startFresh(name);
      return this.#passesRollCall(
        TIME_TO_RECONNECT + (names.length > 0 ? startTime : 0),
        isNeedless,
      );
    };
    return (await stage.whileCuring?.(restartAll, isNeedless)) ?? false;
  }

  /** Each instance must show all of its work once more, without a failed request. */
  async #passesRollCall(limit: Millis, isNeedless: () => boolean): Promise<boolean> {
    const roster = this.#roster;
    roster.record({ step: 'begin', instances: this.#instances, afterFailover: true });
    const isOver = (): boolean => roster.idle.length === 0 || isNeedless();
    await roster.until(isOver, limit);
    return roster.idle.length === 0;
  }
}
