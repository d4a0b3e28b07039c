/**
 * Finds holders that worked past the end of their lease without an overlap, or had to stop long
 * before that end. If a run tests whether the lock lasts as long as the work, neither is a pass. If
 * it tests whether a holder leaves in time, the first is none.
 */

import { type Hold, possibleLeaseEnd } from '../../../history/holds.ts';
import { earlyLossOf, lastSeenAlive } from '../../../history/loss.ts';
import type { RunState } from '../../../history/run-state.ts';
import type { Expectation } from '../../../model/expectation.ts';
import { span } from '../../../model/phrases.ts';
import { type Nanos, nanos } from '../../../model/time.ts';
import { SERVER_DELAY } from '../../../model/tolerances.ts';
import type { CheckResult, Finding } from '../../../model/verdict.ts';
import { FirstFindings } from '../first-findings.ts';
import { hasCountingOverlap } from '../hold-findings.ts';

/**
 * The lock's own renewals are observed on the servers, four times in each lease. Only a look at the
 * end of the hold is exact (`leaseEnd`).
 */
const OBSERVATION_INTERVAL = 1 / 4;

export class OutlivedLeases {
  readonly #run: RunState;
  readonly #isTested: boolean;
  readonly #isLongWork: boolean;
  readonly #tolerance: Nanos;
  readonly #findings = new FirstFindings();

  constructor(run: RunState) {
    const { longWork, ttl = 0, expectation, reference } = run.begin;
    this.#run = run;
    const mustLeaveInTime = reference !== undefined && isAvoidableOverrun(reference.expectation);
    this.#isLongWork = longWork === true;
    this.#isTested = (this.#isLongWork || mustLeaveInTime) && !allowsOverrun(expectation);
    this.#tolerance = Math.max(
      nanos(ttl) * OBSERVATION_INTERVAL,
      this.#isLongWork ? 0 : SERVER_DELAY,
    );
  }

  closed(hold: Hold, line: number): void {
    const { grant, certainAt, endAt, leaseEnd } = hold;
    if (!this.#isTested || !grant || this.#run.holds.rivalsOf(hold).length > 0) return;
    if (leaseEnd !== undefined) {
      if (leaseEnd < endAt) this.#outlived(hold, line, [leaseEnd, endAt], 'at least ');
      return;
    }
    const end = Math.max(possibleLeaseEnd(grant, certainAt), lastSeenAlive(hold, this.#run));
    if (
      this.#isLongWork &&
      hold.lossReported &&
      !earlyLossOf(hold, this.#run) &&
      end - endAt > this.#tolerance
    ) {
      this.#stoppedEarly(hold, line);
    }
    if (certainAt - end > this.#tolerance) this.#outlived(hold, line, [end, certainAt]);
  }

  /** `late`: from the end of the lease to the end of the work. */
  #outlived(
    { contender, key, enterAt, enterLine }: Hold,
    line: number,
    late: readonly [Nanos, Nanos],
    atLeast = '',
  ): void {
    const [end, left] = late;
    this.#findings.add({
      check: 'coverage',
      text: `${contender} worked for ${span(enterAt, left)}, and its lease of ${key} had ended ${atLeast}${span(end, left)} before: nothing renewed it, and only luck kept everybody else out. Renew the lease, and stop the work when it ends.`,
      key,
      contenders: [contender],
      from: end,
      to: left,
      lines: [enterLine, line],
      counts: true,
    });
  }

  /** The lock reported a loss, but the servers still had its key. */
  #stoppedEarly({ contender, key, enterAt, endAt, enterLine }: Hold, line: number): void {
    this.#findings.add({
      check: 'coverage',
      text: `${contender} had to stop its work after ${span(enterAt, endAt)}: its lock said that it had lost ${key}, and still had it. So no work outlasted a lease. Check how the lock renews its lease.`,
      key,
      contenders: [contender],
      from: enterAt,
      to: endAt,
      lines: [enterLine, line],
      counts: true,
    });
  }

  /** `before`: earlier results. An overlap that counts makes these findings superfluous. */
  findings(before: readonly CheckResult[]): readonly Finding[] {
    return hasCountingOverlap(before) ? [] : this.#findings.all;
  }
}

const isAvoidableOverrun = (expectation: Expectation): boolean =>
  expectation.kind === 'violations' &&
  expectation.avoidable === true &&
  expectation.required.some((violation) => violation.class === 'overrun');

export const allowsOverrun = (expectation: Expectation): boolean =>
  expectation.kind === 'any' ||
  (expectation.kind === 'violations' &&
    [...expectation.allowed, ...(expectation.accepted?.violations ?? [])].some(
      (violation) =>
        violation.check === 'mutual-exclusion' && (violation.class ?? 'overrun') === 'overrun',
    ));
