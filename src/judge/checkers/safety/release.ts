/** Safety: a key is released or extended only by its owner. */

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
  #releases = 0;
  readonly #thefts: readonly Theft[];
  /** Releases without recorded answers, which cannot be checked. */
  #unanswered = 0;

  /** No server shows whose key a release has deleted. */
  readonly #isUnseen: boolean;

  constructor({ begin: { unseen }, holds }: RunState) {
    this.#thefts = holds.thefts;
    this.#isUnseen = unseen ?? false;
  }

  readonly on: Handlers = {
    'ok release': ({ answers = [] }) => {
      this.#releases += 1;
      if (answers.length === 0) this.#unanswered += 1;
    },
  };

  #found({ owner, node, thief, at, line }: Theft): void {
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

  conclude(_: Nanos, before: readonly CheckResult[]) {
    for (const theft of this.#thefts) this.#found(theft);
    const thefts = this.#thefts.length;
    const isUnjudged = this.#releases === 0 || this.#isUnseen;
    const verdict: CheckVerdict = thefts > 0 ? 'fail' : isUnjudged ? 'info' : 'pass';
    return {
      name: this.name,
      verdict,
      measured: {
        what: plural(this.#releases, 'release'),
        value:
          thefts > 0
            ? `${thefts} of somebody else's key`
            : isUnjudged
              ? 'nothing to judge'
              : `none ${this.#unanswered > 0 ? 'seen to be ' : ''}of somebody else's key`,
      },
      values: { releases: this.#releases, thefts },
      findings: this.#findings.all(before),
    } as const;
  }
}
