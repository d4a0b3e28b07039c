/**
 * Detains a holder at its exit gate, so that a fault hits a lock that is in use.
 *
 * A hold may last only milliseconds, so it would be too late to close the gate once the holder has
 * entered. Instead, the exit gates of all candidates close in advance. When one of them has
 * triggered the step, the gates of the others open again.
 *
 * For each step of a scenario, the nemesis calls `prepare`, then `stopClosingGates` once the
 * trigger has come or was missed, and then `detain` if it came. If the step goes on without its
 * trigger, it calls `cancel` or `releaseAll` instead.
 */

import { within } from '../../model/deadline.ts';
import type { HistoryEvent } from '../../model/event.ts';
import {
  type ContenderSettings,
  type Detain,
  endsWithStep,
  type Step,
} from '../../model/scenario.ts';
import type { Millis } from '../../model/time.ts';
import type { ContenderControl } from '../../testbed/contender-control.ts';
import { unlessLate } from '../../testbed/unless-late.ts';
import type { Watch } from '../../testbed/watch.ts';
import { HoldObserver } from './hold-observer.ts';

/** The longest wait for a reading of the lock's keys, which usually takes a few milliseconds. */
const OBSERVATION_LIMIT: Millis = 1_000;

export interface DetentionOptions {
  readonly contenders: ContenderControl;
  readonly watch: Watch;
  readonly signal: AbortSignal;
  /** Resolves when all pending readings of the lock's keys have been written to the history. */
  readonly observationsWritten: () => Promise<void>;
  /** Called with the reason if a detained holder has left before anything was tested. */
  readonly reportUntested: (step: string, why: string) => void;
}

/**
 * A way to keep holders in their critical section. `Detention` is the usual one. A user's
 * application has no gates, so it gets another implementation, without the methods for gates.
 */
export interface Detainer
  extends Pick<Detention, 'detain' | 'release' | 'releaseAll' | 'ended'>,
    Partial<Pick<Detention, 'see' | 'prepare' | 'cancel' | 'stopClosingGates' | 'watchHolder'>> {
  /** The `enter` of a holder that is inside already, and triggers this step. */
  presentHolder?(step: Step): HistoryEvent | undefined;
}

export class Detention {
  readonly #options: DetentionOptions;
  readonly #holdObserver: HoldObserver;
  /** The class `Companions` controls the exit gates of these contenders. */
  readonly #companions: readonly string[];
  /**
   * Contenders that already held the lock when `prepare` was called for a step that waits for an
   * `enter`. Their present hold cannot trigger the step, so their exit gates close only after it.
   */
  #gatesToCloseAfterExit: { readonly names: Set<string>; readonly atMost: Millis } | undefined;
  /** Contenders detained with `until: 'end'`. Later steps must not open their exit gates. */
  readonly #keptToEnd = new Set<string>();
  #released: Promise<void> = Promise.resolve();

  constructor(options: DetentionOptions, workload: ContenderSettings) {
    this.#options = options;
    this.#companions = workload.companions ?? [];
    this.#holdObserver = new HoldObserver(workload);
  }

  /** Call with every event. */
  see(event: HistoryEvent): void {
    this.#holdObserver.see(event, this.#options.watch.run.turns);
    if (event.type === 'exit') this.#closeGateAfterExit(event.writer);
  }

  #closeGateAfterExit(contender: string): void {
    if (!this.#gatesToCloseAfterExit?.names.delete(contender)) return;
    // Closing fails if the contender has died, and then it needs no gate.
    this.#close([contender], this.#gatesToCloseAfterExit.atMost).catch(() => {});
  }

  /** Closes the exit gates of all contenders that can trigger the step. */
  async prepare(step: Step): Promise<void> {
    const { when, detain } = step;
    if (!detain || when.on !== 'event') return; // only an event names the contender to detain
    const candidates = this.#candidatesOf(step);
    const holders =
      when.type === 'enter'
        ? candidates.filter((name) => this.#options.watch.run.turns.isInside(name))
        : [];
    this.#gatesToCloseAfterExit = { names: new Set(holders), atMost: detain.atMost };
    await this.#close(
      candidates.filter((name) => !holders.includes(name)),
      detain.atMost,
    );
  }

