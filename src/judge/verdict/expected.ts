/**
 * Decides whether a violation that a check found was expected. For example, a paused holder is
 * expected to overlap with the next one, and the lost update that follows from that overlap is then
 * expected too.
 */
import {
  type AcceptedByFault,
  type Expectation,
  SAFETY_VIOLATIONS,
  type Violation,
} from '../../model/expectation.ts';
import type { CheckName } from '../../model/failures.ts';
import type { Finding } from '../../model/verdict.ts';

/**
 * Checks whose violations can cause an overlap: a grant whose lease is over, and the extension of a
 * lost lock.
 */
const POSSIBLE_CAUSES_OF_OVERLAP: readonly CheckName[] = ['grant', 'continuity'];

/** An expected violation without a class covers every class of its check. */
export const covers = (expected: Violation, finding: Finding): boolean =>
  expected.check === finding.check &&
  (expected.class === undefined || expected.class === finding.class);

/**
 * A violation is expected if the expectation names it, or if it is a cause or a consequence of an
 * overlap that the expectation names.
 */
export const isExpected = (
  finding: Finding,
  overlaps: readonly Finding[],
  expectation: Expectation,
): boolean => {
  if (expectation.kind === 'any') return true;
  // The remaining kind, `unavailable`, lets the lock stall but allows no violation.
  if (expectation.kind !== 'violations') return false;
  const { required, allowed, accepted } = expectation;
  const acceptedFor = ({ withoutFault }: Finding): readonly Violation[] =>
    withoutFault ? [] : (accepted?.violations ?? []);

  // If the scenario requires a violation, every breach is expected too. Otherwise the expectation
  // must name the breach in full: `release:foreign-delete` covers it, but `release` does not.
  if (finding.breach) {
    const namedViolations = [...allowed, ...acceptedFor(finding)];
    return (
      requiresViolation(expectation) ||
      namedViolations.some((expected) => expected.class !== undefined && covers(expected, finding))
    );
  }

  const isNamed = (candidate: Finding): boolean =>
    [...required, ...allowed, ...acceptedFor(candidate)].some((expected) =>
      covers(expected, candidate),
    );
  if (isNamed(finding)) return true;

  // Only an expected overlap can excuse the finding now, and only if no unexpected overlap counts
  // against the lock.
  if (!overlaps.some(isNamed)) return false;
  if (overlaps.some((overlap) => overlap.counts && !isNamed(overlap))) return false;
  // Some checks say themselves, in `ofOverlap`, whether their finding happened within an overlap.
  return (
    finding.ofOverlap ??
    (POSSIBLE_CAUSES_OF_OVERLAP.includes(finding.check) &&
      overlaps.some((overlap) => concernsHolderOf(finding, overlap)))
  );
};

/**
 * Whether the finding is about one of the overlap's holders. In an overrun the earlier lease is
 * over, so what the lock does after that overlap is a separate mistake.
 */
const concernsHolderOf = (
  { key, contenders, from = 0, to = from }: Finding,
  overlap: Finding,
): boolean =>
  key === overlap.key &&
  contenders.some((name) => overlap.contenders.includes(name)) &&
  (overlap.class !== 'overrun' || to <= (overlap.to ?? Number.POSITIVE_INFINITY));

/**
 * The failures that faults cause in every lock of a kind, derived from the expectation for the
 * reference lock. If a lock does not report its grants, an `expired-grant` looks like an overrun,
 * so overruns are then included too.
 */
export const failuresOfEveryLock = (reference: Expectation): AcceptedByFault => {
  if (reference.kind === 'any') return { violations: SAFETY_VIOLATIONS, unavailable: true };
  if (reference.kind === 'unavailable') return { violations: [], unavailable: true };
  const namedViolations = [...reference.required, ...reference.allowed];
  const hasLateGrant = namedViolations.some((violation) => violation.class === 'expired-grant');
  return {
    violations: hasLateGrant
      ? [...namedViolations, { check: 'mutual-exclusion', class: 'overrun' }]
      : namedViolations,
    ...(reference.orUnavailable && { unavailable: true }),
  };
};

/** Whether some violation must appear. `anyOf` demands one without saying which. */
export const requiresViolation = (expectation: Expectation): boolean =>
  expectation.kind === 'violations' &&
  (expectation.required.length > 0 || expectation.anyOf === true);
