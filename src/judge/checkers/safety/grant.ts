/** Safety: no lease has expired at its grant, and no lock reports a lease longer than its ttl. */

import { decisionOf, type Grant, type GrantDecision } from '../../../history/holds.ts';
import type { RunState } from '../../../history/run-state.ts';
import { duration } from '../../../model/phrases.ts';
import { type Millis, millis, nanos } from '../../../model/time.ts';
import { SHORTEST_GAP } from '../../../model/tolerances.ts';
import type { CheckVerdict } from '../../../model/verdict.ts';
import type { Checker, Handlers } from '../checker.ts';
import { FirstFindings } from '../first-findings.ts';

const timeLeft = ({ at, leaseEnd }: GrantDecision): Millis => millis(leaseEnd - at);

export class GrantCheck implements Checker {
  readonly name = 'grant';
  readonly #ttl: Millis | undefined;
  readonly #findings = new FirstFindings();
  readonly #grants: readonly Grant[];
  #expired = 0;
  #overstated = 0;
  #longestOverstatement: Millis = 0;
  #undetermined = 0;
  #leastLeft = Number.POSITIVE_INFINITY;
  /** The least time left at an `exit`; negative if a holder left after the end of its lease. */
  #leastLeftAtExit = Number.POSITIVE_INFINITY;

  constructor({ begin, holds }: RunState) {
    this.#grants = holds.grants;
    this.#ttl = begin.ttl;
  }

  readonly on: Handlers = {
    closed: ({ end, endAt, grant }) => {
      if (end === 'exit' && grant) {
        this.#leastLeftAtExit = Math.min(this.#leastLeftAtExit, millis(grant.leaseEnd - endAt));
      }
    },
  };

  #judge(grant: Grant): void {
    if (this.#ttl === undefined) return;
    const left = timeLeft(decisionOf(grant, 'latest'));
    if (left <= 0 && timeLeft(decisionOf(grant, 'earliest')) > 0) {
      this.#undetermined += 1;
      return;
    }
    this.#leastLeft = Math.min(this.#leastLeft, left);
    if (left <= 0) {
      this.#expired += 1;
      this.#found(
        grant,
        `${grant.contender} was granted ${grant.key} when its lease had been over for ${duration(-left)}.`,
      );
    }
    const excess =
      grant.until === undefined ? 0 : millis(grant.until - (grant.start + nanos(this.#ttl)));
    // After a pause, the attempt began later than its `invoke`.
    const tolerance = grant.pausedInAcquire ? Number.POSITIVE_INFINITY : millis(SHORTEST_GAP);
    if (excess <= (grant.startReported ? 0 : tolerance)) return;
    this.#overstated += 1;
    this.#longestOverstatement = Math.max(this.#longestOverstatement, excess);
    this.#found(
      grant,
      `The lock reported to ${grant.contender} a lease of ${grant.key} that is ${duration(excess)} longer than its ttl.`,
    );
  }

  #found(grant: Grant, text: string): void {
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

  conclude() {
    for (const grant of this.#grants) this.#judge(grant);
    const known = Number.isFinite(this.#leastLeft);
    const bad = this.#expired + this.#overstated;
    const verdict: CheckVerdict = bad > 0 ? 'fail' : known ? 'pass' : 'info';
    return {
      name: this.name,
      verdict,
      measured:
        this.#expired === 0 && this.#overstated > 0
          ? {
              what: `${this.#overstated} of ${this.#grants.length} claimed for too long`,
              value: `by up to ${duration(this.#longestOverstatement)}`,
            }
          : {
              what:
                this.#expired > 0
                  ? `${this.#expired} of ${this.#grants.length} granted with no time left`
                  : 'least time left at a grant',
              value: known
                ? this.#leastLeft > 0
                  ? duration(this.#leastLeft)
                  : 'none'
                : 'not known',
            },
      values: {
        grants: this.#grants.length,
        bad,
        undetermined: this.#undetermined,
        leastLeftMillis: known ? Math.round(this.#leastLeft) : null,
        leastLeftAtExitMillis: Number.isFinite(this.#leastLeftAtExit)
          ? Math.round(this.#leastLeftAtExit)
          : null,
      },
      findings: this.#findings.all,
    } as const;
  }
}