  /** Opens the gates that `prepare` has closed: the step goes on without its event. */
  cancel(step: Step): Promise<void> {
    return this.#open(this.#candidatesOf(step).filter((name) => !this.#keptToEnd.has(name)));
  }

  get #askers(): readonly string[] {
    return this.#options.contenders.askers.filter((name) => !this.#companions.includes(name));
  }

  #candidatesOf({ when, detain }: Step): readonly string[] {
    if (!detain || when.on !== 'event') return [];
    return when.by === undefined ? this.#askers : [when.by];
  }

  stopClosingGates(): void {
    this.#gatesToCloseAfterExit = undefined;
  }

  /**
   * Leaves this holder's exit gate closed, opens those of all others, and returns without waiting.
   * The holder is released when the exit that `until` names (`another-exit`, or `exit of c2`) has
   * happened. With `until: 'done'` it stays until `release` is called, and with `end` until `ended`
   * is. In each case, its gate opens by itself after `atMost`.
   */
  async detain(step: string, holder: string, { until, atMost }: Detain): Promise<void> {
    const { watch, signal, observationsWritten } = this.#options;
    this.#holdObserver.detain(holder);
    if (until === 'end') this.#keptToEnd.add(holder);
    await this.#open(this.#askers.filter((name) => name !== holder && !this.#keptToEnd.has(name)));
    if (endsWithStep(until)) return;
    const isOver = (): boolean => this.#holdObserver.isOver(holder, until);
    const releaseWhenOver = async (): Promise<void> => {
      if (!isOver()) await unlessLate(watch.next(isOver, atMost, signal), undefined, signal);
      this.#reportIfUntested(step, this.#holdObserver.whyUntested(holder, until));
      // The servers must be read before the holder leaves. Afterwards nothing could show whether
      // its key was still there when another contender entered.
      await within(OBSERVATION_LIMIT, 'observing the servers', observationsWritten()).catch(
        () => {},
      );
      await this.release(holder);
    };
    // `ended` awaits this promise later, and throws its error. Until then it must not count as
    // unhandled.
    this.#released = releaseWhenOver();
    this.#released.catch(() => {});
  }

  /**
   * To be called before a fault is injected. Call the returned function when the fault lands. If
   * the holder's gate has opened by then, it reports that the step has tested nothing.
   */
  watchHolder(step: string, holder: string): () => void {
    const endedBeforeFault = this.#holdObserver.endedBeforeFault(holder);
    return () => {
      this.#options.watch.look();
      this.#reportIfUntested(step, endedBeforeFault());
    };
  }

  #reportIfUntested(step: string, why: string | undefined): void {
    if (why !== undefined) this.#options.reportUntested(step, why);
  }

  release(holder: string): Promise<void> {
    return this.#open([holder]);
  }

  releaseAll(): Promise<void> {
    return this.#open(this.#askers);
  }

  /**
   * To be called after the last step. Resolves when every detained holder has been released.
   * @param timedFaults settles when the faults that have a duration (`for`) are over
   */
  async ended(timedFaults: Promise<unknown>): Promise<void> {
    await Promise.all(
      [...this.#keptToEnd].map((holder) => timedFaults.then(() => this.release(holder))),
    );
    await this.#released;
  }

  async #close(names: readonly string[], atMost: Millis): Promise<void> {
    await Promise.all(
      names.map((name) => this.#options.contenders.gate(name, 'exit', 'closed', atMost)),
    );
  }

  async #open(names: readonly string[]): Promise<void> {
    await Promise.all(names.map((name) => this.#options.contenders.gate(name, 'exit', 'open')));
  }
}
