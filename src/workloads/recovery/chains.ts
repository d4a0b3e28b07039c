/**
 * Decides how often the application is started for its failovers. A start needs the processor, and
 * a wait does not. So if a start is quick, each failover gets one. If it is slow, a few chains (see
 * run/conductor/chain) play the failovers one after the other.
 */

import type { Millis } from '../../model/time.ts';

/** Each run of an application that starts this slowly is worth keeping for as long as it works. */
export const SLOW_START: Millis = 15_000;

/** How long a failover takes on a running application that recovers, with its calm before it. */
export const USUAL_LAP: Millis = 30_000;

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
  /**
   * Whether a chain goes on after an instance has been stuck. A cure takes half a minute or more, which
   * only a slow start is worth.
   */
  readonly isCureWorthwhile: boolean;
  /** It waits for minutes, so it gets a start of its own. Those come last in `failovers`. */
  readonly isLong: (failover: Failover) => boolean;
  /** Whether it may be played on the processes that have been through these. */
  readonly canFollow: (played: readonly Failover[], next: Failover) => boolean;
  /** No run has shown yet that the program works, so only one starts until it does. */
  readonly isUntried: boolean;
  /** Whether the time allows slow starts for the long failovers before the others are played. */
  readonly hasTimeToSpare: () => boolean;
  /** Starts the application, and plays what the chain hands out. */
  readonly play: (chain: FailoverChain<Failover>) => Promise<void>;
  /** Called once, when the first start is over. */
  readonly onFirstStart: (took: Millis, chainCount: number) => void;
  readonly now: () => Millis;
}

export interface FailoverChain<Failover> {
  /** The failover that is meant for it, although another chain may still take that. */
  readonly planned: Failover;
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
  readonly isLong: boolean;
  state: 'queued' | 'starting' | 'playing' | 'held-up';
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

  /** Plays it on fresh processes. */
  playAlone(failover: Failover): void {
    this.#onlyFirst.add(failover);
    this.#waiting.unshift(failover);
    this.#startChains();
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

  #canFollow(played: readonly Failover[], next: Failover): boolean {
    const { isRisky, isLong, serverOf, canFollow } = this.#options;
    const isServerUsed = played.some((one) => serverOf(one) === serverOf(next));
    const needsFresh = this.#onlyFirst.has(next) || isLong(next) || (isRisky(next) && isServerUsed);
    return mayBeSlow(this.#startTime) && !needsFresh && canFollow(played, next);
  }

  /** Those that have not begun with a long failover, and so can soon take another. */
  get #usualChains(): ChainState<Failover>[] {
    return [...this.#chains].filter(({ isLong }) => !isLong);
  }

  /** A chain can play only one risky failover of each server, so each needs a chain of its own. */
  #lacksChain(next: Failover): boolean {
    const { isRisky, serverOf } = this.#options;
    const isRival = (other: Failover): boolean =>
      other === next || (isRisky(next) && isRisky(other) && serverOf(other) === serverOf(next));
    const takers = this.#usualChains.filter(({ played }) => this.#canFollow(played, next));
    return takers.length < this.#waiting.filter(isRival).length;
  }

  /** The failover for which a further chain should start now, if any. */
  #nextFirst(): Failover | undefined {
    if (this.#isUntried) return this.#ends.length === 0 ? this.#waiting[0] : undefined;
    // A long one decides when the test ends, so it begins early. But if the time is short, a slow
    // start would take the processor from the others, and they matter more.
    const { isLong, mostChains, hasTimeToSpare } = this.#options;
    const long = this.#waiting.find(isLong);
    const usual = this.#waiting.filter((next) => !isLong(next));
    const mayBeEarly = !mayBeSlow(this.#startTime) || hasTimeToSpare();
    if (long !== undefined && (usual.length === 0 || mayBeEarly)) return long;
    const withoutChain = usual.find((next) => this.#lacksChain(next));
    if (withoutChain !== undefined || this.#startTime === undefined) return withoutChain;
    if (this.#usualChains.length >= mostChains) return undefined;
    const flowing = this.#usualChains.filter(({ state }) => state !== 'held-up');
    const lastBeginsIn = (usual.length / flowing.length) * this.#lapTime;
    return lastBeginsIn > this.#startTime + USUAL_LAP / 2 ? usual[0] : undefined;
  }

  #startChains(): void {
    for (let first = this.#nextFirst(); first !== undefined; first = this.#nextFirst()) {
      this.#waiting.splice(this.#waiting.indexOf(first), 1);
      const isLong = this.#options.isLong(first);
      const chain: ChainState<Failover> = { played: [first], isLong, state: 'queued' };
      this.#chains.add(chain);
      const handle = this.#handleOf(chain, first);
      const end = this.#options.play(handle).finally(handle.onEnd);
      // `playAll` throws its error.
      end.catch(() => {});
      this.#ends.push(end);
    }
  }

  /** A chain may wait for its place or its turn while one that runs could play its failover. */
  #listWithNext({ played, state }: ChainState<Failover>): Failover[] | undefined {
    if (state === 'held-up' && !this.#options.isCureWorthwhile) return undefined;
    const queued = [...this.#chains].filter((other) => other.state === 'queued');
    return [this.#waiting, ...queued.map((other) => other.played)].find((list) =>
      list.some((next) => this.#canFollow(played, next)),
    );
  }

  #takeNext(chain: ChainState<Failover>): Failover | undefined {
    const list = this.#listWithNext(chain) ?? [];
    const index = list.findIndex((next) => this.#canFollow(chain.played, next));
    return list.splice(index, 1)[0];
  }

  #handleOf(chain: ChainState<Failover>, planned: Failover): FailoverChain<Failover> {
    const { now, onFirstStart } = this.#options;
    let began = 0;
    return {
      planned,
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
