/**
 * Keeps the first hundred findings about grants, and marks those that belong to an overlap of the
 * grants' holds.
 */
import type { Grant } from '../../../history/holds.ts';
import type { Nanos } from '../../../model/time.ts';
import type { CheckResult, Finding } from '../../../model/verdict.ts';

const MOST = 100;

interface GrantFinding {
  readonly finding: Finding;
  readonly grants: readonly Grant[];
  readonly happenedAt: Nanos;
}

export class GrantFindings {
  readonly #findings: GrantFinding[] = [];

  add(finding: GrantFinding): void {
    if (this.#findings.length < MOST) this.#findings.push(finding);
  }

  /**
   * `before`: earlier results, with those of mutual-exclusion. An event after the start of an
   * overlap cannot have caused it.
   */
  all(before: readonly CheckResult[]): readonly Finding[] {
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

const isUsedIn = (
  { key, contender, okAt, releaseInvokedAt = Number.POSITIVE_INFINITY }: Grant,
  overlap: Finding,
): boolean =>
  overlap.key === key &&
  overlap.contenders.includes(contender) &&
  okAt <= beganAt(overlap) &&
  beganAt(overlap) <= releaseInvokedAt;
