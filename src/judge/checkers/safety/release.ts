/**
 * The check `release`: only its owner may release or extend a lock's key. It reports the thefts
 * that history/holds.ts finds in the servers' answers, as when a late release does not compare the
 * token.
 */

import type { Theft } from '../../../history/holds.ts';
import type { RunState } from '../../../history/run-state.ts';
import { plural } from '../../../model/phrases.ts';
import type { Nanos } from '../../../model/time.ts';
import type { CheckResult, CheckVerdict } from '../../../model/verdict.ts';
import type { Checker, Handlers } from '../checker.ts';
import { GrantFindings } from './grant-findings.ts';

export class ReleaseCheck implements Checker {
  readonly name = 'release';
  readonly #findings = new GrantFindings();
  #releaseCount = 0;
  /** history/holds.ts adds to this list while the history is read. */
  readonly #thefts: readonly Theft[];
  /** Releases for which the servers' answers were not recorded, so that a theft would not show. */
  #uncheckedCount = 0;

  /**
   * The test cannot see the lock on its servers, so it cannot tell whose key a release has deleted.
   */
  readonly #isUnseen: boolean;

  constructor({ lock, holds }: RunState) {
    this.#thefts = holds.thefts;
    this.#isUnseen = lock.isHolderUnseen;
  }

  readonly on: Handlers = {
    'ok release': ({ answers = [] }) => {
      this.#releaseCount += 1;
      if (answers.length === 0) this.#uncheckedCount += 1;
    },
  };

  #addFinding({ owner, node, thief, at, line }: Theft): void {
    this.#findings.add({
      finding: {
        check: this.name,
        text: `${thief} released or extended ${owner.key} on ${node}, where it was ${owner.contender}'s.`,
        key: owner.key,
        contenders: [owner.contender, thief],
        lines: [owner.okLine, line],
        counts: true,
      },
      grants: [owner],
      happenedAt: at,
    });
  }

  #summary(theftCount: number, isUnjudged: boolean): string {
    if (theftCount > 0) return `${theftCount} of somebody else's key`;
    if (isUnjudged) return 'nothing to judge';
    return `none ${this.#uncheckedCount > 0 ? 'seen to be ' : ''}of somebody else's key`;
  }

  conclude(_: Nanos, earlierResults: readonly CheckResult[]) {
    for (const theft of this.#thefts) this.#addFinding(theft);
    const thefts = this.#thefts.length;
    const isUnjudged = this.#releaseCount === 0 || this.#isUnseen;
    const verdictWithoutTheft: CheckVerdict = isUnjudged ? 'info' : 'pass';
    const verdict: CheckVerdict = thefts > 0 ? 'fail' : verdictWithoutTheft;
    return {
      name: this.name,
      verdict,
      measured: {
        what: plural(this.#releaseCount, 'release'),
        value: this.#summary(thefts, isUnjudged),
      },
      values: { releases: this.#releaseCount, thefts },
      findings: this.#findings.attributedToOverlapsIn(earlierResults),
    } as const;
  }
}
