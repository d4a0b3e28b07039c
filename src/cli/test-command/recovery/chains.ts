/**
 * Decides how often the application is started for its failovers. A start needs the processor, and
 * a wait does not. So if a start is quick, each failover gets one. If it is slow, a few chains (see
 * run/conductor/chain) play the failovers one after the other.
 */

import type { Millis } from '../../../model/time.ts';

/** How long a failover takes on a running application that recovers, with its calm before it. */
export const USUAL_LAP: Millis = 30_000;
const SLOW_START: Millis = 15_000;
/** A start shows only after this time whether it needs the processor. */
const LOOK_INTERVAL: Millis = 2_000;

/** @param startTime undefined until a start has been timed */
export const mayBeSlow = (startTime: Millis = SLOW_START): boolean => startTime >= SLOW_START;

export interface ChainsOptions<Failover> {
  /** In the order in which they should be played. */
  readonly failovers: readonly Failover[];
  /**
   * Instances often get stuck in it, on connections that they have had since their start. An earlier
   * failover of that server would have closed those, so it must be the first there.
   */
  readonly isRisky: (failover: Failover) => boolean;
  readonly serverOf: (failover: Failover) => string | undefined;
  /** More chains than this go on side by side only for failovers that no other chain can play. */
  readonly mostChains: number;
  /** It waits for minutes, so it gets a start of its own. Those come last in `failovers`. */
  readonly isLong: (failover: Failover) => boolean;
  /** Whether it may be played on the processes that have been through these. */
  readonly canFollow: (played: readonly Failover[], next: Failover) => boolean;
  /** No run has shown yet that the program works, so only one starts until it does. */
  readonly isUntried: boolean;
  /** How long the first run of the test took to start, if there was one. */
  readonly earlierStartTime?: Millis | undefined;
  /** Starts the application, and plays what the chain hands out. */
  readonly play: (chain: FailoverChain<Failover>) => Promise<void>;
  /** Called once, when the first start is over. */
  readonly onFirstStart: (took: Millis, chainCount: number) => void;
  /** Whether the machine has processor time to spare after this time. */
  readonly isIdleAfter: (time: Millis) => Promise<boolean>;
  readonly now: () => Millis;
}

export interface FailoverChain<Failover> {
  /**
   * Call it right before the start.
   * @returns its first failover. Undefined if another chain has taken that meanwhile.
   */
  begin(): Failover | undefined;
  hasNext(): boolean;
  /** Undefined if it is to end. */
  next(): Failover | undefined;
  onReady(): void;
  /** An instance may be stuck, so it will take its next failover late. */
  onHeldUp(): void;
  /** Its processes have ended, though its last result may still await a confirmation. */
  onEnd(): void;
}

interface ChainState<Failover> {
  /** Until it has begun, this has the failover that is meant for it. */
  readonly played: Failover[];
  /** It is `due` once it only waits for the scheduler. */
  state: 'queued' | 'due' | 'starting' | 'playing' | 'held-up';
}

export class Chains<Failover> {
  readonly #options: ChainsOptions<Failover>;
  readonly #waiting: Failover[];
  /** These must meet processes that have been through no other failover. */
  readonly #onlyFirst = new Set<Failover>();
  readonly #chains = new Set<ChainState<Failover>>();
  readonly #ends: Promise<void>[] = [];
  /** The shortest start so far. The first one also has the setup, which later ones get from a dump. */
  #startTime: Millis | undefined;
  /** How long the latest lap has taken that was followed by another. */
  #lapTime = USUAL_LAP;
  /** Resolves when the chain that was queued last is due. */
  #lastTurn: Promise<void> = Promise.resolve();
  #isUntried: boolean;

  constructor(options: ChainsOptions<Failover>) {
    this.#options = options;
    this.#waiting = [...options.failovers];
    this.#isUntried = options.isUntried;
  }

