/**
 * Waits until all instances of an application compete for its work, however slowly they start. A
 * fault that came sooner would meet no competition, and prove nothing.
 *
 * An application does not say that it is ready, so that is inferred. An instance is ready if it has
 * worked, or its command has ended. It is also ready if it has connected to a server and has
 * finished starting: it is idle, or has used as much CPU time as the first holder needed before its
 * work.
 */

import { join } from 'node:path';
import { pause, until } from '../../../model/deadline.ts';
import { NotReadyError } from '../../../model/errors.ts';
import type { HistoryEvent } from '../../../model/event.ts';
import { processOf } from '../../../model/incarnation.ts';
import { lastLineInWords } from '../../../model/long-wait.ts';
import { duration, list } from '../../../model/phrases.ts';
import { serviceOutputOf } from '../../../model/service.ts';
import { type Clock, type Millis, type Nanos, nanosToMillis } from '../../../model/time.ts';
import { errorOfFailure } from '../../../testbed/contender.ts';
import type { Contenders } from '../../../testbed/contenders.ts';
import { endOfOutput, showStart } from '../../../testbed/drivers/slow-start.ts';
import { unlessLate } from '../../../testbed/unless-late.ts';

const LOOK_INTERVAL: Millis = 400;
/**
 * An instance that uses less than this share of a processor is idle. One that is starting uses
 * more, even on a busy machine.
 */
const RESTING_SHARE = 0.04;
/**
 * Some libraries for leader election log that an instance follows the leader. The test waits this
 * long for that line.
 */
const ANNOUNCEMENT_LIMIT: Millis = 30_000;

/**
 * `afterTurns` gives up after this many intervals between holds, but not before
 * `LEAST_TIME_FOR_TURNS`.
 */
const INTERVALS_FOR_TURNS = 4;
const LEAST_TIME_FOR_TURNS = 4_000;
/** Jobs that have piled up during the start are done within this time. */
export const BACKLOG_TIME: Millis = 1_000;

export interface ReadinessOptions {
  readonly contenders: Pick<Contenders, 'cpu' | 'failure' | 'isRunnable'>;
  readonly clock: Clock;
  readonly startLimit: Millis;
  /** The folder of the instances' output. */
  readonly logs: string;
  /** Shows a wait to the user. */
  readonly doing: (text: string) => void;
  /** Whether the instance's log has yet to say that it follows a leader. */
  readonly isUnannounced: (instance: string) => boolean;
}

export class Readiness {
  readonly #options: ReadinessOptions;
  /**
   * The instances that have entered their critical section, or whose command has ended (`rerun`).
   */
  readonly #haveWorked = new Set<string>();
  /** When each instance first reached a server. */
  readonly #connectedAt = new Map<string, Nanos>();
  /**
   * The CPU time that the first holder had used when it entered, which estimates what a start
   * costs. Undefined until some instance has entered.
   */
  #cpuTimeOfStart: Millis | undefined;

  constructor(options: ReadinessOptions) {
    this.#options = options;
  }

  /** Must be called with every event of the history. */
  see(event: HistoryEvent): void {
    if (event.type === 'enter') {
      this.#cpuTimeOfStart ??= this.#options.contenders.cpu(processOf(event.writer));
    }
    if (event.type === 'enter' || event.type === 'rerun') {
      this.#haveWorked.add(processOf(event.writer));
    }
    if (event.type === 'connection' && !this.#connectedAt.has(event.by)) {
      this.#connectedAt.set(event.by, event.at);
    }
    if (event.type !== 'death') return;
    this.#haveWorked.delete(event.contender);
    this.#connectedAt.delete(event.contender);
  }

  /**
   * Resolves when these instances are ready.
   * @param hasLoad the work comes from `--load`, which begins only when all instances are ready
   * @throws InfrastructureError if an instance ends, or is not ready in time
   */
  async waitFor(
    instances: readonly string[],
    { hasLoad }: { hasLoad: boolean },
    signal: AbortSignal,
  ): Promise<void> {
    const { contenders, clock, startLimit: limit, logs, doing } = this.#options;
    const began = clock.now();
    let starting = instances.filter((instance) => !this.#haveWorked.has(instance));
    if (starting.length === 0) return;
    using _ = showStart(doing, logs, () => starting[0] ?? '');
    while (starting.length > 0) {
      const cpuBefore = starting.map((instance) => contenders.cpu(instance));
      await pause(LOOK_INTERVAL, signal);
      const { failure } = contenders;
      if (failure) throw errorOfFailure(failure);
      // Normally an idle instance counts as ready only after some instance has worked. With
      // `--load`, there is no work to wait for yet.
      const mayBeReady = hasLoad || this.#cpuTimeOfStart !== undefined;
      starting = starting.filter(
        (instance, index) =>
          !this.#haveWorked.has(instance) &&
          !(mayBeReady && this.#hasStarted(instance, cpuBefore[index] ?? 0)),
      );
      if (starting.length > 0 && nanosToMillis(clock.now() - began) > limit) {
        const output = serviceOutputOf(starting[0] ?? '');
        const lastLine = lastLineInWords(endOfOutput(join(logs, output)));
        throw new NotReadyError(
          `${list(starting)} did not begin to work within ${duration(limit)}; ${lastLine}`,
          {
            hint: `See the output in ${output} among the logs. If it needs longer, raise --start-timeout.`,
          },
        );
      }
    }
  }

  /**
   * For instances that are known to take turns: gives each a while to prove that it is ready, by a
   * hold. It goes on even if some do not. Call it after `waitFor`.
   * @param interval the time between two holds
   */
  async afterTurns(
    instances: readonly string[],
    interval: Millis,
    signal: AbortSignal,
  ): Promise<void> {
    const haveWorked = async (): Promise<true | undefined> =>
      instances.every((instance) => this.#haveWorked.has(instance)) || undefined;
    const limit = Math.max(LEAST_TIME_FOR_TURNS, INTERVALS_FOR_TURNS * interval);
    const allHaveWorked = until(
      limit,
      'a hold of each instance',
      haveWorked,
      signal,
      LOOK_INTERVAL / 4,
    );
    await unlessLate(allHaveWorked, undefined, signal);
    await pause(BACKLOG_TIME, signal);
  }

  #hasStarted(instance: string, cpuBefore: Millis): boolean {
    const { contenders, clock, isUnannounced } = this.#options;
    const connectedAt = this.#connectedAt.get(instance);
    if (connectedAt === undefined) return false;
    if (isUnannounced(instance) && nanosToMillis(clock.now() - connectedAt) < ANNOUNCEMENT_LIMIT) {
      return false;
    }
    const cpu = contenders.cpu(instance);
    // On a busy machine, a starting instance may use little CPU time because it waits for a
    // processor.
    const isResting =
      cpu - cpuBefore < RESTING_SHARE * LOOK_INTERVAL && !contenders.isRunnable(instance);
    return isResting || cpu >= (this.#cpuTimeOfStart ?? Number.POSITIVE_INFINITY);
  }
}
