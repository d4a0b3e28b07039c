/**
 * Fills a semaphore around one holder. The companions take the other permits, and keep them until
 * that holder has left. So the story's own contenders compete for one permit, as for a mutex.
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

const FILL_LIMIT: Millis = 10_000;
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
  #holder: string | undefined;

  constructor(options: CompanionsOptions, acquireGates: AcquireGates) {
    this.#options = options;
    this.#acquireGates = acquireGates;
    this.#names = options.story.workload.companions ?? [];
  }

  /** Call with every event. */
  see(event: HistoryEvent): void {
    const hasLeft = event.type === 'exit' && event.writer === this.#holder;
    // A dead holder keeps its permit until its lease ends, so they stay until that has gone to
    // another contender.
    const isSucceeded =
      event.type === 'enter' && this.#isHolderDead && !this.#names.includes(event.writer);
    // They may have died since, and then need no gates.
    if (hasLeft || isSucceeded) this.#dismiss().catch(() => {});
  }

  #isInside(name: string): boolean {
    return this.#options.watch.run.turns.isInside(name);
  }

  get #isHolderDead(): boolean {
    return this.#holder !== undefined && !this.#isInside(this.#holder);
  }

  /** Call after the last step. Lets another contender meet the permit of a dead holder first. */
  async finish(): Promise<void> {
    const { watch, signal } = this.#options;
    const isAnswer = (event: HistoryEvent): boolean =>
      event.type === 'enter' || (event.type === 'fail' && event.f === 'acquire');
    if (this.#isHolderDead) {
      watch.mark();
      await unlessLate(watch.next(isAnswer, ANSWER_LIMIT, signal), undefined, signal);
    }
    await this.#dismiss();
  }

  /**
   * Resolves when all are inside, or the holder has left. If neither happens in time, the step is
   * recorded as missed.
   */
  async join(step: string, holder: string): Promise<void> {
    const { watch, log, signal } = this.#options;
    if (this.#names.length === 0 || this.#holder !== undefined || !this.#isInside(holder)) return;
    this.#holder = holder;
    await this.#setExitGates('closed');
    if (this.#holder === holder) await this.#acquireGates.let(this.#names);
    const outside = (): string[] =>
      this.#holder === holder && !this.#isHolderDead
        ? this.#names.filter((name) => !this.#isInside(name))
        : [];
    const isFilled = (): boolean => outside().length === 0;
    if (!isFilled()) await unlessLate(watch.next(isFilled, FILL_LIMIT, signal), undefined, signal);
    if (!isFilled()) {
      log.milestone(
        step,
        'missed',
        `${list(outside())} got no permit beside ${holder}, so the semaphore was not full. Check --permits`,
      );
    }
  }

  /** Lets them leave, and keeps them out until the next holder. */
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
