/**
 * Waits until all copies of an application compete for its work, however slowly they start. A copy
 * that works, or whose command has ended, is ready. Another is ready when it has reached a server
 * and has finished starting: it rests, or has used as much CPU time as the first holder needed.
 * Copies that are known to take turns get a while longer to prove it by their work.
 */
import { pause, until } from '../../../model/deadline.ts';
import { CrashError, TooLateError } from '../../../model/errors.ts';
import type { HistoryEvent } from '../../../model/event.ts';
import { processOf } from '../../../model/life.ts';
import { duration, list } from '../../../model/phrases.ts';
import { type Clock, type Millis, millis, type Nanos } from '../../../model/time.ts';
import type { Contenders } from '../../../testbed/contenders.ts';
import { unlessLate } from '../../../testbed/unless-late.ts';

const LOOK_INTERVAL: Millis = 400;
/** A program that starts uses a larger share of a processor, even on a busy machine. */
const RESTING_SHARE = 0.04;
/** A follower whose log could announce it has this long to do so. */
const ANNOUNCEMENT_LIMIT: Millis = 30_000;

/** Copies that take turns get so many turns to work, and at least this time. */
const TURNS = 4;
const LEAST_TIME_FOR_TURNS = 4_000;
/** Jobs that have piled up during the start are done within this time. */
export const BACKLOG: Millis = 1_000;

export interface ReadinessOptions {
  readonly contenders: Pick<Contenders, 'cpu' | 'failures' | 'isRunnable' | 'lastLines'>;
  readonly clock: Clock;
  /** Whether the copy's log has yet to say that it follows a leader. */
  readonly isUnannounced: (copy: string) => boolean;
}

export class Readiness {
  readonly #options: ReadinessOptions;
  readonly #working = new Set<string>();
  /** When each copy first reached a server. */
  readonly #connectedAt = new Map<string, Nanos>();
  /** The CPU time of the first holder when it entered. */
  #startCost: Millis | undefined;

  constructor(options: ReadinessOptions) {
    this.#options = options;
  }

  /** Call with every line of the history. */
  see(event: HistoryEvent): void {
    if (event.type === 'enter') {
      this.#startCost ??= this.#options.contenders.cpu(processOf(event.writer));
    }
    if (event.type === 'enter' || event.type === 'rerun') {
      this.#working.add(processOf(event.writer));
    }
    if (event.type === 'connection' && !this.#connectedAt.has(event.by)) {
      this.#connectedAt.set(event.by, event.at);
    }
    if (event.type !== 'death') return;
    this.#working.delete(event.contender);
    this.#connectedAt.delete(event.contender);
  }

  /**
   * @param hasLoad the work begins only when all copies are ready
   * @throws InfrastructureError if a copy ends, or is not ready within `limit`
   */
  async of(
    copies: readonly string[],
    { limit, hasLoad }: { limit: Millis; hasLoad: boolean },
    signal: AbortSignal,
  ): Promise<void> {
    const { contenders, clock } = this.#options;
    const began = clock.now();
    let starting = copies.filter((copy) => !this.#working.has(copy));
    while (starting.length > 0) {
      const before = starting.map((copy) => contenders.cpu(copy));
      await pause(LOOK_INTERVAL, signal);
      const [failure] = contenders.failures;
      if (failure !== undefined) throw new CrashError(`contender ${failure}`, contenders.lastLines);
      const mayBeReady = hasLoad || this.#startCost !== undefined;
      starting = starting.filter(
        (copy, index) =>
          !this.#working.has(copy) && !(mayBeReady && this.#hasStarted(copy, before[index] ?? 0)),
      );
      if (starting.length > 0 && millis(clock.now() - began) > limit) {
        throw new TooLateError(
          `${list(starting)} did not begin to work within ${duration(limit)}`,
          {
            hint: `See the output in ${starting[0]}.out among the logs.`,
          },
        );
      }
    }
  }

  /** Call it after `of`. `interval`: the time between two holds. */
  async afterTurns(
    copies: readonly string[],
    interval: Millis,
    signal: AbortSignal,
  ): Promise<void> {
    const haveWorked = async (): Promise<true | undefined> =>
      copies.every((copy) => this.#working.has(copy)) || undefined;
    await unlessLate(
      until(
        Math.max(LEAST_TIME_FOR_TURNS, TURNS * interval),
        'a hold of each copy',
        haveWorked,
        signal,
        LOOK_INTERVAL / 4,
      ),
      undefined,
      signal,
    );
    await pause(BACKLOG, signal);
  }

  #hasStarted(copy: string, cpuBefore: Millis): boolean {
    const { contenders, clock, isUnannounced } = this.#options;
    const connectedAt = this.#connectedAt.get(copy);
    if (connectedAt === undefined) return false;
    if (isUnannounced(copy) && millis(clock.now() - connectedAt) < ANNOUNCEMENT_LIMIT) return false;
    const cpu = contenders.cpu(copy);
    const isResting =
      cpu - cpuBefore < RESTING_SHARE * LOOK_INTERVAL && !contenders.isRunnable(copy);
    return isResting || cpu >= (this.#startCost ?? Number.POSITIVE_INFINITY);
  }
}
