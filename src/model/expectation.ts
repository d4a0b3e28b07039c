/**
 * An expectation says how a run should come out: which violations must appear, and which may.
 * Scenarios state one because some failures are normal. For example, every lock with a lease admits
 * a second holder if the first one is paused for long enough, which is written
 * `violates('mutual-exclusion:overrun', why)`. The judge compares its findings with the
 * expectation.
 */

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

/**
 * The part of a violation's name after the colon: why two holders overlapped (`overrun`: one worked
 * on after its lease), or which rule the lock broke (a breach, such as `foreign-delete`).
 */
export type ViolationClass = OverlapClass | BreachClass;
export const VIOLATION_CLASSES: readonly ViolationClass[] = [
  ...OVERLAP_CLASSES,
  ...BREACH_NAMES.map(breachClassOf),
];

/** A failed check, such as `mutual-exclusion`. Without a class, it stands for any failure of it. */
export interface Violation {
  readonly check: CheckName;
  readonly class?: ViolationClass;
}

/** The default expectation. */
export const NOTHING_VIOLATED: Expectation = { kind: 'violations', required: [], allowed: [] };

/** Every failure that makes a lock unsafe, as opposed to unavailable. */
export const SAFETY_VIOLATIONS: readonly Violation[] = CHECK_NAMES.filter(isSafetyCheck).map(
  (check) => ({ check }),
);

/**
 * Failures that are accepted only if a fault caused them. What goes wrong without a fault is never
 * accepted.
 */
export interface AcceptedByFault {
  readonly violations: readonly Violation[];
  /** The lock may also stop granting. */
  readonly unavailable?: boolean;
}

/**
 * - `violations`: each of `required` must appear, and those of `allowed` may. If both are empty,
 *   the lock must pass.
 * - `unavailable`: the lock must stop granting, and stay safe.
 * - `any`: the lock may pass, be violated or be unavailable.
 *
 * `why` gives the reason, for reports.
 */
export type Expectation =
  | {
      readonly kind: 'violations';
      readonly required: readonly Violation[];
      readonly allowed: readonly Violation[];
      /** At least one of the allowed violations must appear. */
      readonly anyOf?: boolean;
      /** The lock may also stop granting. */
      readonly orUnavailable?: boolean;
      /** The built-in lock fails here, but a better lock of its kind would not. */
      readonly avoidable?: boolean;
      /** The failures that the user has accepted. */
      readonly accepted?: AcceptedByFault;
      readonly why?: string;
    }
  | { readonly kind: 'unavailable'; readonly why?: string }
  | { readonly kind: 'any'; readonly why?: string };

/**
 * The expectation for the built-in lock of the same kind, in the same scenario on the same servers.
 * A user's lock that fails in the same way has met a limit of its kind, and has no bug.
 */
export interface Reference {
  /** The name of that lock. */
  readonly lock: string;
  readonly expectation: Expectation;
}

/** Whether the lock is expected to fail only in some runs: violations may appear, and none must. */
export const failsOccasionally = (expectation: Expectation | undefined): boolean =>
  expectation?.kind === 'violations' &&
  !expectation.anyOf &&
  expectation.required.length === 0 &&
  expectation.allowed.length > 0;

/** A violation as text, such as `mutual-exclusion:split-brain`. */
type ViolationName = CheckName | `mutual-exclusion:${OverlapClass}` | BreachName;

const asViolation = (name: ViolationName): Violation => {
  const [check, violationClass] = name.split(':') as [CheckName, ViolationClass | undefined];
  return { check, ...(violationClass !== undefined && { class: violationClass }) };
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

/** These violations may appear, and none has to. */
export const mayViolate = (names: Names, why: string): Expectation => violates([], why, names);

/** The lock must be unavailable while the faults last, but still safe. */
export const unavailable = (why: string): Expectation => ({ kind: 'unavailable', why });
