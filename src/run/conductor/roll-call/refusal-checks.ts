/** Has a control played for each new refusal that keeps an instance from counting as recovered. */

import type { FailoverRecord, Load } from '../../../history/failover/failover-record.ts';
import { longestStreakOf, refusalIdOf } from '../../../history/failover/refusals.ts';
import { type Millis, millisToNanos } from '../../../model/time.ts';
import { STEADY_WORK } from '../../../model/tolerances.ts';
import type { Stage } from '../../stage.ts';
import type { Roster } from './roster.ts';

const LOOK_INTERVAL: Millis = 250;

export class RefusalChecks implements Disposable {
  readonly #roster: Roster;
  readonly #record: FailoverRecord;
  readonly #stage: Pick<Stage, 'tryWithoutFault'>;
  /** The refusals whose control is being played. */
  readonly #pending = new Set<string>();
  #isOver = false;

  constructor(roster: Roster, record: FailoverRecord, stage: Pick<Stage, 'tryWithoutFault'>) {
    this.#roster = roster;
    this.#record = record;
    this.#stage = stage;
  }

  get isBusy(): boolean {
    return this.#pending.size > 0;
  }

  /**
   * Starts the controls early, so that a correct service need not wait for the whole time. A lock
   * that stays taken is left out for now, since its lease may end at any moment.
   */
  look(): void {
    const { refusals, locks } = this.#record;
    for (const { first, last } of refusals.inDoubt(this.#failuresOfIdle)) {
      if (last.at - first.at >= STEADY_WORK && !locks.hasKeptOut(last)) this.#start(first);
    }
  }

  /**
   * Waits for the control of each refusal that could still decide the verdict.
   * @param isStuck an instance is proved to be stuck, and may well have the lock that refuses others
   * @returns whether there was any
   */
  async settle({ isStuck = false } = {}): Promise<boolean> {
    const { refusals, failedLoads, readyAt, begin, locks } = this.#record;
    const dueAt = readyAt + millisToNanos(begin.recoverWithin ?? Number.POSITIVE_INFINITY);
    const late = failedLoads.filter((load) => load.from > dueAt && !locks.hasKeptOut(load));
    const ofIdle = this.#failuresOfIdle.filter((load) => !isStuck || !locks.hasKeptOut(load));
    for (const { first } of refusals.inDoubt([...ofIdle, ...late])) this.#start(first);
    if (!this.isBusy) return false;
    this.#roster.progress('checking whether the same requests are refused without a fault');
    // The control has the deadline of a run.
    while (this.isBusy) await this.#roster.wait(LOOK_INTERVAL);
    return true;
  }

  /** What an instance answers before it has reached its server again says nothing about later. */
  get #failuresOfIdle(): Load[] {
    const { failedLoads, comebacks, readyAt } = this.#record;
    const { idle } = this.#roster;
    return failedLoads.filter(
      ({ instance, at }) =>
        idle.includes(instance) && at >= (comebacks.get(instance)?.reconnectedAt ?? readyAt),
    );
  }

  #start(first: Load): void {
    const id = refusalIdOf(first);
    if (this.#pending.has(id)) return;
    this.#pending.add(id);
    const { request, reply } = first;
    const streak = longestStreakOf(this.#record.loads, first);
    const playing = this.#stage.tryWithoutFault?.(first, streak).catch(() => undefined);
    void Promise.resolve(playing).then((found) => {
      const control = { request, reply, ...(found ?? ({ result: 'unknown' } as const)) };
      if (!this.#isOver) this.#roster.record({ step: 'control', instances: [], control });
      this.#pending.delete(id);
    });
  }

  [Symbol.dispose](): void {
    this.#isOver = true;
  }
}
