/**
 * Collects the findings of the check `fencing`, which are about grants. It keeps the
 * first hundred. A finding that may have caused an overlap is marked with `ofOverlap`, so that the
 * verdict treats the two as one failure.
 */
import type { Grant } from '../../../history/grant.ts';
import type { Nanos } from '../../../model/time.ts';
import type { CheckResult, Finding } from '../../../model/verdict.ts';
import { MOST_FINDINGS } from '../first-findings.ts';

interface GrantFinding {
  readonly finding: Finding;
  readonly grants: readonly Grant[];
  readonly happenedAt: Nanos;
}

export class GrantFindings {
  readonly #findings: GrantFinding[] = [];

  add(finding: GrantFinding): void {
    if (this.#findings.length < MOST_FINDINGS) this.#findings.push(finding);
  }

  /**
   * A finding is `ofOverlap` if it is about the grants of an overlap's holders, and came before
   * that overlap began. A later event cannot have caused the overlap.
   */
  attributedToOverlapsIn(before: readonly CheckResult[]): readonly Finding[] {
    const overlaps = before.flatMap(({ name, findings }) =>
      name === 'mutual-exclusion' ? findings : [],
    );
    return this.#findings.map(({ finding, grants, happenedAt }) => ({
      ...finding,
      ofOverlap: overlaps.some(
        (overlap) =>
          happenedAt < beganAt(overlap) && grants.every((grant) => isUsedIn(grant, overlap)),
      ),
    }));
  }
}

const beganAt = ({ from = 0 }: Finding): Nanos => from;

/** Whether one of the overlapping holders had this grant when the overlap began. */
const isUsedIn = (
  { key, contender, okAt, releaseInvokedAt = Number.POSITIVE_INFINITY }: Grant,
  overlap: Finding,
): boolean =>
  overlap.key === key &&
  overlap.contenders.includes(contender) &&
  okAt <= beganAt(overlap) &&
  beganAt(overlap) <= releaseInvokedAt;