  /**
   * @returns the failovers that were not played, because the first run never got ready
   * @throws the first error of a chain, once all have ended
   */
  async playAll(): Promise<Failover[]> {
    this.#startChains();
    const errors: unknown[] = [];
    // The list grows during the loop.
    for (const end of this.#ends) await end.catch((error: unknown) => errors.push(error));
    if (errors.length > 0) throw errors[0];
    return this.#waiting;
  }

  /** Whether no run has got ready yet. */
  get isUntried(): boolean {
    return this.#isUntried;
  }

  /** Plays it once more, on fresh processes. */
  playAlone(failover: Failover): void {
    this.#onlyFirst.add(failover);
    this.#waiting.unshift(failover);
    this.#startChains();
  }

  #canFollow(played: readonly Failover[], next: Failover): boolean {
    const { isRisky, isLong, serverOf, canFollow } = this.#options;
    const isServerUsed = played.some((one) => serverOf(one) === serverOf(next));
    const needsFresh = this.#onlyFirst.has(next) || isLong(next) || (isRisky(next) && isServerUsed);
    return mayBeSlow(this.#startTime) && !needsFresh && canFollow(played, next);
  }

  /** A chain can play only one risky failover of each server, so each needs a chain of its own. */
  #lacksChain(next: Failover): boolean {
    const { isRisky, serverOf } = this.#options;
    const isRival = (other: Failover): boolean =>
      other === next || (isRisky(next) && isRisky(other) && serverOf(other) === serverOf(next));
    const takers = [...this.#chains].filter(({ played }) => this.#canFollow(played, next));
    return takers.length < this.#waiting.filter(isRival).length;
  }

  /** The failover for which a further chain should start now, if any. */
  #nextFirst(): Failover | undefined {
    if (this.#isUntried) return this.#ends.length === 0 ? this.#waiting[0] : undefined;
    // A long one decides when the test ends, so it begins early. But a slow start would take the
    // processor from the others, and they matter more.
    const { isLong, mostChains } = this.#options;
    const long = this.#waiting.find(isLong);
    const usual = this.#waiting.filter((next) => !isLong(next));
    if (long !== undefined && (usual.length === 0 || !mayBeSlow(this.#startTime))) return long;
    const withoutChain = usual.find((next) => this.#lacksChain(next));
    if (withoutChain !== undefined || this.#startTime === undefined) return withoutChain;
    if (this.#chains.size >= mostChains) return undefined;
    const flowing = [...this.#chains].filter(({ state }) => state !== 'held-up');
    const lastBeginsIn = (usual.length / flowing.length) * this.#lapTime;
    return lastBeginsIn > this.#startTime + USUAL_LAP / 2 ? usual[0] : undefined;
  }

  #startChains(): void {
    for (let first = this.#nextFirst(); first !== undefined; first = this.#nextFirst()) {
      this.#waiting.splice(this.#waiting.indexOf(first), 1);
      const chain: ChainState<Failover> = { played: [first], state: 'queued' };
      this.#chains.add(chain);
      const handle = this.#handleOf(chain);
      this.#lastTurn = this.#lastTurn.then(() => this.#awaitTurn(chain));
      const end = this.#lastTurn.then(() => this.#options.play(handle)).finally(handle.onEnd);
      // `playAll` throws its error.
      end.catch(() => {});
      this.#ends.push(end);
    }
  }

  /**
   * Slow starts that share the processor would all end late. One after the other, the first ones
   * are already waiting for their instances while the later ones start.
   */
  async #awaitTurn(chain: ChainState<Failover>): Promise<void> {
    const isBlocked = (): boolean =>
      (this.#startTime ?? this.#options.earlierStartTime ?? 0) >= SLOW_START &&
      chain.played.length > 0 &&
      [...this.#chains].some(({ state }) => state === 'due' || state === 'starting');
    while (isBlocked()) if (await this.#options.isIdleAfter(LOOK_INTERVAL)) break;
    chain.state = 'due';
  }

  /** Under `--jobs`, a chain may wait for its place while one that runs could play its failover. */
  #listWithNext({ played }: ChainState<Failover>): Failover[] | undefined {
    const queued = [...this.#chains].filter(({ state }) => state === 'queued' || state === 'due');
    return [this.#waiting, ...queued.map((other) => other.played)].find((list) =>
      list.some((next) => this.#canFollow(played, next)),
    );
  }

  #takeNext(chain: ChainState<Failover>): Failover | undefined {
    const list = this.#listWithNext(chain) ?? [];
    const index = list.findIndex((next) => this.#canFollow(chain.played, next));
    return list.splice(index, 1)[0];
  }

  #handleOf(chain: ChainState<Failover>): FailoverChain<Failover> {
    const { now, onFirstStart } = this.#options;
    let began = 0;
    return {
      begin: () => {
        chain.state = 'starting';
        began = now();
        return chain.played[0];
      },
      hasNext: () => this.#listWithNext(chain) !== undefined,
      next: () => {
        const next = this.#takeNext(chain);
        if (next === undefined) return undefined;
        chain.played.push(next);
        chain.state = 'playing';
        this.#lapTime = now() - began;
        began = now();
        this.#startChains();
        return next;
      },
      onReady: () => {
        if (chain.state !== 'starting') return;
        chain.state = 'playing';
        const isFirst = this.#startTime === undefined;
        this.#startTime = Math.min(now() - began, this.#startTime ?? Number.POSITIVE_INFINITY);
        began = now();
        this.#isUntried = false;
        this.#startChains();
        if (isFirst) onFirstStart(this.#startTime, this.#chains.size);
      },
      onEnd: () => {
        this.#chains.delete(chain);
        this.#startChains();
      },
      onHeldUp: () => {
        chain.state = 'held-up';
        this.#startChains();
      },
    };
  }
}
