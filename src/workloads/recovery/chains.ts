/**
 * Decides how often the application is started for its failovers. A start needs the processor, and
 * a wait does not. So one start follows another for as long as failovers are waiting. If starts are
 * costly, a run that has finished a failover goes on with the next (see run/conductor/chain), which
 * then needs no start.
 */

import type { Millis } from '../../model/time.ts';

/** Each run of an application that starts this slowly is worth keeping for as long as it works. */
export const SLOW_START: Millis = 15_000;

/** How long a failover takes on a running application that recovers, with its calm before it. */
export const USUAL_LAP: Millis = 30_000;

/** Two servers have this many kinds with a long wait, and each chain needs memory meanwhile. */
export const MOST_CHAINS = 6;

export interface ChainsOptions<Failover> {
  /** In the order in which they should be played. */
  readonly failovers: readonly Failover[];
  /**
   * Instances often get stuck in it, on connections that they have had since their start. An earlier
   * failover of that server would have closed those, so it must be the first there.
   */
  readonly isRisky: (failover: Failover) => boolean;
  /** It waits for minutes, and so decides when the test ends. Those come last in `failovers`. */
  readonly isLong: (failover: Failover) => boolean;
  /** It tells so much that no long one may come before it, unless starts are cheap. */
  readonly isUrgent: (failover: Failover) => boolean;
  readonly serverOf: (failover: Failover) => string | undefined;
  /** Whether it may be played on the processes that have been through these. */
  readonly canFollow: (played: readonly Failover[], next: Failover) => boolean;
  readonly areStartsCostly: () => boolean;
  /** No run has shown yet that the program works, so only one starts until it does. */
  readonly isUntried: boolean;
  /** Starts the application, and plays what the chain hands out. */
  readonly play: (chain: FailoverChain<Failover>) => Promise<void>;
  /** Called once, when the first start is over. */
  readonly onFirstStart: (took: Millis) => void;
  readonly now: () => Millis;
}

export interface FailoverChain<Failover> {
  /** The failover that is meant for it, although another chain may still take that. */
  readonly planned: Failover;
  /** Before its start: whether a chain that is running could play the failover that it would get. */
  isOptional(): boolean;
  /**
   * Call it right before the start.
   * @returns its first failover. Undefined if other chains have taken all meanwhile.
   */
  begin(): Failover | undefined;
  hasNext(): boolean;
  /** Undefined if it is to end. */
  next(): Failover | undefined;
  onReady(): void;
  /** Its processes have ended, though its last result may still await a confirmation. */
  onEnd(): void;
}

export class Chains<Failover> {
  readonly #options: ChainsOptions<Failover>;
  readonly #waiting: Failover[];
  /** These must meet processes that have been through no other failover. */
  readonly #onlyFirst: Set<Failover>;
  /** What each chain has played, from its start until its processes have ended. */
  readonly #running = new Set<Failover[]>();
  readonly #ends: Promise<void>[] = [];
  /** A chain is waiting for its place, or for its turn to start. */
  #hasQueuedChain = false;
  #hasBeenReady = false;
  /** An instance may listen soon, and still need long until it serves requests. */
  #isSlowToWork = false;

  constructor(options: ChainsOptions<Failover>) {
    this.#options = options;
    this.#waiting = [...options.failovers];
    // A later lap may have to be repeated, and the test would then sit out its wait twice.
    this.#onlyFirst = new Set(options.failovers.filter(options.isLong));
  }

  /**
   * @returns the failovers that were not played, because the first run never got ready
   * @throws the first error of a chain, once all have ended
   */
  async playAll(): Promise<Failover[]> {
    this.#queueChain();
    const errors: unknown[] = [];
    // The list grows during the loop.
    for (const end of this.#ends) await end.catch((error: unknown) => errors.push(error));
    if (errors.length > 0) throw errors[0];
    return this.#waiting;
  }

  /** Whether no run has got ready yet. */
  get isUntried(): boolean {
    return this.#options.isUntried && !this.#hasBeenReady;
  }

  /** Plays it on fresh processes. */
  playAlone(failover: Failover): void {
    this.#onlyFirst.add(failover);
    this.#waiting.unshift(failover);
    this.#queueChain();
  }

  /**
   * Call it for a later lap whose result does not count. The kinds that still wait for its server would
   * probably have to be repeated too, one after the other. So they get fresh processes at once.
   */
  repeatAlone(failover: Failover): void {
    const { serverOf } = this.#options;
    for (const other of this.#waiting) {
      if (serverOf(other) === serverOf(failover)) this.#onlyFirst.add(other);
    }
    this.playAlone(failover);
  }

  get #areStartsCostly(): boolean {
    return this.#isSlowToWork || this.#options.areStartsCostly();
  }

  #canFollow(played: readonly Failover[], next: Failover): boolean {
    const { isRisky, serverOf, canFollow } = this.#options;
    const isServerUsed = played.some((one) => serverOf(one) === serverOf(next));
    const needsFresh = this.#onlyFirst.has(next) || (isRisky(next) && isServerUsed);
    return this.#areStartsCostly && !needsFresh && canFollow(played, next);
  }

  #nextAfter(played: readonly Failover[]): Failover | undefined {
    return this.#waiting.find((next) => this.#canFollow(played, next));
  }

  #hasTaker(next: Failover): boolean {
    return [...this.#running].some((played) => this.#canFollow(played, next));
  }

  /** Prefers a long outage to any failover that is not urgent, so that its wait overlaps the rest. */
  get #nextFirst(): Failover | undefined {
    const { isLong, isUrgent } = this.#options;
    const [first] = this.#waiting;
    const isFirstUrgent = first !== undefined && this.#areStartsCostly && isUrgent(first);
    return this.isUntried || isFirstUrgent ? first : (this.#waiting.find(isLong) ?? first);
  }

  #take(failover: Failover | undefined, played: Failover[]): Failover | undefined {
    if (failover !== undefined) {
      played.push(...this.#waiting.splice(this.#waiting.indexOf(failover), 1));
    }
    return failover;
  }

  #queueChain(): void {
    const planned = this.#nextFirst;
    const isFull = this.isUntried
      ? this.#ends.length > 0
      : this.#areStartsCostly && this.#running.size >= MOST_CHAINS;
    if (planned === undefined || isFull || this.#hasQueuedChain) return;
    this.#hasQueuedChain = true;
    const chain = this.#chainFor(planned);
    // `#ends` must have this chain before it begins, and queues the next.
    const end = Promise.resolve(chain).then(this.#options.play).finally(chain.onEnd);
    // `playAll` throws its error.
    end.catch(() => {});
    this.#ends.push(end);
  }

  #chainFor(planned: Failover): FailoverChain<Failover> {
    const { now, onFirstStart } = this.#options;
    const played: Failover[] = [];
    let began = 0;
    return {
      planned,
      isOptional: () => this.#nextFirst !== undefined && this.#hasTaker(this.#nextFirst),
      begin: () => {
        const first = this.#take(this.#nextFirst, played);
        began = now();
        this.#running.add(played);
        this.#hasQueuedChain = false;
        this.#queueChain();
        return first;
      },
      hasNext: () => this.#nextAfter(played) !== undefined,
      next: () => this.#take(this.#nextAfter(played), played),
      onReady: () => {
        if (this.#hasBeenReady) return;
        this.#hasBeenReady = true;
        this.#isSlowToWork = now() - began >= SLOW_START;
        onFirstStart(now() - began);
        this.#queueChain();
      },
      onEnd: () => {
        if (this.#running.delete(played)) this.#queueChain();
      },
    };
  }
}
