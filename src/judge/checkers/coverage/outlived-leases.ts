/**
 * Finds holders whose lease did not fit their work, although no rival happened to enter. Such a run
 * must not pass, so the check `coverage` makes it inconclusive. Two kinds of scenario ask for this:
 * - Long work tests whether the lock lasts as long as the work. The holder must neither work past
 *   the end of its lease, nor be stopped long before that end.
 * - Other scenarios test whether a holder leaves in time. It must not work past the end of its
 *   lease.
 */

import { possibleLeaseEnd } from '../../../history/grant.ts';
import type { Hold } from '../../../history/hold.ts';
import { earlyLossOf, lastSeenAlive } from '../../../history/loss.ts';
import type { RunState } from '../../../history/run-state.ts';
import type { TimeSpan } from '../../../history/time-span.ts';
import type { Expectation } from '../../../model/expectation.ts';
import { span } from '../../../model/phrases.ts';
import { millisToNanos, type Nanos } from '../../../model/time.ts';
import { SERVER_DELAY } from '../../../model/tolerances.ts';
import type { CheckResult, Finding } from '../../../model/verdict.ts';
import { FirstFindings } from '../first-findings.ts';
import { hasCountingOverlap } from '../hold-findings.ts';

/**
 * The test looks for a lock's own renewals on the servers at intervals of this share of a lease.
 * The known end of a lease may be that much too early, unless it was read at the end of the hold.
 */
const OBSERVATION_INTERVAL = 1 / 4;

export class OutlivedLeases {
  readonly #run: RunState;
  readonly #appliesToRun: boolean;
  readonly #isLongWork: boolean;
  readonly #tolerance: Nanos;
  readonly #findings = new FirstFindings();

  constructor(run: RunState) {
    const { longWork, ttl = 0, expectation, reference } = run.begin;
    this.#run = run;
    const mustLeaveInTime = reference !== undefined && isAvoidableOverrun(reference.expectation);
    this.#isLongWork = longWork === true;
    this.#appliesToRun = (this.#isLongWork || mustLeaveInTime) && !allowsOverrun(expectation);
    this.#tolerance = Math.max(
      millisToNanos(ttl) * OBSERVATION_INTERVAL,
      this.#isLongWork ? 0 : SERVER_DELAY,
    );
  }

  closed(hold: Hold, line: number): void {
    const { grant, certainAt, endAt, leaseEnd: leaseEndReadAtExit } = hold;
    // If a rival is inside, the check `mutual-exclusion` reports the overlap.
    if (!this.#appliesToRun || !grant || this.#run.holds.rivalsOf(hold).length > 0) return;
    if (leaseEndReadAtExit !== undefined) {
      if (leaseEndReadAtExit < endAt) {
        this.#reportOutlived(hold, line, { from: leaseEndReadAtExit, to: endAt }, 'at least ');
      }
      return;
    }
    // A lock may renew its lease without reporting it, so the lease lasted at least until its key
    // was last seen.
    const estimatedEnd = Math.max(
      possibleLeaseEnd(grant, certainAt),
      lastSeenAlive(hold, this.#run),
    );
    // The lock reported a loss, but the key had not vanished, and its lease had long to run.
    const wasStoppedEarly =
      this.#isLongWork &&
      hold.lossReported &&
      !earlyLossOf(hold, this.#run) &&
      estimatedEnd - endAt > this.#tolerance;
    if (wasStoppedEarly) this.#reportStoppedEarly(hold, line);
    if (certainAt - estimatedEnd > this.#tolerance) {
      this.#reportOutlived(hold, line, { from: estimatedEnd, to: certainAt });
    }
  }

  /** The span lasts from the end of the lease to the end of the work. */
  #reportOutlived(
    { contender, key, enterAt, enterLine }: Hold,
    line: number,
    { from, to }: TimeSpan,
    atLeast = '',
  ): void {
    this.#findings.add({
      check: 'coverage',
      text: `${contender} worked for ${span(enterAt, to)}, and its lease of ${key} had ended ${atLeast}${span(from, to)} before: nothing renewed it, and only luck kept everybody else out. Renew the lease, and stop the work when it ends.`,
      key,
      contenders: [contender],
      from,
      to,
      lines: [enterLine, line],
      counts: true,
    });
  }

  #reportStoppedEarly({ contender, key, enterAt, endAt, enterLine }: Hold, line: number): void {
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

  /** An overlap that counts makes these findings superfluous. */
  findings(before: readonly CheckResult[]): readonly Finding[] {
    return hasCountingOverlap(before) ? [] : this.#findings.all;
  }
}

/**
 * Whether the reference lock outlives its lease in this scenario, although a better lock would not.
 */
const isAvoidableOverrun = (expectation: Expectation): boolean =>
  expectation.kind === 'violations' &&
  expectation.avoidable === true &&
  expectation.required.some((violation) => violation.class === 'overrun');

/**
 * Whether the run may have an overrun. The scenario may allow any outcome or that violation, or the
 * user may have `accepted` it as a known failure. A violation without a class stands for every kind
 * of overlap.
 */
export const allowsOverrun = (expectation: Expectation): boolean =>
  expectation.kind === 'any' ||
  (expectation.kind === 'violations' &&
    [...expectation.allowed, ...(expectation.accepted?.violations ?? [])].some(
      (violation) =>
        violation.check === 'mutual-exclusion' && (violation.class ?? 'overrun') === 'overrun',
    ));
