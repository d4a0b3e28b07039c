/** Which violations an expectation covers. */
import {
  type AcceptedByFault,
  type Expectation,
  SAFETY_VIOLATIONS,
  type Violation,
} from '../../model/expectation.ts';
import type { CheckName } from '../../model/failures.ts';
import type { Finding } from '../../model/verdict.ts';

/** Checks whose violations may have caused an overlap, although they do not set `ofOverlap`. */
const CAUSES: readonly CheckName[] = ['grant', 'continuity'];

export const covers = (expected: Violation, finding: Finding): boolean =>
  expected.check === finding.check &&
  (expected.class === undefined || expected.class === finding.class);

/**
 * A violation is expected if the expectation names it. So is one that belongs to a named overlap,
 * unless there are other overlaps that count.
 */
export const isExpected = (
  finding: Finding,
  overlaps: readonly Finding[],
  expectation: Expectation,
): boolean => {
  if (expectation.kind === 'any') return true;
  if (expectation.kind !== 'violations') return false;
  const { required, allowed, accepted } = expectation;
  // A lock that must fail may break any duty on the way. Otherwise only its whole name covers a
  // breach.
  if (finding.breach) {
    const named = [...allowed, ...(finding.withoutFault ? [] : (accepted?.violations ?? []))];
    return (
      requiresViolation(expectation) ||
      named.some((expected) => expected.class !== undefined && covers(expected, finding))
    );
  }
  const isNamed = (one: Finding): boolean =>
    [...required, ...allowed].some((expected) => covers(expected, one)) ||
    (!one.withoutFault &&
      accepted !== undefined &&
      accepted.violations.some((expected) => covers(expected, one)));
  if (isNamed(finding)) return true;
  if (!overlaps.some(isNamed) || overlaps.some((overlap) => overlap.counts && !isNamed(overlap))) {
    return false;
  }
  return (
    finding.ofOverlap ??
    (CAUSES.includes(finding.check) && overlaps.some((overlap) => concernsOneOf(finding, overlap)))
  );
};

/**
 * After an overrun the earlier lease is over. What the lock does from then on is a mistake of its
 * own.
 */
const concernsOneOf = (
  { key, contenders, from = 0, to = from }: Finding,
  overlap: Finding,
): boolean =>
  key === overlap.key &&
  contenders.some((name) => overlap.contenders.includes(name)) &&
  (overlap.class !== 'overrun' || to <= (overlap.to ?? Number.POSITIVE_INFINITY));

/**
 * The failures that faults cause in every lock of a kind, derived from its reference lock. If a
 * lock does not report its grants, a late grant looks like an overrun.
 */
export const failuresOfEveryLock = (reference: Expectation): AcceptedByFault => {
  if (reference.kind === 'any') return { violations: SAFETY_VIOLATIONS, unavailable: true };
  if (reference.kind === 'unavailable') return { violations: [], unavailable: true };
  const named = [...reference.required, ...reference.allowed];
  const isLate = named.some((violation) => violation.class === 'expired-grant');
  return {
    violations: isLate ? [...named, { check: 'mutual-exclusion', class: 'overrun' }] : named,
    ...(reference.orUnavailable && { unavailable: true }),
  };
};

export const requiresViolation = (expectation: Expectation): boolean =>
  expectation.kind === 'violations' &&
  (expectation.required.length > 0 || expectation.anyOf === true);
