/** What a scenario says a lock will do: which violations must, and which may, appear. */
import {
  BREACH_NAMES,
  type BreachClass,
  type BreachName,
  breachClassOf,
  CHECK_NAMES,
  type CheckName,
  isSafetyCheck,
  OVERLAP_CLASSES,
  type OverlapClass,
} from './failures.ts';

/** The class of an overlap, or the way in which a duty was broken. */
export type ViolationClass = OverlapClass | BreachClass;
export const VIOLATION_CLASSES: readonly ViolationClass[] = [
  ...OVERLAP_CLASSES,
  ...BREACH_NAMES.map(breachClassOf),
];

/** A violation by check, and by class where it has one. */
export interface Violation {
  readonly check: CheckName;
  readonly class?: ViolationClass;
}

/** The default expectation. */
export const NOTHING_VIOLATED: Expectation = { kind: 'violations', required: [], allowed: [] };

export const SAFETY_VIOLATIONS: readonly Violation[] = CHECK_NAMES.filter(isSafetyCheck).map(
  (check) => ({ check }),
);

/**
 * Failures that are accepted only where a fault brought them about. What goes wrong without a fault
 * is never accepted.
 */
export interface AcceptedByFault {
  readonly violations: readonly Violation[];
  /** The lock may stand still. */
  readonly unavailable?: boolean;
}

/**
 * `required` must each appear, `allowed` ones may; both empty means `holds`.
 * `unavailable`: the run must end unavailable. `any`: holds, violated or unavailable will do.
 */
export type Expectation =
  | {
      readonly kind: 'violations';
      readonly required: readonly Violation[];
      readonly allowed: readonly Violation[];
      /** At least one of the allowed ones must appear, whichever. */
      readonly anyOf?: boolean;
      /** It may be unavailable as well. */
      readonly orUnavailable?: boolean;
      /** Our own lock fails there, and a better one of its kind would not. */
      readonly avoidable?: boolean;
      /** What is known to go wrong, and accepted. */
      readonly accepted?: AcceptedByFault;
      readonly why?: string;
    }
  | { readonly kind: 'unavailable'; readonly why?: string }
  | { readonly kind: 'any'; readonly why?: string };

/**
 * The expectation for our own lock of the same kind, in the same scenario on the same servers.
 * Every such lock may fail like it.
 */
export interface Reference {
  /** The name of that lock. */
  readonly lock: string;
  readonly expectation: Expectation;
}

/** The lock fails only in some runs: violations may appear, and none must. */
export const failsOccasionally = (expectation: Expectation | undefined): boolean =>
  expectation?.kind === 'violations' &&
  !expectation.anyOf &&
  expectation.required.length === 0 &&
  expectation.allowed.length > 0;

/** `mutual-exclusion:split-brain` as data. */
type ViolationName = CheckName | `mutual-exclusion:${OverlapClass}` | BreachName;

const asViolation = (name: ViolationName): Violation => {
  const [check, class_] = name.split(':') as [CheckName, ViolationClass | undefined];
  return { check, ...(class_ !== undefined && { class: class_ }) };
};

/** Nothing may be violated. */
export const holds = (why: string): Expectation => ({ ...NOTHING_VIOLATED, why });

export const allowsViolation = (expectation: Expectation): boolean =>
  expectation.kind === 'violations' && expectation.required.length + expectation.allowed.length > 0;

type Names = ViolationName | readonly ViolationName[];

/** Each of these violations must appear. Of all others, only the `allowed` ones may. */
export const violates = (
  names: Names,
  why: string,
  allowed: Names = [],
): Extract<Expectation, { kind: 'violations' }> => ({
  kind: 'violations',
  required: [names].flat().map(asViolation),
  allowed: [allowed].flat().map(asViolation),
  why,
});

/** It may be violated in these ways, and need not. */
export const mayViolate = (names: Names, why: string): Expectation => violates([], why, names);

/** The lock must be unavailable while the faults last, but still safe. */
export const unavailable = (why: string): Expectation => ({ kind: 'unavailable', why });
