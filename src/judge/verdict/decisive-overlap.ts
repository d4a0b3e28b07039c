/**
 * Chooses the one overlap that a report explains and draws, since a broken lock may have thousands
 * of them.
 */
import type { CheckResult, Finding } from '../../model/verdict.ts';

/** The overlaps that count against the lock. */
export const overlapsIn = (checks: readonly CheckResult[]): Finding[] =>
  checks.flatMap(({ name, findings }) =>
    name === 'mutual-exclusion' ? findings.filter(({ counts }) => counts) : [],
  );

/**
 * Undefined if no overlap counts against the lock. An overrun comes last: it is possible with every
 * lease, so the lock's own mistakes matter more. Within each group, overlaps that happened without
 * a fault come first.
 */
export const decisiveOverlap = (checks: readonly CheckResult[]): Finding | undefined =>
  overlapsIn(checks).toSorted((one, other) => rankOf(one) - rankOf(other))[0];

const rankOf = (overlap: Finding): number =>
  (overlap.class === 'overrun' ? 2 : 0) + (overlap.withoutFault ? 0 : 1);
