/**
 * Lets a scenario that was written for a mutex test a semaphore. When a holder triggers a step,
 * extra contenders, the companions, take all other permits, and keep them until that holder has
 * left. The scenario's own contenders then compete for a single permit, as they would for a mutex.
 *
 * For example, with three permits, c1 enters, and two companions fill the semaphore. If c2 then
 * enters too, there are four holders, and the semaphore has failed.
 */

import type { HistoryEvent } from '../../model/event.ts';
import { list } from '../../model/phrases.ts';
import type { Story } from '../../model/scenario.ts';
import type { Millis } from '../../model/time.ts';
import type { ContenderControl } from '../../testbed/contender-control.ts';
import { unlessLate } from '../../testbed/unless-late.ts';
import type { Watch } from '../../testbed/watch.ts';
import type { AcquireGates } from './acquire-gates.ts';
import type { NemesisLog } from './nemesis-log.ts';

/** How long the companions get to take their permits. */
const FILL_LIMIT: Millis = 10_000;
/** How long to wait for another contender to be granted or refused a dead holder's permit. */
const ANSWER_LIMIT: Millis = 1_000;

interface CompanionsOptions {
  readonly story: Story;
  readonly contenders: ContenderControl;
  readonly watch: Watch;
  readonly log: NemesisLog;
  readonly signal: AbortSignal;
}

export class Companions {
  readonly #options: CompanionsOptions;
  readonly #acquireGates: AcquireGates;
  readonly #names: readonly string[];
  /** The holder around which the semaphore is filled. It is undefined between two such holds. */
  #holder: string | undefined;

  constructor(options: CompanionsOptions, acquireGates: AcquireGates) {
    this.#options = options;
    this.#acquireGates = acquireGates;
    this.#names = options.story.workload.companions ?? [];
  }

  /** Call with every event. */
  see(event: HistoryEvent): void {
    const hasLeft = event.type === 'exit' && event.writer === this.#holder;
    // A dead holder keeps its permit until its lease ends, so the companions stay until that
    // permit has gone to another contender.
    const hasSuccessor =
      event.type === 'enter' && this.#isHolderDead && !this.#names.includes(event.writer);
    // Dismissing fails for a companion that has died, which needs no gate anyway.
    if (hasLeft || hasSuccessor) this.#dismiss().catch(() => {});
  }

  #isInside(name: string): boolean {
    return this.#options.watch.run.turns.isInside(name);
  }

  /**
   * A holder that exits normally is forgotten at once, so a holder that is known but not inside has
   * died.
   */
  get #isHolderDead(): boolean {
    return this.#holder !== undefined && !this.#isInside(this.#holder);
  }

  /**
   * Call it after the last step. If the holder has died, another contender first gets a moment to
   * ask for its permit, while the companions still fill the semaphore.
   */
  async finish(): Promise<void> {
    const { watch, signal } = this.#options;
    const isGrantOrRefusal = (event: HistoryEvent): boolean =>
      event.type === 'enter' || (event.type === 'fail' && event.f === 'acquire');
    if (this.#isHolderDead) {
      watch.mark();
      await unlessLate(watch.next(isGrantOrRefusal, ANSWER_LIMIT, signal), undefined, signal);
    }
    await this.#dismiss();
  }

  /**
   * Opens the companions' acquire gates, and closes their exit gates so that they stay beside this
   * holder. Resolves when all are inside, or the holder has left. If neither happens in time, the
   * step is recorded as missed.
   */
  async join(step: string, holder: string): Promise<void> {
    const { watch, log, signal } = this.#options;
    if (this.#names.length === 0 || this.#holder !== undefined || !this.#isInside(holder)) return;
    this.#holder = holder;
    await this.#setExitGates('closed');
    // The holder may have left during that wait.
    if (this.#holder === holder) await this.#acquireGates.let(this.#names);
    // Nobody is awaited once the holder has left or died.
    const awaitedCompanions = (): string[] =>
      this.#holder === holder && !this.#isHolderDead
        ? this.#names.filter((name) => !this.#isInside(name))
        : [];
    const isFilled = (): boolean => awaitedCompanions().length === 0;
    if (!isFilled()) await unlessLate(watch.next(isFilled, FILL_LIMIT, signal), undefined, signal);
    if (!isFilled()) {
      log.milestone(
        step,
        'missed',
        `${list(awaitedCompanions())} got no permit beside ${holder}, so the semaphore was not full. Check --permits`,
      );
    }
  }

  /** Lets the companions leave, and keeps them out until the next holder triggers a step. */
  async #dismiss(): Promise<void> {
    if (this.#holder === undefined) return;
    this.#holder = undefined;
    await Promise.all([this.#acquireGates.keep(this.#names), this.#setExitGates('open')]);
  }

  async #setExitGates(state: 'open' | 'closed'): Promise<void> {
    await Promise.all(
      this.#names.map((name) => this.#options.contenders.gate(name, 'exit', state)),
    );
  }
}
