/**
 * The check `grant`: a successful acquire must leave its holder a valid lease. It fails if the
 * lease was already over when the lock reported the grant, as after a very slow reply. It also
 * fails if the lock claims a lease that is longer than its ttl. The check also measures the least
 * time that any grant had left.
 */

import {
  decisionOf,
  type Grant,
  type GrantDecision,
  grantingNodes,
} from '../../../history/grant.ts';
import { entriesSetByAcquire } from '../../../history/granted-entries.ts';
import { lossOf } from '../../../history/loss.ts';
import type { RunState } from '../../../history/run-state.ts';
import { duration } from '../../../model/phrases.ts';
import { type Millis, millisToNanos, nanosToMillis } from '../../../model/time.ts';
import { SHORTEST_GAP } from '../../../model/tolerances.ts';
import type { CheckVerdict } from '../../../model/verdict.ts';
import type { Checker, Handlers } from '../checker.ts';
import { FirstFindings } from '../first-findings.ts';

const timeLeft = ({ at, leaseEnd }: GrantDecision): Millis => nanosToMillis(leaseEnd - at);

/**
 * The grants of a majority had expired before the last server answered. The lease of such a lock
 * looks new, since the key on that server is.
 */
const expiredVotesOf = (grant: Grant, run: RunState): GrantDecision | undefined => {
  const { hold, answers } = grant;
  const { areIndependent, grantsNeeded } = run.servers;
  if (!hold || !areIndependent || answers.length === 0) return undefined;
  if (grantingNodes(grant).length >= grantsNeeded) return undefined;
  const loss = lossOf(hold, run);
  const at = Math.max(
    ...entriesSetByAcquire(grant, run).map(({ created }) => created.exchange?.reply?.at ?? 0),
  );
  return loss?.how === 'expired' && loss.at < at ? { at, leaseEnd: loss.at } : undefined;
};

export class GrantCheck implements Checker {
  readonly name = 'grant';
  readonly #run: RunState;
  readonly #ttl: Millis | undefined;
  readonly #findings = new FirstFindings();
  readonly #grants: readonly Grant[];
  #expiredCount = 0;
  #overstatedCount = 0;
  #longestOverstatement: Millis = 0;
  /** Grants for which a pause of the process hides whether any time was left. */
  #undeterminedCount = 0;
  #minTimeLeft = Number.POSITIVE_INFINITY;
  /** The least time left at an `exit`; negative if a holder left after the end of its lease. */
  #minTimeLeftAtExit = Number.POSITIVE_INFINITY;

  constructor(run: RunState) {
    this.#run = run;
    this.#grants = run.grants.all;
    this.#ttl = run.begin.ttl;
  }

  readonly on: Handlers = {
    closed: ({ end, endAt, grant }) => {
      if (end === 'exit' && grant) {
        this.#minTimeLeftAtExit = Math.min(
          this.#minTimeLeftAtExit,
          nanosToMillis(grant.leaseEnd - endAt),
        );
      }
    },
  };

  #judge(grant: Grant): void {
    if (this.#ttl === undefined) return;
    // If the process was paused during its acquire, it is unknown whether the lock accepted the
    // grant before or after that pause. If the lease was over at the latest possible time but not
    // at the earliest, the grant cannot be judged.
    const expired = expiredVotesOf(grant, this.#run);
    const leaseLeft = timeLeft(expired ?? decisionOf(grant, 'latest'));
    if (!expired && leaseLeft <= 0 && timeLeft(decisionOf(grant, 'earliest')) > 0) {
      this.#undeterminedCount += 1;
      return;
    }
    this.#minTimeLeft = Math.min(this.#minTimeLeft, leaseLeft);
    if (leaseLeft <= 0) {
      this.#expiredCount += 1;
      this.#addFinding(
        grant,
        `${grant.contender} was granted ${grant.key} when its lease had been over for ${duration(-leaseLeft)}.`,
      );
    }
    // `until` is the end of the lease as the lock claims it, and `start` is when its attempt began.
    const excess =
      grant.until === undefined
        ? 0
        : nanosToMillis(grant.until - (grant.start + millisToNanos(this.#ttl)));
    // If the lock does not report its `start`, the time at which the test called the lock is used
    // instead. The attempt may have begun later, after a recorded pause or one too short to be
    // recorded (`SHORTEST_GAP`).
    const tolerance = grant.pausedInAcquire
      ? Number.POSITIVE_INFINITY
      : nanosToMillis(SHORTEST_GAP);
    if (excess <= (grant.startReported ? 0 : tolerance)) return;
    this.#overstatedCount += 1;
    this.#longestOverstatement = Math.max(this.#longestOverstatement, excess);
    this.#addFinding(
      grant,
      `The lock reported to ${grant.contender} a lease of ${grant.key} that is ${duration(excess)} longer than its ttl.`,
    );
  }

  #addFinding(grant: Grant, text: string): void {
    this.#findings.add({
      check: this.name,
      text,
      key: grant.key,
      contenders: [grant.contender],
      from: grant.invokedAt,
      to: grant.okAt,
      lines: [grant.invokeLine, grant.okLine],
      counts: true,
    });
  }

  #measured(): { readonly what: string; readonly value: string } {
    const total = this.#grants.length;
    if (this.#expiredCount === 0 && this.#overstatedCount > 0) {
      return {
        what: `${this.#overstatedCount} of ${total} claimed for too long`,
        value: `by up to ${duration(this.#longestOverstatement)}`,
      };
    }
    const what =
      this.#expiredCount > 0
        ? `${this.#expiredCount} of ${total} granted with no time left`
        : 'least time left at a grant';
    if (!Number.isFinite(this.#minTimeLeft)) return { what, value: 'not known' };
    return { what, value: this.#minTimeLeft > 0 ? duration(this.#minTimeLeft) : 'none' };
  }

  conclude() {
    for (const grant of this.#grants) this.#judge(grant);
    const isTimeLeftKnown = Number.isFinite(this.#minTimeLeft);
    const bad = this.#expiredCount + this.#overstatedCount;
    const unlessFailed: CheckVerdict = isTimeLeftKnown ? 'pass' : 'info';
    const verdict: CheckVerdict = bad > 0 ? 'fail' : unlessFailed;
    return {
      name: this.name,
      verdict,
      measured: this.#measured(),
      values: {
        grants: this.#grants.length,
        bad,
        undetermined: this.#undeterminedCount,
        leastLeftMillis: isTimeLeftKnown ? Math.round(this.#minTimeLeft) : null,
        leastLeftAtExitMillis: Number.isFinite(this.#minTimeLeftAtExit)
          ? Math.round(this.#minTimeLeftAtExit)
          : null,
      },
      findings: this.#findings.all,
    } as const;
  }
}
