/**
 * Finds a semaphore that has lost permits for good, such as the permit of a killed holder. At the
 * end of a run, the scenario's step `all permits` tries to fill the semaphore. If it keeps refusing
 * contenders although fewer holders are inside than it has permits, some permits are lost.
 */
import { ALL_PERMITS } from '../../../history/recovery.ts';
import type { RunState } from '../../../history/run-state.ts';
import type { EventOf } from '../../../model/event.ts';
import { plural, span } from '../../../model/phrases.ts';
import type { Nanos } from '../../../model/time.ts';
import { BACKOFF } from '../../../model/tolerances.ts';
import type { Handlers } from '../checker.ts';
import type { StallFinding } from '../hold-findings.ts';
import type { BlockingKeys } from './blocking-keys.ts';
import { PolledRefusals } from './polled-refusals.ts';

export class LostPermits {
  readonly #run: RunState;
  readonly #blockingKeys: BlockingKeys;
  /** Only for programs that do not report their refused attempts, which must then be inferred. */
  readonly #polls: PolledRefusals | undefined;
  /** When the test began to fill the semaphore. */
  #start: { readonly at: Nanos; readonly line: number } | undefined;
  /** The largest number of simultaneous holders since then. */
  #mostInside = 0;
  /** The latest attempt that failed although a permit was free. */
  #refusal: { readonly key: string; readonly at: Nanos; readonly line: number } | undefined;
  /**
   * Undefined if no permit was lost, or if the run does not prove it. Without a proof, the step
   * that could not fill the semaphore makes the run inconclusive.
   */
  finding: StallFinding | undefined;

  constructor(run: RunState, blockingKeys: BlockingKeys) {
    this.#run = run;
    this.#blockingKeys = blockingKeys;
    this.#polls =
      run.subject.isSelfDriven && run.contract.permits ? new PolledRefusals(run) : undefined;
  }

  readonly on: Handlers = {
    opened: (hold) => {
      this.#polls?.opened(hold);
      if (this.#start) {
        this.#mostInside = Math.max(this.#mostInside, this.#run.holds.open(hold.key).length);
      }
    },
    'fail acquire': ({ key, at }, line) => this.#refused(key, at, line),
    closed: (hold) => this.#polls?.closed(hold),
    request: (event, line) => {
      const refusedKey = this.#polls?.queried(event);
      if (refusedKey !== undefined) this.#refused(refusedKey, event.at, line);
    },
    milestone: (event, line) => {
      if (event.step !== ALL_PERMITS) return;
      // `triggered`: the step has begun. `missed`: it gave up before the semaphore was full.
      if (event.what === 'triggered') this.#start = { at: event.at, line };
      if (event.what === 'missed') this.#neverFull(event, line);
    },
  };

  #refused(key: string, at: Nanos, line: number): void {
    if (this.#start && this.#run.holds.isFree(key, at)) this.#refusal = { key, at, line };
  }

  #neverFull({ at }: EventOf<'milestone'>, line: number): void {
    const start = this.#start;
    const refusal = this.#refusal;
    const { permits = 1 } = this.#run.contract;
    if (!start || !refusal || this.#mostInside >= permits) return;
    // A dead holder's permit is rightly taken until its lease ends, so the refusals must go on
    // beyond that.
    const blockedUntil = Math.max(
      ...this.#blockingKeys.times.map(({ to }) => to),
      this.#blockingKeys.endAfter(this.#blockingKeys.faultAt),
    );
    // A waiter may sleep for `BACKOFF` between two attempts, so the refusals must go on for at
    // least that long.
    if (refusal.at - Math.max(start.at, blockedUntil) < BACKOFF) return;
    const lost = plural(permits - this.#mostInside, 'permit', 'permits');
    this.finding = {
      check: 'liveness',
      text: `${refusal.key} is short of ${lost}: for ${span(start.at, at)} it let at most ${this.#mostInside} of ${permits} holders in, and refused the others.`,
      key: refusal.key,
      contenders: [],
      from: start.at,
      to: at,
      lines: [start.line, refusal.line, line],
      counts: true,
      lasts: true,
    };
  }
}
