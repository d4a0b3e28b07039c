/**
 * Reads the lock's keys directly from every server, and writes what it finds into the history as
 * `observed` lines. It does so when a contender enters, when a fault begins or ends, shortly after
 * a release, and at the end of the run. With these lines the checks can say where a key was, even
 * for a lock that reports nothing about itself.
 */

import pLimit from 'p-limit';
import type { HistoryWriter } from '../../history/writer.ts';
import { pause } from '../../model/deadline.ts';
import type { HistoryEvent } from '../../model/event.ts';
import type { Clock, Millis } from '../../model/time.ts';
import { nanosToMillis } from '../../model/time.ts';
import { CLEANUP_TIME, CLOCK_ERROR } from '../../model/tolerances.ts';
import type { Cluster } from '../../servers/cluster.ts';
import { QueueEntries } from './queue-entries.ts';

/** How long a key may remain after its release. It is a little more than the judge allows. */
const RESIDUE_GRACE: Millis = nanosToMillis(CLEANUP_TIME + CLOCK_ERROR);

interface ObserverOptions {
  readonly cluster: Cluster;
  readonly keys: readonly string[];
  /**
   * Whether to also look for entries that killed contenders have left in the lock's queue of
   * waiters.
   */
  readonly watchesQueue: boolean;
  readonly writer: HistoryWriter;
  readonly clock: Clock;
  /** Called after each line that was written. */
  readonly wrote: () => void;
}

export class Observer implements Disposable {
  readonly #cluster: Cluster;
  readonly #queue: QueueEntries | undefined;
  readonly #keys: readonly string[];
  readonly #writer: HistoryWriter;
  readonly #clock: Clock;
  readonly #wrote: () => void;
  /** Observations run one at a time, so that the history has them in order. */
  readonly #inOrder = pLimit(1);
  #failure: unknown;
  /** Whether the latest observation found a key, or could not rule one out. */
  #foundKey = false;
  #residueTimer: NodeJS.Timeout | undefined;

  constructor(options: ObserverOptions) {
    this.#cluster = options.cluster;
    this.#queue = options.watchesQueue
      ? new QueueEntries(options.cluster, options.keys[0] ?? '')
      : undefined;
    this.#keys = options.keys;
    this.#writer = options.writer;
    this.#clock = options.clock;
    this.#wrote = options.wrote;
  }

  /** Call with every line of the history. */
  onEvent(event: HistoryEvent): void {
    this.#queue?.onEvent(event);
    // If nobody enters after a release, a key may have been left behind.
    if (event.type === 'enter') clearTimeout(this.#residueTimer);
    if (event.type === 'ok' && event.f === 'release') {
      clearTimeout(this.#residueTimer);
      this.#residueTimer = setTimeout(() => this.look('release'), RESIDUE_GRACE);
    }
    if (event.type === 'enter') this.look(`enter ${event.writer} ${event.op}`);
    if (event.type === 'fault' && (event.phase === 'proved' || event.phase === 'healed')) {
      this.look(`${event.step} ${event.phase}`);
    }
    // `missed` and `stuck` mean that a wait was in vain. If a key is blocking everybody, it must be
    // read now, because it may be gone once the contenders have stopped.
    if (event.type === 'milestone' && ['promoted', 'missed', 'stuck'].includes(event.what)) {
      this.look(event.what);
    }
  }

  /** Resolves when every pending observation stands in the history. */
  observationsWritten(): Promise<void> {
    return this.#inOrder(() => {});
  }

  /** Queues an observation. `on` names its occasion in the history, such as `release`. */
  look(on: string): void {
    void this.#inOrder(async () => {
      try {
        await this.#observe(on);
      } catch (error) {
        this.#failure ??= error;
      }
    });
  }

  async #observe(on: string): Promise<void> {
    this.#foundKey = false;
    for (const key of this.#keys) {
      const from = this.#clock.now();
      const nodes = await this.#cluster.observe(key);
      const at = this.#clock.now();
      const deadInQueue = (await this.#queue?.entriesLeftBehind()) ?? [];
      // A server's answer is null if it has no such key. An error counts as a possible key.
      if (Object.values(nodes).some((answer) => answer !== null)) this.#foundKey = true;
      this.#writer.append(
        { type: 'observed', on, key, from, nodes, ...(deadInQueue.length > 0 && { deadInQueue }) },
        at,
      );
      this.#wrote();
    }
  }

  /**
   * The last observation of the run, repeated once if a key is still there that its owner may yet
   * delete.
   * @throws the error of an observation
   */
  async end(): Promise<void> {
    clearTimeout(this.#residueTimer);
    this.look('end');
    await this.#awaitObservationsOrThrow();
    if (!this.#foundKey) return;
    await pause(RESIDUE_GRACE);
    this.look('end');
    await this.#awaitObservationsOrThrow();
  }

  [Symbol.dispose](): void {
    clearTimeout(this.#residueTimer);
  }

  async #awaitObservationsOrThrow(): Promise<void> {
    await this.observationsWritten();
    if (this.#failure !== undefined) throw this.#failure;
  }
}
